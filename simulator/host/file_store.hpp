#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"
#include "simulator/cluster/node.hpp"

namespace faultline::sim::host {

/// A store directory: one append-only file of JSON lines, read and rewritten at each start.
/// Reading ends at an incomplete line. The file is written before any message is sent, so that
/// no acknowledged write is lost after SIGKILL. It is not synced, so a crash of the machine can
/// lose writes. Called under the engine's lock.
class FileStore final : public cluster::NodeStore {
 public:
  static Result<std::unique_ptr<FileStore>> open(const std::string& directory);

  /// The content at open(). Can be called once.
  [[nodiscard]] cluster::SavedStore take_saved() { return std::move(saved_); }
  /// Bytes since open(), without those of rewrites.
  [[nodiscard]] std::uint64_t appended() const { return appended_; }
  /// Waits until the disk has the file.
  void sync() const;

  void save_identity(cluster::NodeNumber node, cluster::StoreNumber store,
                     const std::string& cluster_id) override;
  void save_copy(const cluster::Copy& copy) override;
  void save_change(const cluster::Copy& copy, const cluster::Change& change) override;
  void drop_copy(cluster::RangeNumber range) override;
  void save_addresses(const std::vector<std::string>& addresses) override;

 private:
  FileStore(std::string path, Descriptor lock) : path_(std::move(path)), lock_(std::move(lock)) {}
  void read();
  Status rewrite();
  void apply_line(const std::string& line);
  void append(const std::string& line);

  std::string path_;
  Descriptor lock_;  ///< Held while the node runs, so that no other node uses the store.
  Descriptor file_;
  std::size_t bytes_ = 0, bytes_after_rewrite_ = 0;
  std::uint64_t appended_ = 0;
  cluster::SavedStore saved_;
  cluster::SavedStore mirror_;  ///< The content of the file, for the next rewrite.
};

}  // namespace faultline::sim::host

#include "simulator/host/file_store.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <format>
#include <fstream>

#include "common/base/files.hpp"
#include "common/base/lock_file.hpp"
#include "simulator/cluster/codec.hpp"

namespace faultline::sim::host {
namespace {

using cluster::Change;
using cluster::Copy;
using cluster::RangeNumber;
using nlohmann::json;

constexpr std::size_t kGrowthBeforeRewrite = 8U << 20U;

std::string dump(const json& line) {
  return line.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

json identity_line(const cluster::SavedStore& saved) {
  return {{"t", "identity"},
          {"node", saved.node},
          {"store", saved.store},
          {"cluster", saved.cluster_id}};
}

// Every write makes one on each replica. Building it as a JSON tree would cost more than the write.
std::string change_line(const Copy& copy, const Change& change) {
  using cluster::to_text;
  static const std::string kNoLease = to_text(cluster::Lease{});
  static const std::string kNoDescriptor = to_text(cluster::Descriptor{});
  return std::format(R"({{"t":"change","range":{},"index":{},"promised":{{"round":{},"node":{}}},)"
                     R"("accepted":{{"round":{},"node":{}}},"change":{{"sets_lease":{},"lease":{},)"
                     R"("sets_descriptor":{},"descriptor":{},"puts":{},"erases":{}}}}})"
                     "\n",
                     copy.state.descriptor.range, copy.index, copy.promised.round,
                     copy.promised.node, copy.accepted.round, copy.accepted.node, change.sets_lease,
                     change.sets_lease ? to_text(change.lease) : kNoLease, change.sets_descriptor,
                     change.sets_descriptor ? to_text(change.descriptor) : kNoDescriptor,
                     to_text(change.puts), to_text(change.erases));
}

void write_or_abort(const Descriptor& file, std::string_view text) {
  // Raft would lose acknowledged writes if the node went on.
  FAULTLINE_ENSURE(write_all(file, text), "the store's disk is writable");
}

}  // namespace

Result<std::unique_ptr<FileStore>> FileStore::open(const std::string& directory) {
  std::error_code failed;
  std::filesystem::create_directories(directory, failed);
  if (failed) {
    return Error{ErrorCode::invalid, "cannot make " + directory + ": " + failed.message(),
                 "--store"};
  }
  Descriptor lock = open_lock_file(directory + "/LOCK");
  if (!lock || ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    return Error{ErrorCode::conflict, directory + " is in use by another process or not writable",
                 "--store"};
  }
  std::unique_ptr<FileStore> store(new FileStore(directory + "/crdbsim.ndjson", std::move(lock)));
  store->read();
  if (const Status done = store->rewrite(); !done) return done.error();
  return store;
}

void FileStore::read() {
  std::ifstream in(path_);
  std::string line;
  while (std::getline(in, line)) {
    try {
      apply_line(line);
    } catch (const json::exception&) {
      break;
    }
  }
  saved_ = mirror_;
}

void FileStore::apply_line(const std::string& line) {
  const json value = json::parse(line);
  const auto type = value.at("t").get<std::string>();
  if (type == "identity") {
    mirror_.node = value.at("node").get<std::int64_t>();
    mirror_.store = value.at("store").get<std::int64_t>();
    mirror_.cluster_id = value.at("cluster").get<std::string>();
  } else if (type == "addresses") {
    mirror_.addresses = value.at("all").get<std::vector<std::string>>();
  } else if (type == "copy") {
    const auto copy = value.at("copy").get<Copy>();
    mirror_.copies[copy.state.descriptor.range] = copy;
  } else if (type == "drop") {
    mirror_.copies.erase(value.at("range").get<RangeNumber>());
  } else if (type == "change") {
    Copy& copy = mirror_.copies[value.at("range").get<RangeNumber>()];
    copy.promised = value.at("promised").get<cluster::Ballot>();
    copy.accepted = value.at("accepted").get<cluster::Ballot>();
    copy.index = value.at("index").get<std::uint64_t>();
    apply_change(copy.state, value.at("change").get<Change>());
  }
}

Status FileStore::rewrite() {
  std::string text;
  if (mirror_.node != 0) text += dump(identity_line(mirror_));
  text += dump({{"t", "addresses"}, {"all", mirror_.addresses}});
  for (const auto& [range, copy] : mirror_.copies) text += dump({{"t", "copy"}, {"copy", copy}});
  const std::string fresh = path_ + ".new";
  Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600));
  if (!file) {
    return Error{ErrorCode::invalid, "cannot write " + fresh + ": " + std::strerror(errno),
                 "--store"};
  }
  write_or_abort(file, text);
  std::error_code failed;
  std::filesystem::rename(fresh, path_, failed);
  FAULTLINE_ENSURE(!failed, "a file beside the old one can replace it");
  file_ = std::move(file);
  bytes_ = bytes_after_rewrite_ = text.size();
  return kDone;
}

void FileStore::append(const std::string& line) {
  appended_ += line.size();
  write_or_abort(file_, line);
  bytes_ += line.size();
  if (bytes_ - bytes_after_rewrite_ < kGrowthBeforeRewrite) return;
  const Status done = rewrite();
  FAULTLINE_ENSURE(done.has_value(), "a store that was writable stays so");
}

void FileStore::sync() const { (void)::fdatasync(file_.get()); }

void FileStore::save_identity(cluster::NodeNumber node, cluster::StoreNumber store,
                              const std::string& cluster_id) {
  mirror_.node = node;
  mirror_.store = store;
  mirror_.cluster_id = cluster_id;
  append(dump(identity_line(mirror_)));
}

void FileStore::save_copy(const Copy& copy) {
  mirror_.copies[copy.state.descriptor.range] = copy;
  append(dump({{"t", "copy"}, {"copy", copy}}));
}

void FileStore::save_change(const Copy& copy, const Change& change) {
  const RangeNumber range = copy.state.descriptor.range;
  Copy& kept = mirror_.copies[range];
  kept.promised = copy.promised;
  kept.accepted = copy.accepted;
  kept.index = copy.index;
  // The change may replace the descriptor that identifies the line.
  kept.state.descriptor = copy.state.descriptor;
  apply_change(kept.state, change);
  append(change_line(copy, change));
}

void FileStore::drop_copy(RangeNumber range) {
  mirror_.copies.erase(range);
  append(dump({{"t", "drop"}, {"range", range}}));
}

void FileStore::save_addresses(const std::vector<std::string>& addresses) {
  mirror_.addresses = addresses;
  append(dump({{"t", "addresses"}, {"all", addresses}}));
}

}  // namespace faultline::sim::host

#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::chaos {

/// The "HOST:PORT" of a CockroachDB flag, in which either part may be left out.
struct FlagAddress {
  std::string host;
  std::string port;
};

/// A command line, read as CockroachDB reads that of `cockroach start`.
struct NodeCommand {
  std::vector<std::string> words;

  /// Splits `text` at white space. Quotes have no meaning, as in the output of ps.
  [[nodiscard]] static NodeCommand of(std::string_view text);
  /// Returns whether this is the node itself, and not a shell or a wrapper that starts one.
  [[nodiscard]] bool is_node() const;
  /// Returns the values of these flags, given as "--store=x" or as "--store x".
  [[nodiscard]] std::vector<std::string> values(
      std::initializer_list<std::string_view> flags) const;
  /// Returns the host and the port, each from the first of `flags` that gives it.
  [[nodiscard]] FlagAddress address(std::initializer_list<std::string_view> flags) const;
  /// Returns whether its flags show that it takes no SQL client without TLS.
  [[nodiscard]] bool requires_tls() const;
  /// Returns the nodes that --join names.
  [[nodiscard]] std::vector<FlagAddress> joins() const;
  /// Returns the ports of its traffic with nodes and SQL clients, or none if one is not known.
  [[nodiscard]] std::vector<std::int64_t> ports() const;
  /// Returns the path of each store, which may be relative. That of a store in memory is empty.
  [[nodiscard]] std::vector<std::string> stores() const;
};

/// Returns whether /proc shows that `pid` runs `command`, and that the container has no other node.
/// It is false if this program cannot see the container's processes.
[[nodiscard]] bool is_only_node(std::int64_t pid, const NodeCommand& command,
                                const std::string& container);
/// Reads from /proc where a container's node has its I/O limits and its stores. The first line
/// is the folder of its cgroup. Each further line is "TYPE ROOT POINT" of a store's mount, as in
/// mountinfo. It fails if this program cannot see `pid` as a process of that container, or may not
/// look into it. An undo asks without the stores, as a stalled disk can block that look.
[[nodiscard]] Result<std::vector<std::string>> places_of_process(std::int64_t pid,
                                                                 const std::string& container,
                                                                 bool with_stores = true);
/// Returns the folder of a container's cgroup from /proc/PID/cgroup, or "" if it is not there.
[[nodiscard]] std::string cgroup_folder(std::string_view cgroups, const std::string& container);
/// Returns the pids in the cgroup at `folder` and below it, or none if a part cannot be read.
[[nodiscard]] std::vector<std::string> pids_in_cgroup(const std::string& folder);
/// Returns the path that a field of mountinfo stands for.
[[nodiscard]] std::string path_in_mountinfo(std::string_view field);
/// Returns whether `path` is `folder`, or lies in it.
[[nodiscard]] bool is_under(const std::string& path, const std::string& folder);

}  // namespace faultline::chaos

#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/nethold/netlink.hpp"
#include "chaosd/nethold/ruleset.hpp"

namespace faultline::nethold {

/// Our nftables table in this network namespace. Never changes another table.
/// From 5.12 on the kernel removes the table with this object's netlink socket, so when the process
/// ends.
class NftTable {
 public:
  /// Fails as marks_of() does, or if the kernel has no netlink for netfilter.
  [[nodiscard]] static Result<NftTable> create(const std::string& fault_id);

  /// Installs the chains and reads them back. `upstream`: the kernel's error.
  [[nodiscard]] Status install(const std::vector<Chain>& chains);
  /// Replaces what is in them in one transaction, and the counter starts again; a failure changes
  /// nothing.
  [[nodiscard]] Status replace(const std::vector<Chain>& chains);
  /// Removes the rules of one chain; connections that have matched them stay as they are.
  [[nodiscard]] Status empty(const std::string& chain);
  /// Also success if there is no table.
  [[nodiscard]] Status remove();
  /// Packets that have matched the rules; an error if the table is gone.
  [[nodiscard]] Result<std::int64_t> packets();
  [[nodiscard]] const Marks& marks() const { return marks_; }
  /// How many rules there are.
  [[nodiscard]] int rules() const { return rules_; }
  /// Whether the kernel removes the table by itself when this process is killed.
  [[nodiscard]] bool owned() const { return owned_; }

 private:
  NftTable(netlink::Socket socket, Marks marks)
      : socket_(std::move(socket)), marks_(std::move(marks)) {}
  /// Checks that the kernel has as many rules as these chains.
  [[nodiscard]] Status check(const std::vector<Chain>& chains);

  netlink::Socket socket_;
  Marks marks_;
  int rules_ = 0;
  bool owned_ = true;
};

}  // namespace faultline::nethold

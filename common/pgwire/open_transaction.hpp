#pragma once

#include <span>

#include "common/pgwire/transaction.hpp"

namespace faultline {
class ClientFault;
}

namespace faultline::pg {

/// Collects what ClientFault::may_hit needs to know about a transaction that has not ended.
struct OpenTransaction {
  Transaction seen;
  std::vector<std::string> set_up;   ///< The BEGIN, SET and SAVEPOINT before its first work.
  std::optional<std::string> write;  ///< The label of its first certain write, or of a match.
  std::uint64_t matched_by = 0;      ///< The fault whose `match` one of its statements contains.
  std::uint64_t excluded_by = 0;     ///< The fault whose `exclude` one of its statements contains.
  bool was_offered = false;          ///< The fault has already had its chance at this commit.
  bool is_forecast = false;          ///< It includes statements whose results are not known yet.
  bool has_hidden_write = false;     ///< The words of one of its writes did not show that.
  /// If its id depends on which statements of a forecast will write, these are the shapes that its
  /// last write may have. Otherwise it is empty.
  std::vector<std::uint32_t> possible_last_writes;

  /// Adds a statement that has succeeded. `fault` may be null.
  void add(const Statement& statement, std::uint32_t bound, const ClientFault* fault,
           bool has_written, Yield yield = Yield::full);
  /// Adds a statement only to `seen`, as for one that has failed.
  void record(const Statement& statement, std::uint32_t bound, const ClientFault* fault,
              Yield yield = Yield::unchanged);
  /// Returns a copy with more statements. If they `will_run`, it assumes that they find rows.
  [[nodiscard]] OpenTransaction with(std::span<const Statement> statements, std::uint32_t bound,
                                     const ClientFault* fault, bool will_run) const;
};

}  // namespace faultline::pg

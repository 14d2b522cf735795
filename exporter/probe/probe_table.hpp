#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "common/base/log.hpp"
#include "exporter/probe/probe_ledger.hpp"
#include "exporter/sql/session_pool.hpp"

namespace faultline::sources {

/// The probe's table: created where it is missing, and split into ranges, so that losing some of
/// them stops some of the writes. One thread.
///
/// A row begins with its part, one hex digit, and the name of the run that wrote it. Each part is
/// a range. A cluster that refuses to split the table keeps it in one, which works as well.
class ProbeTable {
 public:
  static constexpr std::size_t kParts = ProbeLedger::kParts;
  static const std::string kDatabase;
  static const std::string kName;

  /// `dial` makes sessions with a statement timeout that suits CREATE. `clock` outlives this.
  /// `on_missing` is called when it has looked for the table and there is none.
  ProbeTable(sql::AsyncFactory dial, const Clock& clock, std::function<void()> on_missing,
             Logger log);

  /// Takes answers; looks for the table if it is time to, through the node at `gateway`.
  void step(const std::string& gateway);
  /// Has the cluster spread the ranges and their leases, when no call has followed for some
  /// seconds. The cluster balances its totals only, and may leave all of one table on one node.
  void scatter_soon();
  /// Puts that off, if it is due: a cluster in trouble is not given more to do.
  void delay_scatter();
  [[nodiscard]] bool is_there() const { return there_; }  ///< Any thread.
  /// How many statements it has open through the node at `address`.
  [[nodiscard]] std::size_t open_through(const std::string& address) const {
    return session_ && session_->address() == address ? session_->open() : 0;
  }
  /// Changes when the table was looked for again: it may be another one.
  [[nodiscard]] std::int64_t generation() const { return generation_; }
  /// Why there is none; else empty.
  [[nodiscard]] const std::string& error() const { return error_; }
  /// A statement about the table of that generation failed with `error`.
  void check_gone(const Error& error, std::int64_t generation);

  SteadyTime add_waits(std::vector<sql::AsyncSession::Wait>& waits) const;

  /// The first column of the rows of `run` in that part.
  [[nodiscard]] static std::string writer(std::size_t part, const std::string& run);

 private:
  enum class Step : std::uint8_t { look, create_database, create_table, split, scatter, tidy, end };

  void run(Step step);
  void found();
  void ended(Step step, const Result<sql::Rows>& rows);
  void fail(const Error& error);
  [[nodiscard]] std::string statement_of(Step step) const;

  const sql::AsyncFactory dial_;
  const Clock& clock_;
  const std::function<void()> on_missing_;
  const Logger log_;
  std::optional<sql::SessionPool> session_;  ///< While the steps are under way.
  Step step_ = Step::end;
  SteadyTime due_;
  std::optional<SteadyTime> scatter_due_;
  std::atomic<bool> there_ = false;
  bool created_ = false;              ///< By the current steps.
  bool scatters_ = false;             ///< They end with that.
  int tries_ = 0;                     ///< Of these, that were not finished in time.
  std::optional<Error> no_database_;  ///< Why the database could not be created.
  std::int64_t generation_ = 0;
  std::string error_;
};

/// Whether the error says that the table, or its database, does not exist.
[[nodiscard]] bool is_gone(const Error& error);

/// What a failed statement of the probe says about itself rather than about the cluster: empty
/// for silence, a broken connection and what a server says that cannot reach a range or is going
/// down; else why, and what to do. Pure.
[[nodiscard]] std::string hindrance_of(const Error& error);

}  // namespace faultline::sources

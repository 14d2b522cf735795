#include "exporter/probe/probe_table.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/base/result.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

namespace {

constexpr milliseconds kRetry{5'000};
constexpr milliseconds kStepTime{10'000};
constexpr milliseconds kScatterAfter{3'000};  // Nodes often join one after the other.
constexpr int kLateTriesMax = 3;
constexpr std::string_view kDigits = "0123456789abcdef";
static_assert(kDigits.size() == ProbeTable::kParts);
/// Before the first part and after the last. The ranges beyond them may hold users' tables.
constexpr auto kBeforeParts = "('0')";
constexpr auto kAfterParts = "('g')";

}  // namespace

const std::string ProbeTable::kDatabase{sql::kProbeDatabase};
const std::string ProbeTable::kName = kDatabase + ".public.ledger";

bool is_gone(const Error& error) { return error.sqlstate == "42P01" || error.sqlstate == "3D000"; }

std::string hindrance_of(const Error& error) {
  if (error.code == ErrorCode::timeout || error.code == ErrorCode::unavailable) return "";
  if (error.code != ErrorCode::upstream || error.cause == ErrorCause::virtual_cluster) {
    return error.message;
  }
  // No answer in time, an unknown outcome, a range without quorum (XXUUU before it
  // had a state of its own), a node that shuts down. Recorded, all of them.
  constexpr std::array<std::string_view, 6> kTrouble{"57014", "40003", "58C00",
                                                     "XXUUU", "57P01", "57P03"};
  const auto state = error.sqlstate.text();
  if (std::find(kTrouble.begin(), kTrouble.end(), state) != kTrouble.end()) return "";
  if (is_gone(error)) {
    return "its table " + ProbeTable::kName + " is missing and will be created again";
  }
  if (state.starts_with("42")) {
    return error.message + "; is the table " + ProbeTable::kName +
           " the probe's own? Drop it, and it is created again";
  }
  return error.message;
}

ProbeTable::ProbeTable(sql::AsyncFactory dial, const Clock& clock, std::function<void()> on_missing,
                       Logger log)
    : dial_(std::move(dial)),
      clock_(clock),
      on_missing_(std::move(on_missing)),
      log_(std::move(log)) {}

std::string ProbeTable::writer(std::size_t part, const std::string& run) {
  return std::string{kDigits.at(part)} + "-" + run;
}

void ProbeTable::step(const std::string& gateway) {
  if (session_) session_->poll();
  if (step_ == Step::end) session_.reset();
  const auto now = clock_.steady();
  const auto due = there_ ? scatter_due_.value_or(SteadyTime::max()) : due_;
  if (session_ || gateway.empty() || now < due) return;
  session_.emplace(gateway, dial_, 1, clock_);
  created_ = false;
  tries_ = 0;
  no_database_.reset();
  scatters_ = there_;
  run(there_ ? Step::split : Step::look);
}

void ProbeTable::scatter_soon() { scatter_due_ = clock_.steady() + kScatterAfter; }

void ProbeTable::delay_scatter() {
  if (scatter_due_) scatter_soon();
}

std::string ProbeTable::statement_of(Step step) const {
  switch (step) {
    // Reads no range, so it also works while one is unavailable.
    case Step::look: return "SELECT 1 FROM " + kName + " LIMIT 0";
    case Step::create_database: return "CREATE DATABASE IF NOT EXISTS " + kDatabase;
    case Step::create_table:
      return "CREATE TABLE IF NOT EXISTS " + kName +
             " (writer STRING NOT NULL, node_id INT8 NOT NULL, slot INT8 NOT NULL, seq INT8 NOT "
             "NULL, at_ms INT8 NOT NULL, PRIMARY KEY (writer, node_id, slot))";
    case Step::split: {
      std::string keys;
      for (const char digit : kDigits) keys += std::string{"('"} + digit + "'), ";
      return "ALTER TABLE " + kName + " SPLIT AT VALUES " + keys + kAfterParts;
    }
    case Step::scatter:
      return "ALTER TABLE " + kName + " SCATTER FROM " + kBeforeParts + " TO " + kAfterParts;
    case Step::tidy:
      return "DELETE FROM " + kName + " WHERE at_ms < " +
             std::to_string(to_ms(clock_.wall() - ProbeLedger::kRowAgeMax));
    case Step::end: break;
  }
  FAULTLINE_ENSURE(false, "the end has no statement");
}

void ProbeTable::run(Step step) {
  step_ = step;
  if (step == Step::end) return;  // The session goes later: this may be its callback.
  if (scatters_) scatter_due_.reset();
  session_->send(statement_of(step), kStepTime,
                 [this, step](const sql::Answer& answer) { ended(step, answer.rows); });
}

void ProbeTable::ended(Step step, const Result<sql::Rows>& rows) {
  const auto note = [&](const char* what) {
    if (!rows) log_.info(what, {{"table", kName}, {"error", rows.error().message}});
  };
  // Each try of SPLIT or SCATTER does some more.
  const auto may_try_again = [&] {
    return !rows && sql::is_late(rows.error()) && ++tries_ < kLateTriesMax;
  };
  switch (step) {
    case Step::look:
      if (!rows && !is_gone(rows.error())) return fail(rows.error());
      if (!rows) on_missing_();
      if (!rows) return run(Step::create_database);
      found();
      return run(Step::split);
    case Step::create_database:
      // Someone else may have created it, and the table takes other privileges.
      if (!rows && rows.error().code != ErrorCode::forbidden) return fail(rows.error());
      if (!rows) no_database_ = rows.error();
      return run(Step::create_table);
    case Step::create_table:
      if (!rows) return fail(no_database_ && is_gone(rows.error()) ? *no_database_ : rows.error());
      created_ = scatters_ = true;
      return run(Step::split);
    case Step::split:
      if (may_try_again()) return run(step);
      note("cannot split the probe's table, so its writes may fail together");
      if (!scatters_) return run(Step::tidy);
      // SCATTER moves every range that overlaps its span. Only the splits keep other tables out.
      if (rows) return run(Step::scatter);
      if (created_) found();
      return run(Step::end);
    case Step::scatter:
      if (may_try_again()) return run(step);
      note("cannot spread the probe's ranges over the nodes");
      if (created_) found();
      return run(Step::end);
    case Step::tidy: note("cannot delete old rows"); return run(Step::end);
    case Step::end: return;
  }
}

void ProbeTable::found() {
  there_ = true;
  ++generation_;
  error_.clear();
  log_.info("the probe's table exists", {{"table", kName}});
}

void ProbeTable::fail(const Error& error) {
  const auto text = "cannot create " + kName + ": " + error.message;
  if (error_ != text) log_.warn("probe failed", {{"error", text}});
  error_ = text;
  due_ = clock_.steady() + kRetry;
  run(Step::end);
}

void ProbeTable::check_gone(const Error& error, std::int64_t generation) {
  if (!is_gone(error) || !there_ || generation != generation_) return;
  there_ = false;
  // Not at once: for a moment another node may still accept writes to the old one, which the new
  // one does not have.
  due_ = clock_.steady() + kRetry;
  error_ = "its table " + kName + " is missing and will be created again";
  log_.warn("the probe's table is missing and will be created again",
            {{"table", kName}, {"error", error.message}});
}

SteadyTime ProbeTable::add_waits(std::vector<sql::AsyncSession::Wait>& waits) const {
  if (session_) return session_->add_waits(waits);
  return there_ ? SteadyTime::max() : due_;
}

}  // namespace faultline::sources

#include "tests/oracle/probed_table.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::oracle {

namespace {

/// The text after `before`, up to the first of `ends`.
std::string text_after(const std::string& text, std::string_view before, const char* ends) {
  const auto found = text.find(before);
  if (found == std::string::npos) return "";
  const auto from = found + before.size();
  return text.substr(from, text.find_first_of(ends, from) - from);
}

/// A writer's name begins with a hex digit.
model::RangeNumber range_of_writer(const std::string& writer) {
  return kFirstProbeRange + std::stoi(writer.substr(0, 1), nullptr, 16) * kProbeRanges / 16;
}

}  // namespace

class ProbedTable::Session final : public sql::AsyncSession {
 public:
  Session(ProbedTable& table, std::string address)
      : table_(table), world_(table.way_.world()), connection_{std::move(address)} {}

  void start(const std::string& statement, Deadline deadline) override {
    statement_ = statement;
    deadline_ = deadline;
    sent_ = false;
    outcome_ = std::make_shared<Outcome>();
  }

  std::optional<Result<sql::Rows>> poll() override {
    const bool was_connected = connection_.host != 0;
    const auto node = table_.way_.reach_sql(connection_);
    if (node && !std::exchange(sent_, true)) execute(**node);
    if (!node && node.error().code == ErrorCode::unavailable) return node.error();
    if (node && outcome_->rows) return take();
    if (MachineClock{world_}.steady() < deadline_) return std::nullopt;
    sent_ = sent_ || was_connected;  // An open connection takes it, also if nobody reads it.
    connection_.host = 0;
    return Error{ErrorCode::timeout, "no response from " + connection_.address};
  }

  [[nodiscard]] bool was_sent() const override { return sent_; }
  [[nodiscard]] Wait waits_for() const override { return {}; }

 private:
  /// Shared with the node, which may finish a statement that the session has given up.
  struct Outcome {
    std::optional<Result<sql::Rows>> rows;
    std::optional<std::size_t> write;
    std::vector<std::size_t> looked_for;
    model::Time read_at = 0;
  };

  Result<sql::Rows> take() {
    if (outcome_->write) table_.writes_[*outcome_->write].acknowledged_at = world_.now();
    for (const auto write : outcome_->looked_for) {
      table_.writes_[write].looked_for_at = outcome_->read_at;
    }
    return std::move(*outcome_->rows);
  }

  void execute(model::Node& node) {
    const auto begins = [&](const char* with) { return statement_.starts_with(with); };
    if (begins("CREATE TABLE")) table_.exists_ = true;
    // The ranges are in place, and no row is old.
    const bool is_upkeep =
        begins("ALTER TABLE ") || begins("DELETE FROM ") || begins("SELECT 1 FROM ");
    if (statement_ == "SELECT 1" || begins("CREATE ") || (is_upkeep && table_.exists_)) {
      outcome_->rows = sql::Rows{};
    } else if (!table_.exists_) {
      outcome_->rows = test::sql_error("42P01: relation does not exist");
    } else if (begins("UPSERT ")) {
      upsert(node);
    } else if (begins("SELECT node_id, slot, seq FROM ")) {
      select(node);
    } else {
      ADD_FAILURE() << "tests/oracle/probed_table.cpp has no answer to " << statement_;
    }
  }

  void upsert(model::Node& node) {
    const auto writer = text_after(statement_, "VALUES ('", "'");
    const auto through = text_after(statement_, "', ", ",");
    const auto slot = text_after(statement_, "', " + through + ", ", ",");
    const auto seq = text_after(statement_, "', " + through + ", " + slot + ", ", ",");
    ask(node, writer, model::KvOp::write,
        [&table = table_, outcome = outcome_, key = Key{writer, through, slot}, seq] {
          outcome->write = table.writes_.size();
          outcome->rows = sql::Rows{};
          table.rows_[key] = {seq, table.writes_.size()};
          table.writes_.emplace_back();
          // It was under way when the table was dropped.
          if (!table.exists_) table.delete_all_rows();
        });
  }

  void select(model::Node& node) {
    const auto writer = text_after(statement_, "writer = '", "'");
    const auto condition = statement_.find(" AND ");
    const auto one = condition == std::string::npos ? "" : statement_.substr(condition);
    ask(node, writer, model::KvOp::read, [&table = table_, outcome = outcome_, writer, one] {
      sql::Rows found;
      for (auto row = table.rows_.lower_bound({writer, "", ""});
           row != table.rows_.end() && std::get<0>(row->first) == writer; ++row) {
        const auto& [unused, through, slot] = row->first;
        const bool is_it =
            one.starts_with(" AND node_id = " + through + " ") && one.ends_with("= " + slot);
        if (!one.empty() && !is_it) continue;
        found.push_back({through, slot, row->second.seq});
        outcome->looked_for.push_back(row->second.write);
      }
      outcome->read_at = table.way_.world().now();
      outcome->rows = std::move(found);
    });
  }

  /// `served` is called when the range has answered, unless the node is killed before.
  template <class Served>
  void ask(model::Node& node, const std::string& writer, model::KvOp op, Served served) {
    model::KvRequest request;
    request.range = range_of_writer(writer);
    request.op = op;
    request.keys = {"row"};
    const auto done = [served = std::move(served)](const model::KvReply* reply) {
      if (reply != nullptr) served();
    };
    node.call(request, done, world_.now() + 5 * model::kSecond);
    world_.send_from(node);
  }

  ProbedTable& table_;
  World& world_;
  Way::Connection connection_;
  std::string statement_;
  Deadline deadline_;
  bool sent_ = false;
  std::shared_ptr<Outcome> outcome_;
};

sql::AsyncFactory ProbedTable::sessions() {
  return [this](const std::string& address) { return std::make_unique<Session>(*this, address); };
}

void ProbedTable::delete_newest_row() {
  const auto newest = std::ranges::max_element(rows_, {}, [&](const auto& row) {
    return std::pair{writes_[row.second.write].acknowledged_at, row.second.write};
  });
  if (newest == rows_.end()) return;
  writes_[newest->second.write].deleted = true;
  rows_.erase(newest);
}

void ProbedTable::delete_all_rows() {
  for (const auto& [key, row] : rows_) writes_[row.write].deleted = true;
  rows_.clear();
}

void ProbedTable::drop() {
  delete_all_rows();
  exists_ = false;
}

}  // namespace faultline::oracle

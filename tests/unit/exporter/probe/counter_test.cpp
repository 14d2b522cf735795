// The counter's value, when the answers of its nodes arrive out of order.
#include "exporter/probe/counter.hpp"

#include <gtest/gtest.h>

namespace faultline::test::counter {
namespace {

using sources::CounterAction;

/// Two nodes with a counter. A statement runs at once, but n2 can hold its answer back.
struct CountingNodes : Clock {
  [[nodiscard]] WallTime wall() const override { return WallTime{} + passed; }
  [[nodiscard]] SteadyTime steady() const override { return SteadyTime{} + passed; }

  milliseconds passed{100'000};
  int value = 41;
  bool n2_is_slow = false;
};

class CountingSession final : public sql::AsyncSession {
 public:
  CountingSession(CountingNodes& nodes, bool is_n2) : nodes_(nodes), is_n2_(is_n2) {}
  void start(const std::string& statement, Deadline /*deadline*/) override {
    if (statement.starts_with("UPDATE")) ++nodes_.value;
    value_ = nodes_.value;
  }
  std::optional<Result<sql::Rows>> poll() override {
    if (is_n2_ && nodes_.n2_is_slow) return std::nullopt;
    return Result<sql::Rows>{sql::Rows{{std::to_string(value_)}}};
  }
  [[nodiscard]] bool was_sent() const override { return true; }
  [[nodiscard]] Wait waits_for() const override { return {}; }

 private:
  CountingNodes& nodes_;
  bool is_n2_;
  int value_ = 0;
};

class CounterValue : public testing::Test {
 protected:
  CounterValue() {
    roster.set({{NodeId{1}, "1", {}, sources::Answering::ready},
                {NodeId{2}, "2", {}, sources::Answering::ready}});
    counter.step();
  }

  /// Lets time pass, and returns the value that is shown then.
  std::optional<std::int64_t> after(milliseconds time) {
    nodes.passed += time;
    counter.step();
    return counter.state({}).value;
  }
  /// Has the node add 1, and returns the value that is shown then.
  std::optional<std::int64_t> add_through(int node) {
    EXPECT_TRUE(counter.send(NodeId{node}, CounterAction::add, {}));
    return after(kMoment);
  }

  static constexpr milliseconds kMoment{10};
  static constexpr milliseconds kNextRead{5'000};
  CountingNodes nodes;
  sources::Roster roster{{}, {}};
  sql::AsyncFactory dial = [this](const std::string& address) {
    return std::make_unique<CountingSession>(nodes, address == "2");
  };
  sources::Counter counter{{roster, dial, dial, nodes, [] { return true; }}};
};

TEST_F(CounterValue, ASlowReadDoesNotUndoALaterWrite) {
  nodes.n2_is_slow = true;
  ASSERT_EQ(after(kNextRead), 41);
  ASSERT_EQ(add_through(1), 42);
  nodes.n2_is_slow = false;
  EXPECT_EQ(after(kMoment), 42);
}

TEST_F(CounterValue, OfTwoOverlappingWritesTheHigherValueStays) {
  ASSERT_EQ(after(kNextRead), 41);
  nodes.n2_is_slow = true;
  ASSERT_EQ(add_through(2), 41);
  ASSERT_EQ(add_through(1), 43);
  nodes.n2_is_slow = false;
  EXPECT_EQ(after(kMoment), 43);
}

TEST_F(CounterValue, ATableThatWasCreatedAnewShowsItsLowerValue) {
  ASSERT_EQ(after(kNextRead), 41);
  ASSERT_EQ(add_through(1), 42);
  nodes.value = 41;
  EXPECT_EQ(after(kNextRead), 41);
}

}  // namespace
}  // namespace faultline::test::counter

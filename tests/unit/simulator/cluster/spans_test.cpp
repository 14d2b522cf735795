#include "simulator/cluster/spans.hpp"

#include <gtest/gtest.h>

#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

/// Returns the request that splits `left` at the start of a table, for the new range `right`.
KvRequest split_request(RangeNumber left, RangeNumber right, std::int64_t table) {
  Descriptor range;
  range.range = right;
  range.start_key = table_key(table);
  range.generation = 1;
  const std::string mark = std::string(kSplitPrefix) + std::to_string(right);
  return {.range = left,
          .op = KvOp::split,
          .puts = {{mark, encode_descriptor(range), "*"}},
          .known_end = kMaxKey};
}

/// Three nodes whose range 45 has a row of each of the tables 104 and 105.
class SharedRange : public testing::Test {
 protected:
  void SetUp() override {
    cluster.run(20);
    ASSERT_TRUE(cluster.ask(1, split_request(kLastSystemRange, 45, 104)));
    ASSERT_TRUE(cluster.write(1, 45, key_in_table(104, "row/a"), "left"));
    ASSERT_TRUE(cluster.write(1, 45, key_in_table(105, "row/a"), "right"));
  }

  SmallCluster cluster{3, 77, Release::v25_4};
};

TEST_F(SharedRange, TheNewRangeHasItsRowsAndTheReplicasOfTheOldOne) {
  ASSERT_TRUE(cluster.ask(2, split_request(45, 46, 105)));
  cluster.run(0.1);
  cluster.kill(1);

  const auto reply = cluster.read(3, 46, "", 20);

  ASSERT_TRUE(reply.has_value());
  ASSERT_EQ(reply->rows.size(), 1U);
  EXPECT_EQ(reply->rows.front().second, "right");
  const auto spans = spans_between(cluster.node(3).gossip(), table_key(104), kMaxKey, 0);
  ASSERT_EQ(spans.size(), 2U);
  EXPECT_EQ(spans.front().end, table_key(105));
  EXPECT_EQ(spans.back().range, 46);
}

TEST_F(SharedRange, AGatewayThatHasMissedTheSplitCannotWriteToTheOldRange) {
  ASSERT_TRUE(cluster.ask(2, split_request(45, 46, 105)));
  KvRequest late = write_request(45, {{key_in_table(105, "row/b"), "lost", "*"}});
  late.known_end = kMaxKey;

  const auto reply = cluster.ask(3, late);

  ASSERT_TRUE(reply.has_value());
  EXPECT_EQ(reply->status, KvStatus::was_split);
}

TEST_F(SharedRange, ARepeatedSplitKeepsWhatWasWrittenSince) {
  ASSERT_TRUE(cluster.ask(2, split_request(45, 46, 105)));
  ASSERT_TRUE(cluster.write(2, 46, key_in_table(105, "row/a"), "newer"));

  const auto again = cluster.ask(2, split_request(45, 46, 105));

  ASSERT_TRUE(again.has_value());
  EXPECT_EQ(again->status, KvStatus::done);
  cluster.run(1);
  EXPECT_EQ(cluster.read(3, 46, "").value().rows.at(0).second, "newer");
}

TEST(RowKeys, RowsThatAnEarlierReleaseStoredGetTheKeysOfTheirTables) {
  RangeState state;
  state.descriptor.table_id = 104;
  state.rows = {{"row/1", "own"}, {"shared/105/row/2", "shared"}};

  EXPECT_TRUE(upgrade_row_keys(state));

  EXPECT_EQ(state.rows,
            (Rows{{key_in_table(104, "row/1"), "own"}, {key_in_table(105, "row/2"), "shared"}}));
  EXPECT_FALSE(upgrade_row_keys(state));
}

}  // namespace
}  // namespace faultline::sim::cluster

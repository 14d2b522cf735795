#include "exporter/tables/table_keys.hpp"

#include <set>

#include <gmock/gmock.h>

namespace faultline::test::table_keys {
namespace {

using sources::choose_keys;
using sources::KeyChoice;
using sources::PlacementPart;
using testing::ElementsAre;

/// Returns a placement with the tables shop.t100 and so on, and only one range, the system's.
std::shared_ptr<PlacementPart> with_tables(std::int64_t count) {
  auto placement = std::make_shared<PlacementPart>();
  sources::TableNames names;
  for (std::int64_t id = 100; id < 100 + count; ++id)
    names[id] = {"shop", "shop.t" + std::to_string(id)};
  placement->names = std::make_shared<const sources::TableNames>(names);
  placement->names_known = sources::NamesKnown::all;
  placement->groups.add({1, "/Min", {StoreId{1}}});
  return placement;
}

void add_range(PlacementPart& placement, const std::string& start, std::int64_t store) {
  placement.groups.add({placement.groups.ranges() + 1, start, {StoreId{store}}});
}

/// Returns each key with the store of its range.
std::vector<std::string> keys_of(const KeyChoice& choice) {
  const auto& groups = choice.placement->groups;
  std::set<std::string> keys;
  for (const auto& key : choice.keys) {
    const auto store = groups.stores()[groups[key.group].voters[0]].id.value;
    keys.insert(key.hex + " on " + std::to_string(store));
  }
  return {keys.begin(), keys.end()};
}

/// Returns 10,000 tables with a range each. Every 500th has voters of its own.
std::shared_ptr<PlacementPart> many_tables() {
  auto placement = with_tables(10'000);
  for (std::int64_t id = 100; id < 10'100; ++id)
    add_range(*placement, "/Table/" + std::to_string(id), id % 500 == 0 ? id : 1);
  return placement;
}

TEST(TableKeys, IdsAreEncodedAsTheServerDoes) {
  EXPECT_EQ(sources::index_key(108, 1), "f489");  // A recorded server's /Table/108 is \xf4.
  EXPECT_EQ(sources::index_key(109, 2), "f58a");
  EXPECT_EQ(sources::index_key(110, 1), "f66e89");
  EXPECT_EQ(sources::index_key(256, 1), "f7010089");
  EXPECT_EQ(sources::index_key(70'000, 1), "f801117089");
  EXPECT_EQ(sources::index_key((3 * sources::kIdsPerTenant) + 104, 1), "fe8bf089");
}

TEST(TableKeys, EachRangeInWhichAnIndexBeginsGetsOneKeyWithoutValues) {
  const auto placement = with_tables(1);
  add_range(*placement, "/Table/100", 2);
  add_range(*placement, "/Table/100/1", 3);
  add_range(*placement, "/Table/100/1/\"a@example.org\"", 4);
  add_range(*placement, "/Table/100/1/\"b@example.org\"", 5);
  add_range(*placement, "/Table/100/2/7", 6);
  add_range(*placement, "/Table/100/3", 7);
  const auto choice = choose_keys(placement, {}, {});
  EXPECT_THAT(keys_of(choice), ElementsAre("ec89 on 3", "ec8a on 5", "ec8b on 7"));
  EXPECT_EQ(choice.ranges_total, 6);
}

TEST(TableKeys, TablesThatShareARangeShareAKey) {
  const auto placement = with_tables(100);
  add_range(*placement, "/Table/150", 2);
  const auto choice = choose_keys(placement, {}, {});
  EXPECT_THAT(keys_of(choice), ElementsAre("ec89 on 1", "f69689 on 2"));
  EXPECT_EQ(choice.tables.size(), 100);
  EXPECT_EQ(choice.ranges_total, 2);
}

TEST(TableKeys, OfTenThousandTablesEverySetOfVotersIsChosen) {
  const auto choice = choose_keys(many_tables(), {}, {});
  std::set<std::size_t> groups;
  for (const auto& key : choice.keys) groups.insert(key.group);
  EXPECT_EQ(choice.keys.size(), sources::kTableKeysMax);
  EXPECT_EQ(groups.size(), 21);
}

TEST(TableKeys, NamedTablesComeFirstAndKeysThatAreCheckedStay) {
  const auto choice =
      choose_keys(many_tables(), {"shop.t9001", "Shop.PUBLIC.T9002", "shop.typo"},
                  {{sources::index_key(7001, 1), true}, {sources::index_key(7002, 1), false}});
  std::vector<std::int64_t> tables(choice.keys.size());
  std::ranges::transform(choice.keys, tables.begin(), &sources::TableKey::table);
  EXPECT_THAT(tables, testing::IsSupersetOf({9001, 9002, 7001, 7002}));
  EXPECT_THAT(choice.not_found, ElementsAre("shop.typo"));
}

}  // namespace
}  // namespace faultline::test::table_keys

#include "cli/client/cluster_identity.hpp"

#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

bool are_seen_to_differ(const ClusterIdentity& one, const ClusterIdentity& other) {
  return !check_not_different({"one", one}, {"other", other});
}

TEST(ClusterIdentity, IdsDecideWhateverTheNodesAreCalled) {
  EXPECT_TRUE(are_seen_to_differ({"a", {"crdb-1:26257"}}, {"b", {"crdb-1:26257"}}));
  EXPECT_FALSE(are_seen_to_differ({"a", {"crdb-1:26257"}}, {"a", {"10.0.0.1:26257"}}));
}

TEST(ClusterIdentity, WithoutAnIdOneSharedAddressIsEnough) {
  const ClusterIdentity nodes{"a", {"n1:1", "n2:1"}};
  EXPECT_FALSE(are_seen_to_differ(nodes, {.addresses = {"n2:1", "n9:1"}}));
  EXPECT_TRUE(are_seen_to_differ(nodes, {.addresses = {"n9:1"}}));
}

TEST(ClusterIdentity, AConnectionThatKnowsNothingDiffersFromNone) {
  EXPECT_FALSE(are_seen_to_differ({"a", {"n1:1"}}, {}));
}

}  // namespace
}  // namespace faultline::cli

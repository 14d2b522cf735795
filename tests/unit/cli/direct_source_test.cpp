#include "cli/client/direct_source.hpp"

#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

TEST(DirectSource, AFailedReadOfGossipIsFinalOnlyIfNoNodeIsKnown) {
  ClusterSnapshot snapshot;
  auto& gossip = snapshot.sources.emplace_back();
  gossip.name = "gossip";
  gossip.error = "no answer before the deadline";
  EXPECT_TRUE(is_read(snapshot));
  snapshot.nodes.emplace_back().process.reason.clear();
  EXPECT_FALSE(is_read(snapshot));
  gossip.ok = true;
  EXPECT_TRUE(is_read(snapshot));
}

}  // namespace
}  // namespace faultline::cli

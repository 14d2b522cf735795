// Which failed connections a member that is down explains, with the counts of a current release.
#include "exporter/observe/nodes/lost_peers.hpp"

#include <chrono>
#include <cstdint>

#include <gmock/gmock.h>

#include "tests/unit/exporter/observe/loaded_cluster.hpp"

namespace faultline::test::lost_peers {
namespace {

/// n5 has been down for two minutes, and still holds replicas.
class BesideAMemberThatIsDown : public testing::Test {
 protected:
  BesideAMemberThatIsDown() {
    cluster.run_current_release("");
    cluster.watch(2s);
    cluster.toy.set(5, ToyCluster::State::killed);
    cluster.pass(2min);
  }

  /// Lets a new exporter read that n1 and n2 have failed connections of this average age.
  void read(std::int64_t good, std::int64_t bad, std::chrono::nanoseconds age) {
    cluster.show([=](auto node, Vars& vars) {
      vars.connections_good = node <= 2 ? good : 13;
      vars.connections_bad = node <= 2 ? bad : 0;
      vars.connections_bad_nanos = node <= 2 ? bad * age.count() : 0;
    });
    cluster.toy.memory = {};
    cluster.read();
  }
  [[nodiscard]] YesNo links_of_n1() const { return cluster.toy.basis.nodes.front().links.state; }

  LoadedCluster cluster{5};
};

TEST_F(BesideAMemberThatIsDown, FailuresOfAnotherAgeAreACut) {
  for (const auto age : {5s, 60s, 90s, 200s}) {
    for (const int bad : {3, 4}) {
      read(10, bad, age);
      EXPECT_EQ(links_of_n1(), YesNo::no) << age.count() << " s, " << bad;
      EXPECT_EQ(cluster.snapshot().connectivity.cuts.size(), 1U) << age.count() << " s, " << bad;
    }
  }
}

TEST_F(BesideAMemberThatIsDown, FailuresOfItsAgeAreNoCut) {
  for (const int good : {10, 13}) {
    read(good, 3, 118s);
    EXPECT_NE(links_of_n1(), YesNo::no) << good;
    EXPECT_THAT(cluster.snapshot().connectivity.cuts, testing::IsEmpty()) << good;
  }
}

TEST_F(BesideAMemberThatIsDown, AFourthConnectionMayHaveBeenDialledLater) {
  read(13, 4, 90s);
  EXPECT_NE(links_of_n1(), YesNo::no);
  read(13, 3, 90s);
  EXPECT_EQ(links_of_n1(), YesNo::no);
}

}  // namespace
}  // namespace faultline::test::lost_peers

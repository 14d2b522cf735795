#include "chaosd/docker/holder_json.hpp"

#include <gmock/gmock.h>

#include "chaosd/docker/docker_json.hpp"
#include "tests/unit/chaosd/docker/log_frame.hpp"

namespace faultline::chaos {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(HolderJson, TheHelperHasOneCapabilityAndNoWayToWrite) {
  const auto body =
      create_body({"faultline-nethold:0.1.0", {"hold"}, {{"a", "b"}}, "container:c0ffee"});
  const auto& host = body["HostConfig"];
  EXPECT_EQ(host["CapDrop"], nlohmann::json::array({"ALL"}));
  EXPECT_EQ(host["CapAdd"], nlohmann::json::array({"NET_ADMIN"}));
  EXPECT_EQ(host["NetworkMode"], "container:c0ffee");
  EXPECT_EQ(host["ReadonlyRootfs"], true);
  EXPECT_EQ(host["SecurityOpt"], nlohmann::json::array({"no-new-privileges:true"}));
  EXPECT_EQ(host["RestartPolicy"]["Name"], "no");
  EXPECT_EQ(host["AutoRemove"], true);
  EXPECT_FALSE(host.contains("Privileged"));
  EXPECT_FALSE(host.contains("Binds"));
  EXPECT_EQ(body["Labels"]["a"], "b");
  EXPECT_THAT(host["Tmpfs"]["/inbox"].get<std::string>(), HasSubstr("noexec"));
}

TEST(HolderJson, AHelperForLimitsHasOneCgroupAndOneThatOnlyLooksCannotWrite) {
  HolderSpec spec{"i", {"look"}, {}, "none", ""};
  spec.volume = StoreVolume{"volume", "data"};
  spec.cgroup = "/sys/fs/cgroup/docker/c0ffee";
  spec.looks_only = true;
  auto host = create_body(spec)["HostConfig"];
  EXPECT_TRUE(host["CapAdd"].empty());
  EXPECT_EQ(host["CgroupnsMode"], "host");
  EXPECT_FALSE(host.contains("PidMode")) << "the node could reach the cgroup through it";
  ASSERT_EQ(host["Mounts"].size(), 2U);
  for (const auto& mount : host["Mounts"]) EXPECT_EQ(mount["ReadOnly"], true);
  EXPECT_EQ(host["Mounts"][1]["Source"], "/sys/fs/cgroup/docker/c0ffee");
  EXPECT_EQ(host["Mounts"][1]["Target"], "/cgroup");
  spec.looks_only = false;
  host = create_body(spec)["HostConfig"];
  for (const auto& mount : host["Mounts"]) EXPECT_EQ(mount["ReadOnly"], false);
}

TEST(HolderJson, TheRulesThatAreHeldAreReadAndANoteBehindThemIsNone) {
  const auto held = read_held_line(
      "held n=3 rules=4 met=0 owned=yes laid=effect=drop,direction=both,peer=10.0.0.2,port=26257 "
      "note=nothing laid=port=1");
  ASSERT_TRUE(held) << held.error().message;
  ASSERT_TRUE(held->report.laid);
  EXPECT_THAT(held->report.laid->peers, ElementsAre("10.0.0.2"));
  EXPECT_THAT(held->report.laid->ports, ElementsAre(26257));
  EXPECT_EQ(held->report.note, "nothing laid=port=1");
  EXPECT_FALSE(read_held_line("held n=3 rules=0 met=0 owned=yes")->report.laid);
  EXPECT_FALSE(read_held_line("held n=3 rules=0 met=0 owned=yes laid=peer=x"));
}

TEST(HolderJson, ALogComesInFramesAndALineMayBeCut) {
  EXPECT_THAT(read_log(log_frame("held n=1\nheld") + log_frame(" n=2\n")),
              ElementsAre("held n=1", "held n=2"));
  EXPECT_THAT(read_log(log_frame("held n=1\n").substr(0, 12)), ElementsAre("held"));
  EXPECT_THAT(read_log(""), IsEmpty());
  EXPECT_THAT(read_log(std::string{"\x01\0\0\0\xff\xff\xff\xff", 8}), IsEmpty());
}

TEST(HolderJson, AStatusLineIsReadAndAnythingElseIsWhatWasSaid) {
  const auto held = read_held_line("held n=3 rules=4 met=17 owned=yes");
  ASSERT_TRUE(held);
  EXPECT_EQ(held->number, 3);
  EXPECT_EQ(held->report.rules, 4);
  EXPECT_EQ(held->report.met, 17);
  EXPECT_TRUE(held->report.owned);
  EXPECT_EQ(held->report.note, "");
  EXPECT_EQ(read_held_line("held n=1 rules=2 met=0 owned=yes note=it is not late")->report.note,
            "it is not late");
  EXPECT_THAT(read_held_line("failed no netem").error().message, HasSubstr("no netem"));
}

TEST(HolderJson, GatewaysAndAddressesAreThoseOfEveryNetwork) {
  const auto container = nlohmann::json::parse(
      R"({"NetworkSettings":{"Networks":{"a":{"Gateway":"172.18.0.1","IPv6Gateway":""},
          "b":{"Gateway":"172.19.0.1","IPAddress":"172.19.0.9","GlobalIPv6Address":"fd00::9"}}}})");
  EXPECT_THAT(in_networks(container, {"Gateway", "IPv6Gateway"}),
              ElementsAre("172.18.0.1", "172.19.0.1"));
  EXPECT_THAT(in_networks(container, {"IPAddress", "GlobalIPv6Address"}),
              ElementsAre("172.19.0.9", "fd00::9"));
  EXPECT_THAT(in_networks({}, {"Gateway"}), IsEmpty());
}

TEST(HolderUsers, OnlyAHelperOfDiskLimitsLeavesARemappedUserNamespace) {
  const auto mode_of = [](const HolderSpec& spec) {
    return create_body(spec)["HostConfig"].value("UsernsMode", "");
  };
  HolderSpec spec;
  EXPECT_EQ(mode_of(spec), "");
  spec.cgroup = "/sys/fs/cgroup/docker/1";
  EXPECT_EQ(mode_of(spec), "host");
  spec.cgroup.clear();
  spec.sees_processes = true;
  EXPECT_EQ(mode_of(spec), "host");
}

TEST(HolderProbe, SaysWhichAbilityIsMissingAndWhy) {
  const auto missing = read_probe(
      {"probe nft yes", "probe owner no too old", "probe delay no this kernel has no netem"});
  EXPECT_FALSE(missing.contains(Ability::nft));
  EXPECT_THAT(missing.at(Ability::owner), HasSubstr("too old: if the helper is killed"));
  EXPECT_EQ(missing.at(Ability::delay), "this kernel has no netem");
  EXPECT_THAT(missing.at(Ability::fill), HasSubstr("did not report"));
}

}  // namespace
}  // namespace faultline::chaos

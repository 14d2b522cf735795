#include "chaosd/docker/holder_json.hpp"

#include <gmock/gmock.h>

#include "chaosd/docker/docker_json.hpp"
#include "tests/unit/chaosd/log_frame.hpp"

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

nlohmann::json inspected(const std::string& arguments, const std::string& mounts) {
  return nlohmann::json::parse(R"({"Args":[)" + arguments + R"(],"Mounts":[)" + mounts + "]}");
}

const std::string kDataMount = R"({"Type":"volume","Name":"data","Destination":"/data","RW":true})";
const std::string kDeep = R"({"Type":"bind","Source":"/mnt/b","Destination":"/data/b","RW":true})";
const std::string kCerts = R"({"Type":"bind","Source":"/c","Destination":"/certs","RW":false})";
const std::string kTemp = R"({"Type":"tmpfs","Source":"","Destination":"/tmp","RW":true})";

TEST(StoreVolume, IsWhereTheStoreIs) {
  const std::string both = kDataMount + "," + kDeep;
  for (const std::string flag :
       {R"("--store=/data/b")", R"("--store","/data/b/c")", R"("-s=path=/data/b,size=1GiB")",
        R"("start","--store=size=1GiB,path=/data/b","--store=/data")"}) {
    EXPECT_EQ(*store_volume(inspected(flag, both)), (StoreVolume{"bind", "/mnt/b"})) << flag;
  }
  EXPECT_EQ(*store_volume(inspected(R"("--store=/data/bc")", both)),
            (StoreVolume{"volume", "data"}));
}

TEST(StoreVolume, IsTheOnlyOneThatCanBeWritten) {
  const auto found = store_volume(inspected("", kCerts + "," + kTemp + "," + kDataMount));
  EXPECT_EQ(*found, (StoreVolume{"volume", "data"}));
}

TEST(StoreVolume, IsRefusedInWordsWhenThereIsNone) {
  const auto none = store_volume(inspected("", kCerts));
  EXPECT_EQ(none.error().code, ErrorCode::unsupported);
  EXPECT_THAT(none.error().message, HasSubstr("give it a volume"));
  const auto elsewhere = store_volume(inspected(R"("--store=/x")", kDataMount + "," + kDeep));
  EXPECT_THAT(elsewhere.error().message, HasSubstr("--store"));
  EXPECT_FALSE(store_volume(nlohmann::json::parse(R"({"Args":null,"Mounts":[1,{"RW":1}]})")));
}

const std::string kContainer = "1fe098e7b5867fe079c458dd5d9d7020ac61de2b1e043c7c9d78ce3a313aaa64";

std::string place(const std::string& version, const std::string& driver,
                  const std::string& parent = "") {
  const auto found = target_cgroup({{"Id", kContainer}, {"HostConfig", {{"CgroupParent", parent}}}},
                                   {{"CgroupVersion", version}, {"CgroupDriver", driver}});
  return found ? *found : "refused: " + found.error().message;
}

TEST(TargetCgroup, IsWhereTheEnginesDriverPutsIt) {
  EXPECT_EQ(place("1", "cgroupfs"), "/sys/fs/cgroup/blkio/docker/" + kContainer);
  EXPECT_EQ(place("2", "cgroupfs"), "/sys/fs/cgroup/docker/" + kContainer);
  EXPECT_EQ(place("2", "cgroupfs", "/db/"), "/sys/fs/cgroup/db/" + kContainer);
  EXPECT_EQ(place("2", "systemd"), "/sys/fs/cgroup/system.slice/docker-" + kContainer + ".scope");
  EXPECT_EQ(place("1", "systemd", "db-east-1.slice"),
            "/sys/fs/cgroup/blkio/db.slice/db-east.slice/db-east-1.slice/docker-" + kContainer +
                ".scope");
}

TEST(TargetCgroup, IsReadFromItsProcess) {
  const auto of = [](const std::vector<std::string>& lines) {
    const auto found = cgroup_of_process(lines, kContainer);
    return found ? *found : "refused";
  };
  const std::string rootless =
      "/user.slice/user-1000.slice/user@1000.service/user.slice/docker-" + kContainer + ".scope";
  EXPECT_EQ(of({"0::" + rootless}), "/sys/fs/cgroup" + rootless);
  EXPECT_EQ(of({"0::" + rootless + "/init.scope"}), "/sys/fs/cgroup" + rootless);
  const std::string own = "/db/" + kContainer;
  EXPECT_EQ(of({"0::" + own, "4:memory:" + own, "7:blkio:" + own}), "/sys/fs/cgroup/blkio" + own);
  EXPECT_EQ(of({"0::/system.slice/ssh.service"}), "refused") << "another process has its pid";
  EXPECT_EQ(of({"0::/../" + kContainer}), "refused");
  EXPECT_EQ(of({}), "refused");
}

TEST(StoreVolume, IsInMemoryIfTheDeepestMountAboveItIsATmpfs) {
  const std::string root = "1 0 0:50 / / rw - overlay overlay rw\n";
  const std::string memory = "2 1 0:51 / /data rw shared:1 - tmpfs tmpfs rw\n";
  const std::string disk = "3 2 8:0 / /data/b rw - ext4 /dev/sda rw\n";
  EXPECT_TRUE(is_store_in_memory(inspected("", kDataMount), root + memory));
  EXPECT_FALSE(is_store_in_memory(inspected("", kDataMount + "," + kTemp), ""));
  EXPECT_TRUE(is_store_in_memory(inspected(R"("--store=/tmp/s")", kDataMount + "," + kTemp), ""));
  EXPECT_FALSE(is_store_in_memory(inspected(R"("--store=/data/b")", kDataMount + "," + kDeep),
                                  root + memory + disk + "-\n"));
}

TEST(TargetCgroup, IsThatOfVersionOneForAnOldEngine) {
  EXPECT_EQ(place("", "cgroupfs"), "/sys/fs/cgroup/blkio/docker/" + kContainer);
}

TEST(TargetCgroup, IsNowhereElseThanBelowTheCgroupsOfTheMachine) {
  EXPECT_EQ(place("2", "cgroupfs", "../../etc"),
            "refused: the Engine does not report where its cgroup is");
  EXPECT_NE(place("2", "none").find("refused"), std::string::npos) << "a rootless Engine";
  EXPECT_FALSE(target_cgroup({{"Id", "../x"}}, {}));
}

}  // namespace
}  // namespace faultline::chaos

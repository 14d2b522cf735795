// What is read of a node from its process, and from the Engine's answers.
#include <fstream>

#include <gmock/gmock.h>

#include "chaosd/docker/node_json.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::chaos {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(NodeCommand, OnlyTheNodeItselfIsANode) {
  for (const char* text :
       {"/cockroach/cockroach start --join=a", "./cockroach-v25.2 start-single-node",
        "/opt/db start --certs-dir=c", "/run/rosetta/rosetta /c/cockroach start --insecure"}) {
    EXPECT_TRUE(NodeCommand::of(text).is_node()) << text;
  }
  for (const char* text : {"", "start", "cockroach init --insecure", "npm start",
                           "sh -c sleep 5; cockroach start --insecure",
                           "/bin/bash /cockroach/cockroach.sh start --insecure",
                           "/sbin/docker-init -- cockroach start --insecure"}) {
    EXPECT_FALSE(NodeCommand::of(text).is_node()) << text;
  }
}

TEST(NodeCommand, PortsAreThoseOfItsFlagsOrUnknown) {
  EXPECT_THAT(NodeCommand::of("start --http-addr=:8081").ports(), ElementsAre(26257));
  EXPECT_THAT(
      NodeCommand::of("start --listen-addr :7 --sql-addr=h:8 --advertise-addr=[::1]:9").ports(),
      ElementsAre(7, 8, 9));
  EXPECT_THAT(NodeCommand::of("start --port=7 --join=a:5,b").ports(), ElementsAre(5, 7, 26257));
  EXPECT_THAT(NodeCommand::of("start --listen-addr=:0").ports(), IsEmpty());
  EXPECT_THAT(NodeCommand::of("start --sql-addr=:postgresql").ports(), IsEmpty());
}

TEST(NodeCommand, StoresInEverySpelling) {
  EXPECT_THAT(NodeCommand::of("start").stores(), ElementsAre("cockroach-data"));
  EXPECT_THAT(
      NodeCommand::of(
          "start --store a -s=b,size=1GiB --store=attrs=ssd,path=/c --store=type=mem,size=1GiB")
          .stores(),
      ElementsAre("a", "b", "/c", ""));
}

json top_of(const std::vector<std::string>& commands) {
  json top;
  top["Titles"] = {"UID", "PID", "PPID", "CMD"};
  int pid = 100;
  for (const auto& command : commands) {  // Each is the parent of the next.
    ++pid;
    top["Processes"].push_back(
        json::array({"root", std::to_string(pid), std::to_string(pid - 1), command}));
  }
  return top;
}

TEST(ReadNode, FindsTheOneNodeAndWhetherAScriptIsInFrontOfIt) {
  const std::string node = "cockroach start --insecure";
  EXPECT_EQ(read_node(top_of({node}), {})->script, StartScript::none);
  EXPECT_EQ(read_node(top_of({"/sbin/docker-init -- " + node, node}), {})->script,
            StartScript::none);
  const auto wrapped = read_node(top_of({"sh -c " + node, node}), {});
  EXPECT_EQ(wrapped->script, StartScript::of_user);
  EXPECT_EQ(read_node(top_of({"bash /cockroach/cockroach.sh start-single-node", node}), {})->script,
            StartScript::of_image);
  EXPECT_EQ(wrapped->pid, 102);
  EXPECT_FALSE(read_node(top_of({"sh -c sleep 9; " + node, "sleep 9"}), {}));
  EXPECT_FALSE(read_node(top_of({node, node}), {}));
  EXPECT_FALSE(read_node(json::parse(R"({"Processes":[1,[],null]})"), {}));
}

TEST(ReadNode, FindsTheColumnsOfBusyBoxByTheirTitles) {
  auto top = json::parse(R"({"Titles": ["PID", "USER", "TIME", "COMMAND"], "Processes": [
      ["70", "root", "0:00", "{run.sh} /bin/sh /run.sh"],
      ["77", "1000", "0:09", "{main} /cockroach/cockroach start --insecure"]]})");
  const auto node = read_node(top, json::parse(R"({"State": {"Pid": 70}})"));
  EXPECT_EQ(node->pid, 77);
  EXPECT_EQ(node->script, StartScript::of_user);
  top["Titles"][0] = "ID";
  EXPECT_FALSE(read_node(top, {}));
}

json container(const std::string& name, const std::string& type, const std::string& source) {
  auto one = json::parse(fixture("running.json"));
  one["Id"] = one["Name"] = name;
  one["HostConfig"]["AutoRemove"] = false;
  one["Mounts"] = {{{"Type", type},
                    {"Name", "v"},
                    {"Source", source},
                    {"Destination", "/my data"},
                    {"RW", true}}};
  return one;
}

TargetInfo with_mount(const std::string& type, const std::string& mount,
                      const std::vector<json>& others = {}) {
  TargetInfo target;
  add_surroundings(target, container("db", type, "/mnt/disk/db"), {},
                   std::vector<std::string>{"/cgroup", mount}, others);
  return target;
}

TEST(Surroundings, AStoreSurvivesUnlessItsMemoryEndsWithTheRun) {
  const auto survives = [](const char* type, const char* mount) {
    return with_mount(type, mount).stores->at(0).survives_stop;
  };
  EXPECT_TRUE(survives("volume", "overlay / /"));
  EXPECT_TRUE(survives("bind", R"(tmpfs / /my\040data)"));
  EXPECT_TRUE(survives("volume", R"(tmpfs /volumes/v /my\040data)"));
  EXPECT_FALSE(survives("volume", R"(tmpfs / /my\040data)"));
  EXPECT_FALSE(survives("bind", "tmpfs / /dev/shm"));
}

TEST(Surroundings, OnlyTheMountThatHasTheStoreIsItsVolume) {
  EXPECT_EQ(with_mount("bind", R"(ext4 /db /my\040data)").stores->at(0).volume,
            (StoreVolume{"bind", "/mnt/disk/db"}));
  EXPECT_EQ(with_mount("volume", R"(ext4 /db /my\040data)").stores->at(0).volume,
            (StoreVolume{"volume", "v"}));
  EXPECT_EQ(with_mount("volume", "overlay / /").stores->at(0).volume, std::nullopt);
}

TEST(Surroundings, OtherContainersOnItsDiskAndInItsNamespacesAreNamed) {
  std::vector others{container("beside", "bind", "/mnt/disk/app"),
                     container("pump", "bind", "/mnt/other"), container("debug", "bind", "/srv"),
                     container("helper", "bind", "/mnt/disk/db")};
  others[1]["HostConfig"]["NetworkMode"] = others[2]["HostConfig"]["PidMode"] = "container:db";
  others[3]["Config"]["Labels"]["io.faultline.role"] = "nethold";
  const auto target = with_mount("bind", R"(ext4 /db /my\040data)", others);
  EXPECT_THAT(target.on_disk, ElementsAre("beside"));
  EXPECT_THAT(target.in_network, ElementsAre("pump"));
  EXPECT_THAT(target.in_namespaces, ElementsAre("pump", "debug"));
}

TEST(PlacesOfProcess, AProcessOfAnotherContainerIsNotLookedAt) {
  EXPECT_FALSE(places_of_process(::getpid(), "c0ffee-of-no-container"));
}

TEST(PlacesOfProcess, TheCgroupIsThatOfTheContainerAndBelowThoseOfTheMachine) {
  const std::string rootless = "/user.slice/user-1000.slice/user@1000.service/docker-c0ffee.scope";
  EXPECT_EQ(cgroup_folder("0::" + rootless + "\n", "c0ffee"), "/sys/fs/cgroup" + rootless);
  EXPECT_EQ(cgroup_folder("0::" + rootless + "/init.scope", "c0ffee"), "/sys/fs/cgroup" + rootless);
  EXPECT_EQ(cgroup_folder("0::/db/c0ffee\n7:blkio:/db/c0ffee\n4:memory:/db/c0ffee\n", "c0ffee"),
            "/sys/fs/cgroup/blkio/db/c0ffee");
  for (const char* other : {"0::/system.slice/ssh.service", "0::/../c0ffee", ""})
    EXPECT_EQ(cgroup_folder(other, "c0ffee"), "") << other;
}

TEST(PlacesOfProcess, ACgroupThatIsReadOnlyInPartListsNoProcess) {
  const TemporaryFolder cgroup;
  std::filesystem::create_directories(cgroup.path() + "/below");
  std::ofstream{cgroup.path() + "/cgroup.procs"} << "7\n8\n";
  std::ofstream{cgroup.path() + "/below/cgroup.procs"} << "9\n";
  EXPECT_THAT(pids_in_cgroup(cgroup.path()), ::testing::UnorderedElementsAre("7", "8", "9"));

  // Not even root can read a folder as a file.
  std::filesystem::create_directories(cgroup.path() + "/unreadable/cgroup.procs");
  EXPECT_THAT(pids_in_cgroup(cgroup.path()), IsEmpty());
  EXPECT_THAT(pids_in_cgroup(cgroup.path() + "/missing"), IsEmpty());
}

}  // namespace
}  // namespace faultline::chaos

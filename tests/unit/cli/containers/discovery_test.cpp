#include "cli/containers/discovery.hpp"

#include <filesystem>
#include <fstream>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaosd/store/digest.hpp"
#include "cli/containers/engine.hpp"
#include "cli/containers/wiring.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::cli {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// The nodes of CockroachDB's tutorial, made from the recorded answer of a real Engine.
class Discover : public testing::Test {
 protected:
  Discover() {
    add("roach1", "start --insecure --listen-addr=roach1:26357 --sql-addr=roach1:26257");
    add("roach2", "start --insecure --sql-addr=roach2:26258 --http-addr roach2:8081");
    add("roach3", "start --insecure --listen-addr=:26259 --http-addr=roach3:8082");
  }

  json& add(const std::string& name, const std::string& command) {
    json& one = containers[name] = json::parse(chaos::fixture("running.json"));
    one["Id"] = chaos::sha256_hex(name);
    one["Name"] = "/" + name;
    one["Path"] = "/cockroach/cockroach.sh";
    one["Args"] = {command};
    one["Config"]["Hostname"] = name;
    one["Config"]["Labels"] = {{"com.docker.compose.project", "bank"}};
    one["NetworkSettings"] = {
        {"Networks", {{"roachnet", {{"IPAddress", "172.18.0." + std::to_string(++last)}}}}}};
    return one;
  }

  chaos::FakeEngine::Answer answer(const std::string& request) {
    json listed = json::array();
    for (const auto& [name, one] : containers) {
      const std::string path = "GET /containers/" + one["Id"].get<std::string>();
      if (request == path + "/json") return {200, one.dump()};
      if (request == path + "/top") return {200, processes[name].dump()};
      listed.push_back(
          {{"Id", one["Id"]}, {"Names", {one["Name"]}}, {"Labels", one["Config"]["Labels"]}});
    }
    if (request.starts_with("GET /volumes")) return {200, json{{"Volumes", marks}}.dump()};
    if (request != "GET /networks") return {200, listed.dump()};
    return {200, R"([{"Name": "roachnet", "IPAM": {"Config": [{"Subnet": "172.18.0.0/16"}]}},
                     {"Name": "front", "IPAM": {"Config": [{"Subnet": "172.19.0.0/16"}]}}])"};
  }

  Result<Discovery> find(const ContainerChoice& choice = {{"roach*"}, "", false}) {
    chaos::DockerEngine client{engine.host(), book};
    const auto dial = [this](const std::string& endpoint) {
      dialled.push_back(endpoint);
      using Dialled = ThisMachine::Dialled;
      return endpoint.starts_with("172.18.") ? Dialled::connected : Dialled::refused;
    };
    return discover(client, choice, {"127.0.0.1", own_addresses, dial});
  }

  std::map<std::string, json> containers;
  json processes = json::object();
  json marks = json::array();
  int last = 1;
  std::vector<std::string> own_addresses{"172.18.0.1", "172.19.0.1"};
  std::vector<std::string> dialled;
  net::AddressBook book;
  chaos::FakeEngine engine{[this](const std::string& request) { return answer(request); }};
};

TEST_F(Discover, TheTutorialsNodesAreDialledByNameOnTheirOwnPorts) {
  const auto found = find();
  ASSERT_TRUE(found) << found.error().message;
  EXPECT_THAT(seed_arguments(*found),
              ElementsAre("--cockroach.sql=roach1:26257", "--cockroach.http=roach1:8080",
                          "--cockroach.sql=roach2:26258", "--cockroach.http=roach2:8081",
                          "--cockroach.sql=roach3:26259", "--cockroach.http=roach3:8082"));
  EXPECT_THAT(discovery_text(*found), HasSubstr("172.18.0.3:26258 in roachnet"));
  EXPECT_THAT(engine.posts(), testing::IsEmpty());
}

TEST_F(Discover, WhatIsNoRunningNodeIsLeftOutWithTheReason) {
  add("roach-init", "init --insecure --host=roach1");
  add("roach-app", "start")["Path"] = "npm";
  add("roach-ours", "start --insecure")["Config"]["Labels"]["io.faultline.role"] = "exporter";
  containers["roach3"]["State"]["Status"] = "exited";
  const auto found = find().value();
  EXPECT_EQ(closed_list_argument(found), "--docker.containers=" + chaos::sha256_hex("roach1") +
                                             "," + chaos::sha256_hex("roach2"));
  for (const char* line : {"roach-init: it does not run `cockroach start`", "Left out roach-app",
                           "roach-ours: it is a part of Faultline", "`docker start roach3`"}) {
    EXPECT_THAT(discovery_text(found), HasSubstr(line));
  }
}

TEST_F(Discover, ANodeThatAnEarlierRunKilledStaysInTheList) {
  containers["roach3"]["State"]["Status"] = "exited";
  containers["roach3"]["NetworkSettings"]["Networks"]["roachnet"]["IPAddress"] = "";
  marks = {{{"Labels", {{"io.faultline.mark.target-id", chaos::sha256_hex("roach3")}}}}};
  const auto found = find().value();
  EXPECT_EQ(found.nodes.at(2).network, "roachnet");
  EXPECT_THAT(discovery_text(found), HasSubstr("exited by a fault of an earlier run"));
}

TEST_F(Discover, ANodeBehindAScriptIsFoundByItsProcess) {
  add("roach4", "")["Path"] = "/entrypoint.sh";
  processes["roach4"]["Titles"] = {"UID", "PID", "PPID", "CMD"};
  processes["roach4"]["Processes"].push_back(
      json::array({"root", "9", "8", "/cockroach/cockroach start --insecure --port=99"}));
  EXPECT_EQ(find().value().nodes.at(3).container.sql.number, "99");
}

TEST_F(Discover, OnlyContainersThatWillProbablyRunANodeAreAwaited) {
  containers["roach1"]["Args"] = {"start --insecure --join=roach-joined:26257"};
  add("roach-alike", "");
  for (const char* name : {"roach-joined", "roach-proxy"}) add(name, "")["Path"] = "/other.sh";
  for (const char* name : {"roach3", "roach-alike", "roach-joined", "roach-proxy"}) {
    processes[name]["Titles"] = {"UID", "PID", "PPID", "CMD"};
    processes[name]["Processes"].push_back(json::array({"root", "9", "8", "sleep 5"}));
  }
  EXPECT_THAT(find({.patterns = {"roach*"}, .compose_project = "", .waits = true}).value().awaited,
              ElementsAre("roach-alike", "roach-joined", "roach3"));
  EXPECT_THAT(
      find({.patterns = {"roach-proxy"}, .compose_project = "", .waits = true}).value().awaited,
      ElementsAre("roach-proxy"));
  EXPECT_EQ(find().value().nodes.size(), 3U);
}

TEST_F(Discover, OfTwoNetworksItTakesTheOneInWhichTheNodeListens) {
  containers["roach1"]["NetworkSettings"]["Networks"]["front"]["IPAddress"] = "172.19.0.2";
  EXPECT_EQ(find().value().nodes.at(0).network, "roachnet");
}

TEST_F(Discover, WithoutAnAddressInTheirNetworkItUsesPublishedPortsAndSaysWhatThatCosts) {
  own_addresses = {"127.0.0.1", "192.168.1.5"};
  EXPECT_THAT(find().error().message, HasSubstr("-p 26257:26257 for roach1"));
  containers["roach1"]["NetworkSettings"]["Ports"]["26257/tcp"] = {
      {{"HostIp", "0.0.0.0"}, {"HostPort", "5000"}}};
  const auto found = find().value();
  EXPECT_THAT(seed_arguments(found), ElementsAre("--cockroach.sql=127.0.0.1:5000"));
  EXPECT_THAT(discovery_text(found), HasSubstr("Without a published SQL port: roach2 and roach3"));
  EXPECT_THAT(names_file_text(found, {found.nodes[0].container}), Not(HasSubstr("172.")));
  EXPECT_THAT(dialled, testing::IsEmpty()) << "those addresses may be somebody else's";
}

TEST_F(Discover, ASecureClusterAndTwoClustersNeedAUrl) {
  containers["roach1"]["Args"] = {"start", "--certs-dir=/certs"};
  EXPECT_THAT(find().error().message, HasSubstr("--url 'postgresql://USER:PASSWORD@roach1:26257"));
  EXPECT_TRUE(find({{"roach*"}, "", true}));
  add("roach9", "start --insecure")["NetworkSettings"]["Networks"] = {{"front", json::object()}};
  EXPECT_THAT(find().error().message, HasSubstr("roach1 and roach9 share no network"));
}

TEST_F(Discover, AChoiceThatMatchesNothingSaysWhatThereIs) {
  add("other", "start --insecure")["Config"]["Labels"] = json::object();
  EXPECT_EQ(find({{}, "bank", false}).value().nodes.size(), 3U);
  EXPECT_EQ(find({{"roach[12]"}, "bank", false}).value().nodes.size(), 2U);
  EXPECT_THAT(find({{}, "shop", false}).error().message, HasSubstr("Engine has bank"));
  EXPECT_THAT(find({{"roach1", "roach"}, "", false}).error().message,
              HasSubstr("'roach' matches no name; this Docker Engine has other, roach1"));
}

TEST_F(Discover, NamesFollowTheirContainersAndOneThatIsDownHasNoAddress) {
  for (auto& [name, one] : containers) {
    one["NetworkSettings"]["Networks"]["roachnet"]["Aliases"] = {"db"};
  }
  const auto found = find().value();
  std::vector<Container> present{found.nodes[0].container, found.nodes[2].container};
  present[1].addresses["roachnet"] = "172.18.0.3";
  EXPECT_EQ(names_file_text(found, present), "db\nroach1 172.18.0.2\nroach2\nroach3 172.18.0.3\n");
}

TEST(EngineAddress, ItIsTheOneThatDockerWouldUse) {
  const chaos::TemporaryFolder home;
  std::map<std::string, std::string> set{{"DOCKER_CONFIG", home.path()}};
  const auto address = [&] { return engine_address([&](const char* name) { return set[name]; }); };
  EXPECT_EQ(address()->host.address, "unix:///var/run/docker.sock");
  std::ofstream{home.path() + "/config.json"} << R"({"currentContext": "rootless"})";
  EXPECT_THAT(address().error().message, HasSubstr("context rootless"));
  const auto context = home.path() + "/contexts/meta/" + chaos::sha256_hex("rootless");
  std::filesystem::create_directories(context);
  std::ofstream{context + "/meta.json"} << R"({"Endpoints": {"docker": {"Host": "unix:///r"}}})";
  EXPECT_EQ(address()->host.address, "unix:///r");
  set["DOCKER_HOST"] = "tcp://localhost:2375";
  EXPECT_EQ(address()->machine(), "localhost");
  set["DOCKER_HOST"] = "ssh://me@far";
  EXPECT_THAT(address().error().message, HasSubstr("set DOCKER_HOST to unix://"));
}

}  // namespace
}  // namespace faultline::cli

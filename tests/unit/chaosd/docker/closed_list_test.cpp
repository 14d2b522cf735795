#include "chaosd/docker/docker_runtime.hpp"

#include <map>
#include <string>

#include <gmock/gmock.h>

#include "chaosd/docker/docker_marks.hpp"
#include "chaosd/runtimes.hpp"
#include "tests/unit/chaosd/deadline_in.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const std::string kInList(64, 'a');
const std::string kOutside(64, 'b');

/// Two containers with the same name and the opt-in label, of which one is in the list.
class ClosedListTest : public ::testing::Test {
 protected:
  ClosedListTest() {
    for (const auto& id : {kInList, kOutside}) {
      containers[id] = json::parse(fixture("running.json"));
      containers[id]["Id"] = id;
    }
    config.docker.hosts = {engine.host()};
    config.docker_containers.ids = {kInList};
  }

  std::unique_ptr<Runtime> runtime_after(std::vector<FaultRecord> journal) {
    auto made = Runtimes::create(config, book);
    recovered = made->recover(std::move(journal), {});
    return made->make_watched(0);
  }

  FakeEngine::Answer answer(const std::string& request) {
    if (request.starts_with("POST ")) return {204, ""};
    if (request.starts_with("GET /volumes")) return {200, json{{"Volumes", volumes}}.dump()};
    for (const auto& [id, container] : containers) {
      if (request == "GET /containers/" + id + "/json") return {200, container.dump()};
    }
    return {404, R"({"message":"No such container"})"};
  }

  std::map<std::string, json> containers;
  json volumes = json::array();
  net::AddressBook book;
  ChaosdConfig config;
  std::vector<Recovered> recovered;
  FakeEngine engine{[this](const std::string& request) { return answer(request); }};
};

TEST_F(ClosedListTest, TheListDecidesAndNotTheLabel) {
  containers[kInList]["Config"]["Labels"] = json::object();
  const auto runtime = runtime_after({});
  const auto targets = runtime->list(in(20s));
  ASSERT_TRUE(targets) << targets.error().message;
  ASSERT_EQ(targets->size(), 1U);
  EXPECT_EQ(targets->front().id, kInList);
  EXPECT_TRUE(runtime->kill(kInList, in(20s)));
}

TEST_F(ClosedListTest, NoVerbReachesAContainerOutsideTheList) {
  const auto runtime = runtime_after({});
  for (const Status& done : {runtime->kill(kOutside, in(20s)), runtime->stop(kOutside, 1s, in(20s)),
                             runtime->pause(kOutside, in(20s)), runtime->unpause(kOutside, in(20s)),
                             runtime->start(kOutside, in(20s))}) {
    ASSERT_FALSE(done);
    EXPECT_THAT(done.error().message, HasSubstr("is not in --docker.containers"));
  }
  EXPECT_THAT(engine.posts(), IsEmpty());
}

TEST_F(ClosedListTest, AContainerThatIsNamedAsTheIdOfARemovedOneIsNotThatOne) {
  containers[kInList] = containers[kOutside];
  const auto runtime = runtime_after({});
  EXPECT_THAT(runtime->list(in(20s)).value(), IsEmpty());
  EXPECT_EQ(runtime->kill(kInList, in(20s)).error().code, ErrorCode::not_found);
  EXPECT_THAT(engine.posts(), IsEmpty());
}

TEST_F(ClosedListTest, AnOpenFaultOutsideTheListIsUndoneAtOnceAndNoNewOneBegins) {
  FaultRecord open;
  open.view.state = FaultState::active;
  open.target_id = kOutside;
  containers[kOutside]["State"]["Status"] = "paused";
  const auto runtime = runtime_after({open});
  EXPECT_TRUE(recovered.at(0).progress.undo_requested);
  EXPECT_EQ(runtime->list(in(20s))->size(), 1U);
  EXPECT_FALSE(runtime->kill(kOutside, in(20s)));
  EXPECT_TRUE(runtime->unpause(kOutside, in(20s)));
  EXPECT_THAT(engine.posts(), ElementsAre("POST /containers/" + kOutside + "/unpause"));
}

TEST_F(ClosedListTest, AFaultThatHasEndedOpensNothing) {
  FaultRecord ended;
  ended.view.state = FaultState::reverted;
  ended.target_id = kOutside;
  EXPECT_EQ(runtime_after({ended})->start(kOutside, in(20s)).error().code, ErrorCode::forbidden);
}

TEST_F(ClosedListTest, WithoutTheJournalItsOwnMarkLetsItUndoAFault) {
  Mark mark;
  mark.fault = {"f-1"};
  mark.kind = FaultKind::kill;
  mark.target_id = kOutside;
  mark.target = "roach1";
  containers[kOutside]["State"]["Status"] = "exited";
  volumes = {{{"Name", "faultline-mark-f-1"}, {"Labels", mark_labels(mark, config.docker_label)}}};
  EXPECT_TRUE(runtime_after({})->start(kOutside, in(20s)));
  config.docker_label = "another.chaosd";
  EXPECT_FALSE(runtime_after({})->start(kOutside, in(20s)));
}

std::variant<ChaosdConfig, int> config_with_list(const std::string& ids, const char* other) {
  const std::string list = "--docker.containers=" + ids;
  const std::vector<const char*> words{"faultline-chaosd", list.c_str(), other};
  return read_config(3, words.data());
}

TEST(ClosedListFlag, TakesOnlyFullIdsAndNamesItsHelpersAfterItsJournal) {
  for (const auto& wrong : {std::string{"roach1"}, kInList.substr(0, 12), std::string{","}}) {
    EXPECT_EQ(std::get<int>(config_with_list(wrong, "--state-dir=/a")), 2) << wrong;
  }
  EXPECT_EQ(std::get<int>(config_with_list(kInList, "--runtime=kubernetes")), 2);
  const auto owner = [](const std::string& ids, const char* folder) {
    return std::get<ChaosdConfig>(config_with_list(ids, folder)).docker_label;
  };
  EXPECT_EQ(owner(kInList, "--state-dir=/a"), owner(kOutside, "--state-dir=/a/"));
  EXPECT_NE(owner(kInList, "--state-dir=/a"), owner(kInList, "--state-dir=/b"));
}

TEST(ConfiguredCommand, IsReplacedByTheVariableOfCockroachsImage) {
  auto inspected = json::parse(fixture("running.json"));
  inspected["Args"] = {"start", "--sql-addr=roach1:26258"};
  EXPECT_THAT(read_container(inspected)->addresses, Contains("roach1:26258"));
  inspected["Config"]["Env"] = {"COCKROACH_ARGS=start --listen-addr=db:1234"};
  EXPECT_EQ(read_container(inspected)->addresses.front(), "db:1234");
}

}  // namespace
}  // namespace faultline::chaos

// Several Docker hosts: two fake Engines with one container each.
#include "chaosd/docker/docker_runtime.hpp"

#include <algorithm>
#include <atomic>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "chaosd/docker/docker_marks.hpp"
#include "tests/unit/chaosd/deadline_in.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"
#include "tests/unit/common/base/silent_logger.hpp"
#include "tests/unit/common/net/loopback_socket.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const std::string kEu = std::string(64, 'e');
const std::string kUs = std::string(64, 'a');

std::string everywhere(std::string text, const std::string& what, const std::string& with) {
  for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + with.size())) {
    text.replace(at, what.size(), with);
  }
  return text;
}

/// An Engine with one container, called roach1, as every fixture has it, and one helper of a
/// network fault on it, if it is given one.
struct OneRoach {
  explicit OneRoach(std::string id, std::string fault = "")
      : engine([this, id, fault](const std::string& request) -> FakeEngine::Answer {
          const std::string recorded =
              "1fe098e7b5867fe079c458dd5d9d7020ac61de2b1e043c7c9d78ce3a313aaa64";
          if (is_broken) return {500, R"({"message":"broken"})"};
          if (request.find("nethold%22") != std::string::npos) {
            return {200, R"([{"Id":"c0ffee","Labels":{"io.faultline.fault":")" + fault +
                             R"(","io.faultline.held-target":")" + id + R"("}}])"};
          }
          if (request.find("?all=1") != std::string::npos) {
            return {200, everywhere(fixture("list.json"), recorded, id)};
          }
          // Without the image no helper can have been started, and so nothing is to be cleaned.
          if (request.starts_with("POST /containers/create"))
            return {404, R"({"message":"No such image"})"};
          if (request.find("/volumes") != std::string::npos) return of_volumes(request);
          if (request.starts_with("POST ")) return {204, ""};
          if (request.find("/containers/" + id) != std::string::npos) {
            return {200, everywhere(fixture("running.json"), recorded, id)};
          }
          return {404, R"({"message":"No such container"})"};
        }) {}

  /// One volume at most, which has the labels of `mark`.
  FakeEngine::Answer of_volumes(const std::string& request) {
    const std::string volume =
        mark ? nlohmann::json{{"Name", "faultline-mark-" + mark->fault.value},
                              {"Labels", mark_labels(*mark, "io.faultline.target")}}
                   .dump()
             : "";
    if (request.starts_with("GET /volumes?")) return {200, R"({"Volumes":[)" + volume + "]}"};
    if (request.starts_with("DELETE ")) return {204, ""};
    if (!mark) return {404, R"({"message":"no such volume"})"};
    return {request.starts_with("POST ") ? 201 : 200, volume};
  }

  std::atomic<bool> is_broken = false;
  std::optional<Mark> mark = {};
  FakeEngine engine;
};

/// What several Docker hosts are for one worker.
class SeveralEngines : public ::testing::Test {
 protected:
  struct Address {
    std::string name;
    std::string host;
  };
  /// As after a restart of chaosd with these flags.
  const Hosts& given(const std::vector<Address>& addresses) {
    const Logger log = silent_logger();
    hosts_.reset();
    gates_.clear();
    options_.clear();
    for (const auto& [name, host] : addresses) {
      gates_.push_back(std::make_unique<HostGate>(name, log));
      options_.push_back({.host = host, .access = {name, gates_.back().get()}});
    }
    hosts_ = std::make_unique<Hosts>(make());
    return *hosts_;
  }
  /// For another worker.
  Hosts make() {
    std::vector<Hosts::Host> all;
    for (const auto& options : options_) {
      all.push_back({options.access.name, make_docker_runtime(options, book_).value()});
    }
    return Hosts{std::move(all)};
  }
  const Hosts& both() { return given({{"eu", eu_.engine.host()}, {"us", us_.engine.host()}}); }
  /// Nothing listens at the address of the second.
  const Hosts& without_us() {
    return given({{"eu", eu_.engine.host()}, {"us", "unix:///nowhere"}});
  }
  Runtime& runtime_of(const std::string& id) { return **hosts_->of(id, in(2s)); }
  Status kill(const std::string& id, Deadline deadline = in(2s)) {
    return runtime_of(id).kill(id, deadline);
  }
  static std::vector<std::string> names_in(const Result<std::vector<TargetInfo>>& listed) {
    std::vector<std::string> names;
    EXPECT_TRUE(listed) << (listed ? "" : listed.error().message);
    if (listed) {
      for (const auto& target : *listed) names.push_back(target.name);
    }
    return names;
  }

  net::AddressBook book_;
  OneRoach eu_{kEu, "f-1a-1"};
  OneRoach us_{kUs, "f-1a-2"};
  std::vector<std::unique_ptr<HostGate>> gates_;
  std::vector<DockerOptions> options_;
  std::unique_ptr<Hosts> hosts_;
};

TEST_F(SeveralEngines, AddTheirNameToTheNamesAndIdsOfTargets) {
  const auto targets = both().list(in(2s));
  EXPECT_THAT(names_in(targets), ElementsAre("roach1@eu", "roach1@us"));
  EXPECT_EQ(targets->front().id, kEu + "@eu");
  EXPECT_EQ(targets->front().host, "eu");
  EXPECT_THAT(targets->front().addresses, Contains("roach1")) << "what it advertises has no host";
}

TEST_F(SeveralEngines, AreNotNamedIfThereIsOnlyOne) {
  const auto targets = given({{"", eu_.engine.host()}}).list(in(2s));
  EXPECT_THAT(names_in(targets), ElementsAre("roach1"));
  EXPECT_EQ(targets->front().id, kEu);
  EXPECT_TRUE(kill(kEu));
}

TEST_F(SeveralEngines, OnlyTheHostOfTheTargetIsAsked) {
  both();
  EXPECT_TRUE(kill(kUs + "@us"));
  EXPECT_THAT(us_.engine.posts(), ElementsAre("POST /containers/" + kUs + "/kill?signal=SIGKILL"));
  EXPECT_EQ(kill(kEu + "@us").error().code, ErrorCode::not_found) << "it is on the other host";
  EXPECT_THAT(eu_.engine.requests(), IsEmpty());
}

TEST_F(SeveralEngines, AnIdWithoutAHostIsLookedUpOnAll) {
  EXPECT_EQ(both().inspect(kUs, in(2s))->id, kUs + "@us");
  EXPECT_TRUE(kill(kUs));
  EXPECT_THAT(us_.engine.posts(), ElementsAre("POST /containers/" + kUs + "/kill?signal=SIGKILL"));
  EXPECT_THAT(eu_.engine.posts(), IsEmpty());
}

TEST_F(SeveralEngines, ATargetIsGoneOnlyIfEveryHostSaysSo) {
  const std::string missing(64, '0');
  EXPECT_EQ(both().inspect(missing, in(2s)).error().code, ErrorCode::not_found);
  const auto unknown = without_us().inspect(missing, in(2s));
  EXPECT_EQ(unknown.error().code, ErrorCode::unavailable);
  EXPECT_THAT(unknown.error().message, HasSubstr("Docker host us"));
}

TEST_F(SeveralEngines, ATargetOfAHostThatNoFlagNamesIsNotGone) {
  for (const bool several : {true, false}) {
    const auto lost =
        (several ? both() : given({{"", eu_.engine.host()}})).of(kEu + "@asia", in(2s));
    ASSERT_FALSE(lost);
    EXPECT_EQ(lost.error().code, ErrorCode::unavailable);
    EXPECT_THAT(lost.error().message, HasSubstr("host asia, which no --docker.host or"));
  }
}

TEST_F(SeveralEngines, AHostThatIsAwayHidesNothingOnTheOthers) {
  EXPECT_THAT(names_in(without_us().list(in(2s))), ElementsAre("roach1@eu"));
  EXPECT_TRUE(kill(kEu + "@eu"));
  const auto away = hosts_->inspect(kUs + "@us", in(2s));
  EXPECT_EQ(away.error().code, ErrorCode::unavailable);
  EXPECT_THAT(away.error().message, HasSubstr("Docker host us: "));
  EXPECT_FALSE(hosts_->own_addresses(in(2s))) << "those of the other host are unknown";
  const auto none = given({{"eu", "unix:///nowhere"}, {"us", "unix:///nowhere/else"}}).list(in(2s));
  EXPECT_EQ(none.error().code, ErrorCode::unavailable) << "which is not an empty list";
}

/// The second call would wait for an hour if the gate let it through.
TEST_F(SeveralEngines, OnlyOneCallerWaitsForASilentHost) {
  const test::LoopbackSocket silent;
  given({{"eu", eu_.engine.host()}, {"us", "tcp://127.0.0.1:" + silent.port()}});
  EXPECT_EQ(hosts_->inspect(kUs + "@us", in(30ms)).error().code, ErrorCode::timeout);
  EXPECT_EQ(kill(kUs + "@us", in(1h)).error().code, ErrorCode::unavailable);
  EXPECT_EQ(make().inspect(kUs + "@us", in(1h)).error().code, ErrorCode::unavailable)
      << "of any worker";
  EXPECT_THAT(names_in(hosts_->list(in(1h))), ElementsAre("roach1@eu"));
}

/// The host's name may change with the flags, so it is not part of a mark.
TEST_F(SeveralEngines, AMarkIsWrittenOnTheHostOfItsTarget) {
  Mark mark{{"f-1a-2"}, FaultKind::pause, kUs + "@us", "roach1@us", "", 0s, "", {}, {}};
  us_.mark = mark;
  us_.mark->target_id = kUs;
  us_.mark->target = "roach1";
  both();
  OwnershipMarks& marks = *runtime_of(kUs + "@us").marks();
  EXPECT_TRUE(marks.put_mark(mark, in(2s)));
  const auto found = marks.find_marks(in(2s));
  ASSERT_TRUE(found) << found.error().message;
  EXPECT_THAT(found->marks, ElementsAre(mark));
  EXPECT_TRUE(marks.take_mark(mark.fault, mark.target_id, in(2s)));
  EXPECT_THAT(us_.engine.requests(), Contains("DELETE /volumes/faultline-mark-f-1a-2"));
  EXPECT_THAT(eu_.engine.requests(), IsEmpty());
}

TEST_F(SeveralEngines, HelpersAndLimitsAreThoseOfTheTargetsHost) {
  both();
  Runtime& us = runtime_of(kUs + "@us");
  EXPECT_EQ(us.holds()->all(in(2s))->front().target_id, kUs + "@us");
  EXPECT_TRUE(us.holds()->release({{"f-1a-2"}, kUs + "@us"}, in(2s)));
  EXPECT_THAT(us_.engine.requests(), Contains("GET /containers/" + kUs + "/json"));
  (void)us.limits()->read(kUs + "@us", in(2s));
  EXPECT_EQ(us_.engine.requests().back(), "GET /containers/" + kUs + "/json");
  EXPECT_THAT(eu_.engine.requests(), IsEmpty());
}

}  // namespace
}  // namespace faultline::chaos

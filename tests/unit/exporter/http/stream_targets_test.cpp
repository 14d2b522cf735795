#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "exporter/http/routes.hpp"
#include "tests/unit/exporter/http/fake_cluster.hpp"
#include "tests/unit/exporter/websocket/stream_samples.hpp"

namespace faultline::stream {
namespace {

using testing::HasSubstr;
using testing::Not;

/// Routes with a main cluster and two targets, staging and test, of which test was never read.
class TargetRoutes : public testing::Test {
 protected:
  TargetRoutes() {
    main_.board().publish(share(sample_snapshot(1)), {});
    staging_->tls = true;
    auto snapshot = sample_snapshot(7, 5);
    snapshot.boot = "b-staging";
    snapshot.nodes[0].http_address = "n1:8080";
    staging_->board().publish(share(snapshot), {sample_event(1)});
  }

  Reply get(std::string_view path, std::string_view query = {}, bool main = true) {
    Routes routes{options_,
                  {.main = main_, .has_main = main, .targets = [this] { return targets_; }},
                  [](const Collect&) { return std::string{"main"}; },
                  make_logger("test")};
    return routes.answer({.method = "GET", .path = path, .query = query, .host = "exporter:8095"});
  }

  StreamOptions options_;
  FakeCluster main_{"b-main"};
  std::shared_ptr<FakeCluster> staging_ = std::make_shared<FakeCluster>("b-staging");
  std::shared_ptr<const Targets> targets_ = std::make_shared<const Targets>(
      Targets{{"staging", staging_}, {"test", std::make_shared<FakeCluster>("b-test")}});
};

TEST_F(TargetRoutes, ProbeIsTheMetricsOfOneTarget) {
  const auto reply = get("/probe", "target=staging");
  EXPECT_EQ(reply.status, 200);
  EXPECT_EQ(reply.body, "all of b-staging");
  EXPECT_EQ(reply.content_type, get("/metrics").content_type);
  EXPECT_EQ(get("/probe", "target=test").body, "all of b-test") << "also before it was read";
  EXPECT_EQ(get("/probe", "collect[]=gossip&target=staging").body, "gossip of b-staging");
  EXPECT_EQ(get("/probe", "collect[]=gosip&target=staging").status, 400);
}

TEST_F(TargetRoutes, AnUnknownTargetIs404AndAMissingOne400AndBothSayWhichThereAre) {
  for (const char* path : {"/probe", "/api/v1/state", "/api/v1/timeline", "/sd"}) {
    const auto unknown = get(path, "target=prod");
    EXPECT_EQ(unknown.status, 404) << path;
    EXPECT_THAT(unknown.body, HasSubstr("use staging, test")) << path;
    EXPECT_EQ(get(path, "target=staging&target=test").status, 400) << path;
  }
  for (const char* query : {"", "target=", "target"}) {
    EXPECT_EQ(get("/probe", query).status, 400) << query;
    EXPECT_THAT(get("/probe", query).body, HasSubstr("there are staging, test")) << query;
  }
  targets_ = std::make_shared<const Targets>();
  EXPECT_EQ(get("/probe").status, 404);
  EXPECT_THAT(get("/probe", "target=a").body, HasSubstr("--targets.file"));
}

TEST_F(TargetRoutes, ThePagesOfTheApiTellOfTheTargetThatIsNamed) {
  const auto state = nlohmann::json::parse(get("/api/v1/state", "target=staging").body);
  EXPECT_EQ(state.at("nodes").size(), 5U);
  EXPECT_EQ(state.at("boot"), "b-staging");
  EXPECT_EQ(nlohmann::json::parse(get("/api/v1/state").body).at("nodes").size(), 3U);
  EXPECT_EQ(get("/api/v1/state", "target=test").status, 503) << "never read";
  const auto timeline = nlohmann::json::parse(get("/api/v1/timeline", "target=staging").body);
  EXPECT_EQ(timeline.at("boot"), "b-staging");
  EXPECT_EQ(timeline.at("events").size(), 1U);
  EXPECT_EQ(get("/api/v1/impact", "target=test&nodes=1").status, 503);
}

TEST_F(TargetRoutes, MetricsIsNotAboutATarget) {
  EXPECT_EQ(get("/metrics", "target=staging").status, 400);
  EXPECT_THAT(get("/metrics", "target=staging").body, HasSubstr("/probe"));
}

TEST_F(TargetRoutes, ServiceDiscoveryListsTheTargetsWhereItWasAsked) {
  const auto list = nlohmann::json::parse(get("/sd/targets").body);
  ASSERT_EQ(list.size(), 2U);
  EXPECT_EQ(list[0].at("targets"), nlohmann::json::array({"exporter:8095"}));
  EXPECT_EQ(list[0].at("labels").at("__metrics_path__"), "/probe");
  EXPECT_EQ(list[0].at("labels").at("__scheme__"), "http");
  EXPECT_EQ(list[0].at("labels").at("__param_target"), "staging");
  EXPECT_EQ(list[0].at("labels").at("instance"), "staging");
  EXPECT_EQ(list[0].at("labels").at("cluster"), "staging");
  EXPECT_EQ(list[1].at("labels").at("instance"), "test");
  const auto nodes = nlohmann::json::parse(get("/sd", "target=staging").body);
  EXPECT_EQ(nodes.at(0).at("labels").at("__scheme__"), "https");
  EXPECT_EQ(nodes.at(0).at("labels").at("cluster"), "staging");
  targets_ = std::make_shared<const Targets>();
  EXPECT_EQ(get("/sd/targets").body, "[]");
}

TEST_F(TargetRoutes, WithoutAMainClusterItsPagesSayWhatWouldDo) {
  EXPECT_EQ(get("/api/v1/state", "", false).status, 400);
  EXPECT_THAT(get("/sd", "", false).body, HasSubstr("/sd?target=staging"));
  EXPECT_EQ(get("/ws", "", false).status, 404);
  EXPECT_THAT(get("/ws", "", false).body, HasSubstr("--cockroach.sql"));
  EXPECT_EQ(get("/-/ready", "", false).status, 200) << "one of the targets was read";
  EXPECT_THAT(get("/", "", false).body, Not(HasSubstr("/ws")));
  auto unread = std::make_shared<Targets>();
  unread->insert(*targets_->find("test"));
  targets_ = unread;
  EXPECT_EQ(get("/-/ready", "", false).status, 503);
}

TEST_F(TargetRoutes, TheLandingPageShowsTheVerdictAndLinksToThePage) {
  EXPECT_THAT(get("/").body, HasSubstr("<strong>Not known yet</strong>"));
  EXPECT_THAT(get("/").body, HasSubstr("--web.page-url"));
  options_.allowed_origins = {"http://localhost:8088"};
  EXPECT_THAT(get("/").body, HasSubstr("href=\"http://localhost:8088\""));
  options_.page_url = "https://ops.example/?a=\"<b>";
  EXPECT_THAT(get("/").body, HasSubstr("href=\"https://ops.example/?a=&quot;&lt;b&gt;\""));
}

TEST_F(TargetRoutes, TheLandingPageLinksThem) {
  EXPECT_THAT(get("/").body, HasSubstr("href=\"./probe?target=staging\""));
  EXPECT_THAT(get("/").body, HasSubstr("href=\"./api/v1/state?target=test\""));
}

}  // namespace
}  // namespace faultline::stream

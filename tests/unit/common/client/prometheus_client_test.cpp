#include "common/client/prometheus_client.hpp"

#include <gmock/gmock.h>

namespace faultline::client {
namespace {

using ::testing::HasSubstr;

constexpr const char* kTwo =
    R"({"status":"success","data":{"resultType":"vector","result":[)"
    R"({"metric":{"job":"a"},"value":[1795423330.8,"0"]},{"metric":{},"value":[1795423330.8,"1"]}]}})";

TEST(PrometheusAnswer, IsTheNumberOfSeries) {
  const auto answer = read_series_count(200, kTwo);
  ASSERT_TRUE(answer);
  EXPECT_EQ(*answer, 2);
  EXPECT_EQ(
      read_series_count(200, R"({"status":"success","data":{"resultType":"vector","result":[]}})")
          .value(),
      0);
}

TEST(PrometheusAnswer, ASyntaxErrorIsTheCallersMistake) {
  const auto answer = read_series_count(
      400,
      R"({"status":"error","errorType":"bad_data","error":"1:5: parse error: unexpected end"})");
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::invalid);
  EXPECT_THAT(answer.error().message, HasSubstr("unexpected end"));
}

TEST(PrometheusAnswer, OnlyAVectorIsAccepted) {
  for (const char* type : {"scalar", "string", "matrix"}) {
    const auto answer =
        read_series_count(200, std::string{R"({"status":"success","data":{"resultType":")"} + type +
                                   R"(","result":[1795423330.8,"1"]}})");
    ASSERT_FALSE(answer) << type;
    EXPECT_EQ(answer.error().code, ErrorCode::invalid);
    EXPECT_THAT(answer.error().message, HasSubstr(type));
  }
}

TEST(PrometheusAnswer, OtherErrorsAreNotTheCallersMistake) {
  struct Row {
    int status;
    const char* body;
  };
  for (const auto& row :
       {Row{503, R"({"status":"error","errorType":"timeout","error":"query timed out"})"},
        Row{200, "<html>"}, Row{200, "{}"}, Row{200, "[]"}, Row{502, ""},
        Row{200, R"({"status":"success","data":{}})"}, Row{200, R"({"status":"success","data":7})"},
        Row{200, R"({"status":"success","data":{"resultType":"vector","result":7}})"}}) {
    const auto answer = read_series_count(row.status, row.body);
    ASSERT_FALSE(answer) << row.body;
    EXPECT_EQ(answer.error().code, ErrorCode::upstream) << row.body;
  }
}

// The shape of the example in the documentation of Prometheus' HTTP API.
constexpr const char* kRules = R"({"status":"success","data":{"groups":[{"name":"g","rules":[
  {"type":"recording","name":"r","health":"ok"},
  {"type":"alerting","name":"Down\u001b","query":"up == 0","duration":0.5,"health":"err",
   "labels":{"severity":"page"},"lastError":"oops","lastEvaluation":"2027-01-01T01:00:00+01:00",
   "alerts":[{"labels":{"job":"db"},"annotations":{"summary":"n2"},"state":"firing",
              "activeAt":"2027-01-01T00:00:00.123456789Z"}]},
  {"type":"alerting","name":"New","health":"unknown","lastEvaluation":"0001-01-01T00:00:00Z"}],
  "interval":15}],"groupNextToken":"next"}})";

TEST(PrometheusRules, AreReadWithTheirHealthTheirAlertsAndTheNextPage) {
  AlertRules all;
  EXPECT_EQ(read_rules_page(200, kRules, all).value(), "next");
  ASSERT_EQ(all.rules.size(), 2U);
  const auto& down = all.rules.front();
  EXPECT_EQ(down.name, "Down\\u001b");
  EXPECT_EQ(down.hold, milliseconds{500});
  EXPECT_EQ(down.interval, milliseconds{15'000});
  EXPECT_EQ(down.error, "oops");
  EXPECT_EQ(down.evaluated_at, down.alerts.at(0).active_at - milliseconds{123});
  EXPECT_EQ(down.alerts.at(0).labels.at("job"), "db");
  EXPECT_EQ(down.alerts.at(0).summary, "n2");
  EXPECT_FALSE(all.rules.back().evaluated_at);
}

TEST(PrometheusRules, KeepFiringInTheSpellingOfPrometheusAndOfVmalert) {
  for (const std::string key : {"keepFiringFor", "keep_firing_for"}) {
    std::string body = kRules;
    AlertRules all;
    ASSERT_TRUE(
        read_rules_page(200, body.insert(body.find("\"duration"), '"' + key + "\":180,"), all));
    EXPECT_EQ(all.rules.at(0).keep_firing_for, milliseconds{180'000}) << key;
  }
}

TEST(PrometheusRules, AnAnswerThatIsNotUnderstoodDoesNotPassForSilence) {
  const std::string whole = kRules;
  for (const auto& body : {std::string{"<html>"}, std::string{R"({"status":"success","data":{}})"},
                           whole.substr(0, whole.size() - 1), std::string(100'000, '['),
                           std::string{whole}.replace(whole.find("firing"), 6, "paging")}) {
    AlertRules all;
    EXPECT_FALSE(read_rules_page(200, body, all)) << body.substr(0, 80);
  }
}

TEST(PrometheusRules, HaveALimitThatIsNamed) {
  std::string body = R"({"status":"success","data":{"groups":[{"rules":[{})";
  for (std::size_t i = 0; i <= PrometheusClient::kRulesMax; ++i) body += R"(,{"type":"alerting"})";
  AlertRules all;
  EXPECT_THAT(read_rules_page(200, body + "]}]}}", all).error().message,
              HasSubstr("more than 50000 alerting rules"));
}

}  // namespace
}  // namespace faultline::client

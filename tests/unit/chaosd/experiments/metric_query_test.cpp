#include "chaosd/experiments/metric_query.hpp"

#include <gmock/gmock.h>

namespace faultline::chaos {
namespace {

using ::testing::HasSubstr;

constexpr const char* kTwo =
    R"({"status":"success","data":{"resultType":"vector","result":[)"
    R"({"metric":{"job":"a"},"value":[1795423330.8,"0"]},{"metric":{},"value":[1795423330.8,"1"]}]}})";

TEST(PrometheusAnswer, IsTheNumberOfSeries) {
  const auto answer = read_query_answer(200, kTwo);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->series, 2);
  EXPECT_EQ(
      read_query_answer(200, R"({"status":"success","data":{"resultType":"vector","result":[]}})")
          ->series,
      0);
}

TEST(PrometheusAnswer, ASyntaxErrorIsTheCallersMistake) {
  const auto answer = read_query_answer(
      400,
      R"({"status":"error","errorType":"bad_data","error":"1:5: parse error: unexpected end"})");
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::invalid);
  EXPECT_THAT(answer.error().message, HasSubstr("unexpected end"));
}

TEST(PrometheusAnswer, OnlyAVectorIsAccepted) {
  for (const char* type : {"scalar", "string", "matrix"}) {
    const auto answer =
        read_query_answer(200, std::string{R"({"status":"success","data":{"resultType":")"} + type +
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
    const auto answer = read_query_answer(row.status, row.body);
    ASSERT_FALSE(answer) << row.body;
    EXPECT_EQ(answer.error().code, ErrorCode::upstream) << row.body;
  }
}

}  // namespace
}  // namespace faultline::chaos

#include "common/base/url.hpp"

#include <gmock/gmock.h>

namespace faultline {
namespace {

TEST(Url, EveryByteSurvivesEncoding) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  EXPECT_EQ(percent_decoded(percent_encoded(bytes), Plus::space), bytes);
  EXPECT_EQ(percent_encoded("aZ0-_.~ +/\xff"), "aZ0-_.%7E%20%2B%2F%FF");
}

TEST(Url, APlusIsASpaceOnlyOnRequest) {
  EXPECT_EQ(percent_decoded("a%2Fb%20c+d"), "a/b c+d");
  EXPECT_EQ(percent_decoded("a+b%2b", Plus::space), "a b+");
  EXPECT_EQ(percent_decoded(""), "");
}

TEST(Url, AQueryMayHaveWhatCurlLeavesUnescaped) {
  const auto items = parse_query(R"(m[]={a=~"b|é"}&&flag&t=a+b%26#^&e=)").value();
  using testing::FieldsAre;
  EXPECT_THAT(items, testing::ElementsAre(
                         FieldsAre("m[]", R"({a=~"b|é"})", true), FieldsAre("flag", "", false),
                         FieldsAre("t", "a b&#^", true), FieldsAre("e", "", true)));
}

TEST(Url, AWrongEscapeIsRefused) {
  for (const std::string text : {"%", "%4", "a%", "%zz", "%4g", "%-1"}) {
    EXPECT_FALSE(percent_decoded(text)) << text;
    EXPECT_FALSE(parse_query("a=" + text)) << text;
    EXPECT_FALSE(parse_http_url("http://u:" + text + "@a")) << text;
  }
}

}  // namespace
}  // namespace faultline

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include <gmock/gmock.h>

#include "common/input/yaml.hpp"
#include "tests/unit/common/input/yaml_as_json.hpp"

namespace faultline::input {
namespace {

using Readings = std::initializer_list<std::pair<std::string_view, std::string_view>>;

void expect_read_as(Readings rows) {
  for (const auto& [bytes, json] : rows) {
    EXPECT_EQ(reading_of(bytes), nlohmann::json::parse(json).dump()) << bytes;
  }
}

void expect_refused_as(Readings rows) {
  for (const auto& [bytes, start] : rows) {
    EXPECT_THAT(reading_of(bytes), testing::StartsWith(std::string{start})) << bytes;
  }
}

TEST(Yaml, EmptyDocumentsAreSkipped) {
  expect_read_as({{"", "null"},
                  {"---\n# nothing\n---\n...\n", "null"},
                  {"---\n# managed by a tool\n---\na: 1\n---\n", R"({"a":"1"})"},
                  {"%YAML 1.2\n--- ~\n---\na: 1\n...\n--- null\n", R"({"a":"1"})"}});
}

TEST(Yaml, NothingThatWasWrittenIsDropped) {
  expect_refused_as({
      {"a: 1\n---\nb: 2\n---\n", "line 2: the file has more than one document"},
      {"a: 1\n---\n---\nb: [", "line 3: the file has more than one document"},
      {"a: 1\n...\nb: 2\n", "line 3: not valid YAML"},
      {"{\"a\": 1}\n{\"b\": 2}\n", "line 2: not valid YAML"},
      {"  a: 1\nb: 2\n", "line 2: not valid YAML"},
      {"a: 1\nb: 2\n\"a\": 3\n", "line 3: a is given twice, first in line 1"},
      {"{\"x\": {\"a\": 1,\n\"\\u0061\": 2}}", "line 2: a is given twice, first in line 1"},
      {"- a: 1\n  a: 2\n", "line 2: a is given twice, first in line 1; give it once, or begin"},
      {"a: &a {}\nb: {<<: *a, <<: *a}", "line 2: << is given twice"},
      {"a: !important thing\n", "line 1: tags are not supported"},
      {"a: !!binary VMO8\n", "line 1: !!binary is not supported"},
      {"# a\n%TAG !a! b\n---\na: 1\n", "line 2: tags are not supported"},
      {"a: \"x\" y\n", "line 1: not valid YAML"},
  });
}

TEST(Yaml, ACommentEndsWithAnyKindOfLineEnd) {
  expect_read_as({{"# note\u2028a:\u2029  b: 1\n", R"({"a":{"b":"1"}})"},
                  {"a: 1  # note\xC2\x85z: 2\n", R"({"a":"1","z":"2"})"}});
}

TEST(Yaml, WhatNobodySeesAroundAValueIsNoText) {
  expect_read_as({{"a: 1\u2060\nb: x\u00A0\n", R"({"a":"1","b":"x"})"}});
}

TEST(Yaml, AnOpenQuoteIsNamedWhereItOpens) {
  expect_refused_as({{"a: \"x\nb: \"y\"\n", "line 1: the quote is not closed"},
                     {"a: \"x\nb: y\"\n", "line 1: the quote is not closed"},
                     {"a: 'x\nb: 2  # the clients'\n", "line 1: the quote is not closed"},
                     {"a: \"x\nb : 2  # 5\"\n", "line 1: the quote is not closed"},
                     {"a:\n  - \"x\n  - y\"\n", "line 2: the quote is not closed"}});
  EXPECT_THAT(reading_of("a: 1\nb: \"x\nc: 2\n"),
              testing::HasSubstr("a quoted scalar that begins in line 2"));
  expect_read_as({{"a: \"x\n  y: z\"\nb: \"x\ny\"", R"({"a":"x y: z","b":"x y"})"}});
}

TEST(Yaml, WhatIsInvalidIsRefusedWithItsLineAndNeverRepaired) {
  expect_refused_as({
      {"a: 1\n  b: 2\n", "line 2: not valid YAML"},
      {"a: 1\nb:2\nc: 3\n", "line 3: not valid YAML: could not find expected ':'"},
      {"a: [1, 2\nb: 3\n", "line 2: not valid YAML: did not find expected ',' or ']'"},
      {"```yaml\na: 1\n```\n", "line 1: not valid YAML"},
      {"a: \"echo it\\'s\"\n", "line 1: not valid YAML: found unknown escape character"},
      {"a: [--listen, :26257]\n", "line 1: not valid YAML"},
      {"a: {{ name }}\n", "line 1: a key must be a word"},
      {"a: &a [*a]\n", "line 1: the alias has no complete anchor"},
      {"a: {<<: b}\n", "line 1: << merges a map"},
      {"a: 1\nb: Z\xFCrich\n", "line 2: not valid YAML: invalid leading UTF-8 octet"},
      {"a: 1\nb: \x1b\n", "line 2: not valid YAML: control characters are not allowed"},
  });
  EXPECT_THAT(reading_of("a: Game day: lose n3\n"), testing::EndsWith("in it needs quotes"));
  EXPECT_THAT(reading_of("a:\n\tb: 1\n"), testing::EndsWith("indent with spaces, not tabs"));
}

TEST(Yaml, ARefusalHasNoValueInIt) {
  for (const char* text :
       {"a: *hunter2", "a: !hunter2 x", "a: \"hunter2", "a: hunter2: x", "a: hunter2\na: hunter2",
        "{\"p://u:hunter2@h\", \"p://u:hunter2@h\"}"}) {
    EXPECT_THAT(reading_of(text),
                testing::AllOf(testing::StartsWith("line "), Not(testing::HasSubstr("hunter2"))));
  }
}

TEST(Yaml, WhatIsWrittenWinsOverWhatIsMergedAndEarlierOverLater) {
  expect_read_as({{"- &a {x: 1, y: 1}\n- &b {y: 2, z: 2}\n- {x: 3, <<: [*a, *b]}",
                   R"([{"x":"1","y":"1"},{"y":"2","z":"2"},{"x":"3","y":"1","z":"2"}])"},
                  {"'<<': 4", R"({"<<":"4"})"}});
}

TEST(Yaml, AKeyAtTheTopThatBeginsWithXMayHoldAnchors) {
  expect_read_as({{"x-a: &a {b: 1}\nx-c: {d: &d 2}\ne: {<<: *a, f: *d}\nx-g: 3",
                   R"({"e":{"f":"2","b":"1"},"x-g":"3"})"},
                  // Nothing uses them, so what they hold would be lost.
                  {"x-a: &a\n  b: 1\nc: 2", R"({"c":"2"})"},
                  {"x-a: {b: &b 1, c: *b}", "{}"},
                  {"x-a: &a 1\nx-b: &a 2\nc: *a", R"({"c":"2"})"}});
}

TEST(Yaml, ANoBreakSpaceStaysWithinATextAndSeparatesNothing) {
  expect_read_as({{"a: 10\u00A0km, run\u00A0#3\nb: \"\u00A0\"\nc: |\n  \u00A0\tx\n",
                   R"({"a":"10\u00A0km, run\u00A0#3","b":"\u00A0","c":"\u00A0\tx\n"})"}});
  expect_refused_as({{"a:\n\u00A0\u00A0b: 1\n", "line 2: YAML does not take a no-break space"},
                     {"a:\u00A0\n  b: 1\n", "line 1: YAML does not take a no-break space"},
                     {"a:\n  - b:\u00A0c\n", "line 2: YAML does not take a no-break space"},
                     {"a:\n  -\u00A0b\n", "line 2: YAML does not take a no-break space"}});
}

TEST(Yaml, TakesWhatOtherProgramsWrite) {
  expect_read_as({
      {"{\"a\": \"\\u00fc\\/\",\n\t\"b\" :1}", R"({"a":"ü/","b":"1"})"},
      {"a: [--listen, n1:1, p://h?x=1]", R"({"a":["--listen","n1:1","p://h?x=1"]})"},
      {"\uFEFFa: 1\r\n\uFEFFb: 2\rc: 3", R"({"a":"1","b":"2","c":"3"})"},
      {"null: null\na: 'null'\nb: !!str ~", R"({"null":null,"a":"null","b":"~"})"},
  });
}

TEST(Yaml, DepthIsLimitedAlsoAfterAliases) {
  const auto nested = [](std::size_t depth, const char* inner) {
    return std::string(depth, '[') + inner + std::string(depth, ']');
  };
  const auto too_deep = testing::HasSubstr("the limit on depth, 64 levels");
  EXPECT_TRUE(parse_yaml(nested(kYamlDepthMax, "x")));
  EXPECT_THAT(reading_of(nested(kYamlDepthMax + 1, "x")), too_deep);
  EXPECT_THAT(reading_of(std::string(100'000, '[')), too_deep);
  EXPECT_THAT(reading_of("a: &a " + nested(40, "x") + "\nb: " + nested(40, "*a")), too_deep);
}

TEST(Yaml, SizeIsLimitedAfterAliases) {
  for (const std::string& first : {std::string{"[]"}, std::string(10'000, 'x')}) {
    std::string text = "- &a " + first + "\n";
    for (int i = 0; i < 30; ++i) text += "- &a [*a, *a]\n";
    EXPECT_THAT(reading_of(text), testing::HasSubstr("its size after aliases, 1 MiB"));
  }
}

}  // namespace
}  // namespace faultline::input

#include <cstdlib>
#include <random>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "tests/unit/common/input/yaml_as_json.hpp"

namespace faultline::input {
namespace {

using nlohmann::json;

/// Makes up documents, and writes and saves each in one of the ways that people and programs do.
class RandomWriter {
 public:
  explicit RandomWriter(unsigned seed) : random_(seed) {}

  std::size_t below(std::size_t end) { return random_() % end; }

  json map(int depth) {
    json all = json::object();
    for (auto left = 1 + below(3); left > 0; --left) all["k" + text()] = value(depth + 1);
    return all;
  }

  /// As lines, each with one key or one entry of a list.
  void write(const json& value, const std::string& indent, std::vector<std::string>& lines) {
    const std::string deeper = indent + one_of({" ", "  "});
    for (const auto& [key, item] : value.items()) {
      auto line = indent + (value.is_object() ? quoted(key) + ":" : "-");
      const bool in_one_line = item.is_string() || below(4) == 0;
      const auto rest = item.is_string() ? quoted(item) : item.dump();
      if (in_one_line) line.append(" ").append(rest);
      line += one_of({"", "", " ", "  # it's \"so\"", "\n", "\n \n"});
      lines.push_back(line);
      if (!in_one_line) write(item, deeper, lines);
    }
  }

  std::string saved(const std::vector<std::string>& lines) {
    std::string whole = one_of({"", "---\n", "# head\n", "---\n# head\n---\n"});
    for (const auto& line : lines) whole += line + "\n";
    whole += one_of({"", "---", "---\n", "...\n", "---\n# end\n"});
    const std::string end = one_of({"\n", "\r\n", "\r"});
    std::string bytes = one_of({"", "\uFEFF"});
    for (const char byte : whole) bytes += byte == '\n' ? end : std::string{byte};
    return bytes;
  }

 private:
  std::string one_of(const std::vector<const char*>& all) { return all[below(all.size())]; }

  std::string text() {
    std::string out = "a";
    for (auto left = below(4); left > 0; --left) {
      out += one_of({"b", "7", "ü", "💥", " ", "\u00A0", "\t", "\n", ": ", " #", "\"", "'", "\\",
                     "\\ud83d\\udca5", " :8", "---", "*", "[", ","});
    }
    return out;
  }

  json value(int depth) {
    const auto kind = depth > 3 ? 0 : below(4);
    if (kind < 2) return text();
    if (kind == 2) return map(depth);
    json list = json::array();
    for (auto left = 1 + below(3); left > 0; --left) list.push_back(value(depth + 1));
    return list;
  }

  std::string quoted(const std::string& word) {
    if (word.find_first_not_of("abk7ü💥") == word.npos && below(2) == 0) return word;
    if (word.contains("\n") || below(2) == 0) return json(word).dump();
    std::string out = "'";
    for (const char byte : word) out.append(byte == '\'' ? 2 : 1, byte);
    return out + "'";
  }

  std::mt19937 random_;
};

/// FAULTLINE_SEED chooses other documents.
class RandomYaml : public testing::Test {
 protected:
  static constexpr int kDocuments = 500;

  static unsigned seed() {
    const char* const given = std::getenv("FAULTLINE_SEED");
    return given == nullptr ? 1 : static_cast<unsigned>(std::stoul(given));
  }
  std::vector<std::string> lines_of(const json& document) {
    std::vector<std::string> lines;
    writer_.write(document, "", lines);
    return lines;
  }

  RandomWriter writer_{seed()};
  testing::ScopedTrace trace_{__FILE__, __LINE__, "FAULTLINE_SEED=" + std::to_string(seed())};
};

TEST_F(RandomYaml, IsTheSameHoweverItIsWrittenAndSaved) {
  for (int i = 0; i < kDocuments; ++i) {
    const json document = writer_.map(0);
    const auto bytes = writer_.saved(lines_of(document));
    ASSERT_EQ(reading_of(bytes), document.dump()) << bytes;
    const auto as_python = writer_.saved({document.dump(2, i % 2 == 0 ? ' ' : '\t')});
    ASSERT_EQ(reading_of(as_python), document.dump()) << as_python;
  }
}

TEST_F(RandomYaml, WithASecondDocumentAKeyTwiceOrAnOpenQuoteIsRefused) {
  for (int i = 0; i < kDocuments; ++i) {
    const json document = writer_.map(0);
    const auto before = lines_of(document);
    const auto with = [&](const std::string& between, const json& after) {
      auto lines = before;
      lines.push_back(between);
      for (const auto& line : lines_of(after)) lines.push_back(line);
      return reading_of(writer_.saved(lines));
    };
    const json other{{"other", writer_.map(1)}};
    ASSERT_THAT(with("---", other), testing::HasSubstr("more than one document"));
    ASSERT_THAT(with("", document), testing::HasSubstr("is given twice"));
    ASSERT_THAT(with(i % 2 == 0 ? "open: \"a" : "open: 'a", other),
                testing::AnyOf(testing::HasSubstr("quote"), testing::HasSubstr("not valid YAML")));
  }
}

}  // namespace
}  // namespace faultline::input

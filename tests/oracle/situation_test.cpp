#include "tests/oracle/situation.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <optional>
#include <ostream>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "common/base/text.hpp"
#include "common/config/options.hpp"

namespace faultline::oracle {
namespace {

/// A question is repeated for this long until its answer has the expected words.
constexpr std::chrono::minutes kExpectedWithin{3};

struct ScriptLine {
  std::string place;
  std::string text;
  std::vector<std::string> wanted = {};
  std::vector<std::string> unwanted = {};
};

struct Script {
  std::string name;
  std::vector<ScriptLine> lines = {};
  friend std::ostream& operator<<(std::ostream& out, const Script& one) { return out << one.name; }
};

Situation::Words words_in(const std::string& text) {
  std::istringstream stream{text};
  return {std::istream_iterator<std::string>{stream}, {}};
}

std::string as_one_line(const std::string& text) {
  std::string line;
  for (const auto& word : words_in(text)) add_item(line, " ", word);
  return line;
}

void read_scripts(const std::filesystem::path& path, std::vector<Script>& scripts) {
  std::ifstream file{path};
  int number = 0;
  for (std::string text; std::getline(file, text);) {
    ++number;
    text = as_one_line(text);
    if (text.empty() || text.starts_with('#')) continue;
    if (text.starts_with("= ")) {
      auto name = path.stem().string() + text.substr(1);
      std::ranges::replace_if(
          name, [](unsigned char letter) { return std::isalnum(letter) == 0; }, '_');
      scripts.push_back({name});
      continue;
    }
    auto& lines = scripts.at(scripts.size() - 1).lines;
    if (text.starts_with("+ ") || text.starts_with("- ")) {
      auto& question = lines.at(lines.size() - 1);
      (text[0] == '+' ? question.wanted : question.unwanted).push_back(text.substr(2));
    } else {
      lines.push_back({path.filename().string() + ":" + std::to_string(number), text});
    }
  }
}

std::vector<Script> all_scripts() {
  std::set<std::filesystem::path> paths;
  if (const char* one = std::getenv("FAULTLINE_SITUATIONS")) {
    paths.insert(one);
  } else {
    paths.insert(
        std::filesystem::directory_iterator{FAULTLINE_SOURCE_DIR "/tests/oracle/situations"}, {});
  }
  std::vector<Script> scripts;
  for (const auto& path : paths) {
    if (path.extension() != ".md") read_scripts(path, scripts);
  }
  return scripts;
}

bool says(const std::string& answer, const std::string& pattern) {
  const auto text = "^" + as_one_line(answer) + "$";
  std::size_t at = 0;
  for (const auto part : split(pattern, '*')) {
    at = text.find(trimmed(part), at);
    if (at == std::string::npos) return false;
    at += trimmed(part).size();
  }
  return true;
}

/// Returns the expectations that the answer does not meet, one in each line.
std::string unmet(const std::string& answer, const std::vector<std::string>& patterns,
                  bool are_wanted) {
  std::string text;
  for (const auto& pattern : patterns) {
    if (says(answer, pattern) != are_wanted) text += (are_wanted ? "+ " : "- ") + pattern + "\n";
  }
  return text;
}

/// Asks as often as the line requires. Returns the last answer.
std::string last_answer(Situation& situation, const ScriptLine& line, const Situation::Words& words,
                        std::optional<milliseconds> lasts) {
  const auto end = situation.now() + lasts.value_or(kExpectedWithin);
  for (;; situation.wait(std::chrono::seconds{1})) {
    auto answer = situation.answer(words);
    const bool is_there = unmet(answer, line.wanted, true).empty();
    const bool is_decided =
        lasts ? !is_there || !unmet(answer, line.unwanted, false).empty() : is_there;
    if (is_decided || situation.now() >= end) return answer;
  }
}

class Situations : public testing::TestWithParam<Script> {};

TEST_P(Situations, AreAnswered) {
  const auto& lines = GetParam().lines;
  const auto history = Situation::cluster_of(words_in(lines.at(0).text));
  ASSERT_TRUE(history.has_value()) << lines[0].place << ": " << history.error().message;
  Situation situation{*history};
  for (const auto& line : std::span{lines}.subspan(1)) {
    auto words = words_in(line.text);
    std::optional<milliseconds> lasts;
    if (words.size() > 2 && words[0] == "for") {
      lasts = config::parse_duration(words[1]).value();
      words.erase(words.begin(), words.begin() + 2);
    }
    const bool expects = !line.wanted.empty() || !line.unwanted.empty();
    if (!Situation::is_question(words)) {
      ASSERT_FALSE(expects || lasts) << line.place << ": only a question can have expectations";
      const auto done = situation.act(words);
      ASSERT_TRUE(done.has_value()) << line.place << ": " << done.error().message;
      continue;
    }
    const auto answer = last_answer(situation, line, words, lasts);
    const auto shown = line.place + " at " + time_text(situation.now()) + ": " + line.text + "\n";
    const auto wrong = unmet(answer, line.wanted, true) + unmet(answer, line.unwanted, false);
    if (!wrong.empty()) ADD_FAILURE() << shown << wrong << "The answer was:\n" << answer;
    if (!expects) std::cout << shown << answer;
  }
}

INSTANTIATE_TEST_SUITE_P(Scripted, Situations, testing::ValuesIn(all_scripts()),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace faultline::oracle

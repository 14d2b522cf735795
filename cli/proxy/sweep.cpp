#include "cli/proxy/sweep.hpp"

#include <algorithm>
#include <vector>

#include "cli/launch/folders.hpp"
#include "cli/program/session.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/report/formats.hpp"

namespace faultline::cli::proxy {

namespace {

using report::TestCase;

// JUnit's elements for the two results.
constexpr std::string_view kFailed = "failure";
constexpr std::string_view kCannotTell = "error";

/// Returns a word as a shell needs it, after a blank.
std::string shell_word(const std::string& word) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalnum(letter) != 0 ||
           contains("_-./=:@,+", std::string(1, static_cast<char>(letter)));
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return " " + word;
  std::string quoted = " '";
  for (const char letter : without_secrets(word))
    quoted += letter == '\'' ? "'\\''" : std::string(1, letter);
  return quoted + "'";
}

/// Returns the command line that repeats one try. A URL with a password is left to a variable.
std::string repeat_line(const Commands& commands, const FaultWords& words) {
  const bool is_variable = launch::own_variable("DATABASE_URL") == commands.url ||
                           without_secrets(commands.url) != commands.url;
  auto line = "faultline proxy --url" +
              (is_variable ? R"( "$DATABASE_URL")" : shell_word(commands.url)) +
              " --fault client.ambiguous";
  for (const auto& [name, value] : words)
    line += " --set" + shell_word(std::string{name}.append("=").append(value));
  if (!commands.before.empty()) line += " --before" + shell_word(commands.before);
  if (!commands.check.empty()) line += " --check" + shell_word(commands.check);
  line += " --";
  for (const auto& word : commands.command) line += shell_word(without_secrets(word));
  return line;
}

void print_indented(const std::string& text) {
  for (const auto line : split(text, '\n')) {
    if (!line.empty()) print_out("    " + std::string{line} + "\n");
  }
}

class Sweep {
 public:
  Sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt)
      : proxy_(proxy), order_(order), interrupt_(interrupt) {}

  /// Returns the result of the first run and of each try, and one for those that were left out.
  std::vector<TestCase> run() {
    std::vector all{count_commits()};
    const auto tries = all.front().problem.empty() ? 2 * proxy_.fault()->candidates_count() : 0;
    std::int64_t done = 0;
    for (; done < std::min(tries, order_.tries_max) && !interrupt_.seen(); ++done) {
      print_out("[" + std::to_string(done + 1) + "/" + std::to_string(tries) + "] ");
      all.push_back(fail_commit(static_cast<std::size_t>(done / 2), done % 2 == 0));
    }
    if (done == tries) return all;
    all.push_back(
        {"every commit is tried", kCannotTell,
         "only " + std::to_string(done) + " of " + std::to_string(tries) + " tries ran" +
             (interrupt_.seen() ? ""
                                : "; raise --max-tries, or choose commits with --set match=TEXT")});
    return all;
  }

 private:
  Attempt run_with(const FaultWords& words) {
    return attempt(proxy_, order_.commands, read_proxy_fault("client.ambiguous", words).value(),
                   interrupt_.descriptor());
  }

  TestCase count_commits() {
    const std::string name = "the run without faults";
    auto words = order_.words;
    words["percent"] = "0";
    const auto ran = run_with(words);
    if (ran.code != 0 || ran.command_code != 0) {
      print_indented(ran.command_output + "\n" + ran.output);
      return {name, kCannotTell, name + " must pass, but " + ran.sentence};
    }
    commits_ = proxy_.fault()->candidates();
    if (commits_.empty()) {
      return {name, kCannotTell,
              "the command committed no write through the proxy" +
                  std::string{words.contains("match")
                                  ? " that matches"
                                  : "; it must connect to DATABASE_URL, and a write inside a "
                                    "function needs --set match=TEXT"}};
    }
    print_out("Without faults, the command passes with " +
              counted(proxy_.fault()->candidates_count(), "commit") + ".\n");
    return {name};
  }

  /// By default each side gets the reply that misleads most: drivers repeat a write after a closed
  /// connection, and applications take error 40003 for a success.
  TestCase fail_commit(std::size_t index, bool committed) {
    auto words = order_.words;
    words.insert({{"skip", std::to_string(index)},
                  {"count", "1"},
                  {"committed", committed ? "true" : "false"},
                  {"reply", committed ? "close" : "error"}});
    const auto ran = run_with(words);
    const auto seen = proxy_.fault()->candidates();
    const auto hit = std::ranges::find(seen, true, &ClientFault::Candidate::was_hit);
    const auto& expected = commits_.at(index).label;
    const bool has_failed = ran.code.value_or(0) != 0 && hit != seen.end();
    TestCase result{
        "commit " + std::to_string(index + 1) + " (" +
            printable(has_failed ? hit->label : expected) + ") " +
            (committed ? "takes effect" : "is rolled back") +
            (words["reply"] == "close" ? ", and the connection closes" : ", and gets error 40003"),
        has_failed ? kFailed : kCannotTell, ran.sentence,
        "To repeat it: " + repeat_line(order_.commands, words)};
    const bool was_reached = index < seen.size() && seen[index].was_hit && hit->label == expected;
    if (ran.code == 0 && was_reached) {
      print_out(result.name + ": passed\n");
      return {result.name};
    }
    if (ran.code && !has_failed) result.message = "this run did not reach that commit";
    print_out(result.name + (has_failed ? ": FAILED\n" : ": cannot tell\n"));
    print_indented(result.message + "\n" + ran.output);
    print_out("    " + result.output + "\n");
    return result;
  }

  Proxy& proxy_;
  const SweepOrder& order_;
  const Interrupt& interrupt_;
  std::vector<ClientFault::Candidate> commits_;
};

}  // namespace

int sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt) {
  const auto results = Sweep{proxy, order, interrupt}.run();
  const auto failed = std::ranges::count(results, kFailed, &TestCase::problem);
  const auto doubt =
      std::ranges::find(results.rbegin(), results.rend(), kCannotTell, &TestCase::problem);
  const bool has_doubt = doubt != results.rend();
  std::string summary;
  if (failed > 0)
    summary = "Failed: " + std::to_string(failed) + " of the tries broke the application.\n";
  if (has_doubt)
    summary += (failed > 0 ? "There may be more: " : "Cannot tell: ") + doubt->message + ".\n";
  if (summary.empty())
    summary =
        "Passed: the application survived all " + std::to_string(results.size() - 1) + " tries.\n";
  print_out(summary);
  if (!order.junit.empty()) {
    const char* const result = failed > 0 ? "failed" : has_doubt ? "cannot_tell" : "passed";
    const auto written =
        write_file(order.junit, report::junit_of("each commit", "", result, results, summary));
    if (!written) return fail(written.error());
  }
  if (interrupt.seen()) return kInterrupted;
  return failed > 0 ? kNo : has_doubt ? kCouldNotRun : kOk;
}

}  // namespace faultline::cli::proxy

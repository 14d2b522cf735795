#include "cli/proxy/sweep.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "cli/launch/folders.hpp"
#include "cli/program/session.hpp"
#include "cli/proxy/repeat_line.hpp"
#include "cli/proxy/survey.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/report/formats.hpp"

namespace faultline::cli::proxy {

namespace {

using report::TestCase;

// JUnit's elements for the two results.
constexpr std::string_view kFailed = "failure";
constexpr std::string_view kCannotTell = "error";

constexpr const char* kFirstCase = "the run without faults";
constexpr const char* kResetState = "; --before must reset all that a run changes";

void print_indented(const std::string& text, const std::string& indent = "    ") {
  for (const auto line : split(text, '\n')) {
    if (!line.empty()) print_out(indent + std::string{line} + "\n");
  }
}

/// One run of the commands, with the transactions that went through the proxy.
struct Run {
  Attempt ended;
  Log log;

  [[nodiscard]] bool has_passed() const { return ended.code == 0 && ended.command_code == 0; }
  [[nodiscard]] bool was_hit() const { return std::ranges::any_of(log, &pg::Transaction::was_hit); }
  void print_output() const {
    if (!ended.command_output.empty()) print_indented("The command's output ends with:");
    print_indented(ended.command_output, "      ");
    if (!ended.output.empty()) print_indented("The output of " + ended.last + " ends with:");
    print_indented(ended.output, "      ");
  }
};

std::string in_words(Reaction reaction, bool is_committed) {
  if (reaction == Reaction::retried) return "the application retried";
  if (reaction == Reaction::gave_up) return "the application gave up";
  return is_committed ? "the application went on" : "the application went on without its write";
}

std::string in_tries(const std::vector<std::string>& numbers) {
  return (numbers.size() == 1 ? "In try " : "In tries ") + listed(numbers) + ", ";
}

class Sweep {
 public:
  Sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt)
      : proxy_(proxy), order_(order), interrupt_(interrupt) {}

  /// Returns the result of the runs without faults and of each try, and one for what was left out.
  std::vector<TestCase> run() {
    if (const auto problem = take_survey(); !problem.empty())
      return {{kFirstCase, kCannotTell, problem}};
    const auto& tries = survey_->tries();
    const auto most = std::min(tries.size(), static_cast<std::size_t>(order_.tries_max));
    const std::string advice = "; raise --max-tries, or choose commits with --set match=TEXT";
    print_out(
        "Without faults, the command passes with " + counted(survey_->commits(), "commit") +
        ".\nThe sweep needs " + std::to_string(tries.size()) + " tries" +
        (most < tries.size() ? ", so it cannot pass with " + std::to_string(most) + advice : "") +
        ".\n");
    std::vector<TestCase> all{{kFirstCase}};
    for (; done_ < most && !interrupt_.seen(); ++done_) {
      print_out("[" + std::to_string(done_ + 1) + "/" + std::to_string(tries.size()) + "] ");
      all.push_back(run_try(tries[done_]));
    }
    const auto doubt = confirm_answers();
    if (done_ < tries.size()) {
      all.push_back({"every commit is tried", kCannotTell,
                     "only " + std::to_string(done_) + " of " + std::to_string(tries.size()) +
                         " tries ran" + (interrupt_.seen() ? "" : advice)});
    } else if (!left_out_.empty()) {
      all.push_back({"every commit is tried", kCannotTell,
                     "the runs differ, so commits that only some of them make were not tried: " +
                         listed_labels(left_out_)});
    } else if (!doubt.empty()) {
      all.push_back({"every commit is tried", kCannotTell, doubt});
    }
    return all;
  }

  [[nodiscard]] std::size_t tries_done() const { return done_; }

  /// Returns the sentences that say what the verdict does not cover.
  [[nodiscard]] std::string limits() const {
    if (!survey_ || done_ == 0) return {};
    std::string text;
    for (const auto& sentence : survey_->limits()) text += sentence + "\n";
    if (!answers_.empty())
      text += "Not tried, because they only follow a fault: " + listed_labels(answers_) + ".\n";
    if (!unretried_.empty()) {
      text += in_tries(unretried_) +
              "the application did not retry after error 40001; --require-retry fails that.\n";
    }
    if (!order_.commands.check.empty()) return text;
    text += "Nothing checked the data, so only the command's exit code counted; add --check.\n";
    for (const auto& [sentence, numbers] : changed_effects_)
      text += in_tries(numbers) + sentence + ".\n";
    return text;
  }

 private:
  Run run_with(const std::string& kind, const FaultWords& words) {
    auto fault = read_proxy_fault(kind, words).value();
    fault.order.keeps_log = true;
    const auto earlier = proxy_.fault();
    Run run{attempt(proxy_, order_.commands, fault, interrupt_.descriptor()), {}};
    if (proxy_.fault() == earlier) return run;  // --before has failed.
    run.log = proxy_.fault()->log();
    if (!proxy_.fault()->order.keeps_log) {
      run.ended = {std::nullopt, 0, "the command has armed a fault of its own"};
    } else if (run.log.size() >= ClientFault::kLogMax) {
      run.ended = {std::nullopt, 0, "the command made more than 100,000 transactions that write"};
    }
    return run;
  }

  Run run_without_fault() {
    auto words = order_.words;
    words["percent"] = "0";
    return run_with("client.ambiguous", words);
  }

  /// Runs the commands twice without a fault. Returns why no sweep can follow, or nothing.
  std::string take_survey() {
    const auto first = run_without_fault();
    if (!first.has_passed()) {
      first.print_output();
      return std::string{kFirstCase} + " must pass, but " + first.ended.sentence;
    }
    auto second = run_without_fault();
    if (!second.has_passed()) {
      second.print_output();
      return "the first run without faults passed, but in the second " + second.ended.sentence +
             (interrupt_.seen() ? "" : std::string{". State may outlive a run"} + kResetState);
    }
    survey_.emplace(first.log, std::move(second.log), order_.words, order_.occurrences);
    if (survey_->has_spent_state()) {
      return std::string{"only the first of two runs changed any row, so state outlives a run"} +
             kResetState;
    }
    if (survey_->commits() > 0) return {};
    return std::string{"the command committed no write through the proxy"} +
           (order_.words.contains("match") ? " that matches" : "; it must connect to DATABASE_URL");
  }

  void note_strangers(const Run& run) {
    left_out_.merge(survey_->strangers(run.log, false));
    answers_.merge(survey_->strangers(run.log, true));
  }

  /// A commit that was seen only after a hit is the application's answer to the fault, unless it
  /// came by chance. More runs without faults tell the two apart. Returns why they could not.
  std::string confirm_answers() {
    constexpr int kRunsToBeSure = 3;
    for (int i = 0; i < kRunsToBeSure && !answers_.empty(); ++i) {
      if (interrupt_.seen()) return "the sweep was interrupted before its last runs";
      const auto run = run_without_fault();
      note_strangers(run);
      if (run.has_passed()) continue;
      run.print_output();
      return "these commits were not tried, and may not need a fault: " +
             listed_labels(std::exchange(answers_, {})) + ". In a last run without faults, " +
             run.ended.sentence;
    }
    return {};
  }

  /// Runs the commands until the fault hits. A run that misses its transaction was one without a
  /// fault, as happens when a background job does not come round.
  std::pair<Run, const FaultWords*> run_until_hit(const Try& wanted) {
    constexpr int kRunsMax = 3;
    const auto* words = &wanted.words;
    for (int runs = 1;; ++runs, words = &wanted.with_any_values) {
      auto run = run_with(wanted.kind, *words);
      note_strangers(run);
      if (run.was_hit() || !run.has_passed() || runs == kRunsMax) return {std::move(run), words};
    }
  }

  TestCase run_try(const Try& wanted) {
    const auto [run, words] = run_until_hit(wanted);
    const auto hit = std::ranges::find_if(run.log, &pg::Transaction::was_hit);
    const auto& ended = run.ended;
    TestCase result{wanted.name, kCannotTell, ended.sentence};
    std::string remark;
    if (hit == run.log.end()) {
      if (ended.code) {
        result.message = run.has_passed() ? "this run did not reach that commit"
                                          : "before any fault had hit, " + ended.sentence;
      }
    } else if (ended.has_hung) {
      result = {wanted.name, kFailed, "after the fault had hit, " + ended.sentence};
    } else if (ended.code) {
      const auto reaction = survey_->reaction(run.log, ended.command_code);
      remark = in_words(reaction, hit->is_committed);
      result.problem = ended.code == 0 ? "" : kFailed;
      if (ended.code == 0 && wanted.kind == "client.retry" && reaction != Reaction::retried) {
        if (order_.requires_retry) {
          result = {wanted.name, kFailed, "--require-retry asks for a retry, but " + remark};
        } else {
          unretried_.push_back(std::to_string(done_ + 1));
        }
      }
      for (const auto& sentence : survey_->changed_effects(run.log))
        changed_effects_[sentence].push_back(std::to_string(done_ + 1));
    }
    const bool has_passed = result.problem.empty();
    print_out(result.name +
              (has_passed                  ? ": passed"
               : result.problem == kFailed ? ": FAILED"
                                           : ": cannot tell") +
              (remark.empty() ? "" : " (" + remark + ")") + "\n");
    if (has_passed) return {result.name};
    const auto repeat =
        "To repeat it: " + repeat_line(order_, proxy_.secrets(), wanted.kind, *words);
    print_indented(result.message);
    run.print_output();
    print_out("    " + repeat + "\n");
    result.output = (remark.empty() ? "" : remark + "\n") + repeat;
    return result;
  }

  Proxy& proxy_;
  const SweepOrder& order_;
  const Interrupt& interrupt_;
  std::optional<Survey> survey_;
  std::size_t done_ = 0;
  std::set<std::string> left_out_;  ///< Commits that need no fault, and that the survey has missed.
  std::set<std::string> answers_;   ///< Commits that were seen only after a hit.
  std::vector<std::string> unretried_;  ///< The tries that passed without a retry after 40001.
  std::map<std::string, std::vector<std::string>> changed_effects_;  ///< With their tries.
};

}  // namespace

int sweep(Proxy& proxy, const SweepOrder& order, const Interrupt& interrupt) {
  Sweep all{proxy, order, interrupt};
  const auto results = all.run();
  const auto failed = std::ranges::count(results, kFailed, &TestCase::problem);
  const auto doubt =
      std::ranges::find(results.rbegin(), results.rend(), kCannotTell, &TestCase::problem);
  const bool has_doubt = doubt != results.rend();
  std::string summary;
  if (failed > 0)
    summary = "Failed: " + std::to_string(failed) + " of the tries broke the application.\n";
  if (has_doubt)
    summary += (failed > 0 ? "There may be more: " : "Cannot tell: ") + doubt->message + ".\n";
  if (summary.empty()) {
    summary = (order.commands.check.empty() ? "Passed: the command succeeded in all "
                                            : "Passed: the application survived all ") +
              std::to_string(all.tries_done()) + " tries.\n";
  }
  summary += all.limits();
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

#include "cli/proxy/sweep.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <format>
#include <optional>
#include <utility>
#include <vector>

#include <unistd.h>

#include "cli/launch/folders.hpp"
#include "cli/program/output_file.hpp"
#include "cli/program/session.hpp"
#include "cli/proxy/name_patterns.hpp"
#include "cli/proxy/repeat_line.hpp"
#include "cli/proxy/summary.hpp"
#include "cli/proxy/survey.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/cluster/alerts.hpp"
#include "common/report/formats.hpp"

namespace faultline::cli::proxy {

namespace {

using report::TestCase;

constexpr const char* kFirstCase = "the run without faults";
constexpr const char* kResetState = "; --before must reset all that a run changes";

constexpr const char* kTooMany =
    "; raise --max-tries, or choose commits with --set match=TEXT or exclude=TEXT";

constexpr const char* kQuestionsDisturb =
    ". It passes when the proxy only relays, so the proxy's questions about writes may have caused "
    "this";
constexpr const char* kBlocksDisturb =
    ". The proxy had put single statements into transaction blocks, which may have caused this";
constexpr const char* kOthersWrote =
    "others wrote to the database during the command: the server counts more commits than passed "
    "the proxy, and had other sessions. Those writes were not tested. Make each connection of the "
    "command use DATABASE_URL or the PG* variables, move set-up to --before, and use a database "
    "that nothing else writes to";

/// One run of the commands, with the transactions that went through the proxy.
struct Run : ClientFault::Record {
  Attempt ended;
  bool has_connected = false;

  [[nodiscard]] bool has_passed() const { return ended.has_passed(); }
  [[nodiscard]] std::ptrdiff_t hits() const {
    return std::ranges::count_if(log, &pg::Transaction::was_hit);
  }
  [[nodiscard]] OtherWrites writes_of_others() const {
    return ended.server ? other_writes(*ended.server, log) : OtherWrites::none;
  }
  void print_output() const { print_out(output_of(ended)); }
};

/// Removes the idle polls that follow the command's end. A function may write and return nothing,
/// so it counts as a poll only if it repeats.
void drop_late_polls(Log& log) {
  std::map<pg::TransactionId, std::int64_t> counts;
  for (const auto& one : log) counts[one.id.with_any_values()] += 1;
  std::erase_if(log, [&](const pg::Transaction& one) {
    return one.is_late && !one.was_hit && one.is_idle() &&
           (counts[one.id.with_any_values()] > 1 ||
            std::ranges::none_of(one.writes, &pg::Transaction::Write::has_effect));
  });
}

std::string in_tries(const std::vector<std::string>& numbers) {
  constexpr std::size_t kNumbersMax = 5;
  return std::format("In test case{} {}, ", numbers.size() == 1 ? "" : "s",
                     first_names(numbers, kNumbersMax));
}

/// Replaces the last line of a terminal.
void show_sweep_progress(const std::string& text) {
  if (::isatty(STDERR_FILENO) == 1) std::fprintf(stderr, "\r%-20s\r", text.c_str());
}

class Sweep {
 public:
  Sweep(Proxy& proxy, SweepOrder order, const Interrupt& interrupt)
      : proxy_(proxy), order_(std::move(order)), interrupt_(interrupt) {
    if (order_.only_kind.empty()) return;
    only_ = {{"the fault", order_.only_kind, {order_.words}}};
    order_.shows_each_try = true;
    std::erase_if(order_.words, [](const auto& word) { return word.first != "generated"; });
  }

  /// Returns the result of the runs without faults and of each try, and one for what was left out.
  std::vector<TestCase> run() {
    if (const auto problem = take_survey(); !problem.empty())
      return {{kFirstCase, kCannotTell, problem}};
    auto doubt = run_tries(only_.empty() ? survey_->tries() : only_);
    if (!order_.shows_each_try) print_out(summary_by_transaction(tried_));
    if (doubt.empty() && only_.empty()) doubt = what_was_missed();
    if (only_.empty() && !untested_.empty()) add_item(doubt, ". Also, ", untested_);
    std::vector<TestCase> all{{kFirstCase}};
    for (const Tried& one : tried_) all.push_back(one.result);
    if (!doubt.empty()) all.push_back({"every commit is tried", kCannotTell, doubt});
    return all;
  }

  [[nodiscard]] std::size_t tries_done() const { return tried_.size(); }

  /// Returns the sentences that say what the verdict does not cover.
  [[nodiscard]] std::string limits() const {
    if (!survey_ || tried_.empty() || !only_.empty()) return {};
    std::string text;
    for (const auto& sentence : survey_->limits()) text += sentence + "\n";
    if (may_have_other_writers_) {
      text +=
          "Others may have written to the database during the command. The server counts "
          "commits that the proxy cannot account for, and those were not tested.\n";
    }
    if (!answers_.empty())
      text += "Not tested, because they only follow a fault: " + listed_labels(answers_) + ".\n";
    if (!unretried_.empty()) {
      text += in_tries(unretried_) + "the application did not retry after error 40001 (" +
              listed_labels(unretried_labels_) + "); with --require-retry, that is a failure.\n";
    }
    if (!unchecked_.empty()) {
      text +=
          in_tries(unchecked_) +
          "the application rightly gave up, but --check allows no failure and so did not count; "
          "let it read FAULTLINE_COMMAND_EXIT_CODE.\n";
    }
    if (order_.commands.check.empty())
      text += "Nothing checked the data, so only the command's exit code counted; add --check.\n";
    return text;
  }

 private:
  /// Runs the commands, and then listens for late commits for the time `linger`.
  Run run_with(const std::string& kind, const FaultWords& words, bool has_rival,
               milliseconds linger = {}) {
    auto fault = read_proxy_fault(kind, words).value();
    fault.keeps_log = true;
    auto commands = order_.commands;
    if (!has_rival) commands.rival.clear();
    commands.watches_server = !survey_.has_value();
    const auto earlier = proxy_.fault();
    const auto uses = proxy_.uses();
    auto ended = attempt(proxy_, commands, fault, interrupt_.descriptor());
    if (proxy_.fault() == earlier) return {{}, ended};  // --before has failed.
    if (!ended.hint.empty()) ended.sentence += "; " + ended.hint;
    if (ended.has_passed() && linger.count() > 0) interrupt_.wait(linger);
    proxy_.disarm();
    Run run{proxy_.fault()->record(), ended, proxy_.uses() != uses};
    if (!proxy_.fault()->order.keeps_log) {
      run.ended = {std::nullopt, 0, "the command has armed a fault of its own"};
    } else if (run.log.size() >= ClientFault::kLogMax) {
      run.ended = {std::nullopt, 0, "the command made more than 100,000 transactions that write"};
    }
    drop_late_polls(run.log);
    return run;
  }

  Run run_without_fault(milliseconds linger = {}) {
    auto words = order_.words;
    words["percent"] = "0";
    return run_with("client.ambiguous", words, false, linger);
  }

  /// Only a process outside the command needs --port, and only such a one can commit late.
  [[nodiscard]] bool has_outsider() const { return order_.port != 0; }

  Run run_for_survey() {
    constexpr milliseconds kLinger{2'000};
    return run_without_fault(has_outsider() ? kLinger : milliseconds{});
  }

  /// If a third run shows that the command makes up names, both runs are made again without those.
  void allow_for_generated_names(Run& first, Run& second) {
    if (order_.words.contains("generated") || !second.has_passed() ||
        std::ranges::includes(first.names, second.names) ||
        std::ranges::includes(second.names, first.names))
      return;
    const auto list = learn_name_patterns({first.names, second.names, run_for_survey().names});
    if (list.empty()) return;
    order_.words["generated"] = list;
    for (Try& one : only_) one.words.front()["generated"] = list;
    auto earliest = std::exchange(first, run_for_survey()).log;
    second = first.has_passed() ? run_for_survey() : first;
    // What only the very first run has done must still be told.
    const pg::GeneratedNames generated{list};
    std::set<std::string> labels;
    for (const auto& one : first.log) labels.insert(one.label());
    for (auto& one : earliest) {
      for (auto& write : one.writes) write.label = generated.masked(write.label);
      if (!labels.contains(one.label())) first.log.push_back(std::move(one));
    }
  }

  /// Repeats a failed run in which the proxy has asked about writes, and only relays this time.
  bool passes_without_questions(const Run& failed) {
    if (failed.ended.additions.questions == 0 || interrupt_.seen()) return false;
    return attempt(proxy_, order_.commands, std::nullopt, interrupt_.descriptor()).has_passed();
  }

  /// Repeats a failed try in which the proxy has put more into transaction blocks than it has hit.
  /// The fault now waits for an outcome that no transaction has, so it adds the blocks and no hit.
  bool fails_for_blocks_alone(const Run& failed, const std::string& kind, FaultWords words) {
    if (failed.ended.additions.blocks_without_hit == 0 || words.contains("at")) return false;
    words["outcome"] = "1";
    const auto run = run_with(kind, words, false);
    return run.hits() == 0 && !run.has_passed();
  }

  /// Runs the commands twice without a fault. Returns why no sweep can follow, or nothing.
  std::string take_survey() {
    auto first = run_for_survey();
    if (!first.has_passed()) {
      first.print_output();
      return std::string{kFirstCase} + " must pass, but " + first.ended.sentence +
             (passes_without_questions(first) ? kQuestionsDisturb : "");
    }
    auto second = run_for_survey();
    allow_for_generated_names(first, second);
    if (!second.has_passed()) {
      second.print_output();
      auto why = "the first run without faults passed, but in the second " + second.ended.sentence;
      if (interrupt_.seen() || !second.ended.hint.empty()) return why;
      if (passes_without_questions(second)) return why + kQuestionsDisturb;
      return why + ". State may outlive a run" + kResetState;
    }
    note_late(first);
    note_late(second);
    // Writes of the command that bypass the proxy come in both runs.
    const std::array others{first.writes_of_others(), second.writes_of_others()};
    survey_.emplace(std::move(first.log), std::move(second.log), second.writes, order_,
                    proxy_.is_cockroachdb());
    untested_ = untested_writes(first.writes, second.writes);
    if (std::ranges::min(others) == OtherWrites::shown)
      add_item(untested_, ". Also, ", kOthersWrote);
    else
      may_have_other_writers_ = std::ranges::max(others) != OtherWrites::none;
    if (!survey_->unrepeated().empty()) {
      add_item(untested_, ". Also, ",
               "only the first run made these writes, so they were not tested: " +
                   listed_labels(survey_->unrepeated()) +
                   ". Reset their state in --before, move one-time work such as migrations "
                   "there, or leave them out with --set exclude=TEXT");
    }
    print_out("Without faults, the command passes with " + counted(survey_->commits(), "commit") +
              ".\n" + writes_by_group(second.writes));
    if (survey_->has_spent_state()) {
      return std::string{"only the first of two runs changed any row, so state outlives a run"} +
             kResetState;
    }
    if (survey_->commits() > 0) return {};
    if (!late_.empty()) return what_was_missed();
    const std::string none = "the command committed no write";
    if (!second.has_connected)
      return none + ": it did not connect to the proxy, and must use DATABASE_URL or PG* variables";
    if (!untested_.empty()) return untested_;
    if (second.writes.empty()) return none + ": it connected to the proxy, but only read";
    return order_.words.contains("exclude") ? "exclude leaves no commit of the command to test"
                                            : none + " that matches";
  }

  void note_late(const Run& run) {
    for (const auto& one : run.log) {
      if (one.is_late && one.is_commit() && one.matches) late_.insert(one.label());
    }
  }

  /// Returns why the tries have not covered all commits, or nothing.
  std::string what_was_missed() {
    if (!late_.empty()) {
      answers_.clear();
      return "these commits came after the command had ended, and were not tested: " +
             listed_labels(late_) +
             ". Wait for them inside the command, or leave them out with --set exclude=TEXT";
    }
    auto doubt = confirm_answers();
    if (left_out_.empty()) return doubt;
    return "the runs differ, so commits that only some of them make were not tested: " +
           listed_labels(left_out_);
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
      if (interrupt_.seen()) return "the test run was interrupted before its end";
      const auto run = run_without_fault();
      note_strangers(run);
      if (run.has_passed()) continue;
      run.print_output();
      return "these commits were not tested, and may not need a fault: " +
             listed_labels(std::exchange(answers_, {})) + ". In a last run without faults, " +
             run.ended.sentence;
    }
    return {};
  }

  /// Returns why not all tries have run, or nothing.
  std::string run_tries(const std::vector<Try>& tries) {
    const auto total = std::to_string(tries.size());
    auto left = order_.tries_max;
    const bool fits = std::ranges::count_if(tries, &Try::is_counted) <= left;
    if (only_.empty()) {
      // The test cases of a runner's set-up can take minutes, so this must not wait for their end.
      if (!untested_.empty()) print_out("The test run cannot pass: " + untested_ + ".\n");
      print_out(
          "The test run needs " + total + " test cases" +
          (fits ? "" : ", so it cannot pass with a limit of " + std::to_string(left) + kTooMany) +
          ".\n");
    }
    for (const Try& wanted : tries) {
      auto so_far = "only " + std::to_string(tried_.size()) + " of " + total + " test cases ran";
      if (interrupt_.seen()) return so_far;
      if (wanted.is_counted && left-- == 0) return so_far + kTooMany;
      if (const auto why = why_to_stop(); !why.empty()) return so_far + why;
      const auto number = "[" + std::to_string(tried_.size() + 1) + "/" + total + "]";
      show_sweep_progress(number);
      tried_.push_back(run_try(wanted, number));
      show_sweep_progress("");
      if (order_.shows_each_try) print_out(lines_of(tried_.back()));
    }
    return {};
  }

  /// A try may leave the application broken, as when a worker outside the command has exited. All
  /// later tries would then fail in vain. Returns what a run without faults shows of that.
  std::string why_to_stop() {
    if (!std::exchange(may_be_broken_, false)) return {};
    const auto run = run_without_fault();
    if (run.has_passed() || interrupt_.seen()) return {};
    return ", because runs now fail before any fault has hit: " + run.ended.sentence +
           (has_outsider() ? "; start a worker that exits inside the command" : kResetState);
  }

  /// Runs the commands until the fault hits. A run that misses its transaction was one without a
  /// fault, as happens when a background job does not come round.
  std::pair<Run, const FaultWords*> run_until_hit(const Try& wanted) {
    for (auto words = wanted.words.begin();; ++words) {
      auto run = run_with(wanted.kind, *words, meets_rival(wanted.kind, *words));
      note_strangers(run);
      if (run.hits() > 0 || !run.has_passed() || std::next(words) == wanted.words.end())
        return {std::move(run), &*words};
    }
  }

  Tried run_try(const Try& wanted, const std::string& number) {
    const auto [run, words] = run_until_hit(wanted);
    const auto& ended = run.ended;
    Tried tried{{wanted.lasting_name, kCannotTell, ended.sentence},
                wanted.label,
                number + " " + wanted.name,
                ended};
    TestCase& result = tried.result;
    if (run.hits() == 0) {
      if (ended.code) {
        result.message = run.has_passed() ? "this run did not reach that commit"
                                          : "before any fault had hit, " + ended.sentence;
        if (ended.additions.blocks_without_hit > 0) result.message += kBlocksDisturb;
      }
    } else if (ended.has_hung) {
      result = {result.name, kFailed, "after the fault had hit, " + ended.sentence};
    } else if (ended.code) {
      judge(run, wanted.kind, *words, tried);
    }
    if (result.problem == kFailed && fails_for_blocks_alone(run, wanted.kind, *words)) {
      result.problem = kCannotTell;
      result.message += std::string{", and it fails without a hit too"} + kBlocksDisturb;
    }
    may_be_broken_ = !run.has_passed() && (run.hits() == 0 || has_outsider());
    if (result.problem.empty()) return {{result.name}, wanted.label, tried.title, {}, tried.remark};
    // By itself, a single fault returns the exit code of the check or the command.
    const bool has_own_code = ended.code && (ended.code != 1 || result.problem != kFailed);
    const bool needs_retry = order_.requires_retry && wanted.kind == "client.retry";
    tried.repeat = "To repeat it: " + repeat_line(order_, proxy_.secrets(), wanted.kind, *words,
                                                  needs_retry    ? "--require-retry"
                                                  : has_own_code ? "--as-try"
                                                                 : "");
    result.output = (tried.remark.empty() ? "" : tried.remark + "\n") + tried.repeat;
    return tried;
  }

  /// Judges a run that was hit and has ended by itself.
  void judge(const Run& run, const std::string& kind, const FaultWords& words, Tried& tried) {
    const auto number = std::to_string(tried_.size() + 1);
    const auto reaction = reaction_to(run, kind, words);
    const bool has_recurred = kind == "client.retry" && run.hits() > 1;
    tried.remark =
        in_words(reaction) + (has_recurred ? " after " + counted(run.hits(), "error") : "");
    tried.result.problem = run.ended.code == 0 ? "" : kFailed;
    if (has_recurred && run.ended.command_code != 0) {
      if (run.ended.code == 0 || check_allows_failure(run.ended.command_code)) return;
      tried.result.problem = "";
      if (!order_.commands.check.empty()) unchecked_.push_back(number);
      return doubt_unchecked(survey_->repeated_writes(run.log), tried);
    }
    if (order_.commands.check.empty() && run.ended.code == 0) {
      auto changes = survey_->repeated_writes(run.log);
      changes.merge(survey_->lost_writes(run.log));
      doubt_unchecked(changes, tried);
    }
    if (run.ended.code != 0 || kind != "client.retry" || recurs(words) ||
        reaction == Reaction::retried || reaction == Reaction::went_on)
      return;
    if (order_.requires_retry) {
      tried.result.problem = kFailed;
      tried.result.message = "--require-retry asks for a retry, but " + tried.remark;
    } else {
      unretried_.push_back(number);
      unretried_labels_.insert(tried.label);
    }
  }

  /// Takes the pass from a try whose writes differ from those without faults, and whose data no
  /// check has accepted. The try does not fail, because a write may be harmless to repeat or lose.
  void doubt_unchecked(const std::set<std::string>& changes, Tried& tried) const {
    if (changes.empty()) return;
    tried.result.problem = kCannotTell;
    tried.result.message = listed_labels(changes) + ". No check has accepted that; ";
    tried.result.message += order_.commands.check.empty()
                                ? "add a --check that verifies the data"
                                : "let --check read FAULTLINE_COMMAND_EXIT_CODE";
  }

  /// After the rival's change, a retry may rightly write something else, or nothing. A run without
  /// the rival then shows whether the application retries.
  Reaction reaction_to(const Run& run, const std::string& kind, const FaultWords& words) {
    const auto reaction = survey_->reaction(run.log, run.ended.command_code);
    if (reaction == Reaction::retried || order_.commands.rival.empty() ||
        !meets_rival(kind, words) || run.log.back().was_hit)
      return reaction;
    const auto alone = run_with(kind, words, false);
    return alone.hits() > 0 ? survey_->reaction(alone.log, alone.ended.command_code) : reaction;
  }

  /// Returns whether there is a check, and it accepts a command that fails without doing anything.
  /// Only such a check can judge an application that has rightly given up.
  bool check_allows_failure(int exit_code) {
    auto commands = order_.commands;
    commands.command = {"/bin/sh", "-c", "exit " + std::to_string(exit_code)};
    return !commands.check.empty() &&
           attempt(proxy_, commands, std::nullopt, interrupt_.descriptor()).code.value_or(0) == 0;
  }

  Proxy& proxy_;
  SweepOrder order_;
  const Interrupt& interrupt_;
  std::vector<Try> only_;  ///< The try that takes the place of the survey's, if there is one.
  std::optional<Survey> survey_;
  std::string untested_;  ///< Why the writes that no try can reach forbid a pass, if they do.
  std::vector<Tried> tried_;
  bool may_have_other_writers_ = false;  ///< The server neither shows them nor rules them out.
  bool may_be_broken_ = false;      ///< The last try may have left the application unable to pass.
  std::set<std::string> late_;      ///< Commits that came after the command's end.
  std::set<std::string> left_out_;  ///< Commits that need no fault, and that the survey has missed.
  std::set<std::string> answers_;   ///< Commits that were seen only after a hit.
  std::vector<std::string> unretried_;  ///< The tries that passed without a retry after 40001.
  std::set<std::string> unretried_labels_;
  std::vector<std::string> unchecked_;  ///< The tries in which the check could not count.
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
  if (failed > 0) {
    summary =
        "Failed: " + std::to_string(failed) + " of the test cases broke the application." +
        (failed > 1 && !order.shows_each_try ? " --each-try and --junit list them all.\n" : "\n");
  }
  if (has_doubt)
    summary += (failed > 0 ? "There may be more: " : "Cannot tell: ") + doubt->message + ".\n";
  if (summary.empty() && !order.only_kind.empty())
    summary = "Passed: the application survived this test case.\n";
  if (summary.empty()) {
    summary = (order.commands.check.empty() ? "Passed: the command ended as it should in all "
                                            : "Passed: the application survived all ") +
              std::to_string(all.tries_done()) + " test cases.\n";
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

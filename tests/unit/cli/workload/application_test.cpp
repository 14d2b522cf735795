#include <csignal>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "cli/scenario/scenario_file.hpp"
#include "cli/workload/check_attempts.hpp"
#include "cli/workload/command.hpp"
#include "cli/workload/trial.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "tests/unit/exporter/sources/canned_server.hpp"

namespace faultline::cli::workload {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

/// `keys` begin in line 3.
Result<Scenario> scenario_with(const std::string& keys) {
  const auto path = testing::TempDir() + "faultline-application-" + std::to_string(getpid());
  std::ofstream{path} << "title: x\nmethod: [{wait_s: 1}]\n" << keys;
  auto scenario = read_scenario(path);
  std::filesystem::remove(path);
  return scenario;
}

TEST(Application, ArgumentsStayAsTheyAreWritten) {
  const auto scenario = scenario_with(R"(workload: {command: [./load.sh, " a,b ", 007, ""]}
checks:
  - {name: a, sql: "SELECT 1, 2", equals: 1000000}
  - {name: b, http: "http://localhost:3000/health", max_gap_s: 1m}
)");
  ASSERT_TRUE(scenario) << scenario.error().message;
  const WorkloadAndChecks& own = scenario->application;
  EXPECT_THAT(own.workload.value().command, testing::ElementsAre("./load.sh", " a,b ", "007", ""));
  EXPECT_EQ(own.checks[0].when, (std::vector{When::before, When::after}));
  EXPECT_EQ(own.checks[1].when, std::vector{When::during});
  EXPECT_EQ(own.checks[1].max_gap, 60s);
  EXPECT_FALSE(scenario->order.contains("checks") || scenario->order.contains("workload"));
  EXPECT_THAT(check_application(*scenario, false).error().message, HasSubstr("--allow-commands"));
  EXPECT_THAT(check_application(*scenario, true).error().message, HasSubstr(":3: there is no pro"));
}

TEST(Application, AMistakeIsNamedWithItsLine) {
  for (const auto& [keys, named] : std::vector<std::pair<std::string, std::string>>{
           {"workload: {command: ./load.sh --fast}", "command must be a list"},
           {"workload: {comand: [x]}", "unknown key comand; did you mean command"},
           {"checks: [{name: a, sql: 'COMMIT; DELETE FROM t'}]", "sql must be one statement"},
           {"checks: [{name: a}]", "a check needs exactly one of"},
           {"checks: [{name: a, sql: x, http: y}]", "a check needs exactly one of"},
           {"checks: [{name: a, http: y, equals: 1}]", "equals is only for checks with sql"},
           {"checks: [{name: a, sql: x, equals: [1]}]", "equals must be one value"},
           {"checks: [{name: a, sql: x, when: [after], max_gap_s: 1}]", "max_gap_s is only for"},
           {"checks: [{name: a, sql: x, max_gap_s: 3, every_s: 4}]", "every_s is more than"},
           {"checks: [{name: a, sql: x, when: [later]}]", "entry 1 of when is later"},
           {"checks: [{name: a, sql: x}, {name: a, sql: y}]", "the name \"a\" is taken"}}) {
    const auto scenario = scenario_with(keys);
    ASSERT_FALSE(scenario) << keys;
    EXPECT_THAT(scenario.error().message, HasSubstr(":3: " + named));
  }
}

TEST(Application, NumbersAreComparedByTheirExactValue) {
  for (const char* same : {"1000000", "1000000.00", "1E+6", "1e+06", "10.0e5"}) {
    EXPECT_TRUE(is_expected(same, {"1000000"})) << same;
  }
  for (const char* other : {"1000000.01", "-1000000", "100000", "", "NaN", "1e", "1.0.0"}) {
    EXPECT_FALSE(is_expected(other, {"1000000"})) << other;
  }
  EXPECT_FALSE(is_expected("9007199254740993", {"9007199254740992"}));
  EXPECT_TRUE(is_expected("-0.00", {"0"}));
  EXPECT_TRUE(is_expected("t", {"true"}));
  EXPECT_FALSE(is_expected("7", {"007", true}));
}

TEST(Application, OnlyOneValueCanBeEqual) {
  EXPECT_EQ(judge_rows({}, Expected{"0"}).sentence, "returned 0 rows, not a single value");
  EXPECT_EQ(judge_rows({sql::Row{sql::Cell{}}}, Expected{"0"}).sentence, "returned NULL, not 0");
}

TEST(Application, TruthValuesMustAllBeTrue) {
  const sql::Cell null;
  const sql::Cell yes{"t"};
  const sql::Cell no{"f"};
  for (const auto& rows :
       {sql::Rows{sql::Row{no}}, sql::Rows{sql::Row{null}}, sql::Rows{sql::Row{yes}, sql::Row{no}},
        sql::Rows{sql::Row{yes, null}}}) {
    EXPECT_EQ(judge_rows(rows, {}).end, Attempt::End::wrong);
  }
  for (const auto& rows : {sql::Rows{}, sql::Rows{sql::Row{yes, yes}},
                           sql::Rows{sql::Row{sql::Cell{"7"}, no, null}}}) {
    EXPECT_EQ(judge_rows(rows, {}).end, Attempt::End::passed);
  }
}

TEST(Application, AttemptsThatHangGetShorterTowardsTheEndOfTheGap) {
  Check check{"a"};
  check.max_gap = 16s;
  EXPECT_EQ(check.timeout_in(When::during, 0s), 8s);
  EXPECT_EQ(check.timeout_in(When::during, 8s), 4s);
  EXPECT_EQ(check.timeout_in(When::during, 15s), 1s);
  EXPECT_EQ(check.timeout_in(When::during, 17s), 8s);
  EXPECT_EQ(check.timeout_in(When::after, 8s), 30s);
}

TEST(Application, AUrlKeepsItsQueryAndItsLastSlash) {
  Check check{"a"};
  check.url = "http://me:secret@localhost:3000/a b/?to=x@y#part";
  const auto request = request_of(check);
  ASSERT_TRUE(request);
  EXPECT_EQ(request->endpoint + request->target, "localhost:3000/a%20b/?to=x@y");
  EXPECT_EQ(request->headers.back().second, "Basic bWU6c2VjcmV0");
  check.url = "localhost:3000";
  EXPECT_FALSE(request_of(check));
}

TEST(Application, CommandsGetTheLoginAsAUrl) {
  const SqlAccess access{
      .given = {"a:1", "b:2"},
      .login = {.user = "me", .password = Secret{"p@ss"}, .tls = {{"sslmode", "prefer"}}},
      .database = "shop"};
  EXPECT_EQ(access.variables()["FAULTLINE_SQL_URL"],
            "postgresql://me:p%40ss@a:1,b:2/shop?sslmode=prefer");
  EXPECT_EQ(shown_output("p@ss p%40ss", access.secrets()), "[secret] [secret]");
}

TEST(Application, OutputBecomesShortPlainText) {
  EXPECT_EQ(shown_output("\x1b[31mred\x1b[0m\r\n\xff\x1b]0;x\a http://u:pw@h/\n", {}),
            "red\n\xEF\xBF\xBD\\u001b]0;x\\u0007 http://u:[secret]@h/");
  std::string kept;
  for (int line = 0; line < 10'000; ++line) keep_end(kept, "line " + std::to_string(line) + "\n");
  EXPECT_EQ(kept.size(), 16U << 10U);
  EXPECT_THAT(shown_output(kept, {}), testing::StartsWith("line 9960\n"));
}

/// One attempt each second: + passes, - fails, ! gives a wrong value, a space is left out.
report::Check result_of_attempts(std::string_view ends, std::optional<milliseconds> max_gap) {
  Check check{"a"};
  check.max_gap = max_gap;
  History history{check};
  WallTime at{};
  for (const char end : ends) {
    const auto kind = end == '+'   ? Attempt::End::passed
                      : end == '-' ? Attempt::End::failed
                                   : Attempt::End::wrong;
    if (end != ' ') history.add(When::during, {kind, std::string{end}, "", at, at + 100ms});
    at += 1s;
  }
  return history.result(true);
}

TEST(Application, AGapMayBeAsLongAsAllowedAndAValueIsNeverWrong) {
  const auto short_gap = result_of_attempts("++--+-+", 3s);
  EXPECT_EQ(short_gap.state, YesNo::yes);
  EXPECT_EQ(short_gap.longest_gap, 2100ms);
  EXPECT_EQ(short_gap.spans.size(), 5U);
  EXPECT_EQ(result_of_attempts("+---+", 3s).sentence,
            "no success for 3.1 s, with 3 s allowed: it -");
  EXPECT_EQ(result_of_attempts("+-+", {}).state, YesNo::no);
  EXPECT_EQ(result_of_attempts("+!+", 3s).state, YesNo::no);
  EXPECT_EQ(result_of_attempts("++-", 3s).state, YesNo::cannot_tell);
  EXPECT_EQ(result_of_attempts("", 3s).state, YesNo::cannot_tell);
}

TEST(Application, SecondsWithoutAnAttemptAreNotSeen) {
  EXPECT_EQ(result_of_attempts("+     +", 3s).state, YesNo::yes);
  const auto missed = result_of_attempts("+      +", 3s);
  EXPECT_EQ(missed.state, YesNo::cannot_tell);
  EXPECT_THAT(missed.sentence, HasSubstr("did not run for 6 s"));
}

TEST(Application, SecondsInWhichTheRunStoodStillAreNeitherPassedNorAGap) {
  const auto state_after = [](Attempt::End end, std::optional<milliseconds> max_gap, When when) {
    Check check{"a"};
    check.max_gap = max_gap;
    History history{check};
    history.add(when, {end, "", "", WallTime{}, WallTime{} + 20s, 19s});
    history.add(when, {Attempt::End::passed, "", "", WallTime{} + 20s, WallTime{} + 21s});
    return history.result(true).state;
  };
  EXPECT_EQ(state_after(Attempt::End::passed, {}, When::during), YesNo::cannot_tell);
  EXPECT_EQ(state_after(Attempt::End::passed, 3s, When::during), YesNo::cannot_tell);
  EXPECT_EQ(state_after(Attempt::End::failed, {}, When::during), YesNo::cannot_tell);
  EXPECT_EQ(state_after(Attempt::End::wrong, {}, When::during), YesNo::no);
  EXPECT_EQ(state_after(Attempt::End::passed, {}, When::after), YesNo::yes);
  EXPECT_EQ(result_of_attempts("+-      +", 3s).state, YesNo::cannot_tell);
}

report::Report report_with(YesNo own, YesNo state) {
  report::Report made;
  made.result = own;
  report::add_checks(made, {{"a <b>",
                             report::CheckKind::command,
                             state,
                             "it ended",
                             "```\n</pre>\xEF\xBF\xBF",
                             {{made.from, made.to, state}}}});
  return made;
}

TEST(Application, ChecksCountForTheResultAndHideNoOtherResult) {
  const auto result = [](YesNo own, YesNo state) { return report_with(own, state).result; };
  EXPECT_EQ(result(YesNo::nothing_checked, YesNo::yes), YesNo::yes);
  EXPECT_EQ(result(YesNo::yes, YesNo::cannot_tell), YesNo::cannot_tell);
  EXPECT_EQ(result(YesNo::cannot_tell, YesNo::yes), YesNo::cannot_tell);
  EXPECT_EQ(result(YesNo::cannot_tell, YesNo::no), YesNo::no);
  EXPECT_EQ(result(YesNo::no, YesNo::yes), YesNo::no);
}

TEST(Application, EveryFormatHasTheCheckAndItsOutputAsText) {
  const auto made = report_with(YesNo::yes, YesNo::no);
  EXPECT_EQ(report::result_text(made), "Failed: 1 of 1 check failed.");
  EXPECT_THAT(report::to_markdown(made), HasSubstr("\n    ```\n    </pre>"));
  EXPECT_THAT(report::to_junit(made),
              HasSubstr("name=\"a &lt;b&gt;\"><failure message=\"it ended\""));
  EXPECT_THAT(report::to_junit(made), Not(HasSubstr("\xEF\xBF\xBF")));
  EXPECT_THAT(report::to_html(made), HasSubstr("<th scope=\"row\">a &lt;b&gt;<small>failed"));
  EXPECT_THAT(report::to_html(made), HasSubstr("<pre>```\n&lt;/pre&gt;"));
  EXPECT_EQ(report::read_report(report::to_json_text(made))->checks.value().at(0).name, "a <b>");
}

TEST(Application, AWorkloadThatFailsAfterAllHasHealedStillFailsTheRun) {
  for (const auto& [program, state] :
       {std::pair{"true", YesNo::yes}, std::pair{"false", YesNo::no}}) {
    WorkloadAndChecks definition{"/"};
    definition.workload = Workload{{program}, 1h};
    net::AddressBook book;
    const Interrupt interrupt;
    WorkloadRunner trial{definition, {}, book, interrupt, [](const std::string&) {}};
    EXPECT_FALSE(trial.prepare());  // It returns when the workload has ended.
    trial.finish(WallTime{});
    EXPECT_EQ(trial.results().at(0).state, state);
  }
}

TEST(Application, ThePasswordOfACheckIsHiddenInAnAnswerWhateverFollowsTheHost) {
  const test::CannedServer server{{"HTTP/1.1 403 Forbidden\r\n\r\nsesame99 is wrong"}};
  for (const char* rest : {"/health", "?x=1", "#top"}) {
    WorkloadAndChecks definition{"/"};
    definition.checks = {{.name = "up",
                          .kind = report::CheckKind::http,
                          .when = {When::before},
                          .url = "http://alice:sesame99@" + server.address() + rest}};
    net::AddressBook book;
    const Interrupt interrupt;
    WorkloadRunner trial{definition, {}, book, interrupt, [](const std::string&) {}};
    EXPECT_FALSE(trial.prepare());
    EXPECT_THAT(trial.results().at(0).output,
                testing::AllOf(HasSubstr("is wrong"), Not(HasSubstr("sesame99"))))
        << rest;
  }
}

TEST(Application, WhatACommandLeavesInAnotherSessionIsEnded) {
  const auto end = run_command({{"sh", "-c", "setsid sleep 600 & echo $!; exit 7"}, "/"});
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->by, CommandEnd::By::itself);
  EXPECT_EQ(WEXITSTATUS(end->status), 7);
  EXPECT_EQ(::kill(std::stoi(end->output), 0), -1);
}

}  // namespace
}  // namespace faultline::cli::workload

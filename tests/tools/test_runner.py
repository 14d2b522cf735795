"""tools/test, unit_tests and build on a small project, with real pytest, ctest and GoogleTest."""

import collections
import os
import re
import shutil
import signal
import subprocess
import sys

import pytest

from linting.tree import ROOT
from local.processes import wait_until

PROJECT = """
cmake_minimum_required(VERSION 3.22)
project(small CXX)
enable_testing()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_UNITY_BUILD OFF)
add_library(test_main tests/support/test_main.cpp common/metrics/registry.cpp)
target_include_directories(test_main PRIVATE .)
target_compile_definitions(test_main PRIVATE FAULTLINE_CHECKOUT="${PROJECT_SOURCE_DIR}")
add_executable(reads_answer answer_test.cpp)
target_link_libraries(reads_answer test_main gmock gtest prometheus-cpp-core)
add_custom_target(quick_tests DEPENDS reads_answer)
add_custom_target(tests_of_judge)
add_test(NAME reads_answer COMMAND reads_answer answer_test.cpp WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME script COMMAND true)
set_tests_properties(script PROPERTIES LABELS judge)
foreach(name faultline-exporter faultline-chaosd crdbsim)
  add_custom_target(${name} true)
endforeach()
add_custom_target(faultline timeout 300 sh -c "until test -e ../../seen; do sleep 0.1; done" VERBATIM)
add_dependencies(faultline faultline-exporter faultline-chaosd crdbsim)
"""
STEPS = """
step(tools COMMAND ${pytest} tests/tools)
step(unit COMMAND tools/testing/unit_tests)
step(demo-build ALONE COMMAND nice)
step(live STARTS demo COMMAND sh -c "echo $(nice) $FAULTLINE_BUILD $FAULTLINE_TEST_PORTS")
step(background IDLE COMMAND nice)
step(release-build ALONE COMMAND false)
step(unbuilt STARTS release COMMAND touch tested)
step(kernel IF "! echo this kernel lacks it" COMMAND false)
step(root IF "! echo it needs root" COMMAND false)
step(endless IDLE COMMAND flock lock sh -c "touch began && sleep 600")
foreach(name one two)
  step(${name} GROUP pair STARTS demo COMMAND printenv FAULTLINE_TEST_PORTS)
endforeach()
set(tier first)
step(broken COMMAND false)
set(tier second)
step(later AFTER broken COMMAND true)
step(stand-in REPEATED_IN first COMMAND true)
set(tier crowd)
math(EXPR half "${capacity} / 2")
foreach(name a b c)
  step(waits-${name} LOAD ${half} COMMAND sh -c "echo +waits >>crowd; sleep 1; echo -waits >>crowd")
  step(builds-${name} ALONE COMMAND sh -c "echo +builds >>crowd; sleep 1; echo -builds >>crowd")
endforeach()
set(tier preparation)
step(prepare COMMAND sh -c "echo prepare >>build/ran")
set(tier long)
step(passes NEEDS prepare COMMAND sh -c "echo passes >>build/ran")
step(may-fail AFTER passes COMMAND sh -c "echo may-fail >>build/ran && test ! -e build/fail")
step(hangs AFTER may-fail COMMAND sh -c "echo hangs >>build/ran && test -e build/end || sleep 600")
"""
MAIN = """
#include <fstream>
#include <gtest/gtest.h>
TEST(Answer, IsYes) {
  std::string answer;
  std::ifstream{"answer.txt"} >> answer;
  if (answer == "none") GTEST_SKIP() << "there is no answer";
  EXPECT_EQ(answer, "yes");
}
"""


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    folder = tmp_path_factory.mktemp("project")
    shutil.copytree(ROOT / "tools", folder / "tools")
    for name in ("tests/tiers", "tests/support", "common"):
        shutil.copytree(ROOT / name, folder / name)
    tiers = folder / "tests/tiers/CMakeLists.txt"
    tiers.write_text("".join(tiers.read_text().partition("include(steps.cmake)")[:2]) + STEPS)
    (folder / "tests/tools").mkdir()
    for name in ("CMakePresets.json", ".gitignore", "pytest.ini", "tests/conftest.py"):
        shutil.copy(ROOT / name, folder / name)
    (folder / "CMakeLists.txt").write_text(PROJECT)
    (folder / "answer_test.cpp").write_text(MAIN)
    subprocess.run(["git", "init", "--quiet"], cwd=folder, check=True)
    return folder


def log_of(project, step):
    log = project / f"build/test-logs/{step}.log"
    return log.read_text() if log.exists() else ""


def run_step(project, step, ci, **variables):
    """Its exit code, what it printed, and its log."""
    unset = dict.fromkeys(["COCKROACH_BINARY", "COCKROACH_IMAGE", "FAULTLINE_BUILD"], "")
    environment = {**os.environ, "CI": str(ci), **unset, **variables}
    command = [project / "tools/test", "--only", step]
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr, log_of(project, step)


@pytest.mark.parametrize(
    "mark, ci, code, said",
    [
        ("skip('no tool')", False, 0, "NOT RUN  tests/tools/test_one.py::test_one: no tool"),
        ("skip('no tool')", True, 1, "nothing may be skipped"),
        ("skip('this kernel has no netem')", True, 0, "test_one: this kernel has no netem"),
        ("soak", True, 0, "ELSEWHERE tests/tools/test_one.py::test_one: `make soak`"),
        ("podman", True, 0, "test_one: `tools/test --only podman`"),
        ("repeats_oracle", True, 0, "test_one: the oracle, and `tools/real_server`"),
        ("real_server", True, 0, "test_one: `make test-all` with COCKROACH_BINARY"),
    ],
)
def test_a_test_that_does_not_run_is_named_and_a_skip_fails_in_ci(project, mark, ci, code, said):
    text = f"import pytest\n@pytest.mark.{mark}\ndef test_one():\n    assert False\n"
    (project / "tests/tools/test_one.py").write_text(text)
    result, output, _ = run_step(project, "tools", ci)
    assert result == code and said in output, output


def test_a_failure_is_shown_with_its_cause_and_the_command_that_repeats_it(project):
    text = "def test_one():\n    raise OSError('it failed' + chr(10) + 'the volume is in use')\n"
    (project / "tests/tools/test_one.py").write_text(text)
    code, output, _ = run_step(project, "tools", ci=True)
    assert code == 1 and "the volume is in use" in output and "--only tools" in output, output


def test_a_test_that_is_left_out_runs_when_its_mark_is_asked_for(project):
    (project / "tests/test_podman.py").write_text("def test_one():\n    pass\n")
    command = [sys.executable, "-m", "pytest", "-m", "podman", "tests/test_podman.py"]
    assert "1 passed" in subprocess.check_output(command, cwd=project, text=True)


def test_a_build_comes_first_and_only_an_idle_step_gives_way(project):
    code, _, log = run_step(project, "live", ci=True)
    assert code == 0 and log == f"{os.nice(0)} {project}/build/demo 15000-17000\n"
    assert log_of(project, "demo-build") == f"{os.nice(0)}\n"
    assert run_step(project, "background", ci=True)[2] == "19\n"


def test_no_compiler_runs_beside_another_step_and_loads_do_not_exceed_the_cores(project):
    assert run_step(project, "crowd", ci=True)[0] == 0
    changes = (project / "crowd").read_text().split()
    running = collections.Counter()
    for change in changes:
        running[change[1:]] += 1 if change[0] == "+" else -1
        assert running["waits"] <= 2
        assert running["builds"] == 0 or running.total() == 1
    assert len(changes) == 12


def test_a_run_ends_with_its_slowest_steps(project):
    _, output, _ = run_step(project, "waits-a", ci=True)
    assert re.search(r"The slowest steps:\n.*\n +[1-9]\d* +\d+  waits-a\n$", output), output


def test_programs_that_did_not_build_are_not_tested(project):
    assert run_step(project, "unbuilt", ci=False)[0] == 1
    assert not (project / "tested").exists()


@pytest.mark.parametrize("step, code", [("kernel", 0), ("root", 1)])
def test_in_ci_only_the_kernel_excuses_a_step(project, step, code):
    result, output, why = run_step(project, step, ci=True)
    assert result == code and f"NOT RUN  {step}: {why}" in output


@pytest.mark.parametrize("server, ranges", [("", 2), ("cockroach", 1)])
def test_steps_run_side_by_side_on_their_own_ports_unless_nodes_are_real(project, server, ranges):
    assert run_step(project, "pair", ci=True, COCKROACH_BINARY=server)[0] == 0
    assert len({log_of(project, "one"), log_of(project, "two")}) == ranges


def test_tiers_share_one_run_in_which_a_failure_stops_no_other_step(project):
    done = subprocess.run([project / "tools/test", "first,second"], capture_output=True, text=True)
    assert done.returncode == 1 and "1 tests failed out of 2" in done.stdout, done.stdout
    assert re.search(r"Test +#\d+: later \.+ +Passed", done.stdout), done.stdout


def test_a_step_is_left_out_only_beside_the_tier_that_repeats_it(project):
    def output_of(*tiers):
        return subprocess.run([project / "tools/test", *tiers], capture_output=True).stdout

    assert b"stand-in" in output_of("second")
    assert b"stand-in" not in output_of("second", "first")


def commit_all(project):
    git = ["git", "-C", project, "-c", "user.name=test", "-c", "user.email=test@example.invalid"]
    subprocess.run([*git, "add", "--all"], check=True)
    options = ["--quiet", "--no-gpg-sign", "--allow-empty", "--message=all"]
    subprocess.run([*git, "commit", *options], check=True)


class TestContinuing:
    @pytest.fixture(autouse=True)
    def clean_commit(self, project):
        self.project, self.build = project, project / "build"
        self.command = ["env", "--default-signal", project / "tools/test", "--continue", "long"]
        self.build.mkdir(exist_ok=True)
        for name in ("fail", "end"):
            (self.build / name).unlink(missing_ok=True)
        commit_all(project)

    def interrupt(self, how=signal.SIGINT):
        (self.build / "ran").write_text("")
        with subprocess.Popen(self.command, start_new_session=True) as run:
            assert wait_until(lambda: "hangs" in (self.build / "ran").read_text(), 300)
            os.killpg(run.pid, how)

    def finish(self):
        """Returns the exit code of a run, and the steps that it has started."""
        (self.build / "ran").write_text("")
        (self.build / "end").touch()
        return subprocess.run(self.command).returncode, (self.build / "ran").read_text().split()

    @pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGHUP, signal.SIGKILL])
    def test_only_preparations_and_unfinished_steps_run_and_then_a_new_run_begins(self, how):
        self.interrupt(how)
        assert run_step(self.project, "background", ci=False)[0] == 0
        assert self.finish() == (0, ["prepare", "hangs"])
        assert self.finish() == (0, ["prepare", "passes", "may-fail", "hangs"])

    def test_a_step_that_failed_gets_no_second_try(self):
        (self.build / "fail").touch()
        self.interrupt()
        (self.build / "fail").unlink()
        assert self.finish() == (1, ["prepare", "hangs"])

    @pytest.mark.parametrize("is_committed", [True, False])
    def test_after_a_change_every_step_runs(self, is_committed):
        self.interrupt()
        (self.project / f"change-{is_committed}").touch()
        if is_committed:
            commit_all(self.project)
        assert self.finish() == (0, ["prepare", "passes", "may-fail", "hangs"])


def test_a_build_shows_how_many_of_its_steps_are_done(project):
    command = [project / "tools/build", "demo"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as build:
        assert any("compiling: 3 of 4 steps done" in line for line in build.stdout)
        (project / "seen").touch()
        build.communicate()
    assert build.returncode == 0


def test_an_unknown_step_is_refused(project):
    code, output, _ = run_step(project, "dokcer", ci=False)
    assert code == 2 and "no tier or step dokcer" in output


def test_ctrl_c_ends_what_runs_in_a_session_of_its_own(project):
    command = ["env", "--default-signal", project / "tools/test", "--only", "endless"]
    with subprocess.Popen(command, start_new_session=True) as run:
        assert wait_until((project / "began").exists, 300)
        os.killpg(run.pid, signal.SIGINT)
    subprocess.run(["flock", "--timeout=120", project / "lock", "true"], check=True)


def test_a_skip_of_googletest_fails_in_ci(project):
    (project / "answer.txt").write_text("none")
    code, output, _ = run_step(project, "unit", ci=True)
    assert code == 1 and "there is no answer" in output and "nothing may be skipped" in output


def test_a_file_without_tests_does_not_pass(project):
    run_step(project, "unit", ci=True)
    assert subprocess.run([project / "build/dev/reads_answer", "other_test.cpp"]).returncode == 2


def test_a_change_to_one_part_runs_only_its_label_except_in_ci(project):
    (project / "answer.txt").write_text("yes")
    commit_all(project)
    assert "100% tests passed out of 2" in run_step(project, "unit", ci=False)[2]
    (project / "judge").mkdir()
    (project / "judge/rule.cpp").write_text("int rule;\n")
    code, _, log = run_step(project, "unit", ci=False)
    assert code == 0 and "Only the tests of judge run" in log and "out of 1" in log
    assert "out of 2" in run_step(project, "unit", ci=True)[2]
    (project / "answer.txt").write_text("no")
    code, _, log = run_step(project, "unit", ci=False)
    assert code == 1 and "1 tests failed out of 2" in log

"""Which steps tools/test has, and in which order and at which priority it runs them."""

import collections
import os
import runpy
import types

import pytest

from linting.tree import ROOT

PORTS = range(15000, 15001)


@pytest.fixture
def runner(tmp_path, monkeypatch):
    for name in ("COCKROACH_BINARY", "COCKROACH_IMAGE", "FAULTLINE_BUILD"):
        monkeypatch.delenv(name, raising=False)
    names = runpy.run_path(str(ROOT / "tools/test"))["main"].__globals__
    names["LOGS"] = tmp_path

    def shell(name, script, **options):
        command = ["timeout", "--foreground", "120", "sh", "-c", script]
        return names["Step"](name, name, command, folder=tmp_path, **options)

    return types.SimpleNamespace(**names, shell=shell)


def test_each_file_of_tests_is_in_one_step_of_test_all(runner):
    by_ctest = [ROOT / "tests/promises", ROOT / "tests/captures"]
    runs = collections.Counter(path for folder in by_ctest for path in folder.glob("test_*.py"))
    for step in [*runner.first_steps(), *runner.rest_steps()]:
        last_words = {job[-1] for job in [*step.jobs, *step.commands]}
        for path in (ROOT / word for word in last_words if word.startswith("tests/")):
            runs.update(path.rglob("test_*.py") if path.is_dir() else [path])
    assert runs == collections.Counter((ROOT / "tests").rglob("test_*.py"))


def test_make_test_needs_no_docker_and_starts_only_the_demos_programs(runner):
    assert not any(step.engine for step in runner.first_steps())
    assert {step.build for step in runner.first_steps() if step.real_time} == {"demo"}


def test_a_build_gives_way_to_tests_in_real_time_and_its_own_tests_wait_for_it(runner, tmp_path):
    build = "until test -e live; do sleep 0.1; done; sleep 0.5; nice >built"
    steps = [
        runner.shell("unit-build", build, idle=True),
        runner.shell("live", 'echo "$(nice) $FAULTLINE_BUILD" >live', ports=PORTS, build="demo"),
        runner.shell("unit", "grep -x 19 built", after=["unit-build"]),
    ]
    runner.run_steps(steps)
    assert [step.passed_tests for step in steps] == [1, 1, 1]
    assert (tmp_path / "live").read_text() == f"{os.nice(0)} {ROOT}/build/demo\n"


def test_docker_waits_for_compilers_and_linters_but_not_for_a_test_on_one_core(runner):
    steps = {step.name: step for step in runner.rest_steps()}

    def awaited_by(name):
        idle = [step for step in steps.values() if step.idle]
        return [step.name for step in idle if runner.must_wait(steps[name], step)]

    assert awaited_by("asan-computing") == awaited_by("integration") == []
    assert awaited_by("docker") == ["rules", "asan-build"]
    assert awaited_by("asan") == ["asan-build"]
    assert steps["asan"].ctest_log != steps["asan-computing"].ctest_log


def test_a_failure_is_shown_while_its_command_still_runs(runner, tmp_path, monkeypatch):
    monkeypatch.setattr(runner.PROGRESS, "line", (tmp_path / "shown").write_text)
    script = "echo FAILED ruff; until grep -qs 'rules.log: FAILED ruff' shown; do sleep 0.1; done"
    step = runner.shell("rules", script)
    step.run()
    assert not step.failed


def test_the_slowest_tests_include_the_journeys_in_the_browser(runner, tmp_path):
    runner.shell("e2e", "echo '  ok    the lesson (98.357 s)'").run()
    assert "1:38 e2e: the lesson" in runner.times.report([tmp_path / "e2e.log"])


def test_a_failure_in_the_background_fails_the_run(runner, capsys):
    steps = [runner.shell("rules", "false", idle=True), runner.shell("live", "true", ports=PORTS)]
    runner.run_steps(steps)
    assert runner.summary(steps, 0, None) == 1
    assert "tools/test --only rules" in capsys.readouterr().out


@pytest.mark.parametrize("why, code", [("this kernel lacks it", 0), ("it needs root", 1)])
def test_in_ci_only_the_kernel_excuses_a_step(runner, capsys, why, code):
    runner.summary.__globals__["CI"] = True
    steps = [runner.shell("pods", "false", needs=lambda: why, engine=True)]
    runner.run_steps(steps)
    assert runner.summary(steps, 0, None) == code
    assert f"NOT RUN  pods: {why}" in capsys.readouterr().out


def test_programs_that_did_not_build_are_not_tested(runner):
    live, lint = runner.shell("live", "true", ports=PORTS), runner.shell("rules", "true")
    runner.run_steps([runner.shell("programs", "false"), live, lint])
    assert (live.not_run, lint.passed_tests) == ("the step programs failed", 1)


def test_ctrl_c_ends_what_runs_in_a_session_of_its_own(runner, tmp_path):
    def press():
        raise KeyboardInterrupt

    steps = [
        runner.shell("build", "touch began; sleep 100; touch ended", idle=True),
        runner.shell("wait", "until test -e began; do sleep 0.1; done"),
        runner.shell("live", "true", ports=PORTS, needs=press),
    ]
    with pytest.raises(KeyboardInterrupt):
        runner.run_steps(steps)
    assert not (tmp_path / "ended").exists()

"""Leaves out the tests that another command runs, and names them. The marks are in pytest.ini."""

import os

import pytest

from support.server import is_simulated

# Marks by the name of a file or a test, which work like @pytest.mark on the test itself.
MARKS = {"test_podman.py": "podman"}
if os.environ.get("FAULTLINE_SCENARIOS") != "all":
    MARKS["test_a_scenario_that_needs_docker_runs_to_its_end"] = "soak"
    MARKS["test_the_lesson_and_the_cards_work_on_tables_that_share_a_range"] = "soak"
LEFT_OUT = pytest.StashKey()


def commands_by_mark():
    """The marks that are left out of this run, each with what runs it."""
    commands = {"soak": "`make soak`", "podman": "`tools/test --only podman`"}
    commands["installation"] = "`tools/test --only installations`"
    if is_simulated():
        commands["real_server"] = "`make test-all` with COCKROACH_BINARY or COCKROACH_IMAGE"
        commands["repeats_oracle"] = "the oracle, and `tools/real_server`"
    return commands


@pytest.hookimpl(tryfirst=True)  # Before pytest applies -m.
def pytest_collection_modifyitems(config, items):
    for item in items:
        for name in (item.path.name, getattr(item, "originalname", None)):
            if name in MARKS:
                item.add_marker(MARKS[name])
    if config.option.markexpr:
        return
    left_out = config.stash[LEFT_OUT] = {
        item: command
        for mark, command in commands_by_mark().items()
        for item in items
        if item.get_closest_marker(mark)
    }
    items[:] = [item for item in items if item not in left_out]
    config.hook.pytest_deselected(items=list(left_out))


def pytest_sessionfinish(session):
    all_left_out = session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED
    if all_left_out and session.config.stash.get(LEFT_OUT, None):
        session.exitstatus = pytest.ExitCode.OK


def pytest_terminal_summary(terminalreporter, config):
    left_out = config.stash.get(LEFT_OUT, {})
    lines = {f"ELSEWHERE {item.nodeid.split('[')[0]}: {how}" for item, how in left_out.items()}
    for report in terminalreporter.stats.get("skipped", []):
        lines.add(f"NOT RUN  {report.nodeid}: {report.longrepr[2].removeprefix('Skipped: ')}")
    # tools/test prints this file at its end, and fails on a skip in CI.
    with open(os.environ.get("FAULTLINE_SKIP_LOG", os.devnull), "a") as log:
        for line in sorted(lines):
            terminalreporter.write_line(line)
            print(line, file=log)

"""Whichever program is killed at whichever stage of a run, no stored result is too good."""

import os
import signal
import subprocess

import pytest

import wire
from cluster import BIN, until
from launched import Launched

# The check fails, but only once the test lets it end.
SCENARIO = """title: {title}
method:
  - faults: [{{kind: pause, node_id: 3, duration_s: {seconds}}}]
    wait_s: {wait}
  {more}
expect: {{writes_lost: 0}}
checks:
  - name: money
    when: [after]
    timeout_s: 600
    command: [sh, -c, 'while [ ! -e go ]; do sleep 0.1; done; exit 1']
"""


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    launched = Launched(tmp_path_factory.mktemp("killed"), "demo", nodes=3)
    try:
        yield launched.start().await_line("All is well: any")
    finally:
        launched.close()


@pytest.fixture
def start(demo, tmp_path):
    started = []

    def run(title, seconds=4, wait=0, more=""):
        text = SCENARIO.format(title=title, seconds=seconds, wait=wait, more=more)
        (tmp_path / "scenario.yaml").write_text(text)
        flags = ["--allow-commands", "--steady-timeout=5m", "--exporter-timeout=5m"]
        argv = demo.with_variables(BIN / "faultline", "run", tmp_path / "scenario.yaml", *flags)
        started.append(subprocess.Popen(argv, stdin=subprocess.DEVNULL))
        return started[-1]

    yield run
    (tmp_path / "go").touch()
    for process in started:
        process.kill()
        process.wait()


def report_at(demo, title, stages):
    def reached():
        listed = wire.call(demo.url + "/api/v1/reports")
        for entry in listed.json["reports"] if listed.status == 200 else []:
            if entry["experiment"] == title:
                report = wire.call(f"{demo.url}/api/v1/reports/{entry['id']}").json
                is_there = report.get("faults") and report["experiment"]["stage"] in stages
                return report if is_there else None
        return None

    return until(reached, 600, f"the run is {stages[0]}")


@pytest.mark.parametrize("stage", ["running", "healing", "checking"])
@pytest.mark.parametrize("victim", ["command", "chaosd", "exporter"])
def test_a_run_whose_check_fails_is_never_stored_as_passed(demo, start, tmp_path, victim, stage):
    title = f"{victim} while {stage}"
    command = start(title)
    stages = ["running", "healing", "checking"]
    assert report_at(demo, title, stages[stages.index(stage) :])["result"] == "open"
    os.kill(command.pid if victim == "command" else demo.pids()[victim], signal.SIGKILL)
    (tmp_path / "go").touch()
    assert command.wait(900) != 0
    report = report_at(demo, title, ["judged"])
    assert report["result"] in ("failed", "cannot_tell")
    assert [check["name"] for check in report["checks"]] == ["money"]
    assert report["experiment"]["scenario"]["name"] == title
    assert wire.call(demo.url + "/api/chaos/v1/faults").json["faults"] == []


def test_a_killed_command_begins_no_further_step_and_its_fault_is_reverted(demo, start):
    more = "- faults: [{kind: kill, node_id: 3, duration_s: 600}]"
    command = start("killed", seconds=600, wait=1, more=more)
    report_at(demo, "killed", ["running"])
    command.kill()
    report = report_at(demo, "killed", ["judged"])
    assert [(one["kind"], one["state"]) for one in report["faults"]] == [("pause", "reverted")]
    assert "stopped responding" in report["experiment"]["reason"]

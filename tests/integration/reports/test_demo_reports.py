"""The demo's reports: what they say to a manager, and that they outlive the demo with their replay."""

import json
import os
import signal
import xml.etree.ElementTree
from collections.abc import Iterator
from pathlib import Path

import pytest

import wire
from cluster import BIN, until
from launched import Launched

SCENARIO = """title: Pause n3
method: [{faults: [{kind: pause, node_id: 3, duration_s: 8}]}]
expect: {ranges_without_quorum: 0}
"""
CHECKS = """checks:
  - {name: first time, command: [mkdir, -v, once], when: [after]}
  - {name: number, sql: "SELECT 7654321", when: [before]}
"""


@pytest.fixture
def demo(tmp_path: Path) -> Iterator[Launched]:
    launched = Launched(tmp_path, "demo", f"--dir={tmp_path}/demo", nodes=3)
    try:
        yield launched.start().await_line("All is well: any")
    finally:
        launched.close()


def printed(demo: Launched, *arguments: object, code: int = 0) -> str:
    done = demo.run(BIN / "faultline", *arguments, seconds=900)
    assert done.returncode == code, done
    return done.stdout


def listed(demo: Launched) -> list[dict]:
    return json.loads(printed(demo, "report", "--output=json"))["reports"]


def test_runs_keep_their_checks_and_replays_when_the_demo_restarts(
    demo: Launched, tmp_path: Path
) -> None:
    assert "no reports yet" in printed(demo, "report")
    (tmp_path / "s.yaml").write_text(SCENARIO + CHECKS)
    flags = [f"--junit={tmp_path}/out.xml", f"--report={tmp_path}/out.md", "--allow-commands"]
    printed(demo, "run", tmp_path / "s.yaml", "--repeat=2", *flags, code=1)
    cases = xml.etree.ElementTree.parse(tmp_path / "out.xml").iter("testcase")
    names = [(case.get("classname"), case.get("name")) for case in cases]
    assert len(set(names)) == len(names)
    assert {("Pause n3", "first time"), ("Pause n3 (run 2)", "first time")} <= set(names)
    top = (tmp_path / "out.md").read_text().partition("## Details")[0]
    assert "“first time” failed" in top
    assert len(top.split()) <= 150

    second, first = listed(demo)
    assert (first["result"], second["result"]) == ("passed", "failed")
    wire.Chaos(demo.url).post_accepting({"kind": "kill", "target": "crdb-2", "duration_s": 600})
    until(lambda: len(listed(demo)) == 3, 60, "the open fault has a report")
    until(lambda: "n2 is down" in printed(demo, "report", listed(demo)[0]["id"]), 60, "n2 is down")
    report = json.loads(printed(demo, "report", second["id"], "--format=json"))
    replay = f"{demo.url}/api/v1/recording?from={report['from_ms']}&to={report['closed_at_ms']}"
    frames = wire.call(replay).text
    assert demo.stop() == 0

    demo.start()
    assert [one["result"] for one in listed(demo)] == ["cannot_tell", "failed", "passed"]
    assert second["id"] in printed(demo, "report")
    assert wire.call(replay).text == frames
    for form in ("json", "md", "junit", "html"):
        text = printed(demo, "report", second["id"], f"--format={form}")
        assert "first time" in text
        assert "returned 7654321" not in text
        assert "cannot create directory" not in text


def test_a_run_that_another_crash_disturbs_blames_nobody(demo: Launched, tmp_path: Path) -> None:
    pid = int((tmp_path / "demo/crdb-2.pid").read_text())
    order = {
        "name": "Pause n3",
        "steps": [{"faults": [{"kind": "pause", "node_id": 3, "duration_s": 25}]}],
        "expect": {"ranges_without_quorum": 0},
    }
    assert wire.Chaos(demo.url).post("experiments", order).status < 300
    until(lambda: any(one["state"] == "active" for one in demo.state()["faults"]), 60, "n3 pauses")
    os.kill(pid, signal.SIGSTOP)
    try:
        until(lambda: "disturbed" in printed(demo, "report"), 60, "n2 is found to be away")
    finally:
        os.kill(pid, signal.SIGCONT)
    until(lambda: listed(demo)[0]["state"] != "running", 700, "the report ends", every=2)
    [entry] = listed(demo)
    assert entry["result"] == "cannot_tell"
    top = printed(demo, "report", entry["id"], "--format=md").partition("## Details")[0]
    assert top.startswith("# Cannot tell whether the cluster survives the loss of")
    assert "Apart from the test, n2 was" in top

"""The scenario lose-node-for-good passes on the demo of six nodes, and is refused on fewer."""

import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import pytest

import wire
from cluster import BIN, ROOT
from launched import launcher

SHIPPED = ROOT / "scenarios/lose-node-for-good.yaml"
RUN = [BIN / "faultline", "run", "--steady-timeout=3m"]


@pytest.fixture
def launch(tmp_path: pathlib.Path) -> Iterator[Any]:
    yield from launcher(tmp_path, "demo")  # type: ignore[no-untyped-call]


def faults_of(demo: Any) -> Any:
    """Returns every fault that the demo's chaosd has had, including those that have ended."""
    answer = wire.call(demo.url + "/api/chaos/v1/faults?state=all")  # type: ignore[no-untyped-call]
    return answer.json["faults"]


def test_six_nodes_rebuild_the_replicas_and_then_the_fault_ends(
    launch: Any, tmp_path: pathlib.Path
) -> None:
    demo = launch(nodes=6).start().await_line("All is well: any")
    too_short = tmp_path / "too-short.yaml"
    for key in ("duration_s", "rebuilt_within_s"):
        too_short.write_text(re.sub(rf"{key}: \d+", f"{key}: 40", SHIPPED.read_text()))
        refused = demo.run(*RUN, too_short, seconds=300)
        assert refused.returncode == 3, refused
        assert f"{key} is 40, but" in refused.stderr and "after 45 s" in refused.stderr
    too_short.write_text(
        re.sub(r"rebuilt_within_s: \d+", "rebuilt_within_s: 60", SHIPPED.read_text())
    )
    assert "two passes of the replica scanner" in demo.run(*RUN, too_short, "--dry-run").stdout
    assert "replica scanner" not in demo.run(*RUN, SHIPPED, "--dry-run").stdout
    assert faults_of(demo) == []

    junit = tmp_path / "junit.xml"
    done = demo.run(*RUN, SHIPPED, "--output=json", f"--junit={junit}", seconds=1500)
    assert done.returncode == 0, done
    [run] = json.loads(done.stdout)["runs"]
    met = {one["name"]: one["met"] for one in run["report"]["expectations"]}
    assert met["rebuilt_within_s"] is True and met["writes_lost"] is True
    assert "rebuilt" in junit.read_text()
    [fault] = faults_of(demo)
    assert fault["state"] == "reverted" and "re-replication has finished" in fault["reason"]
    assert fault["created_at_ms"] + 45_000 < fault["ended_at_ms"] < fault["expires_at_ms"]


@pytest.mark.parametrize("nodes", [3, 5])
def test_fewer_nodes_are_refused_and_nothing_is_broken(launch: Any, nodes: int) -> None:
    demo = launch(nodes=nodes).start().await_line("All is well: any")
    refused = demo.run(*RUN, SHIPPED, seconds=300)
    assert refused.returncode == 3, refused
    [sentence] = refused.stderr.splitlines()
    assert "no node to move to" in sentence and "add a node" in sentence
    assert demo.run(*RUN, SHIPPED, "--dry-run").returncode == 3
    listed = json.loads(demo.run(BIN / "faultline", "scenarios", "--output=json").stdout)
    [entry] = [one for one in listed["scenarios"] if one["name"] == SHIPPED.stem]
    assert entry["can_run"] is False and "no node to move to" in entry["reason"]
    assert faults_of(demo) == []

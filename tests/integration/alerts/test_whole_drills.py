"""The shipped drill with rules that were not written for it."""

import json
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest

from cluster import BIN, ROOT, free_ports
from drills import as_manifests
from launched import launcher

SHOP_DOWN = 'up{job="shop-db", env="prod"} == 0'


@pytest.fixture
def launch(tmp_path: pathlib.Path) -> Iterator[Any]:
    yield from launcher(tmp_path, "demo", nodes=5)  # type: ignore[no-untyped-call]


def critical(folder: pathlib.Path, **rules: tuple[str, str]) -> str:
    """Writes critical rules, each given as its expression and its `for`. Returns the demo's flag."""
    listed = [
        {"alert": name, "expr": expression, "for": hold, "labels": {"severity": "critical"}}
        for name, (expression, hold) in rules.items()
    ]
    text = json.dumps({"groups": [{"name": "ours", "rules": listed}]})
    (folder / "rules.yml").write_text(as_manifests(text))
    return f"--alert-rules={folder}/rules.yml"


def drill(launch: Any, flags: list[str], states: list[str]) -> Any:
    """Runs the drill, checks the answers to its two questions, and returns the report."""
    [port] = free_ports(1)  # type: ignore[no-untyped-call]
    demo = launch(*flags, f"--prometheus-port={port}").start().await_line("All is well: any")
    command = [
        BIN / "faultline",
        "run",
        "alert-drill",
        "--yes",
        "--steady-timeout=3m",
        "--output=json",
    ]
    done = demo.run(*command, seconds=1800)
    report = json.loads(done.stdout)["runs"][0]["report"]
    assert report, done
    assert [one["state"] for one in report["expectations"]] == states, report["expectations"]
    return report


def test_the_production_rules_pass(launch: Any) -> None:
    names = ["faultline", "cockroachdb", "survival"]
    flags = [f"--alert-rules={ROOT}/prometheus/rules/{name}.rules.yml" for name in names]
    assert drill(launch, flags, ["met", "met"])["result"] == "passed"


def test_a_rule_that_waits_a_minute_passes_beside_a_heartbeat(
    launch: Any, tmp_path: pathlib.Path
) -> None:
    rules = critical(
        tmp_path, Lost=("sum(db_ranges_unavailable) > 0", "1m"), Beat=("vector(1)", "0s")
    )
    report = drill(launch, [rules, "--metric-prefix=db_"], ["met", "met"])
    assert "left out: Beat" in report["alerts"]["text"]


def test_a_rule_that_pages_for_each_node_fails_early(launch: Any, tmp_path: pathlib.Path) -> None:
    flags = [critical(tmp_path, Down=(SHOP_DOWN, "30s")), "--job=shop-db", "--label=env=prod"]
    report = drill(launch, flags, ["not_met", "met"])
    assert all(one["ended_at_ms"] < one["planned_end_ms"] for one in report["faults"])


def test_a_rule_for_another_job_decides_nothing(launch: Any, tmp_path: pathlib.Path) -> None:
    report = drill(launch, [critical(tmp_path, Down=(SHOP_DOWN, "0s"))], ["cannot_tell"] * 2)
    for one in report["expectations"]:
        assert "Down has no data" in one["sentence"]
        assert 'job="cockroachdb|faultline"' in one["sentence"]

"""Alert drills on the demo, with the system's real Prometheus."""

import json
import pathlib
import re
import subprocess
import xml.etree.ElementTree
from collections.abc import Iterator
from typing import Any

import jsonschema
import pytest

from cluster import BIN, ROOT, free_ports
from drills import as_manifests, get
from launched import launcher
from manual_pages import assert_printed_as_shown, examples

RUN = [BIN / "faultline", "run", "--steady-timeout=3m", "--yes"]
# Like Cockroach Labs' starter rules, and one over a metric that the simulator does not count.
STARTER_RULES = """
groups:
  - name: starter
    rules:
      - {alert: UnavailableRanges, expr: "sum(ranges_unavailable) > 0", for: 10m}
      - {alert: InstanceDown, expr: 'up{job="cockroachdb"} == 0', for: 15m}
      - {alert: ClockOffset, expr: "clock_offset_meannanos > 3e8", for: 5m}
"""
GROUP_WITH_LABELS = """
groups:
  - name: db
    interval: ""
    partial_response_strategy: warn
    rules:
      - {alert: Down, expr: up == 0, for: ""}
      - {alert: Slow, expr: scrape_duration_seconds > 9, labels: {severity: ticket}}
    labels: {severity: page, team: db}
"""
SHOP_RULES = """
groups:
  - name: shop
    rules:
      - {record: "shop:up", expr: 'sum(up{job="cockroachdb"})'}
      - {alert: TooFewNodes, expr: 'sum(up{job="cockroachdb"}) < 3', for: 5s, labels: {severity: critical}}
      - {alert: Recorded, expr: "3 > shop:up", for: 1h, labels: {severity: warning}}
      - {alert: Share, expr: "avg(up) < 0.6", for: 1h, labels: {severity: warning}}
      - {alert: Misspelt, expr: "ranges_unavailible > 0", for: 20s, labels: {severity: warning}}
      - {alert: Slow, expr: 'up{job="cockroachdb"} == 0', for: 10m, labels: {severity: warning}}
      - {alert: Prefixed, expr: "rate(cockroachdb_sql_failure_count[1m]) > 0", labels: {severity: warning}}
"""
LATE_PAGE = """
title: Late page
method:
  - faults: [{kind: kill, node_id: 3, duration_s: 25}]
expect:
  alerts:
    - {match: {alertname: Misspelt|Slow}, fires_within_s: 20}
    - {match: {alertname: Prefixed}, silent: true}
    - {pages: true, silent: true}
"""
LOSE_QUORUM = """
title: Lose quorum
accept: [quorum_loss, majority_of_nodes]
steady-state: {can_lose_nodes: 1}
method:
  - faults: [{kind: kill, select: {node_ids: [2, 3], mode: all}, duration_s: 25}]
expect:
  alerts:
    - {match: {alertname: UnavailableRanges}, fires_within_s: 20}
    - {match: {alertname: InstanceDown}, fires_within_s: 20}
"""


@pytest.fixture
def launch(tmp_path: pathlib.Path) -> Iterator[Any]:
    yield from launcher(tmp_path, "demo", nodes=3)  # type: ignore[no-untyped-call]


def start(launch: Any, rules: object) -> Any:
    """Returns a demo with these rules."""
    [port] = free_ports(1)  # type: ignore[no-untyped-call]
    demo = launch(f"--alert-rules={rules}", f"--prometheus-port={port}")
    return demo.start().await_line("All is well: any")


def test_the_shipped_rules_pass_the_shipped_drill(launch: Any, tmp_path: pathlib.Path) -> None:
    demo = start(launch, "demo")
    # The limits are a promise to people, not about the speed of this machine.
    drill = tmp_path / "drill.yaml"
    shipped = (ROOT / "scenarios/alert-drill.yaml").read_text()
    drill.write_text(re.sub(r"within_s: \d+", "within_s: 400", shipped))
    junit = tmp_path / "junit.xml"
    done = demo.run(*RUN, drill, "--output=json", f"--junit={junit}", seconds=1200)
    assert done.returncode == 0, done.stdout + done.stderr
    report = json.loads(done.stdout)["runs"][0]["report"]
    jsonschema.validate(report, json.loads((ROOT / "schema/report.schema.json").read_text()))
    parts = json.loads((ROOT / "schema/stream.schema.json").read_text())["$defs"]
    jsonschema.validate(demo.state(), {"$defs": parts, "$ref": "#/$defs/Snapshot"})
    assert report["alerts"]["outcome"] == "fired"
    cases = [one.attrib["name"] for one in xml.etree.ElementTree.parse(junit).iter("testcase")]
    assert sum(" paging alert fires" in name for name in cases) == 2, cases
    assert "count as paging alerts: FaultlineClusterNotMonitored" in report["alerts"]["text"]
    assert report["faults"][-1]["ended_at_ms"] < report["faults"][-1]["planned_end_ms"]
    assert "The cluster's size matters to FaultlineQuorumAtRisk," in report["alerts"]["text"]
    assert re.match(r"Killing n\d and then losing two nodes ", report["title"]), report["title"]
    [entry] = get(demo.url + "/api/v1/reports").json["reports"]
    if not report.get("unseen"):  # Otherwise it is not known which step did the harm.
        assert re.match(r"The loss of nodes n\d and n\d did harm that this", entry["headline"])


def test_a_result_names_its_size_and_depends_only_on_rules_that_could_decide_it(
    launch: Any, tmp_path: pathlib.Path
) -> None:
    rules, scenario = tmp_path / "rules.yml", tmp_path / "scenario.yaml"
    rules.write_text(SHOP_RULES)
    scenario.write_text(LATE_PAGE)
    done = start(launch, rules).run(*RUN, scenario, "--output=json", seconds=1200)
    assert done.returncode == 1, done
    report = json.loads(done.stdout)["runs"][0]["report"]
    late, prefixed, restart = report["expectations"]
    assert late["state"] == "not_met" or "alerts were not seen" in late["sentence"], late
    assert prefixed["state"] == "cannot_tell", prefixed
    assert "TooFewNodes fired" in restart["sentence"]
    for words in [
        "applies to a cluster of 3 nodes; start the demo with --nodes",
        "The cluster's size matters to Recorded and TooFewNodes,",
        "Misspelt has no data",
        "cockroachdb_sql_failure_count has no series (sql_failure_count exists)",
    ]:
        assert words in report["alerts"]["text"]


def test_a_starter_rule_misses_a_lost_quorum(launch: Any, tmp_path: pathlib.Path) -> None:
    rules, scenario = tmp_path / "starter [1].yml", tmp_path / "scenario.yaml"
    rules.write_text(as_manifests(STARTER_RULES), encoding="utf-8-sig")
    demo = start(launch, rules)
    assert "ClockOffset: clock_offset_meannanos" in demo.said()
    assert "UnavailableRanges" not in demo.said()

    plan = [*RUN, "alert-drill", "--dry-run"]
    said = demo.run(*plan, seconds=300).stdout
    assert (
        "severity count as paging alerts: ClockOffset, InstanceDown and UnavailableRanges." in said
    )
    said = demo.run(*plan, "--pages=alertname=InstanceDown", seconds=300).stdout
    assert "count as paging alerts: InstanceDown." in said
    refused = demo.run(*RUN, "alert-drill", "--pages=severity=page", seconds=300)
    assert refused.returncode == 3, refused
    assert 'Prometheus has no rule for an alert with severity="page"' in refused.stderr
    assert get(demo.url + "/api/chaos/v1/faults?state=all").json["faults"] == []

    scenario.write_text(LOSE_QUORUM)
    done = demo.run(*RUN, scenario, seconds=1200)
    assert done.returncode == 1, done
    assert re.search(
        r"Data was unavailable for (\d+|up) to \d+ s\. No alert fired\.", done.stdout
    ), done.stdout
    assert re.search(r"not met +UnavailableRanges fires within 20 s.*did not fire", done.stdout)
    assert re.search(r"not met .*InstanceDown was pending for \d+ s of its 15 min", done.stdout)
    # The manual shows the whole drill with such rules. This scenario is its second step, shortened.
    for page in (ROOT / "docs/ALERT_DRILLS.md", ROOT / "docs/reference/alert-drills.md"):
        shown = dict(examples(page))["faultline run alert-drill"]
        assert_printed_as_shown(shown, done.stdout, page)


def test_a_group_gives_its_labels_to_its_rules_on_any_prometheus(
    launch: Any, tmp_path: pathlib.Path
) -> None:
    rules = tmp_path / "rules.yml"
    rules.write_text(as_manifests(GROUP_WITH_LABELS))
    [port] = free_ports(1)  # type: ignore[no-untyped-call]
    launch(f"--alert-rules={rules}", f"--prometheus-port={port}").start().await_line("All is well")
    [group] = get(f"http://127.0.0.1:{port}/api/v1/rules").json["data"]["groups"]
    assert [rule["labels"] for rule in group["rules"]] == [
        {"severity": "page", "team": "db"},
        {"severity": "ticket", "team": "db"},
    ]


def test_what_is_missing_or_wrong_gets_one_sentence(launch: Any, tmp_path: pathlib.Path) -> None:
    rules = tmp_path / "rules.yml"
    [port] = free_ports(1)  # type: ignore[no-untyped-call]
    for text, words in [
        ("", "it has no rules"),
        (STARTER_RULES.replace("> 0", ">"), f"{rules}: 5:"),
        (as_manifests(STARTER_RULES.replace("> 0", ">")), f"{rules}: 9:"),
        (GROUP_WITH_LABELS.replace("> 9", ">"), f"{rules}: 8:"),
    ]:
        rules.write_text(text)
        demo = launch(f"--alert-rules={rules}", f"--prometheus-port={port}")
        done = demo.run(*demo.argv)
        assert done.returncode == 1 and words in done.stderr, done
        assert len(done.stderr.splitlines()) == 1, done
    rules.write_text(GROUP_WITH_LABELS.replace('interval: ""', "query_offset: 1m"))
    checked = subprocess.run(
        ["prometheus", "--version"], capture_output=True, text=True, check=True
    )
    if re.search(r"version 2\.(4\d|5[0-2])\.", checked.stdout + checked.stderr):
        demo = launch(f"--alert-rules={rules}", f"--prometheus-port={port}")
        assert "query_offset needs Prometheus 2.53" in demo.run(*demo.argv).stderr
    only_caddy = tmp_path / "bin"
    only_caddy.mkdir()
    (only_caddy / "caddy").symlink_to("/usr/bin/caddy")
    demo = launch("--alert-rules=demo", PATH=only_caddy)
    assert "install the package prometheus" in demo.run(*demo.argv).stderr

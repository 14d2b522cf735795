"""Steps that wait and repeat, expectations on the probe's writes, and `faultline heal ID`."""

import itertools
import re
import subprocess

import pytest

import wire
from cluster import BIN, OPERATOR, until
from local import parts
from watched import Watched

SCENARIO = """title: Each zone
steady-state: {can_lose_nodes: 1}
method:
  - wait_s: 1s
  - for_each: zone
    faults: [{kind: pause, duration_s: 1}]
    until: healed
    timeout_s: 5m
expect: {p99_ms: 1m, writes_failed_percent: 99.5%}
"""
ZONES = ["region=eu,zone=a", "region=eu,zone=b", "region=eu,zone=c"]


@pytest.fixture(scope="module")
def stand(tmp_path_factory):
    # Later releases keep a node suspect for 30 s after it is back, which each step would wait for.
    folder = tmp_path_factory.mktemp("steps")
    with Watched(folder, profile="22.2", exporter_extra=["--collector.probe"]) as running:
        until(
            lambda: all(one["node_id"] for one in running.api.get("targets").json["targets"]),
            60,
            "chaosd knows the nodes",
        )
        until(
            lambda: wire.state(running.exporter)["ledger"]["checked_until_ms"],
            120,
            "the probe writes",
        )
        yield running


def faultline(stand, *arguments, code):
    env = {
        "HOME": str(stand.directory),
        "FAULTLINE_EXPORTER": stand.exporter.url,
        "FAULTLINE_CHAOSD": stand.chaosd.url,
        "FAULTLINE_TOKEN_FILE": str(parts.secret_file(stand.directory / "token", OPERATOR + "\n")),
    }
    argv = [BIN / "faultline", *arguments]
    done = subprocess.run(argv, env=env, capture_output=True, text=True, timeout=1200, check=False)
    assert done.returncode in code, done.stdout + done.stderr
    return done


def test_each_zone_has_its_turn_when_the_cluster_has_healed(stand, tmp_path):
    (tmp_path / "zones.yaml").write_text(SCENARIO)
    arguments = ["run", tmp_path / "zones.yaml", "--yes", "--steady-timeout=3m"]
    # On a busy machine seconds may go unseen, and then it cannot tell.
    said = faultline(stand, *arguments, code=(0, 3)).stdout
    assert "step 1 of 4: waiting for 1 s" in said
    assert f"step 4 of 4 ({ZONES[2]}): waiting until the cluster has healed" in said
    verdict = re.search(r"^(Passed|Cannot tell).*", said, re.MULTILINE | re.DOTALL)[0].splitlines()
    assert any("At most 99.5 % of test writes fail" in line for line in verdict)
    assert len(verdict) <= 15
    [command] = re.findall(r"etails: faultline (report \S+)", said)
    assert "Noticed: " in faultline(stand, *command.split(), code=(0,)).stdout
    [listed] = stand.api.get("experiments?state=all").json["experiments"]
    record = stand.api.get(f"experiments/{listed['id']}").json
    assert record["state"] == "done" and [step["turn"] for step in record["steps"]] == ["", *ZONES]
    faults = record["runs"][0]["records"]
    assert [fault["target"] for fault in faults] == ["crdb-1", "crdb-2", "crdb-3"]
    for before, after in itertools.pairwise(faults):
        assert after["created_at_ms"] - before["ended_at_ms"] >= 10_000
    report = wire.call(f"{stand.exporter.url}/api/v1/reports/{listed['id']}.1").json
    p99, failed = report["expectations"]
    assert 0 < p99["actual"] <= 60_000 and failed["actual"] < 99.5
    assert failed["expected_exact"] == 99.5
    assert failed["met"] or report["unseen"]


def test_heal_with_an_id_or_a_name_reverts_only_that_fault(stand):
    first, second = (
        stand.api.post_accepting({"kind": "pause", "target": name, "duration_s": 600}).json["id"]
        for name in ("crdb-1", "crdb-2")
    )
    assert "is given but empty" in faultline(stand, "heal", "", code=(2,)).stderr
    for wrong in ("f-0", "crdb-9", "../heal"):
        assert first in faultline(stand, "heal", wrong, code=(2,)).stderr
    assert "is reverted" in faultline(stand, "heal", first, code=(0,)).stdout
    assert [fault["id"] for fault in stand.api.faults()] == [second]
    faultline(stand, "heal", first, code=(0,))
    assert "no fault is active" in faultline(stand, "heal", "crdb-1", code=(2,)).stderr
    assert "crdb-2" in faultline(stand, "heal", "crdb-2", code=(0,)).stdout
    assert stand.api.faults() == []

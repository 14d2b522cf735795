"""The manual's restart script in two regions whose pods have the same name.

Shell functions stand in for `faultline` and `kubectl`. test_restarts.py runs it on the demo."""

import json
import os
import subprocess

import pytest

from manual_pages import FENCED, ROOT

EAST, WEST = (f"cockroachdb-0.cockroachdb.{name}.svc.cluster.local" for name in ("east", "west"))
# A node's start time is the number of times that a pod of its region was deleted.
STAND_INS = """
kubectl() { echo "$*" >>calls; }
faultline() {
  case $1 in
    restart-plan) echo "$PLAN" ;;
    can-i) echo "asked $3" >>calls; return "$ANSWER" ;;
    status) jq -n "{nodes: [{node_id: 1, up: true, started_at_ms: $(grep -c east calls)},
                            {node_id: 2, up: true, started_at_ms: $(grep -c west calls)}]}" ;;
  esac
}
"""


def restart(folder, hosts, left_out=(), answer=0):
    page = (ROOT / "docs/MAINTENANCE.md").read_text()
    script, *variants = [text for language, text in FENCED.findall(page) if language == "bash"]
    lines = script.splitlines(keepends=True)
    lines[1:3] = [variant for variant in variants if "kubectl" in variant]
    batches = [{"nodes": [node], "hosts": [host]} for node, host in enumerate(hosts, 1)]
    plan = json.dumps({"batches": batches, "left_out": left_out})
    (folder / "calls").touch()
    done = subprocess.run(
        ["bash", "-c", STAND_INS + "".join(lines)],
        cwd=folder,
        env={**os.environ, "PLAN": plan, "ANSWER": str(answer), "RETURN_S": "0"},
        capture_output=True,
        text=True,
        timeout=120,
    )
    return done.returncode, done.stderr, (folder / "calls").read_text().splitlines()


def deleted(region):
    return f"delete pod --context={region} --namespace={region} cockroachdb-0 --wait"


def test_it_deletes_the_pod_that_it_asked_about(tmp_path):
    calls = ["asked 1", deleted("east"), "asked 2", deleted("west"), "asked 1"]
    assert restart(tmp_path, [EAST, WEST]) == (0, "", calls)


@pytest.mark.parametrize(
    "hosts, left_out, said",
    [
        ([EAST, EAST], [], "Two nodes have the same location."),
        ([EAST, "cockroachdb-0.north"], [], "Cannot locate cockroachdb-0.north."),
        ([EAST], [2], "These nodes are down or leaving: 2"),
    ],
)
def test_it_does_not_begin_what_it_cannot_finish(tmp_path, hosts, left_out, said):
    assert restart(tmp_path, hosts, left_out) == (1, f"{said}\n", [])


def test_it_stops_without_a_yes(tmp_path):
    assert restart(tmp_path, [EAST, WEST], answer=3) == (3, "", ["asked 1"])


def test_it_stops_when_another_node_was_restarted(tmp_path):
    calls = ["asked 1", deleted("west")]
    assert restart(tmp_path, [WEST, EAST]) == (1, "n1 has not restarted.\n", calls)

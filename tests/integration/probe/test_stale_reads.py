"""A simulated node that is cut off and answers from its own replicas fails the run."""

import json
import subprocess

import pytest

import picture
import truth
import wire
from cluster import BIN, OPERATOR, is_simulated, until
from local import parts
from watched import Watched

pytestmark = pytest.mark.skipif(not is_simulated(), reason="only the simulator serves stale reads")

SCENARIO = """title: Old data
accept: [quorum_loss]
steady-state: {can_lose_nodes: 1}
method:
  - faults: [{kind: net.isolate, target: crdb-3, duration_s: 300}]
expect: {stale_reads: 0, writes_lost: 0}
"""


def test_a_stale_read_fails_the_run_and_is_no_lost_write(tmp_path):
    # Later releases are suspect for 30 s after they are back, which the report would wait for.
    flags = ["--collector.probe"]
    with Watched(tmp_path, time_scale=2, profile="22.2", exporter_extra=flags) as stand:
        truth.ask(stand.cluster.node(1), "SET CLUSTER SETTING crdbsim.unsafe_reads.enabled = true")
        picture.state_when(
            stand.exporter,
            lambda s: s["ledger"]["checked_until_ms"] and s["ledger"]["reads_checked"],
            90,
            "the probe checks reads",
        )
        (tmp_path / "old.yaml").write_text(SCENARIO)
        env = {
            "HOME": str(tmp_path),
            "FAULTLINE_EXPORTER": stand.exporter.url,
            "FAULTLINE_CHAOSD": stand.chaosd.url,
            "FAULTLINE_TOKEN_FILE": str(parts.secret_file(tmp_path / "token", OPERATOR + "\n")),
        }
        argv = [BIN / "faultline", "run", tmp_path / "old.yaml", "--yes", "--output=json"]
        run = subprocess.Popen([*argv, "--steady-timeout=3m"], env=env, stdout=subprocess.PIPE)
        try:
            state = picture.state_when(
                stand.exporter,
                lambda s: (s["judgement"]["partition"] or {}).get("stale_reads"),
                200,
                "the node that is cut off has answered with old data",
            )
            assert "is isolated and has returned stale data" in str(state["judgement"])
            for fault in stand.api.faults():
                stand.api.delete(f"faults/{fault['id']}")
            out, _ = run.communicate(timeout=300)
        finally:
            run.kill()
        assert run.returncode == 1, out[:3000]
        report = json.loads(out)["runs"][0]["report"]
        assert {one["name"]: one["met"] for one in report["expectations"]}["stale_reads"] is False
        assert 0 < report["reads"]["stale"] <= report["reads"]["checked"]
        assert report["writes"]["lost"] == 0
        node = wire.node_by_address(state, stand.cluster.node(3).address)["node_id"]
        until(
            lambda: wire.metrics(stand.exporter).value(
                "faultline_probe_reads_stale_total", node_id=node
            ),
            20,
            "the metric names the node",
        )

"""`can-i` beside cut links that nobody has reported to it. tests/oracle/situations has more."""

import contextlib
import re

import pytest

import picture
import truth
import wire
from cluster import (
    OPERATOR,
    VIEWER,
    Cluster,
    chaosd,
    exporter,
    is_simulated,
    until,
)
from faultline_cli import faultline
from local import parts

pytestmark = pytest.mark.skipif(not is_simulated(), reason="only the simulator has these faults")


def test_the_larger_side_is_relied_on_only_if_the_partition_is_known_to_be_complete(tmp_path):
    cluster = Cluster(tmp_path, 6, localities=[f"zone={zone}" for zone in "aabbcc"])
    daemon = chaosd(tmp_path, cluster.nodes)
    token = parts.secret_file(tmp_path / "exporter.token", VIEWER + "\n")
    known = {"address": daemon.address, "token_file": token}
    watcher = exporter(tmp_path, cluster.nodes, chaosd=known)

    def answer_by(source):
        return faultline("can-i", "stop", cluster.node(6).address, source, code=None)

    with contextlib.ExitStack() as stack:
        for end in (cluster.close, daemon.kill, watcher.kill):
            stack.callback(end)
        cluster.start()
        api = wire.Chaos(daemon.start(ready="/-/ready").url, OPERATOR)
        watcher.start(ready="/-/ready")
        zone = ("can-i", "stop", "--locality", "zone=c", f"--exporter={watcher.url}")
        until(lambda: faultline(*zone, code=None).startswith("Yes"), 180, "no range needs zone c")
        for target in ("crdb-5", "crdb-6"):
            cut = {"target": target, "peers": [f"crdb-{n}" for n in range(1, 5)], "duration_s": 600}
            assert api.post_accepting({"kind": "net.partition", **cut}).status == 202
        until(lambda: len(wire.state(watcher)["connectivity"]["cuts"]) == 8, 120, "all cuts show")
        picture.assert_valid(wire.state(watcher), "Snapshot")
        until(
            lambda: answer_by(f"--exporter={watcher.url}").startswith("Yes"),
            180,
            "chaosd's faults explain the failed connections",
        )
        alone = f"--url=postgresql://root@{cluster.node(1).address}?sslmode=disable"
        refusal = re.compile("Unknown: .* fit both a complete and a partial partition")
        until(lambda: refusal.search(answer_by(alone)), 180, "the counts alone fit other cuts too")
        daemon.kill()
        watched = f"--exporter={watcher.url}"
        until(lambda: refusal.search(answer_by(watched)), 180, "old faults explain nothing")
        setting = "SET CLUSTER SETTING server.child_metrics.enabled = true"
        truth.ask(cluster.node(1), setting, seconds=60)
        until(lambda: answer_by(watched).startswith("Yes"), 180, "the nodes name their lost peers")

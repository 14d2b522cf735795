"""When Faultline's own setup is the problem, it says so, and reports nothing that it cannot see."""

import contextlib
import subprocess

import pytest

import picture
import truth
import wire
from cluster import Cluster, cockroach_binary, exporter, until
from faultline_cli import faultline
from local.parts import secret_file
from secure_cluster import SecureCluster, speaks_tls


def test_an_exporter_that_cannot_log_in_counts_no_nodes(tmp_path):
    if not speaks_tls():
        pytest.skip("the nodes of this build cannot be secure")
    with contextlib.closing(SecureCluster(tmp_path, nodes=4)) as cluster:
        cluster.start()
        assert cluster.as_root("CREATE USER watcher WITH PASSWORD 'the-new-one'")
        assert cluster.as_root("GRANT admin TO watcher")
        daemon = cluster.exporter(
            "watcher",
            f"--cockroach.sql={cluster.sql[1]}",
            *(f"--cockroach.http={address}" for address in cluster.http[:2]),
            f"--cockroach.password-file={secret_file(tmp_path / 'password', 'the-old-one')}",
        )

        def has_read_pages_and_says_why(state):
            title = state["judgement"]["headline"]["title"]
            has_pages = any(one["name"] == "metrics" and one["ok"] for one in state["sources"])
            return has_pages and "Faultline cannot log in" in title

        state = picture.state_when(daemon, has_read_pages_and_says_why, 60, "it says why")
        assert state["verdict"]["state"] == "unknown"
        assert state["ranges_underreplicated"] != 0

        status = faultline("status", HOME=tmp_path, FAULTLINE_EXPORTER=daemon.url)
        assert "Faultline cannot log in" in status
        assert "Correct Faultline's user or password" in status
        for claim in ("of 2", "2 nodes", "Available", " 0 under-replicated"):
            assert claim not in status

        metrics = wire.metrics(daemon)
        for name in ("cluster_nodes_expected", "cluster_nodes_up", "ranges_without_quorum"):
            assert not metrics.series(f"faultline_{name}"), name


def test_addresses_that_are_all_retired_are_reported_before_and_after_a_restart(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, 4, time_scale=10)))
        cluster.start()
        retired = cluster.node(4)
        daemon = exporter(tmp_path, [retired])
        stack.callback(daemon.stop)
        daemon.start(ready="/-/ready")
        picture.state_when(daemon, lambda state: picture.settled(state, 4), 90, "all is well")

        def says(command, words):
            text = faultline(command, code=None, HOME=tmp_path, FAULTLINE_EXPORTER=daemon.url)
            return words in " ".join(text.split())

        leave = ["node", "decommission", str(truth.node_ids(cluster.nodes)[4]), "--insecure"]
        host = f"--host={cluster.node(1).address}"
        subprocess.run([cockroach_binary(), *leave, host], timeout=300, check=True)
        cluster.kill(4)
        advice = "Give Faultline the addresses of the current nodes"
        until(lambda: says("status", advice), 90, "status warns", every=1)
        assert says("doctor", advice)

        daemon.stop()
        daemon.start()
        until(
            lambda: says("status", "Faultline finds no node at its addresses"),
            60,
            "it doubts them",
            every=1,
        )
        assert says("status", "Check Faultline's addresses")

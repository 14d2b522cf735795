"""Nodes that run but do not serve, for other reasons than a lack of quorum."""

import contextlib
import shutil
import socket
import subprocess

import pytest

import picture
from cluster import HOST, Cluster, Stand, exporter, is_simulated, until
from faultline_cli import faultline
from local import parts
from user import exporter_of


def status_with(daemon, words):
    asked = ("status", f"--exporter={daemon.url}")
    return until(lambda: words in (said := faultline(*asked, code=None)) and said, 90, words, 0.5)


def test_nodes_that_were_never_initialised_wait_for_init(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path)))
        for node in cluster.nodes:
            cluster.restart(node.number)
        daemon = exporter(tmp_path, cluster.nodes).start()
        stack.callback(daemon.stop)
        step = "Run `cockroach init` once, but only if this is a new cluster"
        assert f"Next action: {step}" in status_with(
            daemon, "Nodes are running, but not serving clients"
        )
        assert step in faultline("doctor", f"--exporter={daemon.url}", code=1)
        assert step in faultline("can-i", "stop", "n1", f"--exporter={daemon.url}", code=3)
        first = cluster.node(1)
        direct = ("doctor", f"--cockroach.sql={first.address}")
        said = faultline(*direct, f"--cockroach.http={first.http_address}", code=1)
        assert "is waiting for `cockroach init`" in said and "check the address" not in said, said
        assert "--cockroach.http" in faultline(*direct, code=1)

        parts.initialise(first)
        state = picture.state_when(daemon, picture.settled, 120, "the step has helped")
        assert "action" not in state["judgement"]


def test_nodes_that_lost_their_stores_are_never_told_to_init(tmp_path):
    with Stand(tmp_path, with_chaosd=False) as stand:
        picture.await_settled(stand, 120)
        for node in stand.cluster.nodes:
            stand.cluster.kill(node.number)
            shutil.rmtree(node.store)
        stand.cluster.restart(3)
        said = status_with(stand.exporter, "Check --store and --join")
        assert "is waiting to join a cluster" in said and "cockroach init" not in said, said

        for other in (1, 2):
            stand.cluster.restart(other)
        said = status_with(stand.exporter, "n1, n2 and n3 are waiting to join a cluster")
        assert "Next action: Check --store and --join" in said, said
        assert "cockroach init" not in said, said


def test_drained_nodes_are_not_taken_for_a_lack_of_quorum(tmp_path):
    with Stand(tmp_path, with_chaosd=False) as stand:
        picture.await_settled(stand, 120)
        first = stand.cluster.node(1)
        drain = [first.binary, "node", "drain", "1", "--insecure", f"--host={first.address}"]
        subprocess.run(drain, check=True, capture_output=True, timeout=120)
        with exporter_of(first.address, tmp_path, f"--cockroach.http={first.http_address}") as late:
            said = status_with(late, "Nodes are running, but not serving clients")
        assert "Next action: Find out why the nodes were drained" in said, said
        assert "Problem Ranges" not in said and "Leave n1 running" not in said, said


@pytest.mark.skipif(not is_simulated(), reason="CockroachDB does not limit root's connections")
def test_too_many_clients_are_named(tmp_path):
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(contextlib.closing(Cluster(tmp_path, 1))).start().node(1)
        for _ in range(210):
            stack.enter_context(socket.create_connection((HOST, node.sql_port)))
        daemon = stack.enter_context(exporter_of(node.address, tmp_path))
        status_with(daemon, "Next action: Find out why logins are refused")

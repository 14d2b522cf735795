"""What Faultline makes of Raft gauges that a relay in front of each node changes.

tests/unit/exporter/observe/evidence/catch_up_test.cpp has the long waits, in virtual time."""

import contextlib
import time

import pytest

import picture
import truth
import wire
from cluster import Cluster, until
from faultline_cli import faultline as run
from gauge_relay import GaugeRelay
from user import exporter_of, faultline

YES, USAGE, UNKNOWN = 0, 2, 3
# After so long, a question goes by the nodes' status in SQL, which no relay changes.
PAGES_AWAITED_S = 5


@pytest.fixture
def cluster(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, time_scale=2)))
        for node in cluster.nodes:
            node.relay = stack.enter_context(GaugeRelay(node))
        first = cluster.start().node(1)
        until(
            lambda: {len(each) for each in truth.placement(first).values()} == {3},
            180,
            "three replicas",
        )
        ids = dict(truth.ask(first, "SELECT address, node_id FROM crdb_internal.gossip_nodes"))
        for node in cluster.nodes:
            node.id = ids[node.address]
        cluster.exporter = stack.enter_context(exporter_of(first.address, tmp_path))
        picture.state_when(cluster.exporter, lambda s: s["judgement"]["healed"], 90, "all is well")
        yield cluster


def says(cluster, words, *command):
    """With the exporter and without it, and never with a yes."""

    def without_exporter():
        began = time.monotonic()
        code, text = faultline(cluster.node(1).address, *command)
        assert code != YES or time.monotonic() - began >= PAGES_AWAITED_S, text
        return code == UNKNOWN and words in text

    picture.state_when(cluster.exporter, lambda s: words in s["verdict"]["sentence"], 90, words)
    run(*command, f"--exporter={cluster.exporter.url}", code=UNKNOWN)
    until(without_exporter, 90, words)


def shows(cluster, title):
    """In the page's state and in `status`. Returns the metrics."""
    state = picture.state_when(
        cluster.exporter, lambda s: title in s["judgement"]["headline"]["title"], 90, title
    )
    picture.assert_valid(state, "Snapshot")
    assert state["verdict"]["state"] == "degraded"
    assert state["judgement"]["tables_with_quorum"] == "unknown"
    until(
        lambda: title in run("status", f"--exporter={cluster.exporter.url}"), 60, f"status: {title}"
    )
    return wire.call(cluster.exporter.url + "/metrics").text


def test_after_a_restart_neither_entries_nor_a_snapshot_get_a_yes_and_writes_may_stall(cluster):
    first, second, third = cluster.nodes
    cluster.kill(second.number)
    first.relay.gauges = third.relay.gauges = {"raftlog_behind": 9900}
    cluster.restart(second.number)
    says(cluster, "Raft log entries are outstanding", "can-i", "stop", third.address)

    second.relay.gauges = {"range_snapshots_recv_in_progress": 1, "replicas_uninitialized": 1}
    first.relay.gauges, third.relay.gauges = {"raft_flows_state_snapshot": 1}, {}
    words = f"n{second.id} is still catching up: 1 replica is waiting for a snapshot"
    says(cluster, words, "can-i", "stop", third.address)

    ranges = truth.ranges_count(first)
    cluster.kill(third.number)
    assert f"\nfaultline_ranges_may_stall {ranges}\n" in shows(cluster, "writes may stall")


def test_a_steady_backlog_is_approved_only_under_a_higher_limit(cluster, tmp_path):
    for node in cluster.nodes:
        node.relay.gauges = {"raftlog_behind": 20000 if node.id == 3 else 0}
    says(cluster, "20,000 Raft log entries", "can-i", "stop", "n2")
    (tmp_path / "limited").mkdir()
    # The rest of the backlog is within the allowance for the cluster's size.
    address, limit = cluster.node(1).address, "--catch-up.backlog=19980"
    with exporter_of(address, tmp_path / "limited", limit) as limited:
        picture.state_when(limited, lambda s: s["verdict"]["state"] == "available", 90, limit)
        text = run("can-i", "stop", "n2", "--wait=50s", "--stable=0s", f"--exporter={limited.url}")
    assert "a backlog of 20,000 Raft log entries" in text


def test_stuck_writes_name_their_node_and_only_the_operators_limit_gets_a_yes(cluster, tmp_path):
    first, _, third = cluster.nodes
    third.relay.gauges = {
        "requests_slow_raft": 4,
        "kv_replica_circuit_breaker_num_tripped_replicas": 2,
    }
    metrics = shows(cluster, f"Writes are stuck on n{third.id}")
    assert f'faultline_node_writes_stuck{{node_id="{third.id}"}} 1' in metrics
    says(cluster, f"n{third.id} reports stuck writes", "can-i", "stop", first.address)

    question = ("can-i", "stop", first.address, "--wait=50s", "--stable=0s")
    limit, named = "--catch-up.limit=1s", "relies on --catch-up.limit"
    (tmp_path / "limited").mkdir()
    with exporter_of(first.address, tmp_path / "limited", limit) as limited:
        until(lambda: named in run(*question, limit, f"--cockroach.sql={first.address}"), 90, named)
        picture.state_when(limited, lambda s: s["verdict"]["stuck_nodes"], 90, "it has the pages")
        question += (f"--exporter={limited.url}",)
        assert named in run(*question)
        assert "to faultline-exporter" in run(*question, limit, code=USAGE)

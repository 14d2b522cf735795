"""What asking costs the liveness range, and what `doctor` says when a relay breaks an assumption."""

import contextlib
import json
import re
import time
import types
from concurrent.futures import ThreadPoolExecutor

import psycopg2
import pytest

import picture
import truth
from cluster import Cluster, until
from faultline_cli import faultline
from gauge_relay import GaugeRelay
from sql_relay import SqlRelay
from user import exporter_of


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("relayed"))

    def is_replicated():
        with contextlib.suppress(psycopg2.Error):
            return all(len(voters) == 3 for voters in truth.placement(cluster.node(1)).values())
        return False

    with contextlib.ExitStack() as stack:
        sql = [stack.enter_context(SqlRelay(node)) for node in cluster.nodes]
        http = [stack.enter_context(GaugeRelay(node)) for node in cluster.nodes]
        stack.callback(cluster.close)
        cluster.start()
        until(is_replicated, 120, "every range has three replicas")
        yield types.SimpleNamespace(sql=sql, http=http, address=sql[0].address)


def examine(cluster):
    """The checks, and the result and the sentence of each assumption."""
    arguments = ["doctor", f"--cockroach.sql={cluster.address}", "--output=json"]
    said = json.loads(faultline(*arguments, code=None))
    results = {one["name"]: (one["result"], one["sentence"]) for one in said["assumptions"]}
    return said["checks"], results


def test_all_hold_in_a_healthy_cluster_and_doctor_only_reads(cluster):
    def all_hold():
        results = examine(cluster)[1]
        return {result for result, _ in results.values()} == {"holds"} and results

    assert "keep quorum" in until(all_hold, 120, "every assumption holds")["question"][1]
    sent = [one for relay in cluster.sql for one in relay.statements]
    assert sent and all(one.startswith("SELECT ") for one in sent)


def in_rows(table, change):
    """Changes the rows of the statements that read this table."""

    def apply(cluster):
        for relay in cluster.sql:
            relay.change = lambda sent, cells: change(cells) if table in sent else cells

    return apply


def on_pages(**gauges):
    return lambda cluster: cluster.http[1].gauges.update(gauges)


def without_leaders(cluster):
    for relay in cluster.http:
        relay.gauges["replicas_leaders"] = 1


def with_expiration(moved):
    def change(cells):
        return [*cells[:2], f"{moved(float(cells[2].split(',')[0])):.6f},0", *cells[3:]]

    return in_rows("gossip_liveness AS", change)


@pytest.fixture
def relayed(cluster):
    yield cluster
    in_rows("", lambda cells: cells)(cluster)
    for relay in cluster.http:
        relay.gauges.clear()


BREAKS = {
    "a page of descriptors is lost": (
        in_rows("ranges_no_leases", lambda cells: None if cells[0] == "7" else cells),
        "key_coverage",
        "does not cover all keys",
    ),
    "a node has replicas that are not listed": (
        on_pages(replicas=500),
        "range_counts",
        "that node counts 500",
    ),
    "a gauge is not on a page": (
        on_pages(raftlog_behind="NaN"),
        "gauges_on_pages",
        "has no raftlog.behind",
    ),
    "a gauge is not in node_metrics": (
        in_rows("node_metrics", lambda cells: None if cells[1] == "requests.slow.raft" else cells),
        "gauges_in_sql",
        "node_metrics has no requests.slow.raft",
    ),
    "a gauge is not in a node's status": (
        in_rows("kv_node_status", lambda cells: cells[:4] + [None] * len(cells[4:])),
        "gauges_in_sql",
        "has no kvflowcontrol.send_queue.bytes",
    ),
    "a record holds for longer": (
        with_expiration(lambda at: at + 30),
        "liveness_pace",
        "and not for 6 s",
    ),
    "records are renewed too seldom": (
        with_expiration(lambda at: at - at % 6),
        "liveness_pace",
        "renews its record every",
    ),
    "a breaker is tripped": (
        on_pages(kv_replica_circuit_breaker_num_tripped_replicas=1),
        "breakers",
        "counts a tripped breaker",
    ),
    "ranges lack leaders": (without_leaders, "raft_leaders", "leaders in"),
    "zone configurations have another form": (
        in_rows("crdb_internal.zones", lambda cells: [*cells[:4], "num_replicas: 3"]),
        "zones",
        "unknown form",
    ),
    "a setting is gone": (
        in_rows("cluster_settings", lambda cells: None if "auto_upgrade" in cells[0] else cells),
        "finalization_settings",
        "there is no cluster.auto_upgrade.enabled",
    ),
}


@pytest.mark.parametrize("name", BREAKS)
def test_an_assumption_that_a_relay_breaks_does_not_hold(relayed, name):
    apply, assumption, words = BREAKS[name]
    apply(relayed)

    def tested():
        checks, results = examine(relayed)
        return results[assumption][0] != "cannot_be_tested" and (checks, *results[assumption])

    checks, result, sentence = until(tested, 120, f"{assumption} is tested")
    assert (result, words in sentence) == ("does_not_hold", True), sentence
    assert any(one["result"] == "problem" and "assumption" in one["sentence"] for one in checks)


def test_a_slow_gateway_and_hidden_settings_break_no_assumption(relayed):
    def change(sent, cells):
        if "gossip_liveness AS" in sent:  # As if 0.9 s had passed between now() and the read.
            time.sleep(0.3)
            return [*cells[:5], f"{float(cells[5]) - 0.9:.6f}", *cells[6:]]
        return None if "cluster_settings" in sent else cells

    for relay in relayed.sql:
        relay.change = change
    results = examine(relayed)[1]
    assert "is valid for" not in results["liveness_pace"][1]
    assert results["finalization_settings"][0] == "cannot_be_tested"


def test_it_exits_with_1_and_names_a_release_that_is_newer_than_any_it_knows(relayed):
    def change(cells):
        return [cell and re.sub(r"^v\d+\.", "v99.", cell) for cell in cells]

    in_rows("gossip_liveness AS", change)(relayed)
    on_pages(kv_replica_circuit_breaker_num_tripped_replicas=1)(relayed)
    said = faultline("doctor", f"--cockroach.sql={relayed.address}", code=1)
    assert re.search(r"(?m)^warning .* has the newer v99\.", said), said
    assert re.search(r"(?m)^failed +no replica's circuit breaker", said), said


def test_many_askers_cost_one_scan_of_the_liveness_range_in_five_seconds(cluster, tmp_path):
    """A node scans that range for the two tables of the status as well."""
    for relay in cluster.sql:
        relay.statements.clear()
    began = time.monotonic()
    with exporter_of(cluster.address, tmp_path) as exporter:
        picture.state_when(exporter, lambda state: state["ranges_total"], 60, "the ranges are read")
        with ThreadPoolExecutor(3) as pool:
            waiting = ["--wait=50s", "--stable=12s", f"--exporter={exporter.url}"]
            list(
                pool.map(
                    lambda node: faultline("can-i", "stop", node, *waiting), ["n1", "n2", "n3"]
                )
            )
    sent = [one for relay in cluster.sql for one in relay.statements]
    scans = [one for one in sent if "crdb_internal.kv_" in one]
    assert 2 <= len(scans) <= 2 + (time.monotonic() - began) / 5, scans
    assert not [one for one in scans if "kv_node_liveness" in one]

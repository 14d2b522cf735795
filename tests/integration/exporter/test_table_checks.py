"""The table checks on a healthy cluster. Relays make the nodes refuse a check, or let it hang."""

import contextlib

import pytest

import picture
import truth
import wire
from cluster import Cluster, exporter, until
from faultline_cli import faultline
from sql_relay import SqlRelay


@pytest.fixture(scope="module")
def relayed(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("tables"))
    with contextlib.ExitStack() as stack:
        relays = [stack.enter_context(SqlRelay(node)) for node in cluster.nodes]
        stack.callback(cluster.close)
        cluster.start()
        for relay, node in zip(relays, cluster.nodes, strict=True):
            relay.http_address = node.http_address
        truth.ask(cluster.node(1), "CREATE TABLE defaultdb.orders (id INT8 PRIMARY KEY)", 60)
        yield relays


def replace_checks(relays, statement):
    for relay in relays:
        relay.rewrite = lambda sent: statement if statement and "lease_holder(" in sent else sent


@contextlib.contextmanager
def watching(folder, relays, *flags):
    daemon = exporter(folder, relays, extra=flags)
    try:
        daemon.start(ready="/-/ready", seconds=60)
        picture.state_when(daemon, lambda s: s["verdict"]["can_lose_nodes"] == 1, 180, "it is well")
        yield daemon, lambda *words: faultline(*words, code=None, FAULTLINE_EXPORTER=daemon.url)
    finally:
        daemon.kill()
        replace_checks(relays, None)


def checks_when(daemon, field):
    return picture.state_when(daemon, lambda s: s["table_checks"][field], 120, f"it has {field}")


def test_no_table_is_asked_by_default(tmp_path, relayed):
    for relay in relayed:
        relay.statements.clear()
    with watching(tmp_path, relayed) as (daemon, _):
        assert wire.state(daemon)["table_checks"] is None
    sent = [one for relay in relayed for one in relay.statements]
    assert sent
    assert not any("lease_holder(" in one for one in sent)


def test_a_refusal_is_explained_and_changes_nothing_else(tmp_path, relayed):
    replace_checks(relayed, "SELECT no_such_function()")
    with watching(tmp_path, relayed, "--collector.tables") as (daemon, run):
        reason = "No table is measured: the server refuses crdb_internal.lease_holder (42883"
        until(lambda: reason in run("status"), 60, "status gives the reason", every=1)
        assert wire.metrics(daemon).value("faultline_tables", state="silent") is None
        faultline("can-i", "stop", "n1", "--wait", "2m", FAULTLINE_EXPORTER=daemon.url)


def test_a_silent_table_is_an_outage_while_all_gauges_are_green(tmp_path, relayed):
    flag = "--tables.include=defaultdb.orders,defaultdb.typo"
    with watching(tmp_path, relayed, flag) as (daemon, run):
        checks_when(daemon, "tables_measured")
        assert "--tables.include names defaultdb.typo" in " ".join(run("status").split())
        replace_checks(relayed, "SELECT pg_sleep(60)")
        state = checks_when(daemon, "disagreement")
        picture.assert_valid(state, "Snapshot")
        assert state["judgement"]["headline"]["title"] == "defaultdb.orders is unavailable"
        assert "That is measured: their checks get no response." in run("status")
        faultline("can-i", "stop", "n1", code=3, FAULTLINE_EXPORTER=daemon.url)
        assert "measurement and computation disagree" in run("doctor")
        assert wire.metrics(daemon).value("faultline_tables", state="silent") == 1
        replace_checks(relayed, None)
        faultline("can-i", "stop", "n1", "--wait", "2m", FAULTLINE_EXPORTER=daemon.url)

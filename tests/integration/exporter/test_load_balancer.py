"""The recorded cluster behind a real HAProxy and a real PgBouncer, and a node of it that drains."""

import contextlib
import json
import re

import pytest

import faultline_cli
import picture
import wire
from cluster import HOST, free_ports, until
from proxies import haproxy, pgbouncer
from recorded_cluster import HEALTHY, RecordedCluster, RefusedError
from user import exporter_of, faultline


class Served(RecordedCluster):
    """With `hidden` the nodes advertise addresses at which nothing listens.

    The node `draining` is in the first phase of a drain: only its readiness check says so."""

    def __init__(self, *, hidden=False):
        self.nowhere = free_ports(6) if hidden else []
        self.draining, self.refusal, self.logins = None, None, []
        super().__init__(HEALTHY)

    def moved_here(self, text):
        ports = [*self.sql_ports.values(), *self.http_ports.values()]
        away = dict(zip(ports, self.nowhere, strict=False))
        return re.sub(
            r"(127\.0\.0\.1:|Port,)(\d+)",
            lambda found: f"{found[1]}{away.get(int(found[2]), found[2])}",
            super().moved_here(text),
        )

    def page(self, node, url):
        if node == self.draining and "ready=1" in url.query:
            return 503, '{"error": "node is shutting down", "code": 14}'
        return super().page(node, url)

    def log_in(self, options):
        self.logins.append(options)
        if self.refusal:
            raise RefusedError(*self.refusal)

    def sessions(self, node):
        return sum(client.fileno() >= 0 for client in self.ports[node][0].clients)

    def behind_haproxy(self, directory, idle="1m"):
        nodes = zip(self.sql_ports.values(), self.http_ports.values(), strict=True)
        return haproxy(directory, nodes, idle)


def is_well(state):
    read = all(source["ok"] for source in state["sources"] if source["name"] != "probe")
    return read and state["verdict"]["state"] == "available"


def test_haproxy_as_the_only_way_in_causes_no_failure_and_no_alarm(tmp_path):
    # The recorded status tables lack n3, so its Raft metrics are read only if HAProxy chooses it.
    limit = "--catch-up.limit=1s"
    with (
        Served(hidden=True) as cluster,
        cluster.behind_haproxy(tmp_path, idle="2s") as address,
        exporter_of(address, tmp_path, limit) as exporter,
    ):
        state = picture.state_when(exporter, is_well, 60, "all is read")
        assert (state["ranges_total"], state["verdict"]["can_lose_nodes"]) == (67, 1)
        assert faultline(address, "can-i", "stop", "n3", "--wait=50s", "--stable=1s", limit)[0] == 0
        assert faultline(address, "can-i", "stop", "n2", "n3", "--timeout=50s")[0] == 1
        ask = ("can-i", "stop", "n3", "--wait=50s", "--stable=1s", f"--exporter={exporter.url}")
        assert "Yes" in faultline_cli.faultline(*ask)

        def is_read_again(now):
            pairs = zip(state["sources"], now["sources"], strict=True)
            return all(new["read_at_ms"] > old["read_at_ms"] + 3000 for old, new in pairs)

        picture.state_when(exporter, is_read_again, 90, "every source is read after a pause")
        timeline = wire.call(exporter.url + "/api/v1/timeline").json
    assert not re.search(
        "degraded|under-replicated|unreachable|no recent data", json.dumps(timeline)
    )
    assert not re.findall("source failed.*", exporter.log.read_text())


@pytest.mark.parametrize("way", ["direct", "haproxy", "only haproxy"])
def test_no_session_stays_on_a_node_that_drains(tmp_path, way):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Served(hidden=way == "only haproxy"))
        address = cluster.address(1)
        if way != "direct":
            address = stack.enter_context(cluster.behind_haproxy(tmp_path))
        exporter = stack.enter_context(exporter_of(address, tmp_path, "--collector.probe"))
        picture.state_when(exporter, is_well, 60, "all is read")
        cluster.draining = node = max(cluster.ports, key=cluster.sessions)
        assert cluster.sessions(node) > 0
        until(lambda: cluster.sessions(node) == 0, 50, "all sessions have left")
        picture.state_when(exporter, is_well, 60, "all is still read")


@pytest.mark.parametrize(
    ("database", "setting"), [("*", ""), ("shop", "ignore_startup_parameters = options")]
)
def test_pgbouncer_answers_or_is_named(tmp_path, database, setting):
    with Served() as cluster, pgbouncer(tmp_path, cluster.sql_ports[1], database, setting) as pool:
        for words, wanted in ((["can-i", "stop", "n3"], 3), (["doctor"], 1)):
            code, text = faultline(pool, *words)
            assert code == wanted and "PgBouncer" in text and "address of a node" in text, text
            assert "--timeout" not in text


@pytest.mark.parametrize(
    "refusal",
    [
        ("53300", "sorry, too many clients already"),
        ("57P01", "server is not accepting clients, try another node"),
        ("08C00", "codeProxyRefusedConnection: connection refused"),
    ],
)
def test_a_refused_login_is_reported_with_its_cause(refusal):
    with Served() as cluster:
        cluster.refusal = refusal
        code, text = faultline(cluster.address(1), "can-i", "stop", "n3")
    assert code == 3 and refusal[1] in text and "--timeout" not in text, text


def test_follower_reads_of_a_connection_string_are_turned_off():
    setting = "default_transaction_use_follower_reads"
    with Served() as cluster:
        faultline(f"host={HOST} port={cluster.sql_ports[1]} options='-c {setting}=on'", "doctor")
    assert {login[setting] for login in cluster.logins} == {"off"}

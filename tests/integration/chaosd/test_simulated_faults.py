"""Faults of the network and the disk of simulated nodes, held to what clients see."""

import time

import psycopg2
import pytest

import truth
import wire
from cluster import OPERATOR, Cluster, Sleeper, await_fault, chaosd, is_simulated, until

pytestmark = pytest.mark.skipif(not is_simulated(), reason="only the simulator has these faults")


class Lab:
    """Three nodes, and a process that is none."""

    def __init__(self, cluster, daemon):
        self.cluster, self.daemon = cluster, daemon
        self.api = wire.Chaos(daemon.url, OPERATOR)

    def inject(self, kind, target="crdb-3", duration_s=300, **more):
        body = {"kind": kind, "target": target, "duration_s": duration_s, **more}
        answer = self.api.post_accepting(body)
        assert answer.status == 202, answer
        return answer.json["id"]

    def await_state(self, fault, state):
        return await_fault(self.api.fault, fault, state, 60, fail_on=["failed"])

    def heal(self):
        for fault in self.api.faults():
            self.api.delete(f"faults/{fault['id']}")
        until(lambda: not self.api.faults(), 60, "no fault is open")

    def write_takes(self, number, seconds=1):
        """None: it failed."""
        began = time.monotonic()
        try:
            truth.ask(self.cluster.node(number), "UPSERT INTO bank.t VALUES (1)", seconds)
        except psycopg2.Error:
            return None
        return time.monotonic() - began

    def await_writes(self, *numbers):
        for number in numbers:
            until(lambda n=number: self.write_takes(n), 90, f"n{number} takes writes")


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    folder = tmp_path_factory.mktemp("simulated")
    cluster, sleeper = Cluster(folder, time_scale=3), Sleeper(folder, 1)
    daemon = chaosd(folder, [*cluster.nodes, sleeper])
    try:
        cluster.start()
        sleeper.start()
        first = cluster.node(1)
        truth.ask(first, "CREATE DATABASE IF NOT EXISTS bank", 60)
        truth.ask(first, "CREATE TABLE IF NOT EXISTS bank.t (id INT8 PRIMARY KEY)", 60)
        until(
            lambda: {len(voters) for voters in truth.placement(first).values()} == {3},
            90,
            "every range has three replicas",
        )
        daemon.start(ready="/-/ready")
        yield Lab(cluster, daemon)
    finally:
        daemon.kill()
        sleeper.close()
        cluster.close()


@pytest.fixture
def lab(shared):
    shared.heal()
    shared.await_writes(1, 2, 3)
    return shared


def test_what_is_simulated_says_so_and_what_is_not_possible_says_why(lab):
    def possible():
        faults = lab.api.get("capabilities").json["faults"]
        return {one["kind"] for one in faults if one.get("simulated")}

    network = {f"net.{name}" for name in ("partition", "isolate", "loss", "latency", "bandwidth")}
    clients = {"client.reset", "client.silence", "client.ambiguous"}
    assert until(possible, 30, "chaosd has probed") == network | clients | {
        "disk.slow",
        "disk.stall",
    }
    for more, why in [
        ({"kind": "net.isolate", "target": "sleeper-1"}, "is not a simulated node"),
        ({"kind": "disk.stall", "target": "sleeper-1"}, "is not a simulated node"),
        ({"kind": "net.latency", "latency_ms": 9, "path": "sql"}, "only traffic between nodes"),
        ({"kind": "cpu.throttle", "percent": 9}, "use --runtime docker"),
        ({"kind": "net.partition", "peers": ["sleeper-1"]}, "sleeper-1 is not a simulated node"),
        ({"kind": "disk.slow", "read_kb_s": 8}, "give write_kb_s or iops"),
    ]:
        answer = lab.api.post("faults", {"target": "crdb-3", "duration_s": 60, **more})
        assert answer.status >= 400 and why in answer.json["detail"], answer


@pytest.mark.parametrize(
    ("kind", "more", "words"),
    [
        ("client.reset", {}, "server closed the connection"),
        ("client.silence", {}, "timed out"),
        ("client.ambiguous", {"percent": 100}, "server closed the connection"),
        ("client.ambiguous", {"percent": 100, "reply": "error"}, "result is ambiguous"),
    ],
)
def test_a_fault_of_clients_hits_the_application_and_spares_faultline(lab, kind, more, words):
    def cursor(**settings):
        link = psycopg2.connect(f"postgresql://root@{lab.cluster.node(3).address}", **settings)
        link.autocommit = True
        return link.cursor()

    own, users = cursor(application_name="faultline-exporter"), cursor(tcp_user_timeout=1000)
    own.execute("DELETE FROM bank.t WHERE id = 7")
    fault = lab.await_state(lab.inject(kind, **more), "active")["id"]
    with pytest.raises(psycopg2.Error, match=words):
        users.execute("INSERT INTO bank.t VALUES (7)")
    own.execute("DELETE FROM bank.t WHERE id = 7")
    cursor().execute("SELECT 1")
    lab.heal()
    commits = int(kind == "client.ambiguous")
    assert own.rowcount == commits
    hits = lab.api.fault(fault)["hits"]
    assert (hits["connections"], hits["commits"]) == (1, commits)
    assert hits["applications"] == ["(unnamed)"]


@pytest.mark.parametrize(
    ("kind", "more"),
    [
        ("net.isolate", {"direction": "out"}),
        ("net.partition", {"peers": ["crdb-1", "crdb-2"], "direction": "in"}),
    ],
)
def test_a_cut_of_one_way_stops_the_node_and_not_the_others(lab, kind, more):
    fault = lab.await_state(lab.inject(kind, **more), "active")
    assert fault["simulated"] is True and fault.get("peers") == more.get("peers")
    lab.await_writes(1)
    assert lab.write_takes(3) is None


def test_latency_makes_writes_slower(lab):
    lab.await_state(lab.inject("net.latency", latency_ms=150), "active")
    assert until(lambda: lab.write_takes(3, 10), 90, "a write succeeds") >= 0.15


def test_loss_bandwidth_and_a_slow_disk_are_proven(lab):
    faults = [
        lab.inject("net.loss", percent=5),
        lab.inject("net.bandwidth", rate_kbit=5000),
        lab.inject("disk.slow", iops=50),
    ]
    for fault in faults:
        lab.await_state(fault, "active")
    lab.await_writes(3)


def test_a_cut_ends_at_its_deadline_when_chaosd_is_dead(lab):
    fault = lab.inject("net.isolate", duration_s=8)
    until(lambda: lab.api.fault(fault)["active_at_ms"], 60, "the fault has been active")
    lab.daemon.kill()
    try:
        lab.await_writes(3)
    finally:
        lab.daemon.start(ready="/-/ready")
    lab.await_state(fault, "reverted")


def test_a_cut_can_be_undone_while_its_node_is_paused(lab):
    fault = lab.inject("net.isolate")
    lab.await_state(fault, "active")
    lab.await_state(lab.inject("pause"), "active")
    lab.api.delete(f"faults/{fault}")
    lab.await_state(fault, "reverted")
    lab.heal()
    lab.await_writes(3)


def test_a_node_whose_disk_stalls_ends_itself_and_is_started_with_the_undoing(lab):
    node = lab.cluster.node(3)
    before = node.pid
    lab.inject("disk.stall")
    until(lambda: node.pid != before, 90, "the node has ended")
    assert "disk stall detected" in node.log.read_text()
    lab.await_writes(1)
    lab.heal()
    lab.await_writes(3)

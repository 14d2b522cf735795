"""A cluster behind one address (a published port, a load balancer), and a slow way to it.

`--timeout` is long here, so that no test depends on the machine's speed."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

import psycopg2
import pytest

import picture
import truth
from cluster import BIN, HOST, Cluster, Daemon, free_ports, until, until_it_can_tell
from local import parts
from proxies import haproxy
from user import exporter_of
from way import Way


class Hidden(parts.Node):
    """Advertises addresses at which nothing listens, as a node in a container does."""

    @property
    def argv(self):
        sql, http = free_ports(2)
        return [
            *super().argv,
            f"--advertise-sql-addr={HOST}:{sql}",
            f"--advertise-http-addr={HOST}:{http}",
        ]


def started(directory, node_type):
    cluster = Cluster(directory)
    cluster.nodes = [node_type(**vars(node)) for node in cluster.nodes]

    def is_replicated():
        try:
            return all(len(voters) == 3 for voters in truth.placement(cluster.node(1)).values())
        except psycopg2.Error:
            return False

    try:
        cluster.start()
        until(is_replicated, 120, "every range has three replicas")
        yield cluster
    finally:
        cluster.close()


@pytest.fixture(scope="module")
def hidden(tmp_path_factory):
    yield from started(tmp_path_factory.mktemp("hidden"), Hidden)


@pytest.fixture
def in_reach(tmp_path):
    yield from started(tmp_path, parts.Node)


def faultline(*words):
    return subprocess.run([BIN / "faultline", *words], capture_output=True, text=True, timeout=120)


def can_i(address, *nodes, timeout="60s"):
    return faultline("can-i", "stop", *nodes, f"--cockroach.sql={address}", f"--timeout={timeout}")


def addresses(cluster):
    return [node.address for node in cluster.nodes]


def watch(directory, address):
    [port] = free_ports(1)
    argv = [
        str(BIN / "faultline-exporter"),
        f"--web.listen-address={HOST}:{port}",
        f"--cockroach.sql={address}",
    ]
    return Daemon("exporter", directory, argv, port).start()


def test_the_answers_are_right_whichever_way_leads_to_the_cluster(hidden):
    first, every = addresses(hidden)[:1], addresses(hidden)
    with (
        Way(first) as published,
        Way(every) as balancer,
        Way(first, delay=0.35) as far,
        Way(every, login=2.5) as slow_logins,
        ThreadPoolExecutor(8) as together,
    ):
        ways = [way.address for way in (published, balancer, far, slow_logins)]
        one = together.map(lambda way: until_it_can_tell(lambda: can_i(way, "n3")), ways)
        two = together.map(lambda way: until_it_can_tell(lambda: can_i(way, "n2", "n3")), ways[:2])
        for done in one:
            assert done.returncode == 0 and done.stdout.startswith("Yes"), done
        for done in two:
            assert done.returncode == 1 and done.stdout.startswith("No"), done


def test_what_was_not_read_in_time_is_unknown_and_never_ok(hidden):
    with Way(addresses(hidden), login=60) as silent:
        done = can_i(silent.address, "n3", timeout="1s")
        assert done.returncode == 3 and "--timeout" in done.stderr, done
        assert "unknown node" not in done.stderr
        done = faultline(
            "doctor", f"--cockroach.sql={silent.address}", "--timeout=1s", "--output=json"
        )
    assert done.returncode == 1, done
    assert "ok" not in [check["result"] for check in json.loads(done.stdout)["checks"]], done


def test_an_exporter_behind_a_load_balancer_finds_the_cluster_available(hidden, tmp_path):
    with Way(addresses(hidden)) as balancer:
        exporter = watch(tmp_path, balancer.address)
        try:
            state = picture.state_when(
                exporter,
                lambda s: (
                    s["verdict"]["state"] == "available"
                    and [n["process"]["state"] for n in s["nodes"]] == ["unreachable"] * 3
                ),
                60,
                "the balancer is not taken for a node",
            )
        finally:
            exporter.stop()
    assert "cannot connect to n1, n2 and n3 from here" in state["verdict"]["sentence"]


def test_the_probe_writes_through_haproxy_if_no_node_can_be_dialled(hidden, tmp_path):
    ports = [(node.sql_port, node.http_port) for node in hidden.nodes]
    with (
        haproxy(tmp_path, ports) as address,
        exporter_of(address, tmp_path, "--collector.probe") as exporter,
    ):
        state = picture.state_when(
            exporter,
            lambda s: (
                (s["ledger"]["acknowledged"] or 0) >= 4
                and all(source["ok"] for source in s["sources"])
                and s["judgement"]["headline"]["code"] == "all_well"
            ),
            90,
            "the probe writes, and all is well",
        )
    assert state["ledger"]["lost"] == 0


def test_a_killed_node_does_not_answer_through_the_load_balancer(in_reach, tmp_path):
    id_of = truth.node_ids(in_reach.nodes)

    def processes(state):
        return {node["node_id"]: node["process"]["state"] for node in state["nodes"]}

    with Way(addresses(in_reach)) as balancer:
        exporter = watch(tmp_path, balancer.address)
        try:
            wanted = dict.fromkeys(id_of.values(), "reachable")
            picture.state_when(exporter, lambda s: processes(s) == wanted, 30, "all answer")
            for number in (1, 2):
                in_reach.kill(number)
                wanted[id_of[number]] = "unreachable"
                picture.state_when(
                    exporter, lambda s: processes(s) == wanted, 30, "only the others answer"
                )
        finally:
            exporter.stop()

"""An exporter that was given one address follows nodes that move, and believes no stranger.

tests/unit/exporter/observe/nodes/directory_test.cpp has the rules."""

import contextlib
import shutil

import pytest

import picture
import truth
from cluster import Cluster, free_ports, until
from user import exporter_of


def start(cluster):
    first = cluster.start().node(1)
    until(lambda: set(map(len, truth.placement(first).values())) == {3}, 180, "three replicas")
    for node in cluster.nodes:
        [(node.id,)] = truth.ask(node, "SELECT crdb_internal.node_id()")


@pytest.fixture
def cluster(tmp_path):
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        start(cluster)
        yield cluster


@pytest.fixture
def exporter(cluster):
    with exporter_of(cluster.node(1).address, cluster.directory) as exporter:
        await_all(exporter, cluster)
        yield exporter


def await_all(exporter, cluster):
    wanted = {(node.id, node.address, node.http_address) for node in cluster.nodes}

    def are_found(state):
        return wanted == {
            (node["node_id"], node["sql_address"], node["http_address"])
            for node in state["nodes"]
            if node["up"] and node["process"]["ready"] and not node.get("sql_dial_address")
        }

    return picture.state_when(exporter, are_found, 120, f"it reaches {wanted}")


def test_nodes_are_followed_to_other_ports_and_may_swap_them(cluster, exporter):
    for number, ports in enumerate([["sql_port", "http_port"], ["sql_port"], ["http_port"]], 1):
        cluster.kill(number)
        for port in ports:
            setattr(cluster.node(number), port, *free_ports(1))
        cluster.restart(number)
        await_all(exporter, cluster)

    _, one, other = cluster.nodes
    cluster.kill(2)
    cluster.kill(3)
    one.sql_port, other.sql_port = other.sql_port, one.sql_port
    one.http_port, other.http_port = other.http_port, one.http_port
    cluster.restart(2)
    cluster.restart(3)
    await_all(exporter, cluster)


@pytest.mark.parametrize("led_to", [(1, 3, 3), (1, 3, 2)], ids=["taken", "swapped"])
def test_a_name_that_has_led_to_another_node_is_its_own_again_once_dns_says_so(tmp_path, led_to):
    """Containers that start in another order swap their IP addresses, and names follow later."""
    names = tmp_path / "names"

    def lead_names_to(hosts):
        lines = (f"db-{name} 127.0.0.{host}\n" for name, host in enumerate(hosts, 1))
        (tmp_path / "next").write_text("".join(lines))
        (tmp_path / "next").replace(names)

    with contextlib.closing(Cluster(tmp_path)) as cluster:
        port = cluster.node(1).sql_port
        for node in cluster.nodes:
            node.host, node.sql_port = f"127.0.0.{node.number}", port
            node.join = [cluster.node(1).address]
            node.more_flags = (f"--advertise-sql-addr=db-{node.number}:{port}",)
        start(cluster)
        lead_names_to(led_to)

        def is_misled(state):
            return any(node.get("sql_dial_address") == f"db-2:{port}" for node in state["nodes"])

        def are_found(state):
            nodes = state["nodes"]
            return all(
                node["process"]["ready"] and not node.get("sql_dial_address") for node in nodes
            )

        with exporter_of(f"db-2:{port}", tmp_path, f"--names.file={names}") as exporter:
            picture.state_when(exporter, is_misled, 60, "db-2 answers as the third node")
            lead_names_to((1, 2, 3))
            picture.state_when(exporter, are_found, 120, "each node is reached by its own name")


def test_a_node_of_another_cluster_does_not_answer_for_one_with_the_same_id(cluster, exporter):
    ours = await_all(exporter, cluster)["cluster"]["cluster_id"]
    first = cluster.node(1)
    with contextlib.closing(Cluster(cluster.directory / "other", nodes=1)) as other:
        other.start().kill(1)
        cluster.kill(1)
        picture.state_when(exporter, lambda s: not s["nodes"][0]["up"], 60, "n1 is down")
        other.node(1).sql_port, other.node(1).http_port = first.sql_port, first.http_port
        other.restart(1)

        def is_named(state):
            assert state["cluster"]["cluster_id"] == ours
            node = state["nodes"][0]
            reason = f"another cluster answers at {first.address}"
            return node["process"]["reason"] == reason and node["up"] is False

        picture.state_when(exporter, is_named, 120, "it names the cause")
    cluster.restart(1)
    await_all(exporter, cluster)


def test_a_cluster_that_is_made_anew_at_the_same_addresses_is_followed(cluster, exporter):
    old = await_all(exporter, cluster)["cluster"]["cluster_id"]
    cluster.close()
    for node in cluster.nodes:
        shutil.rmtree(node.store)
    start(cluster)
    picture.state_when(exporter, lambda s: s["cluster"]["cluster_id"] != old, 120, "it is followed")
    await_all(exporter, cluster)

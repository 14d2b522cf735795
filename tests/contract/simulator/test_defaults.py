"""What a server does unless it is told otherwise, and what the simulator does in a rehearsal."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import time

import psycopg2
import pytest

import truth
from cluster import BIN, HOST, Cluster, free_ports, is_simulated, until
from local.processes import Process, http_status
from server import older_than

simulated = pytest.mark.skipif(not is_simulated(), reason="it is about the simulator's own mode")


def ranges_of(node, table):
    return [
        one for [one] in truth.ask(node, f"SELECT range_id FROM [SHOW RANGES FROM TABLE {table}]")
    ]


def create_tables(node, *names):
    for name in names:
        truth.ask(node, f"CREATE TABLE defaultdb.{name} (k INT PRIMARY KEY)", 60)
        truth.ask(node, f"INSERT INTO defaultdb.{name} VALUES (1), (9)", 60)


@pytest.mark.skipif(older_than(23, 2) is not None, reason=f"{older_than(23, 2)}")
def test_tables_share_a_range_until_a_split_or_a_zone_parts_them(tmp_path):
    with contextlib.closing(Cluster(tmp_path, time_scale=4)) as cluster:
        node = cluster.start().node(1)
        names = [f"defaultdb.{name}" for name in "abcd"]
        create_tables(node, *"abcd")
        until(lambda: len(truth.replicas_of(node, names[0])[0]) == 3, 60, "it has three replicas")
        [[shared]] = {tuple(ranges_of(node, name)) for name in names}

        truth.ask(node, "ALTER TABLE defaultdb.a SPLIT AT VALUES (5)", 60)
        truth.ask(node, "ALTER TABLE defaultdb.c CONFIGURE ZONE USING num_replicas = 1", 60)

        until(lambda: len(truth.replicas_of(node, names[2])[0]) == 1, 60, "c has one replica")
        [first, second], b, c, d = (ranges_of(node, name) for name in names)
        assert first == shared and b == [second] and len({first, second, *c, *d}) == 4
        assert len(truth.replicas_of(node, names[3])[0]) == 3
        for name in names:
            assert truth.ask(cluster.node(3), f"SELECT k FROM {name}") == [(1,), (9,)]


@simulated
def test_an_old_release_gives_each_table_a_range(tmp_path):
    with contextlib.closing(Cluster(tmp_path, 1, profile="23.1")) as cluster:
        node = cluster.start().node(1)
        create_tables(node, "a", "b")
        assert ranges_of(node, "defaultdb.a") != ranges_of(node, "defaultdb.b")


def test_a_drain_waits_for_an_open_transaction_and_then_ends_it(tmp_path):
    with contextlib.closing(Cluster(tmp_path, 1)) as cluster:
        node = cluster.start().node(1)
        url = f"postgresql://root@{node.address}/defaultdb?sslmode=disable"
        with contextlib.closing(psycopg2.connect(url)) as session:
            session.cursor().execute("SELECT 1")
            began = time.monotonic()
            cluster.terminate(1)
            until(lambda: not cluster.running(1), 120, "the node has ended")
            assert time.monotonic() - began > 10, "server.shutdown.query_wait"
            with pytest.raises(psycopg2.OperationalError):
                session.commit()


@contextlib.contextmanager
def started(tmp_path, verb, *flags, **variables):
    """A node of the built simulator with its SQL address, once it is ready."""
    sql, http = free_ports(2)
    argv = [BIN / "crdbsim", verb, "--insecure", f"--store={tmp_path}/{sql}", *flags]
    argv += [f"--listen-addr={HOST}:{sql}", f"--http-addr={HOST}:{http}"]
    node = Process(f"node-{sql}", argv, tmp_path / f"{sql}.log", variables)
    node.address = f"{HOST}:{sql}"
    try:
        until(lambda: http_status(f"http://{HOST}:{http}/health?ready=1") == 200, 60, "it is ready")
        yield node
    finally:
        node.kill()


@simulated
def test_nodes_that_join_a_single_node_get_no_second_replica_until_the_zones_say_so(tmp_path):
    with contextlib.ExitStack() as nodes:
        fast = "--time-scale=10"
        first = nodes.enter_context(started(tmp_path, "start-single-node", fast))
        for _ in range(2):
            nodes.enter_context(started(tmp_path, "start", fast, f"--join={first.address}"))
        create_tables(first, "notes")
        truth.ask(first, "ALTER RANGE liveness CONFIGURE ZONE USING num_replicas = 3")

        def sizes():
            return sorted(len(voters) for voters in truth.placement(first).values())

        until(lambda: sizes() == [1] * 44 + [3], 60, "only the liveness range has three replicas")
        for zone in ("RANGE default", "RANGE meta", "RANGE system", "DATABASE system"):
            truth.ask(first, f"ALTER {zone} CONFIGURE ZONE USING num_replicas = 3")
        until(lambda: sizes() == [3] * 45, 120, "every range has three replicas")


@simulated
def test_in_a_rehearsal_the_simulator_hides_its_name_and_refuses_its_extras(tmp_path):
    def run(*words, **variables):
        command = [BIN / "crdbsim", *words]
        return subprocess.run(command, env=variables, capture_output=True, text=True, timeout=60)

    assert "v25.4.1-crdbsim" in run("version").stdout
    assert "v22.2.19\n" in run("version", CRDBSIM_AS_REAL="1", CRDBSIM_PROFILE="22.2").stdout
    for words in (["start", "--insecure", "--time-scale=2"], ["fleet"]):
        assert run(*words, CRDBSIM_AS_REAL="1").returncode == 2

    with started(tmp_path, "start-single-node", CRDBSIM_AS_REAL="1") as node:
        [[version]] = truth.ask(node, "SELECT version()")
        assert "v25.4.1" in version and "sim" not in version
        with pytest.raises(psycopg2.Error, match="unknown cluster setting"):
            truth.ask(node, "SET CLUSTER SETTING crdbsim.replica_scanner.enabled = false")
        host, port = node.address.split(":")
        with socket.create_connection((host, int(port)), 30) as control:
            order = {"verb": "hold", "fault": "f", "pid": node.pid, "lasts_ms": 9, "lease_ms": 9}
            control.sendall(f"FLSIMC1\n{json.dumps(order)}\n".encode())
            assert json.loads(control.makefile().readline())["ok"] is False

        os.kill(node.pid, signal.SIGSTOP)
        time.sleep(21)
        os.kill(node.pid, signal.SIGCONT)
        assert node.wait(60), "it takes the pause for a stalled disk"

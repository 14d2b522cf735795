"""The faults of clients, with a real PostgreSQL server in a container, and real drivers."""

import contextlib
import os
import pathlib
import select
import signal
import socket
import struct
import subprocess
import sys
import time

import psycopg2
import pytest

import netns
from bench import docker
from support import postgres_container
from support.cluster import free_ports, until
from support.retransmission import await_long_pause
from test_network_faults import NetBench, helper  # noqa: F401

HERE = pathlib.Path(__file__).parent / "drivers"
JARS = ":".join(f"/usr/share/java/{name}.jar" for name in ("postgresql", "HikariCP", "slf4j-api"))
DRIVERS = [
    pytest.param([sys.executable, HERE / "pay.py"], id="psycopg"),
    pytest.param(["node", HERE / "pay.mjs"], id="node-postgres", marks=pytest.mark.soak),
    pytest.param(["java", "-cp", JARS, HERE / "Pay.java"], id="JDBC", marks=pytest.mark.soak),
]
OWN_TRAFFIC_CLASS = 0x1C
STARTUP = b"\0\3\0\0user\0root\0database\0postgres\0\0"


class Shop:
    """PostgreSQL with a published port, a second target, and chaosd."""

    def __init__(self, bench):
        self.bench, [port] = bench, free_ports(1)
        self.peer = bench.node("peer")
        flags = ["--network", bench.network, f"-p=127.0.0.1:{port}:5432", *postgres_container.FLAGS]
        self.name = bench.container("postgres", *flags, command=postgres_container.COMMAND)
        self.ways = {
            "direct": (netns.address_of(self.name), 5432),
            "published": ("127.0.0.1", port),
        }
        until(self.is_up, 120, "PostgreSQL has started")
        self.own = self.connect(application_name="faultline-exporter")
        with socket.socket(fileno=os.dup(self.own.fileno())) as same:
            same.setsockopt(socket.IPPROTO_IP, socket.IP_TOS, OWN_TRAFFIC_CLASS)
        self.ask("CREATE TABLE payments (paid INT8)")
        self.before = netns.fingerprint(self.name)
        bench.start_chaosd()

    def url(self, way="direct"):
        return "postgresql://{}:{}/postgres?user=root".format(*self.ways[way])

    def connect(self, way="direct", **settings):
        link = psycopg2.connect(self.url(way), **settings)
        link.autocommit = True
        return link

    def is_up(self):
        with contextlib.suppress(psycopg2.Error), contextlib.closing(self.connect()):
            return True
        return False

    def ask(self, statement):
        """Uses one connection like Faultline's own for all tests, so no fault may touch it."""
        cursor = self.own.cursor()
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None

    def inject(self, kind, **more):
        fault = self.bench.inject(kind, self.name, 600, **more)
        self.bench.await_fault(fault, "active")
        return fault

    def end(self, fault):
        self.bench.call(f"/faults/{fault}", method="DELETE")
        ended = self.bench.await_fault(fault, "reverted")
        assert netns.fingerprint(self.name) == self.before and "degraded" not in ended
        return ended["hits"]

    def activity(self):
        """Says where each session comes from and what it does. The relay has the node's address."""
        row = "concat_ws(' ', client_addr, state, wait_event, now() - state_change)"
        return self.ask(f"SELECT string_agg({row}, '; ') FROM pg_stat_activity")

    def sessions(self):
        return self.ask("SELECT count(*) FROM pg_stat_activity WHERE client_port > 0") - 1


@pytest.fixture(scope="module")
def shared(tmp_path_factory, engine, helper):  # noqa: F811
    bench = NetBench(tmp_path_factory.mktemp("clients"), engine, helper)
    try:
        yield Shop(bench)
    finally:
        bench.close()


@pytest.fixture
def shop(shared):
    shared.bench.call("/heal", method="POST")
    until(lambda: not shared.bench.call("/faults?state=open").json["faults"], 60, "all is healed")
    others = "client_port > 0 AND pid <> pg_backend_pid()"
    shared.ask(f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE {others}")
    until(lambda: shared.sessions() == 0, 60, "earlier sessions have ended")
    shared.ask("DELETE FROM payments")
    return shared


def works(link):
    with contextlib.suppress(psycopg2.Error):
        link.cursor().execute("SELECT 1")
        return True
    return False


@contextlib.contextmanager
def session_of_peer(shop):
    """A session from another target, which stands for a node. It must outlive the block."""
    with netns.inside(shop.peer):
        link = shop.connect()
    yield
    assert works(link)
    link.close()


@contextlib.contextmanager
def paying(shop, driver, way, folder):
    """Runs a client until the end of the block. Gives a function that returns its errors."""
    if driver[0] == "node":
        subprocess.run(["npm", "install", f"--prefix={folder}", "pg@8.16.3"], check=True)
    log = folder / "errors"
    with log.open("w") as errors:
        client = subprocess.Popen(
            [*driver, shop.url(way), folder / "stop"],
            stdout=errors,
            env={**os.environ, "NODE_PATH": str(folder / "node_modules")},
        )
    try:
        await_payments(shop)
        yield lambda: log.read_text().split()
        (folder / "stop").touch()
        assert client.wait(120) == 0
    finally:
        client.kill()


def await_payments(shop):
    count = "SELECT count(*) FROM payments"
    wanted = shop.ask(count) + 200
    until(lambda: shop.ask(count) >= wanted, 120, "payments go on")


@pytest.mark.parametrize("driver", DRIVERS)
@pytest.mark.parametrize(("way", "reply"), [("direct", "close"), ("published", "error")])
def test_each_ambiguous_commit_is_a_duplicate_row(shop, driver, way, reply, tmp_path):
    with session_of_peer(shop), paying(shop, driver, way, tmp_path) as errors:
        fault = shop.inject("client.ambiguous", percent=10, reply=reply)
        try:
            until(lambda: len(errors()) > 120, 120, "the client has met the fault")
        except AssertionError:
            print(f"{len(errors())} errors", shop.bench.fault(fault), shop.activity(), sep="\n")
            raise
        hits = shop.end(fault)
        await_payments(shop)
    assert shop.ask("SELECT count(*) - count(DISTINCT paid) FROM payments") == hits["commits"] > 50
    assert errors().count("40003") == (hits["commits"] if reply == "error" else 0)
    ways = "SELECT count(DISTINCT paid % 4) FROM (SELECT paid FROM payments GROUP BY 1"
    assert shop.ask(f"{ways} HAVING count(*) > 1) AS twice") == 4


def test_a_connection_that_bypasses_the_relay_is_counted_and_reset(shop):
    """An earlier rule translates the port to itself, so the redirect never sees the connection."""
    fault = shop.inject("client.ambiguous", percent=100)
    chain = "type nat hook prerouting priority -190; tcp dport 5432 redirect to :5432;"
    with netns.inside(shop.name):
        subprocess.run(["nft", f"table ip past {{ chain first {{ {chain} }}; }}"], check=True)
    try:
        direct = shop.connect()
    finally:
        with netns.inside(shop.name):
            subprocess.run(["nft", "delete table ip past"], check=True)
    relayed = shop.connect()
    until(lambda: not works(direct), 60, "the connection is reset")
    assert works(relayed) and shop.end(fault)["bypassed"] == 1


@pytest.mark.parametrize("driver", DRIVERS)
@pytest.mark.parametrize("kind", ["client.reset", "client.silence"])
def test_a_driver_with_timeouts_goes_on_with_new_connections(shop, driver, kind, tmp_path):
    with paying(shop, driver, "direct", tmp_path) as errors:
        fault = shop.inject(kind)
        until(errors, 120, "the client has met the fault")
        await_payments(shop)
        assert shop.end(fault)["connections"] > 0


@pytest.mark.parametrize("way", ["direct", "published"])
def test_a_reset_reaches_idle_and_waiting_clients_and_their_server(shop, way):
    idle, waiting = shop.connect(way), shop.connect(way)
    idle.cursor().execute("BEGIN; INSERT INTO payments VALUES (1)")
    with socket.socket(fileno=os.dup(waiting.fileno())) as same, session_of_peer(shop):
        statement = b"SET client_connection_check_interval = 100\0", b"SELECT pg_sleep(600)\0"
        waiting.cursor().execute(statement[0][:-1])
        same.sendall(b"Q" + struct.pack(">I", len(statement[1]) + 4) + statement[1])
        fault = shop.inject("client.reset")
        for link in (idle, waiting):
            assert select.select([link], [], [], 60)[0] and not works(link)
        until(lambda: shop.sessions() == 1, 60, "the server has ended both sessions")
        with contextlib.closing(shop.connect(way)) as new:
            assert shop.end(fault)["connections"] == 2 and works(new)
    assert shop.ask("SELECT count(*) FROM payments") == 0


def test_resets_at_an_interval_reach_new_connections(shop):
    fault = shop.inject("client.reset", every_s=1)
    for _ in range(3):
        link = until(lambda: shop.is_up() and shop.connect(), 60, "a new connection works")
        assert select.select([link], [], [], 60)[0] and not works(link)
    assert shop.end(fault)["connections"] >= 3


@pytest.mark.parametrize("way", ["direct", "published"])
def test_a_silent_connection_is_not_closed_and_goes_on_afterwards(shop, way):
    with socket.create_connection(shop.ways[way], 60) as link, session_of_peer(shop):
        link.sendall(struct.pack(">I", len(STARTUP) + 4) + STARTUP)
        while not link.recv(4096).endswith(b"Z\0\0\0\5I"):
            pass
        fault = shop.inject("client.silence")
        link.sendall(b"Q\0\0\0\5\0")
        with contextlib.closing(shop.connect(way)) as new:
            assert works(new)
        time.sleep(1)
        assert not select.select([link], [], [], 0)[0]
        assert shop.end(fault) == {"connections": 1, "commits": 0, "applications": ["(unnamed)"]}
        assert link.recv(1) == b"I"


def send_query(link, statement):
    """Returns the socket of the session, from which the answer can be read."""
    same = socket.socket(fileno=os.dup(link.fileno()))
    same.settimeout(60)
    same.sendall(b"Q" + struct.pack(">I", len(statement) + 5) + statement.encode() + b"\0")
    return same


def test_queries_that_hung_need_not_wait_for_a_retransmission(shop):
    shop.ask("SELECT pg_advisory_lock(1)")
    links = [shop.connect(way) for way in ("direct", "published") * 3]
    waits = "SELECT pg_advisory_xact_lock_shared(1), repeat('x', 100000)"
    hanging = [send_query(link, waits) for link in links[:2]]
    until(lambda: shop.activity().count("advisory") == 2, 60, "two queries have arrived")
    impatient = shop.connect(tcp_user_timeout=500)
    fault = shop.inject("client.silence")
    shop.ask("SELECT pg_advisory_unlock(1)")
    pays = "INSERT INTO payments VALUES (1)"
    hanging += [send_query(link, pays) for link in links[2:4]]
    hanging += [send_query(link, pays + " " * 30_000) for link in links[4:]]
    with pytest.raises(psycopg2.OperationalError):
        impatient.cursor().execute(pays)
    due = await_long_pause(hanging[2])
    assert not select.select(hanging, [], [], 0)[0]
    assert shop.ask("SELECT count(*) FROM payments") == 0
    shop.end(fault)
    for link in hanging:
        answer = b""
        while not answer.endswith(b"Z\0\0\0\5I"):
            answer += link.recv(65536) or pytest.fail("the connection was closed")
    assert time.monotonic() < due
    until(lambda: shop.sessions() == 6, 60, "the server has ended the abandoned session")
    assert shop.ask("SELECT count(*) FROM payments") == 4


@pytest.mark.parametrize("victim", ["chaosd", "helper"])
@pytest.mark.parametrize("kind", ["client.ambiguous", "client.reset", "client.silence"])
def test_a_fault_of_clients_ends_when_what_holds_it_dies(shop, kind, victim):
    more = {"client.ambiguous": {"percent": 100}, "client.reset": {"every_s": 1}}.get(kind, {})
    earlier = shop.connect(tcp_user_timeout=500)
    fault = shop.bench.inject(kind, shop.name, 15 if victim == "chaosd" else 600, **more)
    shop.bench.await_fault(fault, "active")
    assert not works(earlier)
    if kind == "client.ambiguous":
        with pytest.raises(psycopg2.OperationalError):
            shop.connect().cursor().execute("INSERT INTO payments VALUES (1)")
        assert shop.ask("SELECT count(*) FROM payments") == 1
    if victim == "chaosd":
        os.kill(shop.bench.chaosd.process.pid, signal.SIGKILL)
    else:
        docker("kill", shop.bench.holder())
    until(lambda: netns.fingerprint(shop.name) == shop.before, 60, "its rules are gone", every=0.5)
    shop.connect().cursor().execute("INSERT INTO payments VALUES (1)")
    if victim == "chaosd":
        shop.bench.chaosd.kill()
        shop.bench.start_chaosd()
    else:
        assert "may have hit more" in shop.bench.await_fault(fault, "reverted")["degraded"]


def test_our_own_connections_do_not_count_where_a_proxy_removes_their_mark(shop):
    ours = {"way": "published", "application_name": "faultline-exporter"}
    for clients, counted in (([ours], 0), ([ours, {**ours, "application_name": "a shop"}], 1)):
        before = [shop.connect(**one) for one in clients]
        fault = shop.inject("client.reset")
        assert not any(map(works, before))
        for one in clients:
            shop.connect(**one).close()
        hits = shop.end(fault)
        assert (hits["connections"], hits["unread"]) == (counted, 1)
        assert hits.get("applications", []) == ["a shop"] * counted


def test_a_parameter_of_the_proxy_is_refused(shop):
    order = {"kind": "client.ambiguous", "target": shop.name, "duration_s": 9, "percent": 5}
    refused = shop.bench.call("/faults", method="POST", json_body={**order, "count": 1})
    assert refused.status == 422 and "`faultline proxy`" in refused.text


def test_with_optional_tls_plain_commits_are_hit_and_the_others_are_reported(shop):
    files = "-keyout /tmp/data/server.key -out /tmp/data/server.crt"
    docker(
        "exec",
        shop.name,
        *f"openssl req -config /dev/null -x509 -nodes -subj /CN=db {files}".split(),
    )
    shop.ask("ALTER SYSTEM SET ssl = on")
    shop.ask("SELECT pg_reload_conf()")
    until(lambda: shop.ask("SHOW ssl") == "on", 60, "the server offers TLS")
    fault = shop.inject("client.ambiguous", percent=100)
    shop.connect(sslmode="require").cursor().execute("INSERT INTO payments VALUES (1)")
    with pytest.raises(psycopg2.OperationalError):
        shop.connect(sslmode="disable", application_name="shop").cursor().execute(
            "DELETE FROM payments"
        )
    assert shop.end(fault) == {
        "connections": 1,
        "commits": 1,
        "unread": 1,
        "applications": ["shop"],
    }
    link = shop.connect(sslmode="require")
    assert shop.end(shop.inject("client.reset"))["connections"] == 1 and not works(link)

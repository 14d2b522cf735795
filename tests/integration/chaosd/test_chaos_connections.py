"""Hostile clients of chaosd: more connections than it accepts, and requests hidden in the body of another."""

import pathlib
import resource
import shutil
import socket
import threading

import pytest

import wire
from cluster import OPERATOR, Sleeper, await_fault, chaosd, free_ports, until
from local.processes import Process, http_status, port_is_free
from test_chaos_faults import BROKEN

ROOT = pathlib.Path(__file__).resolve().parents[3]
FLOOD = 1_100


class Flood:
    """Idle connections. Each that chaosd closes is opened again."""

    def __init__(self, port):
        self.port = port

    def open(self):
        connection = socket.socket()
        connection.setblocking(False)
        connection.connect_ex(("127.0.0.1", self.port))
        return connection

    def is_open(self, connection):
        try:
            connection.recv(1)
        except BlockingIOError:
            return True
        except OSError:
            pass
        return False

    def hold(self):
        while not self.ended.wait(0.3):
            for number, connection in enumerate(self.connections):
                if not self.is_open(connection):
                    connection.close()
                    self.connections[number] = self.open()

    def __enter__(self):
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, min(hard, 4 * FLOOD)), hard))
        self.ended = threading.Event()
        self.connections = [self.open() for _ in range(FLOOD)]
        self.holder = threading.Thread(target=self.hold)
        self.holder.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.holder.join()
        for connection in self.connections:
            connection.close()


@pytest.mark.parametrize("hard", [1024, 2048])
def test_every_fault_is_undone_while_more_connections_are_held_than_files_may_be_open(tmp_path, hard):
    sleepers = [Sleeper(tmp_path, number) for number in range(len(BROKEN) + 1)]
    for sleeper in sleepers:
        sleeper.start()
    daemon = chaosd(tmp_path, sleepers)
    daemon.argv = ["prlimit", f"--nofile=1024:{hard}", *daemon.argv]
    try:
        daemon.start(ready="/-/ready")
        api = wire.Chaos(daemon.url, OPERATOR)
        faults = {kind: api.inject(kind, sleeper.name, 6) for kind, sleeper in zip(BROKEN, sleepers)}
        pid = sleepers[-1].pid
        faults["restart"] = api.inject("restart", sleepers[-1].name, 6)
        for (kind, state), sleeper in zip(BROKEN.items(), sleepers):
            until(lambda: sleeper.state() == state, 20, f"{kind} acts")
        with Flood(daemon.port):
            until(lambda: "too many connections" in daemon.log.read_text(), 20, "some are refused")
            for sleeper in sleepers:
                until(lambda: sleeper.state() == "running", 20, f"{sleeper.name} is running again")
        until(lambda: http_status(daemon.url + "/-/healthy") == 200, 20, "chaosd answers again")
        assert sleepers[-1].pid != pid
        for kind, fault in faults.items():
            await_fault(api.fault, fault["id"], "reverted", 10)
        assert [sleeper.state() for sleeper in sleepers] == ["running"] * len(sleepers)
        assert wire.metrics(daemon).value("faultline_chaosd_http_refused_connections_total") > 0
        log = daemon.log.read_text()
        assert log.count("too many connections") <= 1 + log.count("accepting connections again"), "not once for each connection"
    finally:
        daemon.kill()
        for sleeper in sleepers:
            sleeper.close()


READ = 4096  # What Pistache reads at a time.
HIDDEN = b"POST /api/chaos/node/stop?name=sleeper-1&duration_s=60 HTTP/1.1\r\nHost: localhost\r\nX-Tail: "


class Site:
    """Caddy in front of chaosd, with the operator's token. It uses connections again: chaosd must be safe by itself."""

    def __init__(self, directory, chaosd_address):
        [self.port] = free_ports(1)
        config = directory / "Caddyfile"
        config.write_text((ROOT / "Caddyfile").read_text().replace("keepalive off", ""))
        self.process = Process("caddy", [shutil.which("caddy"), "run", "--config", config, "--adapter", "caddyfile"],
                               directory / "caddy.log", env={
            "FAULTLINE_SITE_ADDRESS": f"http://127.0.0.1:{self.port}", "FAULTLINE_CHAOSD": chaosd_address,
            "FAULTLINE_CHAOS_TOKEN": OPERATOR, "FAULTLINE_OPEN": "true", "XDG_DATA_HOME": str(directory), "XDG_CONFIG_HOME": str(directory)})
        until(lambda: not port_is_free(self.port), 20, "Caddy listens")

    def attack(self, path_size, header, body):
        """As a page of another site can have a browser send it."""
        with socket.create_connection(("127.0.0.1", self.port), timeout=5) as connection:
            connection.sendall(f"POST /api/chaos/v1/{'x' * path_size} HTTP/1.1\r\nHost: 127.0.0.1:{self.port}\r\n"
                               f"Origin: http://evil.example\r\nUser-Agent: Mozilla/5.0\r\nContent-Type: text/plain\r\n"
                               f"{header}Content-Length: {len(body):05}\r\n\r\n".encode() + body)
            return connection.recv(READ)


def head_size(site, chaosd_port, header, body_size):
    """Of what Caddy sends to chaosd for a path without a last segment."""
    with socket.create_server(("127.0.0.1", chaosd_port)) as server:
        attacker = threading.Thread(target=site.attack, args=(0, header, b"x" * body_size))
        attacker.start()
        connection, _ = server.accept()
        with connection:
            received = b""
            while b"\r\n\r\n" not in received:
                received += connection.recv(READ)
            connection.sendall(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        attacker.join()
    return received.index(b"\r\n\r\n") + 4


@pytest.mark.skipif(not shutil.which("caddy"), reason="caddy is not installed")
@pytest.mark.parametrize("header, path_size, offset", [("", 21_000, 21 * READ), ("Accept: x\r\n", 0, READ)])
def test_a_request_hidden_in_the_body_of_another_stops_no_node(tmp_path, header, path_size, offset):
    sleeper = Sleeper(tmp_path, 1)
    sleeper.start()
    daemon = chaosd(tmp_path, [sleeper])
    site = Site(tmp_path, daemon.address)
    try:
        head = path_size + head_size(site, daemon.port, header, offset - path_size - 500)
        daemon.start(ready="/-/ready")
        for _ in range(20):
            site.attack(path_size, header, b"x" * (offset - head) + HIDDEN)
            # The page of this site asks for something, maybe on the same connection to chaosd.
            answer = wire.call(f"http://127.0.0.1:{site.port}/api/chaos/v1/faults?state=all", headers={"X-Faultline": "page"})
            assert answer.status == 200 and answer.json["faults"] == []
        assert wire.Chaos(daemon.url, OPERATOR).faults("all") == [] and sleeper.state() == "running"
    finally:
        site.process.stop()
        daemon.kill()
        sleeper.close()

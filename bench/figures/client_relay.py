"""Compares what pgbench costs through our relay and proxy, a bare relay and Toxiproxy."""

import contextlib
import dataclasses
import functools
import itertools
import os
import pathlib
import shutil
import subprocess
import tempfile
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

import wire
from cluster import until
from network import Network
from postgres import Proxy
from postgres_container import BINARIES

from .figure import Figure
from .pgbench_turns import Usage, Way, take_turns
from .system import rss_mb

TOXIPROXY = "github.com/Shopify/toxiproxy/v2/cmd/server@v2.13.0"
# Each has pgbench's flags, and the number of statements in a transaction.
WORKLOADS: list[tuple[str, list[str], int]] = [("TPC-B", [], 7), ("SELECT only", ["-S"], 1)]
PORTS = itertools.count(6000)


@dataclasses.dataclass
class Server:
    """A PostgreSQL in a network namespace, which it shares with one relay at a time."""

    host: str
    pid: int
    network: Callable[[], contextlib.AbstractContextManager[object]]

    @property
    def url(self) -> str:
        return f"postgresql://root@{self.host}:5432/postgres?sslmode=disable"


@contextlib.contextmanager
def running(command: list[str], **how: Any) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, **how) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def running_server(network: Network, number: int) -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        shutil.chown(folder, "nobody")
        how: dict[str, Any] = {"user": "nobody", "cwd": folder, "stderr": subprocess.DEVNULL}
        subprocess.check_output([f"{BINARIES}/initdb", "-N", "-Atrust", "-Uroot", "-Ddata"], **how)
        pathlib.Path(folder, "data/pg_hba.conf").write_text("host all all all trust\n")
        # Work in the background would count for whichever relay is in front at that time.
        command = [f"{BINARIES}/postgres", "-Ddata", "-h*", f"-k{folder}", "-F"]
        command += ["--autovacuum=off", "--checkpoint-timeout=1h"]
        inside = functools.partial(network.inside, number)
        with inside():
            process = stack.enter_context(running(command, **how))
        server = Server(network.hosts[number - 1], process.pid, inside)
        fill = [f"{BINARIES}/pgbench", "-i", "-s8", server.url]
        until(lambda: subprocess.call(fill, stderr=subprocess.DEVNULL) == 0, 120, "it has tables")
        yield server


@contextlib.contextmanager
def on_one_core() -> Iterator[None]:
    """On several cores, the cost of a wake-up depends on where the machine's other load runs."""
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(cores)})
    try:
        yield
    finally:
        os.sched_setaffinity(0, cores)


def listens(host: str, port: int) -> bool:
    return bool(subprocess.check_output(["ss", "-Htl", "src", f"{host}:{port}"]))


# Each of the next four starts a relay, and yields its port and its pid. They are called in the
# namespace of the server.


@contextlib.contextmanager
def bare_relay(build: pathlib.Path, server: Server) -> Iterator[tuple[int, int]]:
    port = next(PORTS)
    with running([str(build / "toxiproxy/bare"), server.host, str(port), "5432"]) as process:
        until(lambda: listens(server.host, port), 60, "the bare relay listens")
        yield port, process.pid


@contextlib.contextmanager
def toxiproxy(build: pathlib.Path, server: Server) -> Iterator[tuple[int, int]]:
    host, port = server.host, next(PORTS)
    command = [str(build / "toxiproxy/server"), f"-host={host}"]
    with running(command, stdout=subprocess.DEVNULL) as process:
        until(lambda: listens(host, 8474), 60, "Toxiproxy listens")
        route = {"name": "sql", "listen": f"{host}:{port}", "upstream": f"{host}:5432"}
        answer = wire.call(f"http://{host}:8474/proxies", method="POST", json_body=route)
        assert answer.status == 201
        yield port, process.pid


@contextlib.contextmanager
def our_relay(build: pathlib.Path, _: Server) -> Iterator[tuple[int, int]]:
    limits = ["--fault=bench", "--deadline-ms=600000", "--lease-ms=600000"]
    command = [str(build / "bin/faultline-nethold"), "hold", *limits, "--rules=effect=ambiguous"]
    with running(command, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None and process.stdout.readline().startswith(b"held ")
        yield 5432, process.pid


@contextlib.contextmanager
def our_proxy(build: pathlib.Path, server: Server) -> Iterator[tuple[int, int]]:
    with Proxy(server.url, build / "bin/faultline") as proxy:
        proxy.arm(percent=0)
        yield urllib.parse.urlsplit(proxy.url).port or 0, proxy.process.pid


def figures_of(what: str, used: dict[str, Usage], statements: int) -> Iterator[Figure]:
    """On a busy core, the rate of transactions is inverse to the CPU time of each."""
    cost = {name: one.cpu_seconds / one.statements for name, one in used.items()}
    note = "; ".join(
        f"{name} {1e6 * statements * cost[name]:.0f} µs"
        f" ({1e6 * statements * one.relay_cpu_seconds / one.statements:.0f} in the relay)"
        f" at {one.statements / statements / one.seconds:,.0f} a second"
        for name, one in used.items()
        if name != "control"
    )
    ratio = (cost["bare"] + cost["control"]) / 2 / cost["ours"]
    yield Figure(what, ratio, "× the bare relay", note=note, at_least=0.97)
    yield Figure("two bare relays differ by", abs(cost["control"] / cost["bare"] - 1), "", 0.03)


def compare(build: pathlib.Path, servers: list[Server], ours: str, turns: int) -> Iterator[Figure]:
    """A second bare relay shows the noise. No two servers are equally fast, so each relay gets each."""
    is_proxy = ours == "the proxy"  # It listens on loopback, so all clients are in its namespace.
    relays = {"ours": our_proxy if is_proxy else our_relay, "Toxiproxy": toxiproxy}
    relays |= {"bare": bare_relay, "control": bare_relay}

    def open_way(name: str, server: Server, stack: contextlib.ExitStack) -> Way:
        with server.network():
            port, pid = stack.enter_context(relays[name](build, server))
        host = "127.0.0.1" if is_proxy and name == "ours" else server.host
        network = server.network if is_proxy else contextlib.nullcontext
        return Way(host, port, pid, server.pid, network)

    for workload, flags, statements in WORKLOADS:
        used = {name: Usage() for name in relays}
        for first in range(len(servers)):
            with contextlib.ExitStack() as stack:
                pairs = zip(relays, servers[first:] + servers[:first], strict=True)
                ways = [open_way(name, server, stack) for name, server in pairs]
                for name, usage in zip(relays, take_turns(ways, flags, turns), strict=True):
                    used[name].add(usage)
                resident = [rss_mb(way.relay_pid) for way in ways]
        yield from figures_of(f"pgbench {workload} through {ours}", used, statements)
    yield Figure(f"{ours}: RSS", resident[0], "MB", 30, f"Toxiproxy {resident[1]:.1f} MB")


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    tools = build / "toxiproxy"
    subprocess.run(
        ["go", "install", TOXIPROXY], env={**os.environ, "GOBIN": str(tools)}, check=True
    )
    source = pathlib.Path(__file__).with_name("bare_relay.c")
    subprocess.run(["cc", "-O2", "-o", tools / "bare", source], check=True)
    with contextlib.closing(Network(4)) as network, contextlib.ExitStack() as stack, on_one_core():
        servers = [stack.enter_context(running_server(network, one)) for one in range(1, 5)]
        for ours in ("the relay", "the proxy"):
            yield from compare(build, servers, ours, turns=4 if quick else 48)

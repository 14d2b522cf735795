"""Compares pgbench's rate through our relay and proxy with a bare relay's and Toxiproxy's."""

import os
import pathlib
import re
import shutil
import statistics
import subprocess
import tempfile
import time
import urllib.parse
from collections.abc import Callable, Iterator

import wire
from cluster import until
from network import Network
from postgres import Proxy
from postgres_container import BINARIES

from .figure import Figure
from .system import rss_mb

TOXIPROXY = "github.com/Shopify/toxiproxy/v2/cmd/server@v2.13.0"
PROXIED, COPIED = 5433, 5434
WORKLOADS: list[tuple[str, list[str]]] = [("TPC-B", []), ("SELECT only", ["-S"])]


def rate(host: str, port: int, seconds: int, flags: list[str]) -> float:
    command = [
        f"{BINARIES}/pgbench",
        f"-h{host}",
        f"-p{port}",
        "-Uroot",
        "-n",
        "-c8",
        f"-T{seconds}",
    ]
    said = subprocess.run(
        # The server has no TLS, so Toxiproxy's clients use none either.
        [*command, *flags, "dbname=postgres sslmode=disable"],
        capture_output=True,
        text=True,
        check=True,
    )
    return float(re.findall(r"tps = ([\d.]+)", said.stdout)[-1])


def against_floor(what: str, turns: list[dict[str, float]]) -> Figure:
    """Each turn has the rate of each way."""
    ratio = statistics.median(turn["ours"] / turn["bare"] for turn in turns)
    middle = {way: statistics.median(turn[way] for turn in turns) for way in turns[0]}
    note = ", ".join(f"{way} {one:,.0f}" for way, one in middle.items()) + " a second"
    return Figure(what, ratio, "× the bare relay", note=note, at_least=0.97)


def rates_of_peers(host: str, seconds: int, flags: list[str]) -> dict[str, float]:
    ports = {"Toxiproxy": PROXIED, "bare": COPIED}
    return {way: rate(host, port, seconds, flags) for way, port in ports.items()}


def start_postgres(folder: pathlib.Path) -> subprocess.Popen[bytes]:
    shutil.chown(folder, "nobody")
    data = folder / "data"
    initdb = [f"{BINARIES}/initdb", "--no-sync", "-Atrust", "-Uroot", f"-D{data}"]
    subprocess.run(initdb, user="nobody", cwd=folder, check=True, capture_output=True)
    (data / "pg_hba.conf").write_text("host all all all trust\n")
    server = [f"{BINARIES}/postgres", f"-D{data}", "-h*", f"-k{folder}", "-F"]
    return subprocess.Popen(server, user="nobody", cwd=folder, stderr=subprocess.DEVNULL)


def start_relay(build: pathlib.Path) -> subprocess.Popen[bytes]:
    limits = ["--fault=bench", "--deadline-ms=600000", "--lease-ms=600000"]
    command = [str(build / "bin/faultline-nethold"), "hold", *limits, "--rules=effect=ambiguous"]
    relay = subprocess.Popen(command, stdout=subprocess.PIPE)
    assert relay.stdout is not None and relay.stdout.readline().startswith(b"held ")
    return relay


def milliseconds_of(act: Callable[[], object]) -> float:
    began = time.monotonic()
    act()
    return (time.monotonic() - began) * 1000


def measure_switching(proxy: Proxy, host: str) -> Figure:
    toxics = f"http://{host}:8474/proxies/sql/toxics"

    def toxic() -> None:
        order = {"name": "cut", "type": "limit_data"}
        assert wire.call(toxics, method="POST", json_body=order).status == 200
        assert wire.call(f"{toxics}/cut", method="DELETE").status == 204

    def fault() -> None:
        proxy.arm(count=1)
        proxy.disarm()

    turns = [(milliseconds_of(fault), milliseconds_of(toxic)) for _ in range(200)]
    ours, theirs = map(statistics.median, zip(*turns, strict=True))
    return Figure(
        "the proxy: a fault on and off",
        ours / theirs,
        "× Toxiproxy",
        1,
        f"{ours:.2f} and {theirs:.2f} ms",
    )


def measure_sweep(build: pathlib.Path, url: str) -> Figure:
    """The command makes ten commits, each on a new connection, so every try does all the work."""
    write = f'{BINARIES}/psql -qc "INSERT INTO pgbench_history DEFAULT VALUES" "$DATABASE_URL"'
    # Two runs without faults, five tries for each of the first two commits, and one that recurs.
    command, runs = ["sh", "-c", f"{write};" * 10 + "true"], 13
    variables = {**os.environ, "DATABASE_URL": url}

    def time_of(words: list[str]) -> float:
        return milliseconds_of(
            lambda: subprocess.run(words, env=variables, check=True, capture_output=True)
        )

    alone = sum(time_of(command) for _ in range(runs))
    sweep = [
        str(build / "bin/faultline"),
        "proxy",
        "--each-commit",
        "--before=true",
        "--check=true",
        "--",
    ]
    added = (time_of([*sweep, *command]) - alone) / runs
    return Figure(
        "a sweep adds to each try", added, "ms", 50, f"the command takes {alone / runs:.0f} ms"
    )


def measure_proxy(build: pathlib.Path, host: str, rounds: int, seconds: int) -> Iterator[Figure]:
    """Runs in the server's namespace, as the proxy listens only on loopback."""
    url = f"postgresql://root@{host}:5432/postgres?sslmode=disable"
    with Proxy(url, build / "bin/faultline") as proxy:
        proxy.arm(percent=0)
        port = urllib.parse.urlsplit(proxy.url).port or 0
        for name, flags in WORKLOADS:
            turns = [
                rates_of_peers(host, seconds, flags)
                | {"ours": rate("127.0.0.1", port, seconds, flags)}
                for _ in range(rounds)
            ]
            yield against_floor(f"pgbench {name} through the proxy", turns)
        yield Figure("the proxy: RSS", rss_mb(proxy.process.pid), "MB", 30)
        yield measure_switching(proxy, host)
    yield measure_sweep(build, url)


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    """The server and all relays share a network namespace. The ways take turns."""
    rounds, seconds = (1, 2) if quick else (5, 4)
    tools = build / "toxiproxy"
    subprocess.run(
        ["go", "install", TOXIPROXY], env={**os.environ, "GOBIN": str(tools)}, check=True
    )
    source = pathlib.Path(__file__).with_name("bare_relay.c")
    subprocess.run(["cc", "-O2", "-o", tools / "bare", source], check=True)
    network, running = Network(1), []
    [host] = network.hosts
    with tempfile.TemporaryDirectory() as folder:
        try:
            with network.inside(1):
                running.append(start_postgres(pathlib.Path(folder)))
                proxy = [str(tools / "server"), f"-host={host}"]
                running.append(subprocess.Popen(proxy, stdout=subprocess.DEVNULL))
                running.append(subprocess.Popen([tools / "bare", host, str(COPIED), "5432"]))
            fill = [f"{BINARIES}/pgbench", f"-h{host}", "-Uroot", "-i", "-s8", "postgres"]
            until(
                lambda: subprocess.run(fill, capture_output=True, check=False).returncode == 0,
                120,
                "pgbench has its tables",
            )
            route = {"name": "sql", "listen": f"{host}:{PROXIED}", "upstream": f"{host}:5432"}
            assert (
                wire.call(f"http://{host}:8474/proxies", method="POST", json_body=route).status
                == 201
            )
            for name, flags in WORKLOADS:
                turns = []
                for _ in range(rounds):
                    turns.append(rates_of_peers(host, seconds, flags))
                    with network.inside(1):
                        running.append(relay := start_relay(build))
                    turns[-1]["ours"] = rate(host, 5432, seconds, flags)
                    resident = rss_mb(relay.pid)
                    relay.terminate()
                    relay.wait(30)
                yield against_floor(f"pgbench {name} through the relay", turns)
            theirs = f"Toxiproxy {rss_mb(running[1].pid):.1f} MB"
            yield Figure("the relay: RSS", resident, "MB", 30, theirs)
            with network.inside(1):
                yield from measure_proxy(build, host, rounds, seconds)
        finally:
            for process in running:
                process.terminate()
                process.wait(60)
            network.close()

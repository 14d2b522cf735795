"""Compares pgbench's rate through the relay of client.ambiguous with Toxiproxy's and the direct one."""

import os
import pathlib
import re
import shutil
import statistics
import subprocess
import tempfile
from collections.abc import Iterator

import wire
from cluster import until
from network import Network
from postgres_container import BINARIES

from .figure import Figure
from .system import rss_mb

TOXIPROXY = "github.com/Shopify/toxiproxy/v2/cmd/server@v2.11.0"
PROXIED = 5433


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
        [*command, *flags, "postgres"], capture_output=True, text=True, check=True
    )
    return float(re.findall(r"tps = ([\d.]+)", said.stdout)[-1])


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


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    """The server and both relays share a network namespace. The three ways take turns."""
    rounds, seconds = (1, 2) if quick else (5, 4)
    tools = build / "toxiproxy"
    subprocess.run(
        ["go", "install", TOXIPROXY], env={**os.environ, "GOBIN": str(tools)}, check=True
    )
    network, running = Network(1), []
    [host] = network.hosts
    with tempfile.TemporaryDirectory() as folder:
        try:
            with network.inside(1):
                running.append(start_postgres(pathlib.Path(folder)))
                proxy = [str(tools / "server"), f"-host={host}"]
                running.append(subprocess.Popen(proxy, stdout=subprocess.DEVNULL))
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
            for name, flags in (("TPC-B", []), ("SELECT only", ["-S"])):
                rates: dict[str, list[float]] = {"direct": [], "Toxiproxy": [], "relay": []}
                for _ in range(rounds):
                    rates["direct"].append(rate(host, 5432, seconds, flags))
                    rates["Toxiproxy"].append(rate(host, PROXIED, seconds, flags))
                    with network.inside(1):
                        running.append(relay := start_relay(build))
                    rates["relay"].append(rate(host, 5432, seconds, flags))
                    resident = rss_mb(relay.pid)
                    relay.terminate()
                    relay.wait(30)
                middle = {way: statistics.median(seen) for way, seen in rates.items()}
                note = ", ".join(f"{way} {one:,.0f} a second" for way, one in middle.items())
                ratio = middle["Toxiproxy"] / middle["relay"]
                yield Figure(f"pgbench {name}: Toxiproxy's rate", ratio, "× the relay's", 1, note)
            theirs = f"Toxiproxy {rss_mb(running[1].pid):.1f} MB"
            yield Figure("the relay: RSS", resident, "MB", 30, theirs)
        finally:
            for process in running:
                process.terminate()
                process.wait(60)
            network.close()

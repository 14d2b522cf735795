"""Compares an idle exporter with Prometheus, both reading metrics pages as large as v25.4's."""

import contextlib
import json
import pathlib
import re
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Iterator

from cluster import HOST, Daemon, free_ports

from .figure import Figure
from .system import cpu_s, rest_for, stand


@contextlib.contextmanager
def prometheus(directory: str, targets: list[str]) -> Iterator[Daemon]:
    job = {
        "job_name": "nodes",
        "scrape_interval": "10s",
        "metrics_path": "/_status/vars",
        "static_configs": [{"targets": targets}],
    }
    config = pathlib.Path(directory) / "prometheus.yml"
    config.write_text(json.dumps({"scrape_configs": [job]}))
    [port] = free_ports(1)
    argv = [
        "prometheus",
        f"--config.file={config}",
        f"--storage.tsdb.path={directory}/data",
        f"--web.listen-address={HOST}:{port}",
    ]
    running = Daemon("prometheus", directory, argv, port).start(ready="/-/ready", seconds=60)
    try:
        yield running
    finally:
        running.kill()


def scrapes_that_worked(server: Daemon, seconds: int) -> float:
    query = urllib.parse.quote(f"sum(sum_over_time(up[{seconds}s]))")
    with urllib.request.urlopen(f"{server.url}/api/v1/query?query={query}", timeout=30) as answer:
        return float(json.load(answer)["data"]["result"][0]["value"][1])


def received_by_connection(pid: int, peers: set[str]) -> dict[str, int]:
    """Returns the kernel's byte count for each connection. A relay would cost the reader CPU."""
    listed = subprocess.run(
        ["ss", "-HOtinp", "state", "established"], capture_output=True, text=True, check=True
    )
    received = {}
    for line in listed.stdout.splitlines():
        local, peer = line.split()[2:4]
        count = re.search(r"bytes_received:(\d+)", line)
        if peer in peers and f"pid={pid}," in line and count:
            received[f"{local} {peer}"] = int(count[1])
    return received


class Meter:
    """Measures the CPU time that a process uses, and the bytes that it receives, from now on."""

    def __init__(self, pid: int, peers: set[str]) -> None:
        self._pid, self._peers = pid, peers
        self._received = received_by_connection(pid, peers)
        self._cpu_s, self._began = cpu_s(pid), time.monotonic()

    def per_second(self) -> tuple[float, float]:
        """Returns the bytes received and the CPU seconds used, both per second."""
        used, took = cpu_s(self._pid) - self._cpu_s, time.monotonic() - self._began
        received = received_by_connection(self._pid, self._peers)
        assert received.keys() >= self._received.keys(), "a connection closed; its bytes are lost"
        return (sum(received.values()) - sum(self._received.values())) / took, used / took


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    seconds = 30 if quick else 120
    options = {"profile": "25.4", "exporter_extra": ["--no-collector.cluster-log"]}
    with tempfile.TemporaryDirectory() as directory, stand(**options) as running:
        nodes, exporter = running.cluster.nodes, running.exporter
        pages = [node.http_address for node in nodes]
        peers = {*pages, *(node.address for node in nodes)}
        with prometheus(directory, pages) as server:
            # The exporter reads more often for 30 s, and Prometheus first creates its series.
            rest_for(60, [exporter])
            assert server.process is not None
            meters = [Meter(pid, peers) for pid in (exporter.process.pid, server.process.pid)]
            rest_for(seconds, [exporter])
            ours, theirs = (meter.per_second() for meter in meters)
            worked = scrapes_that_worked(server, seconds)
            assert worked >= len(nodes) * (seconds // 10 - 1), "Prometheus missed scrapes"
    for name, (received, cpu) in (("exporter", ours), ("Prometheus", theirs)):
        per_node = received * 60 / len(nodes) / 1000
        yield Figure(f"large pages, {name}: received per node and minute", per_node, "kB")
        yield Figure(f"large pages, {name}: CPU", 100 * cpu, "% of a core")
    yield Figure("large pages: bytes, SQL included", ours[0] / theirs[0], "× Prometheus", 0.5)
    yield Figure("large pages: CPU", ours[1] / theirs[1], "× Prometheus", 0.15, f"over {seconds} s")

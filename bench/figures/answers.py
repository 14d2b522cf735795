"""Measures the time and memory of can-i, restart-plan and survival in a cluster of 200 nodes."""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import tempfile
import time
import types
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from urllib.request import urlopen

from cluster import Daemon, exporter
from local.parts import HOST
from local.processes import wait_until
from server import BIN
from wire import state

from .figure import Figure
from .fleet import all_counted, fleet
from .system import cpu_s, longest_scrape_s

QUESTIONS = {
    "can-i": ["can-i", "stop", "n3"],
    "can-i of two zones": ["can-i", "stop", "n1", "n2"],
    "restart-plan": ["restart-plan"],
    "survival": ["survival", "--require=zone"],
}


def asked(arguments: list[str]) -> tuple[float, float, bool]:
    """Runs `faultline`. Returns its seconds, its peak memory in MB, and whether it said yes."""
    began = time.perf_counter()
    with subprocess.Popen([BIN / "faultline", *arguments], stdout=subprocess.PIPE) as command:
        said = command.stdout.read() if command.stdout else b""
        _, status, usage = os.wait4(command.pid, 0)
    assert os.waitstatus_to_exitcode(status) in (0, 1), said
    return time.perf_counter() - began, usage.ru_maxrss / 1024, status == 0


def most_memory_mb(pid: int) -> float:
    [size] = re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())
    return int(size) / 1024


@contextlib.contextmanager
def exporter_of_fleet(quick: bool) -> Iterator[tuple[Daemon, list[int]]]:
    """Yields an exporter that has yet to start, and the nodes' SQL ports."""
    nodes, ranges = (20, 100_000) if quick else (200, 1_000_000)
    with (
        fleet(nodes, ranges) as (_, sql, http),
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory,
    ):
        seeds = [
            types.SimpleNamespace(address=f"{HOST}:{one}", http_address=f"{HOST}:{other}")
            for one, other in zip(sql[:3], http[:3], strict=True)
        ]
        yield exporter(directory, seeds), sql


def seconds_to_read(daemon: Daemon, nodes: int) -> float:
    """Waits until a new exporter knows the cluster, and returns how long the descriptors took."""
    assert wait_until(
        lambda: state(daemon)["ranges_total"] and all_counted(daemon, nodes), 240, every=0.5
    ), "the descriptors are not read"
    [read] = [one for one in state(daemon)["sources"] if one["name"] == "placement"]
    return float(read["took_ms"]) / 1000


def crowd(name: str, daemon: Daemon, nodes: list[int]) -> Iterator[Figure]:
    """Asks about each of `nodes`, a hundred times a second, and scrapes until all have answers."""
    assert daemon.process
    used = -cpu_s(daemon.process.pid)

    def ask(turn: int) -> bool:
        time.sleep(turn / 100)
        with urlopen(f"{daemon.url}/api/v1/impact?nodes={nodes[turn]}", timeout=120) as reply:
            return bool(json.load(reply)["answer"] == "yes")

    with ThreadPoolExecutor(len(nodes)) as pool:
        answers = [pool.submit(ask, turn) for turn in range(len(nodes))]
        longest = longest_scrape_s(daemon, answers)
    used += cpu_s(daemon.process.pid)
    note = f"{sum(one.result() for one in answers)} approved"
    yield Figure(f"{name}: the longest scrape", 1000 * longest, "ms", 50)
    yield Figure(f"{name}: the exporter's CPU for each", 1000 * used / len(nodes), "ms", 10, note)


def measure_crowd(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    with exporter_of_fleet(quick) as (daemon, sql):
        daemon.start(ready="/-/ready", seconds=60)
        try:
            seconds_to_read(daemon, len(sql))
            asked(["can-i", "stop", "n1", f"--exporter={daemon.url}", "--wait=1m"])
            yield from crowd("100 equal questions", daemon, [1] * 100)
            yield from crowd(
                "100 about other nodes", daemon, [1 + i % len(sql) for i in range(100)]
            )
        finally:
            daemon.stop()


def of_exporter(name: str, daemon: Daemon, nodes: int, times: int) -> Iterator[Figure]:
    """Starts the exporter, and asks it each question `times` times."""
    daemon.start(ready="/-/ready", seconds=60)
    try:
        yield Figure(f"{name}: reading the descriptors", seconds_to_read(daemon, nodes), "s")
        for what, words in QUESTIONS.items():
            answers = [asked([*words, f"--exporter={daemon.url}"]) for _ in range(times)]
            longest, _, is_yes = max(answers)
            word, goal = ("yes", 6) if is_yes else ("no", 2)
            yield Figure(f"{name}: {what}, {word}, longest", longest, "s", goal, f"{times} times")
        assert daemon.process
        peak = most_memory_mb(daemon.process.pid)
        yield Figure(f"{name}: the exporter's most memory", peak, "MB", 100)
    finally:
        daemon.stop()


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    with exporter_of_fleet(quick) as (daemon, sql):
        name = f"{len(sql)} nodes"
        yield from of_exporter(name, daemon, len(sql), 2 if quick else 10)
        for what, words in QUESTIONS.items():
            seconds, memory, _ = asked([*words, f"--cockroach.sql={HOST}:{sql[0]}"])
            alone = f"{name}: {what} without an exporter, most memory"
            yield Figure(alone, memory, "MB", 100, f"{seconds:.1f} s, with reading the descriptors")

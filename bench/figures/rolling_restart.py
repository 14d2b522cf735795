"""Compares four ways to restart nine nodes in three zones, under load with lagging followers."""

import functools
import pathlib
import re
import subprocess
import tempfile
import time
from collections.abc import Callable

import truth
import wire
from cluster import Cluster, until, until_quiet
from restart_scripts import write_restart_scripts
from server import BIN
from write_load import WriteLoad

from .figure import Figure

ZONES = [f"region=eu,zone={zone}" for zone in "abc" * 3]
TABLES = [f"shop.orders_{number}" for number in range(9)]
DOWN_S = 3
OPERATOR_WAITS_S = 22

Method = Callable[[Cluster, list[str]], None]


def with_faultline(cluster: Cluster, command: list[str], flags: tuple[str, ...] = ()) -> None:
    url = f"--url=postgresql://root@{cluster.node(1).address}?sslmode=disable"
    flags = (*flags, "--canary=0s")  # The rules that it is compared with watch no batch either.
    argv = [f"{BIN}/faultline", "rolling-restart", url, *flags, "--yes", "--", *command]
    done = subprocess.run(argv, capture_output=True, text=True, timeout=1800, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def is_fully_replicated(cluster: Cluster) -> bool | None:
    pages = "".join(
        wire.call(f"http://{node.http_address}/_status/vars").text for node in cluster.nodes
    )
    return (
        set(re.findall(r"^ranges_underreplicated\{.*\} (\S+)$", pages, re.MULTILINE)) == {"0"}
        or None
    )


def one_by_one(cluster: Cluster, command: list[str], replicated_for_s: int = 0) -> None:
    for node in cluster.nodes:
        subprocess.run([word.format(id=node.id) for word in command], timeout=300, check=True)
        until(node.ready, 300, f"{node.name} is ready")
        if replicated_for_s:
            until_quiet(
                lambda: is_fully_replicated(cluster),
                replicated_for_s,
                300,
                "all is replicated",
                every=1,
            )


def restart_new_cluster(method: Method, zones: list[str]) -> tuple[float, int]:
    """Restarts a new cluster. Returns the seconds it took, and those in which a range stalled."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        cluster = Cluster(directory, nodes=len(zones), localities=zones)
        try:
            first = cluster.start().node(1)
            truth.ask(first, "SET CLUSTER SETTING crdbsim.shared_ranges.enabled = false")
            truth.ask(first, "CREATE DATABASE shop")
            for table in TABLES:
                truth.ask(first, f"CREATE TABLE {table} (id INT PRIMARY KEY)")
            until_quiet(lambda: truth.placement(first), 15, 600, "no replica moves")
            truth.ask(first, "SET CLUSTER SETTING crdbsim.snapshot.duration = '4s'")
            command = write_restart_scripts(cluster, DOWN_S)
            with WriteLoad([node.address for node in cluster.nodes], TABLES) as load:
                began = time.monotonic()
                method(cluster, command)
                took = time.monotonic() - began
            return took, load.seconds_without_write()
        finally:
            cluster.close()


def measure(build: pathlib.Path, quick: bool = False) -> list[Figure]:
    zones = ZONES[:3] if quick else ZONES
    methods: dict[str, Method] = {
        "rolling-restart --max-parallel 3": functools.partial(
            with_faultline, flags=("--max-parallel=3",)
        ),
        "rolling-restart, one by one": with_faultline,
        "one by one, when ready": one_by_one,
        "one by one, imitating the operator": functools.partial(
            one_by_one, replicated_for_s=OPERATOR_WAITS_S
        ),
    }
    figures, times = [], []
    for name, method in methods.items():
        took, stalled = restart_new_cluster(method, zones)
        times.append(took)
        goal = 0 if name.startswith("rolling-restart") else None
        figures += [
            Figure(f"{name}: total", took, "s"),
            Figure(f"{name}: a range took no write", stalled, "s", goal),
        ]
    return [
        *figures,
        Figure("three at a time / the imitation", times[0] / times[-1], "", None if quick else 0.5),
        Figure("one at a time / the imitation", times[1] / times[-1], "", None if quick else 0.8),
    ]

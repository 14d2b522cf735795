"""Measures write stalls while Kubernetes replaces three pods, without and with the eviction gate,
under a load with lagging followers. It needs the cluster of `tools/kubernetes run`."""

import concurrent.futures
import pathlib
import time
from collections.abc import Callable

import gate
from namespace import Namespace

from .figure import Figure

DOWN_S = 17
METHODS: dict[str, Callable[[Namespace], object]] = {
    "drain": gate.drain_each_machine,
    "rollout": gate.roll_out,
}


def replace_pods(method: str, mode: str, down_s: int) -> list[Figure]:
    with Namespace(f"{method}-{mode}") as space:
        space.start_database(down_s, pods_move=method != "drain")
        gate.install(space, mode, f"podLabels.test={space.name}")
        with space.write_load() as load:
            began = time.monotonic()
            METHODS[method](space)
            took = time.monotonic() - began
            space.until_caught_up()  # A stall can outlast the command.
    name, goal = f"{method}, gate.mode={mode}", 0 if mode == "enforce" else None
    return [
        Figure(f"{name}: until all pods are ready", took, "s"),
        Figure(f"{name}: until all have caught up", load.seconds, "s"),
        Figure(f"{name}: a table took no write", load.seconds_without_write(), "s", goal),
    ]


def measure(build: pathlib.Path, quick: bool = False) -> list[Figure]:
    """Measures drains and rollouts side by side. The drains run one at a time, because they would
    cordon each other's machines. A rollout's pods just move to another machine."""

    def compare(method: str) -> list[Figure]:
        down_s = 0 if quick else DOWN_S
        return replace_pods(method, "off", down_s) + replace_pods(method, "enforce", down_s)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        return [figure for figures in pool.map(compare, METHODS) for figure in figures]

"""Measures `faultline demo`: its time to become healthy, idle cost, and health under CPU load."""

import os
import pathlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from launched import Launched

from .figure import Figure
from .system import cpu_s

# The exporter reads more often for this long after an event, such as its own start.
SETTLING_S = 45


def unwell_seconds(demo: Any, seconds: int) -> int:
    unwell = 0
    for _ in range(seconds):
        time.sleep(1)
        unwell += demo.state()["judgement"]["headline"]["code"] != "all_well"
    return unwell


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    seconds = 15 if quick else 60
    with tempfile.TemporaryDirectory() as folder:
        demo: Any = Launched(folder, "demo")  # type: ignore[no-untyped-call]
        loops = []
        try:
            began = time.monotonic()
            demo.start().await_line("All is well: any")
            yield Figure("demo: start → all is well", time.monotonic() - began, "s", 10)

            time.sleep(max(SETTLING_S, began + 60 - time.monotonic()))
            ledger = demo.state()["ledger"]
            failed = ledger["refused"] + ledger["ambiguous"]
            note = f"beside {ledger['acknowledged']} acknowledged"
            yield Figure("demo: failed writes in its first minute", failed, "", 0, note)

            pids = [demo.process.pid, *(pid for pid, _ in demo.family())]
            before = sum(map(cpu_s, pids))
            time.sleep(seconds)
            share = 100 * (sum(map(cpu_s, pids)) - before) / seconds
            note = f"{len(pids)} processes, over {seconds} s"
            yield Figure("demo at rest: CPU", share, "% of a core", 10, note)

            for _ in os.sched_getaffinity(0):
                loops.append(subprocess.Popen([sys.executable, "-c", "while True: pass"]))
            unwell = unwell_seconds(demo, seconds)
            note = f"of {seconds} s, beside {len(loops)} loops"
            yield Figure("demo on a busy machine: not all is well", unwell, "s", 0, note)
        finally:
            for loop in loops:
                loop.kill()
                loop.wait()
            demo.close()

"""Measures `faultline demo`: its time to become healthy, and its idle cost."""

import pathlib
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from launched import Launched

from .figure import Figure
from .system import cpu_s

# The exporter reads more often for this long after an event, such as its own start.
SETTLING_S = 45


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    seconds = 15 if quick else 60
    with tempfile.TemporaryDirectory() as folder:
        demo: Any = Launched(folder, "demo")  # type: ignore[no-untyped-call]
        try:
            began = time.monotonic()
            demo.start().await_line("All is well: any")
            yield Figure("demo: start → all is well", time.monotonic() - began, "s", 10)

            time.sleep(max(SETTLING_S, began + 60 - time.monotonic()))
            pids = [demo.process.pid, *(pid for pid, _ in demo.family())]
            before = sum(map(cpu_s, pids))
            time.sleep(seconds)
            share = 100 * (sum(map(cpu_s, pids)) - before) / seconds
            note = f"{len(pids)} processes, over {seconds} s"
            yield Figure("demo at rest: CPU", share, "% of a core", 10, note)
        finally:
            demo.close()

"""Estimates how long a build will still take, from the speed at which this machine compiles.

Ninja's count of steps cannot say that: a library is one step, and so is linking it."""

import pathlib
import re
from typing import NamedTuple

from local.progress import minutes

COMPILED = re.compile(r"^\[\d+/\d+\] Building CXX object (.+)$", re.M)


class Costs(NamedTuple):
    """What reading headers costs, as the bytes of our source that take as long to compile."""

    each_step: int
    precompiled_header: int


# Fitted to the .ninja_log of a first build of each preset.
COSTS = {"demo": Costs(45_000, 500_000), "release": Costs(15_000, 0)}
# These libraries instantiate Asio or the JSON mapping, and take twice as long for each byte.
SLOW = re.compile(r"/faultline_(common|http|exporter|sim)\.dir/")


def weight_of(step: str, folder: pathlib.Path, costs: Costs) -> int:
    """Returns the work of one step, in bytes of source. CMake's unity file lists its sources."""
    if step.endswith(".pch"):
        return costs.precompiled_header
    if "/faultline_shared_code.dir/" in step:  # This step compiles the header's functions.
        return costs.precompiled_header // 2
    unity = folder / step.removesuffix(".o")
    sources = re.findall(r'#include "(.+)"', unity.read_text()) if unity.exists() else []
    paths = [pathlib.Path(source) for source in sources]
    size = sum(path.stat().st_size for path in paths if path.exists())
    return costs.each_step + size * (2 if SLOW.search(step) else 1)


def durations_in(folder: pathlib.Path) -> dict[str, float]:
    """Returns the seconds that each step took when it last ran."""
    log = folder / ".ninja_log"
    rows = [line.split("\t") for line in log.read_text().splitlines()] if log.exists() else []
    return {row[3]: (int(row[1]) - int(row[0])) / 1000 for row in rows if len(row) == 5}


class BuildTime:
    """Follows one build, whose steps have these weights, on `jobs` cores."""

    def __init__(self, weights: dict[str, int], jobs: int) -> None:
        self.weights = weights
        self.jobs = jobs
        self.share = 0.0

    def seconds_left(self, finished: dict[str, float], elapsed: float) -> float | None:
        """Returns None until a step has finished. `finished` has the seconds that each took."""
        waiting = [weight for step, weight in self.weights.items() if step not in finished]
        if not finished:
            return None
        seconds_per_weight = sum(finished.values()) / sum(map(self.weights.__getitem__, finished))
        # Everything waits for the precompiled header, so it occupies all cores.
        spent = sum(took * (self.jobs if ".pch" in step else 1) for step, took in finished.items())
        needed = sum(waiting) * seconds_per_weight
        under_way = min(max(0, elapsed * self.jobs - spent), 0.9 * needed)
        return (needed - under_way) / min(self.jobs, max(1, len(waiting)))

    def describe(self, finished: dict[str, float], elapsed: float) -> str:
        """Returns the share of the time that has passed, which never falls, and the time left."""
        left = self.seconds_left(finished, elapsed)
        if left is None:
            return "compiling; the first step will show how long that takes here"
        self.share = max(self.share, min(0.99, elapsed / (elapsed + left)))
        return f"compiling {self.share:.0%}, about {minutes(left)} left"

"""The page in Chromium, through Caddy: how fast it shows an event and its history, and what 200 nodes cost it."""

import json
import pathlib
import subprocess
import tempfile

from .figure import Figure, percentile, spread

ROOT = pathlib.Path(__file__).resolve().parents[2]


def measure(build, quick=False):
    rounds, seconds = ("3", "10") if quick else ("30", "60")
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        done = subprocess.run(["node", ROOT / "bench/figures/page.mjs", build, directory, rounds, seconds],
                              stdout=subprocess.PIPE, text=True, timeout=900, check=True)
    result = json.loads(done.stdout.splitlines()[-1])
    yield from spread("kill -9 → page changed", [ms / 1000 for ms in result["page_ms"]], median_ms=33, p99_ms=100)
    yield Figure("page opened → 15 minutes of history drawn: median", percentile(result["history_ms"], 0.5), "ms", 500,
                 f"{len(result['history_ms'])} times")
    for view, tasks in result["large"].items():
        yield Figure(f"200 nodes, 10 frames/s, {view}: tasks over 50 ms", len(tasks), "", 0,
                     f"in {seconds} s" + (f"; longest {max(tasks)} ms" if tasks else ""))

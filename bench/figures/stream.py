"""The stream alone, against a bare loop of sends in the same run."""

import json
import subprocess

from .figure import Figure


def run(build, *flags):
    done = subprocess.run([build / "bin/bench_stream", *flags], capture_output=True, text=True, timeout=900, check=True)
    return json.loads(done.stdout)


def measure(build, quick=False):
    for clients, rounds in ((1000, 5), (5000, 3)):
        cost = run(build, f"--clients={clients}", "--messages=100", f"--rounds={1 if quick else rounds}")
        for kind, name in (("bare", "whole snapshots"), ("v1", "faultline.v1")):
            yield Figure(f"{name}, {clients:,} clients: CPU per client and message", cost[kind] / cost["loop"], "× the bare loop", 1.7,
                         f"{cost[kind]:.1f} and {cost['loop']:.1f} µs, 10/s")

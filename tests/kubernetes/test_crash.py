"""chaosd is killed at every step of its journal, and around the creation of the objects: they are gone when it is back."""

import contextlib
import http.client

import pytest

from cluster import BUILD, until
from scene import TARGET

PROGRAM = BUILD / "bin/faultline-chaosd-crashing"
STATES = ["queued", "injecting", "active", "reverting", "reverted"]
POINTS = [f"{side}:{state}" for state in STATES for side in ("before", "after")] + ["hold:created", "hold:started"]
KINDS = {"kill": {}, "net.isolate": {}, "disk.stall": {}, "cpu.throttle": {"percent": 20}}


@pytest.mark.parametrize("number, point", list(enumerate(POINTS)))
def test_the_objects_are_gone(scene, number, point):
    kind = list(KINDS)[number % len(KINDS)]
    scene.start(PROGRAM, crash_at=point)
    # It may die before it answers.
    with contextlib.suppress(OSError, http.client.HTTPException):
        scene.api.post("faults", {"kind": kind, "target": TARGET, "duration_s": 3, **KINDS[kind]})
    until(lambda: not scene.daemon.process.running(), 30, f"chaosd died at {point}")
    scene.start()
    until(lambda: not scene.api.faults() and not scene.left(), 30, "no fault is open and no object is left")
    until(lambda: scene.state() == "running", 20, f"{TARGET} runs")

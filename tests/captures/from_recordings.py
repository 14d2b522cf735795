#!/usr/bin/env -S sh -c 'exec "$(dirname "$0")/../../tools/python" "$0" "$@"'
"""Writes the captures v22.1-*.gz again, with the `faultline` of FAULTLINE_BUILD."""

import contextlib
import pathlib
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))

from cluster import BIN  # noqa: E402
from recorded_cluster import HEALTHY, ONE_DEAD, QUORUM_LOST, RecordedCluster, State  # noqa: E402

SECONDS_IN_EACH_STATE = 15
STATES = {
    "healthy": [HEALTHY],
    "one-dead": [HEALTHY, ONE_DEAD],
    "quorum-lost": [HEALTHY, ONE_DEAD, QUORUM_LOST],
    "without-quorum": [QUORUM_LOST],
}


def capture(name: str, states: list[State]) -> None:
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(RecordedCluster(states[0], with_solo=name == "healthy"))
        flags = [f"--cockroach.sql={cluster.address(1)}", f"--capture={HERE}/v22.1-{name}.gz"]
        doctor = subprocess.Popen([BIN / "faultline", "doctor", *flags, "--for=10m"])
        stack.enter_context(doctor)
        stack.callback(doctor.send_signal, signal.SIGINT)
        for state in states:
            cluster.become(state)
            time.sleep(SECONDS_IN_EACH_STATE)


if __name__ == "__main__":
    with ThreadPoolExecutor() as pool:
        list(pool.map(capture, STATES, STATES.values()))

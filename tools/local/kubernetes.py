"""Lets tools/test use the test cluster of tools/kubernetes."""

import pathlib
import subprocess

PROGRAM = str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes")
# This command removes its cluster even if its caller is killed.
TEST = ["setpriv", "--pdeathsig", "TERM", PROGRAM, "test"]


def missing() -> str | None:
    """Returns why the test cluster cannot run on this machine, or None if it can."""
    done = subprocess.run([PROGRAM, "check"], capture_output=True, text=True, timeout=60)
    return done.stderr.strip().removeprefix("kubernetes: ") if done.returncode else None

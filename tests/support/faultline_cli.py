"""Runs `faultline` with nothing from the user's own environment."""

import subprocess

from cluster import BIN


def faultline(*arguments, code=0, **variables):
    """Runs `faultline`, checks its exit `code` unless that is None, and returns all its output."""
    done = subprocess.run(
        [BIN / "faultline", *arguments],
        env={name: str(value) for name, value in variables.items()},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=180,
        check=False,
    )
    assert code is None or done.returncode == code, done
    return done.stdout + done.stderr

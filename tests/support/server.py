"""The server that clusters are made of, COCKROACH_BINARY, COCKROACH_IMAGE or the built crdbsim, and how a real one differs."""

import functools
import os
import pathlib
import re
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
BUILD = pathlib.Path(os.environ.get("FAULTLINE_BUILD", ROOT / "build/release")).resolve()
BIN = BUILD / "bin"

# Nodes of tests send no telemetry.
os.environ.setdefault("COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING", "true")
os.environ.setdefault("COCKROACH_CRASH_REPORTS", "")
os.environ.setdefault("COCKROACH_UPDATE_CHECK_URL", "http://127.0.0.1:1/")


@functools.cache
def cockroach_binary():
    """As a path that holds in every folder: nodes, and chaosd, start it from theirs."""
    asked = os.environ.get("COCKROACH_BINARY")
    if not asked:
        if not is_simulated():
            raise FileNotFoundError("this test starts local nodes, so COCKROACH_IMAGE does not do; set COCKROACH_BINARY too")
        return str(BIN / "crdbsim")
    found = shutil.which(asked)
    if found is None:
        raise FileNotFoundError(f"COCKROACH_BINARY={asked} is no program; give its path, or a name that is on PATH")
    return str(pathlib.Path(found).resolve())


@functools.cache
def _version_output():
    if os.environ.get("COCKROACH_BINARY"):
        command = [cockroach_binary()]
    else:
        command = ["docker", "run", "--rm", "--network=none", os.environ["COCKROACH_IMAGE"]]
    done = subprocess.run([*command, "version"], capture_output=True, text=True, timeout=600)
    if done.returncode != 0:
        raise OSError(f"`{' '.join(command)} version` failed: {done.stderr.strip()}")
    return done.stdout


def is_simulated():
    """Whether this run's server is the simulator. Like the exporter, it goes by the server's version. No test decides that otherwise."""
    is_named = os.environ.get("COCKROACH_BINARY") or os.environ.get("COCKROACH_IMAGE")
    return not is_named or "crdbsim" in _version_output()


def release():
    """(22, 1, 0) of a real server; of the simulator, which plays many, nothing."""
    found = None if is_simulated() else re.search(r"v(\d+)\.(\d+)\.(\d+)", _version_output())
    return tuple(map(int, found.groups())) if found else None


def older_than(*version):
    """Why a real server cannot do what that version can; nothing: it can. The simulator plays what a test asks for."""
    if release() is None or release() >= version:
        return None
    return f"needs CockroachDB {'.'.join(map(str, version))}; this is {'.'.join(map(str, release()))}"


def patience(seconds):
    """How long to wait for something. A real cluster that is young or was broken takes minutes to give its ranges their
    replicas, and the exporter reads placement once a minute when nothing happens: what is long is three times as long."""
    return seconds if seconds < 20 or is_simulated() else 3 * seconds


def either(simulated, real):
    return simulated if is_simulated() else real

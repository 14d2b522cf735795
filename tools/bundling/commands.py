"""Runs the system's programs, such as tar and dpkg, for the release tools."""

import os
import pathlib
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent


class Failed(Exception):
    """Reports a failure with a message that is meant for the user."""


def run(*command: str | pathlib.Path, folder: pathlib.Path | None = None) -> str:
    variables = {**os.environ, "LC_ALL": "C.UTF-8"}
    try:
        done = subprocess.run(
            command, cwd=folder, capture_output=True, text=True, env=variables, timeout=3600
        )
    except subprocess.TimeoutExpired:
        raise Failed(f"{command[0]} did not end within an hour") from None
    if done.returncode != 0:
        raise Failed(f"{command[0]} failed: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout


def version() -> str:
    return run(ROOT / "tools/version").strip()


def architecture() -> str:
    """Returns this machine's architecture. Debian and Docker both say amd64 and arm64."""
    return run("dpkg", "--print-architecture").strip()


def source_time() -> int:
    return int(os.environ.get("SOURCE_DATE_EPOCH", time.time()))


def pack(folder: pathlib.Path, names: list[str], to: pathlib.Path, compressor: str) -> None:
    """Writes a tar file. With SOURCE_DATE_EPOCH set, the same files give the same bytes."""
    same = ["--sort=name", f"--mtime=@{source_time()}", "--owner=0", "--group=0", "--numeric-owner"]
    run("tar", *same, "-I", compressor, "-cf", to.resolve(), "-C", folder, *names)

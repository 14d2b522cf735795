"""What tools/container says before it needs an Engine. tests/integration/docker has the rest."""

import os
import shutil
import subprocess

import pytest

from linting.tree import ROOT


def run(folder, choice, *programs):
    """Runs a script through tools/container, on a system that has only these other programs."""
    for name in ("sh", "dirname", "grep", "head", "sort"):
        (folder / name).symlink_to(shutil.which(name))
    for name in programs:
        (folder / name).symlink_to(shutil.which("false"))
    command = [ROOT / "tools/container", "--for", "demo", "exit 7"]
    environment = {"PATH": str(folder), "FAULTLINE_CONTAINER": choice}
    return subprocess.run(command, env=environment, capture_output=True, text=True)


def test_without_a_container_the_script_runs_here(tmp_path):
    done = run(tmp_path, "no")
    assert (done.returncode, done.stdout, done.stderr) == (7, "", "")


def test_on_debian_with_the_toolchain_the_script_runs_here():
    command = [ROOT / "tools/container", "--for", "demo", "exit 7"]
    environment = os.environ | {"FAULTLINE_CONTAINER": ""}
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    assert (done.returncode, done.stdout, done.stderr) == (7, "", "")


def test_only_what_is_too_old_or_missing_is_named(tmp_path):
    said = {"g++": "12.2.0", "cmake": "cmake version 4.10.0", "python3": "Python 3.9.2"}
    for name, version in said.items():
        (tmp_path / name).write_text(f"#!/bin/sh\necho {version}\n")
        (tmp_path / name).chmod(0o755)
    done = run(tmp_path, "")
    assert done.returncode == 1
    assert "lacks GCC 16, Python 3.15, Node.js 26, so `make demo` needs a container" in done.stderr


@pytest.mark.parametrize(
    "choice, programs, said",
    [
        ("yes", [], "install Docker or Podman."),
        ("podman", ["docker"], "install podman."),
        ("yes", ["docker"], "so that `docker info` works."),
        ("maybe", [], "use yes, no, docker or podman."),
    ],
)
def test_one_sentence_says_what_is_missing(tmp_path, choice, programs, said):
    done = run(tmp_path, choice, *programs)
    [sentence] = done.stderr.splitlines()
    assert done.returncode == 1 and sentence.endswith(said)

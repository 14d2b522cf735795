"""What tools/container says before it needs an Engine. tests/integration/docker has the rest."""

import shutil
import subprocess

import pytest

from linting.tree import ROOT


def run(folder, choice, *programs):
    """Runs a script through tools/container, on a system that has only these other programs."""
    for name in ("sh", "dirname", "grep"):
        (folder / name).symlink_to(shutil.which(name))
    for name in programs:
        (folder / name).symlink_to(shutil.which("false"))
    command = [ROOT / "tools/container", "--for", "demo", "exit 7"]
    environment = {"PATH": str(folder), "FAULTLINE_CONTAINER": choice}
    return subprocess.run(command, env=environment, capture_output=True, text=True)


@pytest.mark.parametrize("choice", ["", "no"])
def test_on_debian_the_script_runs_here(tmp_path, choice):
    done = run(tmp_path, choice)
    assert (done.returncode, done.stdout, done.stderr) == (7, "", "")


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

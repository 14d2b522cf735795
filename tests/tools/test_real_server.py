"""The job for real servers, and the mode of the simulator that rehearses it."""

import os
import pathlib
import shutil
import subprocess
import sys
import tarfile

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def test_no_shipped_file_makes_the_simulator_pose_as_a_real_server():
    command = ["git", "grep", "-l", "CRDBSIM_AS_REAL", "--", ":!*.md", ":!tests"]
    files = subprocess.check_output(command, cwd=ROOT, text=True).split()
    assert files == [
        "simulator/cluster/profile.cpp",
        "simulator/cluster/profile.hpp",
        "tools/testing/rehearse",
    ]


@pytest.mark.parametrize(
    "mark, code",
    [
        ("real_server", 0),
        ("skip('needs CockroachDB 99.1; this is 25.4.11')", 0),
        ("skip('chromium is not installed')", 1),
        ("soak", 1),
    ],
)
def test_a_test_that_is_left_out_by_accident_fails_the_job(tmp_path, mark, code):
    for name in ("tools/real_server", "pytest.ini", "tests/conftest.py", "tests/support/server.py"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / "tests/states").mkdir()
    test = f"import pytest\n@pytest.mark.{mark}\ndef test_one():\n    pass\n"
    test += "def test_two(tmp_path):\n    (tmp_path / 'n1.log').touch()\n"
    (tmp_path / "tests/states/test_one.py").write_text(test)
    # Docker only has to hand over the image's program, which only has to say its version.
    programs = {
        "docker": r"printf '#!/bin/sh\necho Build Tag: v25.4.11\n'",
        "python": f'exec "{sys.executable}" "$@"',
    }
    programs["engine/dockerd"] = "echo none"
    (tmp_path / "tools/engine").mkdir()
    for name, line in programs.items():
        (tmp_path / "tools" / name).write_text(f"#!/bin/sh\n{line}\n")
        (tmp_path / "tools" / name).chmod(0o755)
    variables = {"PATH": f"{tmp_path}/tools:{os.environ['PATH']}", "FAULTLINE_BUILD": "none"}

    command = [tmp_path / "tools/real_server", "image", "states"]
    done = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=120)

    assert done.returncode == code, done.stdout + done.stderr
    assert ("test_one.py::test_one" in done.stderr) == bool(code)
    with tarfile.open(tmp_path / "build/test-logs/real-server/logs.tar.gz") as logs:
        assert logs.getnames() == ["./states/test_two0/n1.log"]

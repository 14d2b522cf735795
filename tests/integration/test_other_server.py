"""The tests' own behaviour with a real COCKROACH_BINARY, checked with a fake one that writes no pid file."""

import json
import os
import subprocess
import sys

import pytest

from cluster import HERE, free_ports
from local import parts

ASK = """import json, server
print(json.dumps([server.cockroach_binary(), server.is_simulated(), server.release(), server.patience(19), server.patience(20),
                  server.older_than(22, 1, 1), server.older_than(22, 1, 0)]))"""


@pytest.fixture
def stand_in(tmp_path):
    program = tmp_path / "bin/cockroach"
    program.parent.mkdir()
    program.write_text('#!/bin/sh\n[ "$1" = version ] && { echo "Build Tag: v22.1.0-alpha.20220214"; exit; }\n'
                       "while :; do sleep 0.1; done\n")
    program.chmod(0o755)
    return program


def ask(folder, binary, path=""):
    return subprocess.run([sys.executable, "-c", ASK], cwd=folder, capture_output=True, text=True, timeout=30, env={
        **os.environ, "COCKROACH_BINARY": binary, "PYTHONPATH": str(HERE), "PATH": f"{path}{os.environ['PATH']}"})


@pytest.mark.parametrize("how", ["whole path", "relative path", "name on PATH"])
def test_it_is_found_by_any_of_its_names_and_waited_for_longer(stand_in, tmp_path, how):
    done = ask(tmp_path, {"whole path": str(stand_in), "relative path": "bin/cockroach", "name on PATH": "cockroach"}[how],
               f"{stand_in.parent}:")
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == [str(stand_in), False, [22, 1, 0], 19, 60, "needs CockroachDB 22.1.1; this is 22.1.0", None]


def test_what_is_no_program_is_said_to_be_none(tmp_path):
    done = ask(tmp_path, "bin/nothing")
    assert done.returncode != 0 and "COCKROACH_BINARY=bin/nothing is no program" in done.stderr, done.stderr


def test_a_node_that_has_not_written_its_pid_file_yet_is_killed_all_the_same(stand_in, tmp_path):
    [node] = parts.plan_nodes(stand_in, tmp_path, free_ports(1), free_ports(1), [""])
    child = node.start()
    try:
        assert node.pid == child.pid
        node.kill()
        assert child.wait(5), "it has ended"
    finally:
        child.kill()

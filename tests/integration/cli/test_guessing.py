"""What a user of gh or kubectl would type works, and every example in the help is a real command."""

import json
import re
import shlex
import subprocess

import pytest

from cluster import BIN


def run(*words):
    return subprocess.run(
        [BIN / "faultline", *words], capture_output=True, text=True, env={}, timeout=60
    )


def commands():
    def listed(*words):
        return re.findall(
            r"^  ([a-z][a-z-]+)  ", run(*words, "--help").stdout.split("Options:")[0], re.M
        )

    return listed() + [f"can-i {name}" for name in listed("can-i")]


def test_help_and_version_are_commands():
    assert run("help").stdout == run("--help").stdout
    plain = run()
    assert plain.returncode == 2 and len(plain.stderr.splitlines()) <= 30
    assert "  demo  " in plain.stderr and "`faultline --help` has" in plain.stderr
    assert run("help", "can-i", "stop").stdout == run("can-i", "stop", "--help").stdout
    version = json.loads(run("version", "--json").stdout)["version"]
    assert version in run("version").stdout
    assert run("version", "-o", "json").stdout == run("version", "--json").stdout


def test_the_help_groups_every_command_before_the_flags():
    said = run("help").stdout
    assert (
        said.index("Watch a cluster:") < said.index("Break a cluster:") < said.index("--exporter")
    )
    completed = {line.split("\t")[0] for line in run("__complete", "").stdout.splitlines()}
    assert completed == {name.split()[0] for name in commands()}


def test_each_command_has_examples_whose_flags_exist():
    for command in commands():
        examples = re.findall(r"^  faultline (.*)$", run(*command.split(), "--help").stdout, re.M)
        assert examples, command
        for example in examples:
            words = shlex.split(re.split(r" -- | > | \| ", example)[0])
            known = run(*words[: 2 if words[0] == "can-i" else 1], "--help").stdout
            for flag in (word.split("=")[0] for word in words if word.startswith("--")):
                assert flag in known + run("help").stdout, example


def test_the_help_fits_80_columns_but_for_commands_and_flags():
    for command in ["", *commands()]:
        for line in run(*command.split(), "--help").stdout.splitlines():
            is_one_piece = line.startswith(("  faultline ", "  -", "Usage: "))
            assert len(line) <= 80 or is_one_piece, (command, line)


def test_the_help_of_fault_lists_kinds_and_parameters():
    assert re.search(r"net\.latency +latency_ms", run("fault", "--help").stdout)
    assert "faultline fault kill n2" in run("kill", "n2").stderr


@pytest.mark.parametrize(
    ("typed", "offered"), [("fault net.l", "net.latency"), ("run lose-z", "lose-zone")]
)
def test_completions_know_kinds_and_scenarios(typed, offered):
    assert offered in run("__complete", *typed.split()).stdout

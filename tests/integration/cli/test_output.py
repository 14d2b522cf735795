"""Output that cannot be written, and signals, as Unix tools treat them."""

import os
import signal
import subprocess

import pytest

import picture
from cluster import BIN
from recorded_cluster import HEALTHY, RecordedCluster
from user import exporter_of

COMMANDS = [
    "faultline --help",
    "faultline --version",
    "faultline manual",
    "faultline completion bash",
    "faultline status",
    "faultline status --watch",
    "faultline record -",
    "faultline can-i stop n3 --wait=1m --stable=1s --output=json",
    "faultline restart-plan --output=json --timeout=50s --url=$URL",
    "faultline-exporter --help",
    "faultline-exporter --version",
    "faultline-chaosd --help",
    "faultline-chaosd --version",
    "crdbsim version",
]


@pytest.fixture(scope="module")
def start(tmp_path_factory):
    """Starts a line of the shell, beside a cluster and its exporter."""
    folder, started = tmp_path_factory.mktemp("output"), []
    with RecordedCluster(HEALTHY) as cluster, exporter_of(cluster.address(1), folder) as exporter:
        picture.state_when(exporter, lambda s: s["verdict"]["can_lose_nodes"], 60, "all is read")
        env = {"PATH": str(BIN), "FAULTLINE_EXPORTER": exporter.url, "URL": cluster.address(1)}

        def start_line(line, stdout=subprocess.PIPE):
            argv = ["/bin/sh", "-c", line]
            started.append(
                subprocess.Popen(argv, env=env, stdout=stdout, stderr=subprocess.PIPE, text=True)
            )
            return started[-1]

        yield start_line
        for process in started:
            process.kill()


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(
    ("to", "cause"), [(">/dev/full", "No space left on device"), (">&-", "Bad file descriptor")]
)
def test_output_that_cannot_be_written_is_an_error(start, command, to, cause):
    process, program = start(f"exec {command} {to}"), command.split()[0]
    said = process.communicate(timeout=90)[1]
    assert said.endswith(f"{program}: cannot write to standard output: {cause}\n")
    assert process.returncode == (3 if program == "faultline" else 1)


@pytest.mark.parametrize("command", COMMANDS)
def test_a_closed_pipe_ends_it_quietly(start, command):
    reader, writer = os.pipe()
    os.close(reader)
    process = start(f"exec {command}", writer)
    os.close(writer)
    assert "cannot write" not in process.communicate(timeout=90)[1]
    assert process.returncode == (3 if "--wait" in command else -signal.SIGPIPE)


def test_a_watch_ends_with_its_reader_although_nothing_changes(start):
    process = start("exec faultline status --watch")
    process.stdout.readline()
    process.stdout.close()
    assert process.wait(60) == -signal.SIGPIPE


def test_a_file_that_cannot_be_written_is_an_error(start):
    process = start("exec faultline record /dev/full")
    assert "cannot write /dev/full: No space left" in process.communicate(timeout=60)[1]
    assert process.returncode == 2


@pytest.mark.parametrize(
    ("number", "code"), [(signal.SIGINT, 130), (signal.SIGTERM, -15), (signal.SIGHUP, -1)]
)
def test_a_signal_ends_a_wait_and_is_no_yes(start, number, code):
    process = start("exec /usr/bin/env --default-signal faultline can-i stop n2 n3 --wait=5m")
    process.stdout.readline()
    process.send_signal(number)
    assert process.wait(60) == code


def test_under_nohup_a_hangup_ends_nothing(start):
    process = start("trap '' HUP; exec faultline status --watch")
    process.stdout.readline()
    process.send_signal(signal.SIGHUP)
    with pytest.raises(subprocess.TimeoutExpired):
        process.wait(1)

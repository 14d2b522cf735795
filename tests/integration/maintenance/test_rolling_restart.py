"""`faultline rolling-restart` with real commands on three nodes, without an exporter.

tests/unit/cli/restart/rolling_restart_test.cpp has each way to fail, in virtual time."""

import json
import re
import signal
import subprocess

import pytest

import truth
from cluster import BIN, Cluster, until
from local.processes import Process, command_line
from restart_scripts import write_restart_scripts


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("cluster"))
    try:
        first = cluster.start().node(1)
        until(
            lambda: {len(each) for each in truth.placement(first).values()} == {3},
            180,
            "three replicas",
        )
        cluster.command = write_restart_scripts(cluster)
        yield cluster
    finally:
        cluster.close()


@pytest.fixture(autouse=True)
def own_reservations(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))


def direct(cluster):
    url = f"--url=postgresql://root@{cluster.node(1).address}?sslmode=disable"
    return [url, "--no-exporter", "--timeout=60s"]


def argv(cluster, *words):
    return [BIN / "faultline", "rolling-restart", *direct(cluster), "--canary=2s", *words]


def restart(cluster, *words, code):
    done = subprocess.run(
        argv(cluster, *words),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=False,
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        ("--yes", "after --"),
        ("--yes -- echo {host}", "would get the same command"),
        ("n1 --yes -- echo {host}", "n1, n2 and n3 share the host"),
        (", --yes -- echo {id}", "the list of nodes is given but empty"),
        ("[] --yes -- echo {id}", "the list of nodes is given but empty"),
        ("--locality=, --yes -- echo {id}", "--locality"),
        ("--yes -- echo {node}", "unknown placeholder {node}"),
        ("--yes --locality=zone=x -- echo {id}", "no node has the locality"),
        ("--yes --started-before=yesterday -- echo {id}", "--started-before"),
    ],
)
def test_a_mistake_is_one_sentence(cluster, words, cause):
    done = restart(cluster, *words.split(), code=2)
    assert (done.stdout, done.stderr.count("\n")) == ("", 1) and cause in done.stderr, done


def test_nothing_runs_in_a_dry_run_or_without_consent(cluster, tmp_path):
    command = ["--", "touch", f"{tmp_path}/{{id}}", "[a,b]", "--help"]
    assert "--yes" in restart(cluster, *command[:3], code=3).stderr
    plan = json.loads(restart(cluster, "--dry-run", "--output=json", *command, code=0).stdout)
    assert sorted(node["batch"] for node in plan["nodes"]) == [1, 2, 3]
    assert plan["nodes"][0]["command"] == ["touch", f"{tmp_path}/1", "[a,b]", "--help"]
    assert "BATCH" in restart(cluster, "--dry-run", *command[:3], code=0).stdout
    assert not list(tmp_path.iterdir())


def test_the_plan_says_what_is_chosen(cluster):
    zone = (
        "zone="
        + json.loads(
            restart(
                cluster, "--dry-run", "--output=json", "n2", "--", "{locality.zone}", code=0
            ).stdout
        )["nodes"][0]["command"][0]
    )
    said = restart(cluster, "--dry-run", "n1", "--locality", zone, "--", "{id}", code=0).stdout
    assert f"Chosen: n1 and n2, that is the named nodes and also every node in {zone}." in said


def test_a_command_that_fails_shows_its_output_without_secrets(cluster):
    script = "echo cannot reach postgresql://me:hunter2@db{id}/x >&2; exit 7"
    said = restart(cluster, "--yes", "--", "sh", "-c", script, code=1).stdout
    assert "ended with exit code 7" in said and "wrote:\n  cannot reach" in said, said
    assert "The cluster now: " in said and "hunter2" not in said


def test_a_second_run_waits_for_the_first_without_an_exporter(cluster, tmp_path):
    script = f"touch {tmp_path}/{{id}}; sleep 900"
    first = Process("first", argv(cluster, "n2", "-y", "--", "sh", "-c", script), tmp_path / "log")
    try:
        until(lambda: first.must_run() or (tmp_path / "2").exists(), 120, "its command runs")
        second = restart(cluster, "n3", "-y", "--wait=5s", "--", "sh", "-c", script, code=1)
        assert "n2 is reserved by" in second.stdout and not (tmp_path / "3").exists()
    finally:
        until(lambda: first.signal(signal.SIGINT) or first.wait(1), 60, "two Ctrl-C end it")


def test_a_command_ends_at_its_deadline_with_its_children(cluster, tmp_path):
    script = f"trap '' TERM; sleep 900 & echo $! >{tmp_path}/pid; wait"
    said = restart(cluster, "n2", "--yes", "--command-timeout=5s", "--", "sh", "-c", script, code=1)
    assert "the command for n2 did not end within 5 s" in said.stdout
    until(
        lambda: not any(command_line(int((tmp_path / "pid").read_text()))),
        30,
        "its child has ended",
    )


def test_it_goes_on_after_ctrl_c_and_kill_and_restarts_the_node_of_its_url(cluster, tmp_path):
    log = cluster.directory / "restarted"
    log.touch()
    flags = ["--yes"]
    for count, (number, code) in enumerate([(signal.SIGINT, 130), (signal.SIGKILL, -9)], 1):
        pids = [node.pid for node in cluster.nodes]
        run = Process(
            "restart", argv(cluster, *flags, "--", *cluster.command), tmp_path / f"{count}.log"
        )
        try:
            until(
                lambda run=run, count=count: (
                    run.must_run() or len(log.read_text().split()) == count
                ),
                300,
                "a command runs",
            )
            run.signal(number)
            assert run.wait(120) and run.exit_code == code, run.log.read_text()
        finally:
            run.kill()
        assert "without an exporter" in run.log.read_text()
        flags = ["--yes", *re.search(r"--started-before \S+Z", run.log.read_text())[0].split()]
        until(
            lambda pids=pids: (
                [node.pid for node in cluster.nodes] != pids
                and all(node.ready() for node in cluster.nodes)
            ),
            120,
            "the command was not cut short",
        )
    summary = json.loads(
        restart(cluster, *flags, "--output=json", "--", *cluster.command, code=0).stdout
    )
    assert sorted(log.read_text().split()) == ["1", "2", "3"]
    assert [node["stage"] for node in summary["nodes"]] == ["restarted"] * 3
    [last] = [node for node in summary["nodes"] if node["batch"]]
    assert last["down_ms"] > 0 and last["catch_up_ms"] > 0
    assert "Done: 1 node" in restart(cluster, "n1", "--yes", "--", *cluster.command, code=0).stdout

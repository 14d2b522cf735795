"""Every fault ends although chaosd is killed or frozen, and an order that was given up does not act."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess

import pytest

import wire
from cluster import BIN, HOST, Cluster, Sleeper, await_fault, chaosd, until

ON_PROCESSES = ["stop", "kill", "pause"]
# In turn on five nodes, so that no two conflict.
SIMULATED = {
    "disk.slow": {"write_kb_s": 256},
    "disk.stall": {},
    "client.reset": {},
    "client.silence": {},
    "client.ambiguous": {"percent": 50},
    "net.partition": {"peers": ["crdb-2"]},
    "net.loss": {"percent": 50},
    "net.latency": {"latency_ms": 50},
    "net.bandwidth": {"rate_kbit": 1000},
    "net.isolate": {},
}


@pytest.fixture
def sleepers(tmp_path):
    made = [Sleeper(tmp_path, number) for number in (1, 2, 3)]
    for one in made:
        one.start()
    yield made
    for one in made:
        one.close()


@contextlib.contextmanager
def running_chaosd(folder, targets):
    daemon = chaosd(folder, targets, tokens=False)
    daemon.env = {"FAULTLINE_GUARD": None}
    try:
        yield daemon.start(ready="/-/ready")
    finally:
        daemon.kill()


@pytest.fixture
def daemon(tmp_path, sleepers):
    with running_chaosd(tmp_path, sleepers) as started:
        yield started


def inject(daemon, kind, target, duration_s=600, **more):
    api = wire.Chaos(daemon.url)
    answer = api.post_accepting({"kind": kind, "target": target, "duration_s": duration_s, **more})
    assert answer.status == 202, answer
    return await_fault(api.fault, answer.json["id"], "active", 60, fail_on=["failed"])["id"]


def await_running(sleepers):
    until(lambda: all(one.state() == "running" for one in sleepers), 30, "every target runs")


def journal(daemon):
    lines = (daemon.directory / "chaosd-state/journal.jsonl").read_text().splitlines()
    return {one["id"]: one for one in (json.loads(line[9:])["fault"] for line in lines)}


def test_faults_end_after_a_kill_of_chaosds_process_group(daemon, sleepers):
    faults = [
        inject(daemon, kind, one.name) for kind, one in zip(ON_PROCESSES, sleepers, strict=True)
    ]
    os.killpg(daemon.process.pid, signal.SIGKILL)
    await_running(sleepers)
    until(lambda: not daemon.watchdogs(), 30, "the watchdog ends")
    api = wire.Chaos(daemon.start(ready="/-/ready").url)
    for fault in map(api.fault, faults):
        assert fault["state"] == "reverted" and "watchdog" in fault["reason"], fault


def test_simulated_faults_end_after_a_kill_of_chaosd(tmp_path):
    cluster = Cluster(tmp_path, nodes=5)
    try:
        with running_chaosd(tmp_path, cluster.start().nodes) as daemon:
            for (kind, more), node in zip(SIMULATED.items(), cluster.nodes * 2, strict=True):
                inject(daemon, kind, node.name, **more)
            daemon.process.kill()
            until(lambda: not daemon.watchdogs(), 60, "the watchdog ends")
        ended = {one["kind"]: one["state"] for one in journal(daemon).values()}
        assert ended == dict.fromkeys(SIMULATED, "reverted")
        for node in cluster.nodes:
            until(node.ready, 60, f"{node.name} is ready")
    finally:
        cluster.close()


def test_a_restart_is_completed_after_a_kill_of_chaosd_during_the_drain(tmp_path):
    cluster = Cluster(tmp_path, nodes=1)
    try:
        with running_chaosd(tmp_path, cluster.start().nodes) as daemon:
            node, api = cluster.node(1), wire.Chaos(daemon.url)
            first = node.pid
            order = {"kind": "restart", "target": node.name, "duration_s": 600}
            assert api.post_accepting(order).status == 202
            until(lambda: not node.ready() or node.pid != first, 60, "it drains", every=0.01)
            daemon.process.kill()
            until(lambda: node.pid not in (None, first) and node.ready(), 90, "it runs again")
    finally:
        cluster.close()


def test_a_watchdog_is_replaced_and_reverts_at_once_when_systemd_signals_it(daemon, sleepers):
    [first] = daemon.watchdogs()
    os.kill(first, signal.SIGKILL)
    [second] = until(lambda: set(daemon.watchdogs()) - {first}, 30, "there is a new watchdog")
    inject(daemon, "pause", sleepers[0].name)
    daemon.process.kill()
    os.kill(second, signal.SIGTERM)
    await_running(sleepers)


def test_a_frozen_chaosd_loses_only_the_fault_whose_deadline_has_passed(daemon, sleepers):
    inject(daemon, "pause", sleepers[1].name)
    fault = inject(daemon, "kill", sleepers[0].name, duration_s=3)
    daemon.process.signal(signal.SIGSTOP)
    await_running(sleepers[:1])
    started = sleepers[0].pid
    daemon.process.signal(signal.SIGCONT)
    await_fault(wire.Chaos(daemon.url).fault, fault, "reverted", 30)
    assert (sleepers[0].pid, sleepers[1].state()) == (started, "paused")


@contextlib.contextmanager
def unable_to_start(sleeper):
    sleeper.log.unlink()
    sleeper.log.mkdir()
    yield
    sleeper.log.rmdir()


def await_journal_followed(daemon):
    """Returns the watchdog, once it has the present journal open."""
    [watchdog] = daemon.watchdogs()
    path = str(daemon.directory / "chaosd-state/journal.jsonl")

    def is_open():
        with contextlib.suppress(OSError):
            return path in map(os.readlink, pathlib.Path(f"/proc/{watchdog}/fd").iterdir())

    until(is_open, 30, "the watchdog has found the journal")
    return watchdog


def test_a_revert_is_finished_for_a_frozen_chaosd(daemon, sleepers):
    api = wire.Chaos(daemon.url)
    with unable_to_start(sleepers[0]):
        fault = inject(daemon, "kill", sleepers[0].name, duration_s=2)
        await_fault(api.fault, fault, "revert_failed", 30)
        daemon.process.signal(signal.SIGSTOP)
    await_running(sleepers)
    started = sleepers[0].pid
    daemon.process.signal(signal.SIGCONT)
    await_fault(api.fault, fault, "reverted", 30)
    assert sleepers[0].pid == started


def test_the_watchdog_survives_the_signals_of_systemd_until_the_fault_has_ended(daemon, sleepers):
    watchdog = await_journal_followed(daemon)
    with unable_to_start(sleepers[0]):
        fault = inject(daemon, "kill", sleepers[0].name)
        os.kill(watchdog, signal.SIGTERM)
        status = pathlib.Path(f"/proc/{watchdog}/status")
        until(lambda: f"ShdPnd:\t{0:016}" in status.read_text(), 30, "it has taken the signal")
        daemon.process.kill()
        os.kill(watchdog, signal.SIGTERM)
        until(lambda: journal(daemon)[fault]["state"] == "revert_failed", 30, "it has tried")
    await_running(sleepers)
    until(lambda: not daemon.watchdogs(), 30, "the watchdog ends")


@pytest.mark.parametrize("then", ["killed", "frozen", "restarted", "killed, and a file is there"])
def test_the_watchdog_forgets_no_fault_when_the_state_folder_is_deleted(daemon, sleepers, then):
    watchdog = await_journal_followed(daemon)
    inject(daemon, "pause", sleepers[0].name, duration_s=5 if then == "frozen" else 600)
    daemon.process.signal(signal.SIGSTOP)
    shutil.rmtree(daemon.directory / "chaosd-state")
    if then.endswith("a file is there"):
        (daemon.directory / "chaosd-state").touch()
    if then != "frozen":
        daemon.process.kill()
    if then == "restarted":
        daemon.start(ready="/-/ready")
        inject(daemon, "pause", sleepers[1].name)
    await_running(sleepers[:1])
    if then != "frozen":
        until(lambda: watchdog not in daemon.watchdogs(), 30, "the watchdog ends")
    assert sleepers[1].state() == ("paused" if then == "restarted" else "running")


def test_the_watchdog_reverts_a_fault_that_began_after_the_journal_was_deleted(daemon, sleepers):
    await_journal_followed(daemon)
    shutil.rmtree(daemon.directory / "chaosd-state")
    inject(daemon, "kill", sleepers[0].name)
    shutil.rmtree(daemon.directory / "chaosd-state")  # It has the fault's mark.
    daemon.process.kill()
    await_running(sleepers)


@pytest.mark.parametrize("by", ["chaosd", "the watchdog", "the next chaosd"])
def test_a_deleted_pid_file_changes_nothing(daemon, sleepers, by):
    paused, killed, _ = sleepers
    faults = [inject(daemon, "pause", paused.name), inject(daemon, "kill", killed.name)]
    moved = paused.pid_file.rename(paused.pid_file.with_name("only-for-the-test"))
    paused.pid_file = moved
    killed.pid_file.unlink()
    if by == "the watchdog":
        daemon.process.kill()
    else:
        if by == "the next chaosd":
            daemon.kill()
            daemon.start(ready="/-/ready")
        assert wire.Chaos(daemon.url).post("heal").status == 202
    await_running(sleepers)
    until(lambda: {journal(daemon)[one]["state"] for one in faults} == {"reverted"}, 30, "both end")
    assert not any("someone else" in journal(daemon)[one]["reason"] for one in faults)


def test_the_default_state_folder_is_the_same_everywhere_and_takes_over_the_old_one(
    tmp_path, sleepers
):
    daemon = chaosd(tmp_path, sleepers, tokens=False)
    api, given = wire.Chaos(daemon.url), daemon.argv
    default = [word for word in given if not str(word).startswith("--state-dir=")]
    daemon.env = {"XDG_STATE_HOME": str(tmp_path / "home")}

    def start_in(name, argv):
        (tmp_path / name).mkdir(exist_ok=True)
        daemon.argv = argv
        with contextlib.chdir(tmp_path / name):
            daemon.start(ready="/-/ready")

    try:
        start_in("first", given)
        old_fault = inject(daemon, "pause", sleepers[0].name)
        daemon.kill()
        old = (tmp_path / "chaosd-state").rename(tmp_path / "first/faultline-chaosd-state")
        (old / "lever.json").write_text("unreadable, and so engaged")

        start_in("second", default)
        new_fault = inject(daemon, "pause", sleepers[1].name)
        daemon.process.stop(grace=30)
        assert (tmp_path / f"home/faultline/chaosd/{daemon.port}/journal.jsonl").exists()

        start_in("first", default)
        await_running(sleepers)
        daemon.process.stop(grace=30)
        assert not old.exists()

        start_in("third", default)
        assert [api.fault(one)["state"] for one in (old_fault, new_fault)] == ["reverted"] * 2
        assert api.get("lever").json["engaged"]
    finally:
        daemon.stop()


def test_orders_that_were_given_up_while_chaosd_was_frozen_do_not_act(daemon, sleepers):
    kill = {"kind": "kill", "target": sleepers[0].name, "duration_s": 600}
    orders = {
        f"node/stop?name={sleepers[0].name}": {},
        "v1/faults": kill,
        "v1/experiments": {"name": "late", "steps": [{"faults": [kill]}]},
    }
    daemon.process.signal(signal.SIGSTOP)
    for path, order in orders.items():
        body = json.dumps(order)
        with socket.create_connection((HOST, daemon.port)) as sender:
            head = f"POST /api/chaos/{path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json"
            sender.sendall(f"{head}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    daemon.process.signal(signal.SIGCONT)
    audit = daemon.directory / "chaosd-state/audit.jsonl"
    until(
        lambda: audit.exists() and len(audit.read_text().splitlines()) == 3, 30, "all were answered"
    )
    api = wire.Chaos(daemon.url)
    assert api.get("faults?state=all").json["faults"] == []
    assert api.get("experiments?state=all").json["experiments"] == []


def test_by_default_and_without_an_exporter_every_fault_needs_consent(daemon, sleepers):
    def kill(*words):
        command = [
            BIN / "faultline",
            f"--chaosd={daemon.url}",
            "fault",
            "kill",
            "--for=10m",
            *words,
        ]
        return subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )

    assert "add --yes" in kill(*(one.name for one in sleepers)).stderr
    assert kill(sleepers[0].name).returncode == 3 and sleepers[0].state() == "running"
    url = f"{daemon.url}/api/chaos/node/stop?name={sleepers[1].name}"
    refusal = wire.problem(wire.call(url, "POST"), 409)
    consent = f"&accept_plan={refusal['plan']['plan_hash']}"
    assert consent in refusal["detail"] and sleepers[1].state() == "running"
    assert wire.call(url + consent, "POST").status == 202
    assert kill(sleepers[2].name, "--yes").returncode == 0

"""`faultline up` for a cluster that is named by its URL. With containers: docker/."""

import json
import os
import signal

import pytest

import wire
from cluster import BIN, HOST, Daemon, Sleeper, await_fault, free_ports, until
from launched import launcher, still_running
from local import parts
from local.processes import http_status

FAULTLINE = BIN / "faultline"


@pytest.fixture
def launch(tmp_path):
    yield from launcher(tmp_path, "up")


def url_of(address, login="root"):
    return f"--url=postgresql://{login}@{address}/defaultdb?sslmode=disable"


def nowhere():
    return f"{HOST}:{free_ports(1)[0]}"


def test_it_watches_is_found_without_flags_and_keeps_its_recording(launch, healthy, tmp_path):
    up = launch(url_of(healthy.cluster.node(1).address), HOME=tmp_path).start()
    up.await_line("It sees 3 nodes.")
    folder = up.state_folder()
    assert folder == tmp_path / ".local/state/faultline/up"
    assert folder.stat().st_mode & 0o077 == 0
    assert set(up.pids()) == {"exporter", "caddy"}
    assert b"<title>Faultline</title>" in wire.call(up.url + "/").body
    boot = up.state()["boot"]
    assert boot in up.run(FAULTLINE, "status", "--output=json").stdout
    named = up.run(FAULTLINE, "status", "--output=json", f"--exporter={healthy.exporter.url}")
    assert wire.state(healthy.exporter)["boot"] in named.stdout
    assert "only watches" in up.run(FAULTLINE, "heal").stderr
    assert up.state()["ledger"]["acknowledged"] is None, "it writes nothing without --probe"

    second = launch(url_of(nowhere()), HOME=tmp_path)
    refused = second.run(*second.argv)
    assert refused.returncode == 3 and "is already running" in refused.stderr

    family = up.family()
    assert up.stop() == 0
    assert still_running(family) == [] and list(up.temporary.iterdir()) == []
    up.variables["FAULTLINE_COLLECTOR_TABLES"] = "true"  # As the web UI advises.
    up.start()
    until(lambda: http_status(up.url + "/api/v1/state") == 200, 30, "it has a snapshot")
    until(lambda: up.state()["table_checks"], 60, "it checks the tables")
    assert up.state()["boot"] != boot
    assert boot in wire.call(up.url + "/api/v1/recording?from=0").text


@pytest.mark.parametrize(
    "url",
    [
        "postgresql://alice:sesame@{}:{}/db?sslmode=require",
        r"host={} port={} user=alice password = 'open \' sesame' sslmode=require",
    ],
)
def test_a_password_stays_secret_and_a_silent_cluster_is_named(launch, url):
    address = nowhere()
    up = launch("--url=" + url.format(*address.split(":")), "--probe").start()
    up.await_line("It cannot read the cluster")
    folder, family = up.state_folder(), up.family()
    assert folder.parent == up.temporary, "it has no home"
    commands = still_running(family | {(up.process.pid, up.process.started)})
    assert any("--collector.probe" in command for command in commands)
    files = [path.read_text() for path in (*folder.glob("*.log"), *folder.glob("*.json"))]
    assert not any("sesame" in text for text in (up.said(), *commands, *files))
    assert address in json.dumps(up.state())

    up.process.kill()
    until(lambda: not still_running(family), 60, "all its processes end")


def test_the_next_start_reverts_what_a_killed_chaosd_left(launch, tmp_path):
    """As `up --containers` leaves its folder when the machine loses power, with a local process."""
    folder, processes = tmp_path / "state", tmp_path / "processes.yaml"
    folder.mkdir()
    sleeper = Sleeper(tmp_path, 1)
    parts.write_process_file(processes, [sleeper])
    [port] = free_ports(1)
    argv = parts.chaosd_argv(
        BIN / "faultline-chaosd", f"{HOST}:{port}", processes, folder / "chaosd"
    )
    chaosd, note = Daemon("chaosd", tmp_path, argv, port), folder / "chaosd-arguments.json"
    up = launch(url_of(nowhere()), f"--dir={folder}")
    try:
        sleeper.start()
        chaosd.start(ready="/-/ready")
        api = wire.Chaos(chaosd.url)
        fault = api.inject("pause", sleeper.name, 1800)["id"]
        # One that was still being injected would be reverted by chaosd before `up` asks.
        await_fault(api.fault, fault, "active", 30)
        chaosd.kill()

        note.write_text(json.dumps({"arguments": ["--runtime=process", "--process.file=/gone"]}))
        failed = up.run(*up.argv)
        assert failed.returncode == 4 and "may still be in effect" in failed.stderr
        assert note.exists() and sleeper.state() == "paused"

        note.write_text(
            json.dumps({"arguments": ["--runtime=process", f"--process.file={processes}"]})
        )
        up.start()
        assert sleeper.state() == "running" and not note.exists()
        assert f"reverting what was left active: pause of {sleeper.name}" in up.said()
    finally:
        chaosd.kill()
        sleeper.close()


def test_of_two_that_run_neither_is_guessed(launch, tmp_path):
    first, second = (launch(url_of(nowhere()), f"--dir={tmp_path / name}") for name in "ab")
    first.start()
    second.folder = tmp_path / "b"
    second.start()
    done = first.run(FAULTLINE, "heal")
    assert done.returncode == 2 and "say which one with --exporter and --chaosd" in done.stderr
    assert f"FAULTLINE_CHAOSD={second.url} " in second.said()

    # Its janitor cannot remove the record, which is then stale.
    [janitor] = {pid for pid, _ in second.family()} - set(second.pids().values())
    os.kill(janitor, signal.SIGKILL)
    family = second.family()
    second.process.kill()
    until(lambda: not still_running(family), 60, "its children end without the janitor")
    assert len(list(first.temporary.glob("*.json"))) == 2
    assert "only watches" in first.run(FAULTLINE, "heal").stderr


@pytest.mark.parametrize(
    "flags, words",
    [([], "name the cluster with --url"), (["--url=mysql://alice:sesame@db"], "postgresql://")],
)
def test_a_cluster_that_is_not_named_well_is_one_sentence(launch, flags, words):
    up = launch(*flags)
    done = up.run(*up.argv)
    [sentence] = done.stderr.splitlines()
    assert done.returncode == 2 and words in sentence and "sesame" not in sentence
    assert list(up.temporary.iterdir()) == []

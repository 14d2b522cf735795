"""Nobody reads a program's stdout and stderr, and it does its work all the same."""

import contextlib
import os
import signal
import subprocess

import pytest

import picture
import wire
from cluster import BIN, OPERATOR, Sleeper, await_fault, chaosd, exporter, free_ports, until
from launched import Launched
from local import parts
from local.processes import http_status, port_is_free
from restart_scripts import write_restart_scripts
from stalls import StalledOutput
from watched import Watched

KINDS = ["pipe", "terminal", "non-blocking pipe"]


@pytest.fixture(scope="module")
def stand(tmp_path_factory):
    # Later releases keep a node suspect for 30 s after it is back.
    with Watched(tmp_path_factory.mktemp("stand"), profile="22.2") as running:
        picture.state_when(running.exporter, picture.settled, 120, "the cluster is settled")
        running.env = {
            "PATH": os.environ["PATH"],
            "FAULTLINE_EXPORTER": running.exporter.url,
            "FAULTLINE_CHAOSD": running.chaosd.url,
            "FAULTLINE_TOKEN_FILE": parts.secret_file(running.directory / "token", OPERATOR + "\n"),
        }
        yield running


@pytest.fixture
def sleeper(tmp_path):
    with contextlib.closing(Sleeper(tmp_path, 1)) as one:
        one.start()
        yield one


def await_ready(daemon):
    until(lambda: http_status(daemon.url + "/-/ready") == 200, 60, f"{daemon.name} is ready")


def await_safe(stand):
    ask = [BIN / "faultline", "can-i", "stop", "n2", "--wait=3m"]
    subprocess.run(ask, env=stand.env, check=True, timeout=240)


@pytest.mark.parametrize("kind", KINDS)
def test_chaosd_reverts_at_the_deadline_and_its_lines_follow(tmp_path, sleeper, kind):
    daemon, output = chaosd(tmp_path, [sleeper], extra=["--guard=off"]), StalledOutput(kind)
    api = wire.Chaos(daemon.url, OPERATOR)
    with output.run(daemon.argv) as process:
        await_ready(daemon)
        fault = api.inject("pause", sleeper.name, 3)
        assert (
            await_fault(api.fault, fault["id"], "reverted", 30)["reason"] == "its deadline passed"
        )
        assert sleeper.state() == "running"
        until(lambda: "state=reverted" in output.read(), 30, "the lines are written")
        process.terminate()
        assert process.wait(60) == 0
        assert "shutting down" in output.read()


def test_chaosd_counts_dropped_lines_heals_and_exits(tmp_path, sleeper):
    daemon = chaosd(tmp_path, [sleeper], extra=["--log.level=debug", "--guard=off"])
    api = wire.Chaos(daemon.url, OPERATOR)
    with StalledOutput().run(daemon.argv) as process:
        await_ready(daemon)
        name = "faultline_chaosd_log_lines_dropped_total"
        assert wire.metrics(daemon).value(name) == 0
        for _ in range(100):
            assert api.get("x" * 4000).status == 404
        assert wire.metrics(daemon).value(name) > 0
        first = api.inject("pause", sleeper.name, 600)
        await_fault(api.fault, first["id"], "active", 30)
        assert api.post("heal").status == 202
        await_fault(api.fault, first["id"], "reverted", 30)
        await_fault(api.fault, api.inject("pause", sleeper.name, 600)["id"], "active", 30)
        process.terminate()
        assert process.wait(60) == 0
        assert sleeper.state() == "running"
    assert (tmp_path / "chaosd-state/audit.jsonl").read_text().count('"status":202') == 3


def test_the_exporter_observes_counts_dropped_lines_and_exits(stand, tmp_path):
    # This warning goes to stderr without the logger.
    daemon = exporter(tmp_path, stand.cluster.nodes, extra=["--web.enable-counter"])
    with StalledOutput().run(daemon.argv) as process:
        await_ready(daemon)
        picture.state_when(daemon, picture.settled, 60, "it sees the cluster")

        def drops_lines():
            for _ in range(50):  # Each refusal is logged.
                wire.call(daemon.url + "/api/v1/reservations/r-0", "DELETE")
            return wire.metrics(daemon).value("faultline_log_lines_dropped_total") > 0

        until(drops_lines, 120, "lines are dropped", every=0)
        seq = wire.state(daemon)["seq"]
        picture.state_when(daemon, lambda state: state["seq"] > seq, 60, "it still observes")
        process.terminate()
        assert process.wait(60) == 0


def test_a_result_waits_for_its_reader_and_is_whole():
    output, argv = StalledOutput(), [BIN / "faultline", "manual"]
    whole = subprocess.check_output(argv, text=True)
    with output.run(argv) as process:
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(1)
        until(lambda: output.read() == whole, 60, "all is written")
        assert process.wait(60) == 0


@pytest.mark.parametrize("kind", ["pipe", "terminal"])
def test_ctrl_c_reverts_the_fault_that_a_command_waits_for(stand, kind):
    await_safe(stand)
    argv = [BIN / "faultline", "fault", "pause", "n2", "--for=600s", "--wait", "--yes"]
    with StalledOutput(kind).run(argv, env=stand.env) as process:
        until(lambda: [one for one in stand.api.faults() if one["state"] == "active"], 90, "active")
        process.send_signal(signal.SIGINT)
        assert process.wait(120) == 130
        assert stand.api.faults() == []


def test_a_scenario_runs_and_its_files_are_written(stand, tmp_path):
    await_safe(stand)
    scenario, junit = tmp_path / "pause.yaml", tmp_path / "junit.xml"
    scenario.write_text(
        "title: Pause\nmethod: [{faults: [{kind: pause, node_id: 2, duration_s: 1}]}]\n"
    )
    argv = [BIN / "faultline", "run", scenario, "--yes", f"--junit={junit}"]
    output = StalledOutput()
    with output.run(argv, env=stand.env):
        until(lambda: stand.api.get("experiments?state=all").json["experiments"], 120, "it runs")
        until(lambda: junit.exists() and 'errors="0"' in junit.read_text(), 240, "it has a result")
        until(lambda: "Running " in output.read(), 30, "its lines follow")


def test_a_rolling_restart_restarts_its_node_and_releases_it(stand):
    await_safe(stand)
    command, output = write_restart_scripts(stand.cluster), StalledOutput("terminal")
    argv = [BIN / "faultline", "rolling-restart", "n3", "--yes", "--", *command]
    with output.run(argv, env=stand.env) as process:
        until((stand.directory / "restarted").exists, 180, "the node is restarted")
        reservations = stand.exporter.url + "/api/v1/reservations"
        until(lambda: not wire.call(reservations).json["reservations"], 180, "it is released")
        until(lambda: output.read() and process.poll() is not None, 180, "it ends")
        assert process.returncode == 0, output.read()


def test_the_proxy_serves_and_ends_on_a_signal(stand):
    [port] = free_ports(1)
    url = f"postgresql://root@{stand.cluster.node(1).address}/defaultdb?sslmode=disable"
    argv = [BIN / "faultline", "proxy", f"--url={url}", f"--port={port}"]
    with StalledOutput().run(argv) as process:
        through = f"postgresql://root@127.0.0.1:{port}/defaultdb?sslmode=disable"
        select = f"psql '{through}' -Atc 'SELECT 1'"
        until(lambda: subprocess.getoutput(select) == "1", 60, "the proxy serves", every=0.5)
        process.terminate()
        assert process.wait(60) == 0


def test_the_proxy_returns_its_answer_and_leaves_the_streams_blocking(stand):
    url = f"postgresql://root@{stand.cluster.node(1).address}/defaultdb?sslmode=disable"
    argv = [BIN / "faultline", "proxy", f"--url={url}", "--fault=client.reset", "--", "true"]
    output = StalledOutput()
    with output.run(argv) as process:
        assert process.wait(60) == 3, "the fault hit nothing"
        assert os.get_blocking(output.file)


def test_the_demo_starts_restarts_a_daemon_and_ends(tmp_path):
    demo = Launched(tmp_path, "demo", nodes=3)
    with StalledOutput().run(demo.with_variables(*demo.argv)) as process:
        until(lambda: list(demo.temporary.glob("faultline-*.json")), 180, "it is up")
        killed = demo.pids()["exporter"]
        os.kill(killed, signal.SIGKILL)
        until(lambda: demo.pids().get("exporter", killed) != killed, 60, "it is started again")
        process.terminate()
        assert process.wait(120) == 0
        assert all(map(port_is_free, demo.ports.values()))

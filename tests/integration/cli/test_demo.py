"""`faultline demo` on free ports: it starts, works, and removes everything at the end."""

import contextlib
import json
import os
import pathlib
import re
import signal
import socket

import pytest

import wire
from cluster import BIN, BUILD, HOST, ROOT, port_is_free, until
from launched import launcher, still_running
from local.processes import Process, http_status, start_ticks


@pytest.fixture
def launch(tmp_path):
    yield from launcher(tmp_path, "demo")


@pytest.fixture
def front(launch, tmp_path):
    """Through tools/demo, as `make demo` runs it."""
    folders = {"FAULTLINE_BUILD": BUILD, "FAULTLINE_DEMO_DIR": tmp_path / "the demo"}
    return launch(program=[ROOT / "tools/demo"], nodes=3, **folders)


def node(demo, number):
    return wire.node_by_address(demo.state(), f"{HOST}:{demo.ports['sql-port'] + number - 1}")


def await_process(demo, number, state):
    until(lambda: node(demo, number)["process"]["state"] == state, 30, f"n{number} is {state}")


def kill_and_start(demo, number):
    """Afterwards the node is a process that chaosd has started."""
    # The browser has no token. Caddy adds the operator's.
    answer = wire.Chaos(demo.url).post_accepting(
        {"kind": "kill", "target": f"crdb-{number}", "duration_s": 120}
    )
    assert answer.status == 202, answer
    await_process(demo, number, "unreachable")
    assert wire.call(f"{demo.url}/api/chaos/node/start?name=crdb-{number}", "POST").status == 202
    await_process(demo, number, "reachable")


def test_the_tour_works_without_flags_and_ctrl_c_leaves_nothing(launch):
    # Variables for the user's own cluster and daemons do not reach the demo's.
    demo = launch(COCKROACH_URL="not a URL", FAULTLINE_WEB_CONFIG_FILE="/no/such/file").start()
    assert f"http://localhost:{demo.ports['port']}" in demo.said() and "SIMULATED" in demo.said()
    assert b"<title>Faultline</title>" in wire.call(demo.url + "/").body
    state = demo.state()
    assert [one["container_state"] for one in state["nodes"]] == ["running"] * 5
    assert [node(demo, number)["node_id"] for number in range(1, 6)] == [1, 2, 3, 4, 5]
    assert [one["locality"][:9] for one in state["nodes"]] == ["region=eu"] * 3 + ["region=us"] * 2
    demo.await_line("All is well: any")
    assert demo.state()["cluster"]["simulated"] is True

    def has_one_replica_in_us():
        ranges = wire.call(demo.url + "/api/v1/ranges").json["ranges"]
        bank = [one["replicas"] for one in ranges if one["table"].startswith("bank.")]
        return {(len(nodes), len({4, 5} & set(nodes))) for nodes in bank} == {(3, 1)}

    until(has_one_replica_in_us, 120, "every table has two replicas in eu and one in us")
    status = demo.run(BIN / "faultline", "status")
    assert "crdb-5" in status.stdout, status

    first, second = map(int, re.findall(r"Kill n(\d+)", demo.said()))
    for number in (first, second):
        assert demo.state()["ranges_unavailable"] in (0, None)
        # The second costs some ranges their quorum; that is what this is about.
        body = {"kind": "kill", "node_id": number, "duration_s": 120}
        assert wire.Chaos(demo.url).post_accepting(body).status == 202
        await_process(demo, number, "unreachable")
    until(lambda: demo.state()["ranges_unavailable"], 30, "the headline counts ranges")
    assert wire.call(f"{demo.url}/api/chaos/node/start?name=crdb-{first}", "POST").status == 202
    until(lambda: demo.state()["ranges_unavailable"] == 0, 60, "quorum is back")
    assert node(demo, second)["container_state"] == "exited", "the demo does not start a node again"

    folder, family = demo.state_folder(), demo.family()
    assert folder.parent == demo.temporary
    for path in (folder, folder / "chaosd.tokens", folder / "exporter.token"):
        assert path.stat().st_mode & 0o077 == 0
    readable = [
        demo.said(),
        *still_running(family),
        *map(pathlib.Path.read_text, folder.glob("*.log")),
    ]
    for token in (folder / "chaosd.tokens").read_text().split()[1::2]:
        assert not any(token in text for text in readable)

    assert demo.stop() == 0
    assert still_running(family) == [], "also the node that chaosd had started again is gone"
    assert list(demo.temporary.iterdir()) == []


@pytest.mark.parametrize(
    ("variables", "regions", "seconds", "shown"),
    [
        ({}, "eu eu us us ap ap", 45, "45s"),
        ({"FAULTLINE_DEMO_NODES": 3, "CRDBSIM_PROFILE": "23.1"}, "eu eu us", 75, "1m15s"),
    ],
)
def test_make_demo_has_six_nodes_and_says_when_one_is_dead(
    launch, tmp_path, variables, regions, seconds, shown
):
    folders = {"FAULTLINE_BUILD": BUILD, "FAULTLINE_DEMO_DIR": tmp_path / "demo"}
    demo = launch(program=[ROOT / "tools/demo"], nodes=6, **folders, **variables)
    demo.argv.remove("--nodes=6")
    demo.start()
    assert [one["locality"][7:9] for one in demo.state()["nodes"]] == regions.split()
    assert f"down for {seconds} s is declared dead" in demo.said()
    host = f"--host={HOST}:{demo.ports['sql-port'] + 2}"
    statement = "SHOW CLUSTER SETTING server.time_until_store_dead"
    show = [BIN / "crdbsim", "sql", "--insecure", host, "-e", statement]
    until(lambda: shown in demo.run(*show).stdout, 30, "n3 shows the setting")


@pytest.mark.parametrize("child", ["crdb-1", "exporter"])
def test_sigterm_ends_a_demo_that_still_waits_for_its_start(launch, tmp_path, child):
    folder = tmp_path / "the demo"
    demo = launch(f"--dir={folder}", nodes=3)
    assert demo.start().stop() == 0
    demo.process = Process("faultline", demo.with_variables(*demo.argv), tmp_path / "again")

    def pid_of_child():
        with contextlib.suppress(FileNotFoundError):
            started = json.loads((folder / "run.json").read_text())["processes"]
            return next((one["pid"] for one in started if one["name"] == child), None)

    # A frozen child never becomes ready, so the start cannot end by itself.
    os.kill(until(pid_of_child, 120, f"{child} is started", every=0.001), signal.SIGSTOP)
    family = demo.family()
    assert "keeping the reports of the last demo" in demo.said()
    assert demo.stop(signal.SIGTERM) == 0
    assert "Faultline is up" not in demo.said() and "not ready" not in demo.said()
    until(lambda: not still_running(family), 60, "all its processes end")


def test_daemons_are_started_again_and_nothing_outlives_kill_9(launch):
    demo = launch(nodes=3).start()
    assert len(demo.state()["nodes"]) == 3
    before = demo.pids()
    for name in ("chaosd", "exporter", "caddy"):
        os.kill(before[name], signal.SIGKILL)
    demo.await_line("is running again", count=3)
    assert "chaosd was killed by signal 9; starting it again" in demo.said()
    changed = {name for name, pid in demo.pids().items() if pid != before[name]}
    assert changed == {"chaosd", "exporter", "caddy"}
    until(lambda: http_status(demo.url + "/api/chaos/v1/targets") == 200, 60, "chaosd answers")
    until(lambda: http_status(demo.url + "/api/v1/state") == 200, 60, "the exporter answers")
    until(lambda: demo.state()["verdict"]["can_lose_nodes"], 120, "every range has its replicas")
    kill_and_start(demo, 2)

    family = demo.family()
    demo.process.kill()
    until(lambda: not still_running(family), 60, "all its processes end")
    assert list(demo.temporary.iterdir()) == []


@pytest.mark.parametrize("by", ["folder", "port"])
def test_tools_demo_keeps_its_folder_refuses_a_second_and_stops(front, tmp_path, by):
    front.start()
    second = front.run(*front.argv)
    assert second.returncode == 1
    assert "is already running" in second.stderr
    assert f"http://localhost:{front.ports['port']}" in second.stderr
    assert http_status(front.url + "/") == 200

    family = front.family()
    by_port = [BIN / "faultline", "demo", "stop", f"--port={front.ports['port']}"]
    stop = by_port if by == "port" else [*front.argv, "stop"]
    assert front.run(*stop).returncode == 0
    assert front.process.wait(30) and front.process.exit_code == 0
    assert still_running(family) == []
    assert (tmp_path / "the demo/crdb-1.log").exists()
    assert "nothing is running" in front.run(*front.argv, "stop").stdout


def test_a_folder_with_files_of_the_user_is_refused_and_left_alone(front, tmp_path):
    own = tmp_path / "the demo/chaosd/main.cpp"
    own.parent.mkdir(parents=True)
    own.write_text("mine")
    done = front.run(*front.argv)
    assert done.returncode == 1 and "choose an empty --dir" in done.stderr, done
    assert own.read_text() == "mine"


def test_the_next_start_ends_what_a_killed_demo_left_and_nothing_else(front, tmp_path):
    folder = tmp_path / "the demo"
    folder.mkdir()
    left, bystander = (Process(name, ["sleep", "1000"], tmp_path / "log") for name in "ab")
    run = {
        "port": 1,
        "demo": {"pid": bystander.pid, "started": 1},
        "processes": [
            {"name": "exporter", "pid": left.pid, "started": start_ticks(left.pid)},
            {"name": "chaosd", "pid": bystander.pid, "started": 1},
        ],
    }
    try:
        (folder / "crdb-1.pid").write_text(f"{bystander.pid}\n")
        (folder / "run.json").write_text(json.dumps(run))
        assert front.run(*front.argv, "stop").returncode == 0
        assert left.wait(30) and bystander.running()

        left = Process("a", ["sleep", "1000"], tmp_path / "log")
        run["processes"][0] |= {"pid": left.pid, "started": start_ticks(left.pid)}
        (folder / "run.json").write_text(json.dumps(run))
        front.start()
        assert left.wait(30) and bystander.running()
        assert front.stop(signal.SIGTERM) == 0
    finally:
        left.kill()
        bystander.kill()


@pytest.mark.parametrize("flag", ["port", "exporter-port", "sql-port"])
def test_a_busy_port_is_one_clear_sentence(launch, flag):
    demo = launch()
    port = demo.ports[flag]
    with socket.create_server((HOST, port)):
        done = demo.run(*demo.argv)
    assert done.returncode == 1
    [sentence] = done.stderr.splitlines()
    variable = "FAULTLINE_DEMO_" + flag.upper().replace("-", "_")
    assert f"port {port} " in sentence and f"--{flag} or {variable}" in sentence
    assert port_is_free(demo.ports["chaosd-port"]) and list(demo.temporary.iterdir()) == []


def test_what_is_missing_or_wrong_is_one_clear_sentence(launch, tmp_path):
    def sentence(demo, *more, code=1):
        done = demo.run(*demo.argv, *more)
        assert done.returncode == code, done
        [line] = done.stderr.splitlines()
        return line

    assert "index.html is missing: `make demo`" in sentence(launch(page=tmp_path / "nowhere"))
    unbuilt = launch(program=[ROOT / "tools/demo"], FAULTLINE_BUILD=tmp_path)
    assert "make demo" in sentence(unbuilt)
    assert "caddy is missing" in sentence(launch(PATH="/nowhere"))
    assert "crdb-1 ended with exit code 2: " in sentence(launch(CRDBSIM_PROFILE="1.0"))
    assert "use a number from 3 to 15" in sentence(launch(), "--nodes=0", code=2)
    wrong = launch(FAULTLINE_DEMO_PORT="http")
    wrong.argv = wrong.argv[:2]
    assert 'FAULTLINE_DEMO_PORT) is "http"' in sentence(wrong, code=2)

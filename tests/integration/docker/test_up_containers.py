"""`faultline up --containers` on compose/tutorial.yml, whose containers have no labels."""

import json
import os
import re
import signal
import subprocess

import pytest
import yaml

from bench import docker, engine_api, inspect, look
from compose_stack import compose_command, remove_project, run_in_browser
from support import stranger, wire
from support.cluster import BIN, ROOT, free_ports, until
from support.launched import launcher, still_running

PROJECT = "faultline-tutorial"
FAULTLINE = BIN / "faultline"
PATTERN = f"--containers={PROJECT}-roach*"
NODES = ONE, TWO, THREE = [f"{PROJECT}-roach{number}" for number in (1, 2, 3)]
LATECOMER = f"{PROJECT}-roach4"


@pytest.fixture(scope="module")
def image(engine, request):
    return os.environ.get("COCKROACH_IMAGE") or request.getfixturevalue("images")["crdbsim"]


@pytest.fixture(scope="module")
def cluster(image, tmp_path_factory):
    """Its containers have a prefix, so that those of somebody's own tutorial do not match."""
    services = yaml.safe_load((ROOT / "compose/tutorial.yml").read_text())["services"]
    names = {
        key: {"container_name": f"{PROJECT}-{service['container_name']}"}
        for key, service in services.items()
    }
    override = tmp_path_factory.mktemp("tutorial") / "names.yml"
    override.write_text(yaml.safe_dump({"services": names}))
    files = ["-f", str(ROOT / "compose/tutorial.yml"), "-f", str(override)]
    published = [f"ROACH{node}{kind}_PORT" for node in ("", 2, 3) for kind in ("", "_HTTP")]
    ports = dict(zip(published, map(str, free_ports(6)), strict=True))
    variables = {**os.environ, "COCKROACH_IMAGE": image, **ports}

    def compose(*words):
        command = [*compose_command(), "-p", PROJECT, *files, *words]
        done = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr

    def clear():
        subprocess.run(["docker", "rm", "-f", LATECOMER], capture_output=True, check=False)
        remove_project(PROJECT)

    clear()
    try:
        compose("up", "-d")
        assert docker("wait", f"{PROJECT}-roach-init") == "0"
        yield
    finally:
        clear()


@pytest.fixture
def launch(cluster, engine, tmp_path):
    yield from launcher(tmp_path, "up", HOME=tmp_path, DOCKER_HOST=engine)


def await_healthy(up, targets=NODES):
    """Every node answers the exporter itself, and chaosd knows which node each target is."""

    def is_healthy():
        state = up.state()
        nodes = state.get("nodes", [])  # A daemon that has only just started answers 503.
        known = chaos(up, "targets").json.get("targets", [])
        return (
            [node["process"]["state"] for node in nodes] == ["reachable"] * 3
            and all(node["is_live"] for node in nodes)
            and state["verdict"]["can_lose_nodes"]
            and sorted(one["name"] for one in known if one["node_id"]) == targets
        )

    until(is_healthy, 120, "three live nodes, each with its target")


def link_of(up):
    return re.search(r"http://\S+#token=\w+", up.said())[0]


def chaos(up, path, body=None):
    token = link_of(up).partition("#token=")[2]
    how = {} if body is None else {"method": "POST", "json_body": body, "token": token}
    return wire.call(f"{up.url}/api/chaos/{path if '?' in path else 'v1/' + path}", **how)


def command(up, *words, **how):
    done = up.run(FAULTLINE, *words, **how)
    assert done.returncode == 0, (done, up.said())
    return done.stdout


def inject(up, kind, name, status):
    order = {"kind": kind, "target": name, "duration_s": 600}
    until(lambda: chaos(up, "faults", order).status == 202, 60, "the guard allows it")
    until(lambda: look(name)["Status"] == status, 60, f"{name} is {status}")


def helper_images():
    tags = [
        tag for one in engine_api().images("faultline-nethold") for tag in one["RepoTags"] or []
    ]
    return [tag for tag in tags if re.search("-[0-9a-f]{12}$", tag)]


def address_of(name):
    [network] = inspect(name)["NetworkSettings"]["Networks"].values()
    return network["IPAddress"]


def test_it_lists_the_nodes_and_starts_nothing_without_consent(launch):
    up = launch(f"--compose-project={PROJECT}")
    with open(os.devnull) as nothing:
        done = subprocess.run(
            up.with_variables(*up.argv), stdin=nothing, capture_output=True, text=True, check=False
        )
    assert done.returncode == 2 and "add --yes" in done.stderr, done
    for number, name in enumerate(NODES):
        assert f"{address_of(name)}:{26257 + number}" in done.stdout
    assert f"Left out {PROJECT}-roach-init" in done.stdout
    assert not list(up.folder.rglob("chaosd.log"))


def test_one_command_to_the_page_with_the_daemons_wired_and_the_helper_built(launch):
    for tag in helper_images():
        docker("rmi", "-f", tag)
    up = launch(PATTERN, "--yes").start()
    assert len(helper_images()) == 1
    assert b"<title>Faultline</title>" in wire.call(up.url + "/").body
    await_healthy(up)

    def is_wired():
        checks = json.loads(up.run(FAULTLINE, "doctor", "--output=json").stdout)["checks"]
        fine = {check["sentence"] for check in checks if check["result"] == "ok"}
        return fine >= {"chaosd has a target for every node", "the probe is on"}

    until(is_wired, 60, "doctor finds the daemons wired")

    def can_partition():
        kinds = chaos(up, "capabilities").json["faults"]
        return {one["kind"]: one["support"] for one in kinds}["net.partition"] != "unsupported"

    until(can_partition, 60, "chaosd does not refuse partitions")


@stranger.needs_root
def test_another_user_only_watches_and_the_link_stops_and_starts_nodes(launch):
    up = launch(PATTERN, "--yes", page=ROOT / "dashboard/dist").start()
    await_healthy(up)
    direct = f"http://127.0.0.1:{up.ports['chaosd-port']}"
    assert stranger.status("GET", up.url + "/api/chaos/v1/faults") == 200
    assert stranger.status("POST", up.url + stranger.STOP + THREE) == 403
    assert stranger.status("POST", direct + stranger.STOP + THREE) == 401
    assert wire.call(direct + "/api/chaos/v1/heal", "POST").status == 202
    run_in_browser("containers.mjs", link_of(up))


@pytest.mark.soak
def test_a_second_command_to_a_partition_with_a_report_that_survives_a_restart(launch, tmp_path):
    """The command that `up` suggests, as soon as it is printed."""
    up = launch(PATTERN, "--yes").start()
    report = tmp_path / "r.html"
    words = ("run", "isolate-one-node", f"--report={report}", "--output=json")
    [run] = json.loads(command(up, *words, seconds=1200))["runs"]
    [fault] = run["report"]["faults"]
    assert fault["kind"] == "net.isolate" and fault["target"] in NODES
    assert fault["state"] == "reverted", "it has failed unless packets were dropped"
    assert "Isolate one node" in report.read_text()

    await_healthy(up)
    listed = json.loads(command(up, "scenarios", "--output=json"))["scenarios"]
    can_run = {one["name"]: one["can_run"] for one in listed}
    assert can_run["isolate-one-node"] and not can_run["cut-off-minority"], listed

    assert up.stop() == 0
    again = launch(PATTERN, "--yes").start()
    kept = f"{again.url}/api/v1/reports/{run['report']['id']}"
    until(lambda: wire.call(kept).status == 200, 60, "the report is there again")
    assert "Building the image" not in again.said()


@pytest.mark.soak
def test_through_a_published_port_only_a_real_application_passes(launch, tmp_path):
    [published] = inspect(ONE)["NetworkSettings"]["Ports"]["26257/tcp"]
    url = f"--url=postgresql://root@localhost:{published['HostPort']}/defaultdb?sslmode=disable"
    up = launch(PATTERN, url, "--yes").start()
    await_healthy(up)
    asleep = tmp_path / "asleep.yaml"
    fault = {"kind": "client.reset", "target": ONE, "duration_s": 10}
    scenario = {"title": "Nobody", "workload": {"command": ["sleep", "600"]}}
    asleep.write_text(yaml.safe_dump({**scenario, "method": [{"faults": [fault]}]}))
    done = up.run(FAULTLINE, "run", asleep, url, "--allow-commands", seconds=600)
    assert done.returncode == 3 and "was seen to hit a client" in done.stdout, done
    careful = ROOT / "examples/payments/careful.yaml"
    assert "Passed" in command(up, "run", careful, url, "--allow-commands", seconds=600)


def test_no_other_container_is_touched_and_the_next_start_reverts(launch, image):
    up = launch(f"--containers={PROJECT}-roach[234]", "--yes").start()
    await_healthy(up, [TWO, THREE])
    inject(up, "kill", THREE, "exited")
    # It matches the pattern, has the label, and takes the address of the node that is down.
    docker(
        *("run", "-d", "--name", LATECOMER, f"--network={PROJECT}_roachnet"),
        *("--label=io.faultline.target=true", image, "start", "--insecure", "--join=nowhere"),
    )
    before = {name: look(name) for name in (ONE, LATECOMER)}
    for name in before:
        selected = {"select": {"names": [name], "mode": "all"}}
        ways = [{"target": name}, {"target": inspect(name)["Id"]}, selected]
        for kind in ("kill", "pause", "net.isolate"):
            for way in ways:
                wire.problem(chaos(up, "faults", {"kind": kind, "duration_s": 60, **way}), 404)
        as_peer = {"kind": "net.partition", "target": TWO, "peers": [name], "duration_s": 60}
        wire.problem(chaos(up, "faults", as_peer), 404)
        for verb in ("stop", "start"):
            wire.problem(chaos(up, f"node/{verb}?name={name}", {}), 404)
    by_label = {"labels": {"io.faultline.target": "true"}, "mode": "all"}
    wire.problem(chaos(up, "faults", {"kind": "kill", "select": by_label, "duration_s": 60}), 422)

    # The node comes back at another address while the exporter runs.
    command(up, "heal")
    await_healthy(up, [TWO, THREE])

    inject(up, "pause", TWO, "paused")
    family = up.family()
    pids = [up.process.pid, *(pid for pid, _ in family)]
    for number in (signal.SIGSTOP, signal.SIGKILL):  # So that none cleans up after another.
        for pid in pids:
            subprocess.run(["kill", f"-{number:d}", str(pid)], capture_output=True, check=False)
    until(lambda: not still_running(family), 60, "all of its processes are gone")
    assert look(TWO)["Paused"]
    launch(f"--containers={THREE}", "--yes").start()
    assert look(TWO)["Status"] == "running", "although it is not in the new list"
    assert {name: look(name) for name in before} == before

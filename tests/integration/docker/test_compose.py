"""The compose file that users run, brought up for real and broken through its one door."""

import contextlib
import json
import os
import ssl
import subprocess

import pytest

from bench import docker, look
from compose_stack import PREFIX, PROJECT, Stack
from support import stranger, wire
from support.cluster import ROOT, parts, until
from support.licence_checks import COMPILED_IN, IN_THE_PAGE, check_licences, unpacked
from support.server import older_than
from test_disk_faults import SmallDisk


@pytest.fixture(scope="module")
def disks(tmp_path_factory):
    """The value of FAULTLINE_DISKS. Only the scenarios need stores that can be stalled."""
    folder = tmp_path_factory.mktemp("disks")
    nodes = range(1, 6) if os.environ.get("FAULTLINE_SCENARIOS") == "all" else ()
    with contextlib.ExitStack() as undo:
        for node in nodes:
            undo.callback(SmallDisk(folder, f"crdb-{node}-v25.4", 8192).mount().close)
        yield f"{folder}/" if nodes else ""


@pytest.fixture(scope="module")
def stack(engine, images, disks):
    stack = Stack(engine, images)
    stack.environment["FAULTLINE_DISKS"] = disks
    with stack.from_nothing():
        stack.up()
        until(lambda: status(stack.url + "/api/v1/state") == 200, 60, "the exporter answers through Caddy")
        # A real cluster needs its time to replicate the system ranges.
        stack.first_snapshot(
            lambda s: len(s["nodes"]) == 3 and all(n["is_live"] and n["container_state"] == "running" for n in s["nodes"])
            and s["verdict"]["can_lose_nodes"],
            120, "three live nodes in running containers")
        yield stack


def status(url):
    with contextlib.suppress(OSError):
        return wire.call(url, timeout=2).status


PARTS = {
    "exporter": [*COMPILED_IN, "bash", "coreutils", "ca-certificates"],
    "chaosd": [*COMPILED_IN, "ca-certificates"],
    "crdbsim": COMPILED_IN,
    "nethold": COMPILED_IN,
    "page": [*IN_THE_PAGE, "caddy", "coreutils", "ca-certificates"],
}


@pytest.mark.parametrize("name", PARTS)
def test_an_image_has_its_licences_and_the_public_cas(images, name, tmp_path):
    container = docker("create", images[name])
    try:
        root = unpacked(container, tmp_path)
    finally:
        docker("rm", container)
    check_licences(root, "usr", PARTS[name])
    if "ca-certificates" in PARTS[name]:
        bundle = root / "etc/ssl/certs/ca-certificates.crt"
        assert bundle.stat().st_mode & 0o004, "any user may read it"
        assert "ISRG Root X1" in str(ssl.create_default_context(cafile=bundle).get_ca_certs())


def test_the_page_starts_without_a_command_because_the_chart_gives_none(images):
    command = docker("inspect", "-f", '{{join .Config.Cmd " "}}', images["page"])
    assert command.startswith("caddy run --config /etc/caddy/Caddyfile")


def test_the_page_is_served_and_the_machine_room_is_not(stack):
    page = wire.call(stack.url + "/")
    assert page.status == 200 and "<title>" in page.text
    for path in ("/metrics", "/-/healthy"):
        assert wire.call(stack.url + path).status == 404


def test_only_the_page_is_published_and_to_this_machine_only(stack):
    done = subprocess.run(["docker", "ps", "--filter", f"label=com.docker.compose.project={PROJECT}", "--format",
                           "{{.Names}}={{.Ports}}"], capture_output=True, text=True, check=True)
    published = [line for line in done.stdout.splitlines() if "->" in line]
    assert len(published) == 1, published
    assert f"=127.0.0.1:{stack.port}->8088/tcp" in published[0], published


def resolved_targets(stack):
    """The targets, if chaosd knows the node id of each."""
    targets = stack.chaos("v1/targets").json["targets"]
    return targets if all(target["node_id"] for target in targets) else []


def test_exactly_the_database_nodes_are_targets_and_each_has_its_node_id(stack):
    targets = until(lambda: resolved_targets(stack), 20, "every target has a node id")
    assert sorted(target["name"] for target in targets) == [PREFIX + name for name in ("crdb-1", "crdb-2", "crdb-3")]


def test_the_browser_needs_no_token_and_a_wrong_one_is_refused(stack):
    assert stack.chaos("v1/targets").status == 200
    wire.problem(stack.chaos("v1/targets", token="wrong"), 401)


@stranger.needs_root
def test_another_user_changes_something_only_through_the_page(stack):
    heal = "/api/chaos/v1/heal"
    assert stranger.status("POST", stack.url + heal) == 202
    assert stranger.status("DELETE", stack.url + stranger.RELEASE) == 404
    for role, port, method, path in (("chaosd", 8096, "POST", heal), ("exporter", 8095, "DELETE", stranger.RELEASE)):
        ours = (f"--filter=label=io.faultline.role={role}", f"--filter=label=com.docker.compose.project={PROJECT}")
        container = docker("ps", "-q", *ours)
        request = f"{method} {path} HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n"
        script = f"exec 3<>/dev/tcp/127.0.0.1/{port}; printf '{request}' >&3; read -r line <&3; echo $line"
        assert " 401 " in docker("exec", "-u", str(stranger.NOBODY), container, "bash", "-c", script)


def test_a_stopped_node_is_seen_to_go_and_is_started_again_on_request(stack):
    stopped = stack.chaos(f"node/stop?name={PREFIX}crdb-2", method="POST")
    assert stopped.status in (200, 202), stopped
    stack.await_node("crdb-2", 75, "its container has exited", container_state="exited")
    # Three replicas, one gone: nothing to spare, and everything still served.
    stack.await_node("crdb-2", 30, "the cluster says it is not live", is_live=False)
    started = stack.chaos(f"node/start?name={PREFIX}crdb-2", method="POST")
    assert started.status in (200, 202), started
    stack.await_node("crdb-2", 60, "it is back", container_state="running", is_live=True)


def test_a_killed_node_is_seen_to_go_and_comes_back_at_its_deadline(stack):
    kill = {"kind": "kill", "target": PREFIX + "crdb-3", "duration_s": 8}
    # crdb-2 came back a moment ago, and the guard may not count on it yet.
    fault = wire.Chaos(stack.url).post_accepting(kill)
    assert fault.status == 202, fault
    until(lambda: look(PREFIX + "crdb-3")["Status"] == "exited", 20, "the Engine says it is gone")
    stack.await_node("crdb-3", 20, "its container has exited", container_state="exited")
    stack.await_node("crdb-3", 40, "it runs again by itself", container_state="running", is_live=True)
    ended = until(lambda: (f := stack.chaos(f"v1/faults/{fault.json['id']}").json)["state"] == "reverted" and f,
                  15, "the fault is undone")
    assert ended["ended_at_ms"] - fault.json["created_at_ms"] < 30_000


def test_a_fault_ends_although_the_container_of_chaosd_is_killed(stack):
    fault = wire.Chaos(stack.url).post_accepting({"kind": "kill", "target": PREFIX + "crdb-3", "duration_s": 600})
    assert fault.status == 202, fault
    until(lambda: look(PREFIX + "crdb-3")["Status"] == "exited", 20, "the node is down")
    stack.compose("kill", "chaosd")
    try:
        until(lambda: look(PREFIX + "crdb-3")["Status"] == "running", 30, "the watchdog has started it")
    finally:
        stack.compose("start", "chaosd")
    stack.await_node("crdb-3", 60, "it is live again", container_state="running", is_live=True)


def test_a_node_on_a_default_volume_can_have_a_slow_disk(stack):
    # A limit of reads, because one of writes could hold up the Engine that other tests use.
    slow = {"kind": "disk.slow", "target": PREFIX + "crdb-2", "duration_s": 300, "read_kb_s": 64}
    fault = wire.Chaos(stack.url).post_accepting(slow)
    if fault.status == 501 and "cgroup" in fault.text:
        pytest.skip(f"this kernel cannot limit I/O: {fault.json['detail']}")
    assert fault.status == 202, fault
    path = f"v1/faults/{fault.json['id']}"
    until(lambda: stack.chaos(path).json["state"] == "active", 60, "its disk is slow")
    assert stack.chaos(path, method="DELETE").status == 202
    until(lambda: stack.chaos(path).json["state"] == "reverted", 60, "the fault is undone")


def test_init_and_secrets_ran_once_and_a_second_up_changes_nothing(stack):
    def containers():
        done = subprocess.run(["docker", "ps", "-q", "--no-trunc", "--filter",
                               f"label=com.docker.compose.project={PROJECT}"], capture_output=True, text=True, check=True)
        return sorted(done.stdout.split())

    before = containers()
    stack.up()
    until(lambda: containers() == before, 30, "init and secrets have ended again, and the same containers run")
    assert stack.chaos("v1/targets").status == 200  # With the tokens of the first time.


def test_stop_on_two_of_three_cards_names_the_tables_that_hang_and_start_ends_that(stack: Stack) -> None:
    stack.run_in_browser("containers.mjs")


def test_the_profile_five_adds_two_nodes(stack):
    stack.up("five")
    stack.first_snapshot(lambda s: len(s["nodes"]) == 5 and all(n["is_live"] for n in s["nodes"]), 90, "five live nodes")


def test_a_partition_is_planned_shown_and_healed_on_the_page(stack):
    stack.up("five")
    # chaosd learns of a new node after the web UI does, and refuses a plan that names it until then.
    until(lambda: len(resolved_targets(stack)) >= 5, 90, "chaosd knows the five nodes")
    stack.run_in_browser("partition.mjs")


@pytest.mark.skipif(older_than(24, 1) is not None, reason=f"{older_than(24, 1)}")
def test_the_profile_wal_failover_adds_a_node_that_is_a_target(stack):
    stack.up("wal-failover")
    stack.await_node("crdb-wal", 90, "it is live", is_live=True, container_state="running")
    assert PREFIX + "crdb-wal" in [target["name"] for target in stack.chaos("v1/targets").json["targets"]]


@pytest.fixture(scope="module")
def secure_page(stack):
    """The page of the secure cluster, whose exporter is the least-privileged user of docs/PRODUCTION.md."""
    stack.up("secure")
    url = f"http://localhost:{stack.secure_port}"

    def complete():
        state = wire.call(url + "/api/v1/state", timeout=5).json if status(url + "/api/v1/state") == 200 else None
        whole = state and len(state["nodes"]) == 3 and all(
            n["is_live"] and n["container_state"] == "running" and n["process"]["state"] == "reachable" and n["replication"]["valid"]
            for n in state["nodes"])
        return state if whole and all(source["ok"] for source in state["sources"]) and state["verdict"]["computed"]["valid"] else None

    return url, until(complete, 150, "the secure cluster is live, and every source of its exporter is read")


def test_the_page_of_the_secure_cluster_is_complete(secure_page):
    url, state = secure_page
    assert {source["name"] for source in state["sources"]} == {"process", "metrics", "gossip", "placement", "zones", "containers", "kv_status", "probe", "tables"}
    assert wire.call(url + "/api/v1/impact?nodes=1").json["valid"]
    assert {target["name"] for target in wire.call(url + "/api/chaos/v1/targets").json["targets"]} == {
        PREFIX + f"secure-{number}" for number in (1, 2, 3)}


def test_the_keys_of_the_secure_cluster_are_only_their_owners_and_in_no_log(stack, secure_page):
    def run(volume, script):
        done = subprocess.run(["docker", "run", "--rm", "--network=none", "--entrypoint=bash", "-v", f"{PROJECT}_{volume}:/v:ro",
                               stack.environment["COCKROACH_IMAGE"], "-c", script], capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        return done.stdout

    modes = "".join(run(volume, "stat -c '%n %a %u' /v/*.key") for volume in ("secure-ca", "secure-certs", "secure-client"))
    assert sorted(modes.splitlines()) == ["/v/ca.key 600 0", "/v/client.faultline.key 600 10001", "/v/client.root.key 600 0", "/v/node.key 600 0"]
    assert "PRIVATE KEY" not in stack.compose("--profile", "secure", "logs", "--no-color")


@pytest.mark.skipif(os.environ.get("FAULTLINE_SCENARIOS") != "all", reason="takes 15 minutes: `make soak`")
@pytest.mark.parametrize("name", parts.CONTAINER_SCENARIOS)
def test_a_scenario_that_needs_docker_runs_to_its_end(stack, name, tmp_path):
    stack.up("five")
    done = stack.run_scenario(name, tmp_path, "--steady-timeout=3m", "--yes")
    # What such a fault costs depends on where the replicas are; what was acknowledged must be there.
    assert done.returncode in (0, 1), done.stderr
    [run] = json.loads(done.stdout)["runs"]
    assert {one["name"]: one["met"] for one in run["report"]["expectations"]}["writes_lost"] is True, run["report"]["summary"]

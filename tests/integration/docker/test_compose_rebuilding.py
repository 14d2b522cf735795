"""The profile `six` of the compose file: a node is lost for good, in a scenario and in the lesson."""

import contextlib
import json

import yaml

from bench import docker
from compose_stack import Stack
from support import wire
from support.cluster import ROOT, until


def state_of(stack):
    with contextlib.suppress(OSError):
        answer = wire.call(stack.url + "/api/v1/state", timeout=5)
        return answer.json if answer.status == 200 else None
    return None


def await_six_live_nodes(stack):
    def six_live_nodes():
        state = state_of(stack)
        return state and sum(bool(node["is_live"]) for node in state["nodes"]) == 6 and state

    return until(six_live_nodes, 180, "six nodes are live", every=1)


def check_that_a_lost_node_is_rebuilt(stack, home):
    await_six_live_nodes(stack)
    done = stack.run_scenario("lose-node-for-good", home, "--steady-timeout=10m")
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    [run] = json.loads(done.stdout)["runs"]
    met = {one["name"]: one["met"] for one in run["report"]["expectations"]}
    assert met["rebuilt_within_s"] is True and met["writes_lost"] is True, met
    state = await_six_live_nodes(stack)
    assert state["cluster"]["time_until_store_dead_ms"] in (45_000, 75_000)


def test_the_scenario_passes_after_a_first_and_a_second_up(engine, images, tmp_path):
    with Stack(engine, images).from_nothing() as stack:
        stack.up("six")
        stack.up("six")
        check_that_a_lost_node_is_rebuilt(stack, tmp_path)


def test_the_lesson_and_the_cards_work_on_tables_that_share_a_range(engine, images):
    with Stack(engine, images).from_nothing() as stack:
        stack.up("six")
        await_six_live_nodes(stack)
        stack.run_in_browser("containers.mjs", "lesson", seconds=3600)


def test_a_release_that_refuses_the_short_time_gets_its_minimum(images):
    services = yaml.safe_load((ROOT / "compose/docker-compose.yml").read_text())["services"]
    [script] = services["time-until-store-dead"]["command"]
    node = """cockroach start --insecure --advertise-addr=crdb-1 --join=crdb-1 >/dev/null 2>&1 &
        timeout 60 sh -c 'until cockroach init --insecure --host=crdb-1; do sleep 1; done' >&2
        """
    said = docker(
        *("run", "--rm", "--network=none", "--add-host=crdb-1:127.0.0.1", "--entrypoint=bash"),
        *("--env=CRDBSIM_PROFILE=23.1", images["crdbsim"], "-c", node + script.replace("$$", "$")),
    )
    assert said.splitlines() == [
        "This release refuses 45s for server.time_until_store_dead, so it gets its minimum.",
        "server.time_until_store_dead is 1m15s.",
    ]

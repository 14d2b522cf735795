"""What happened just before the question is in the answer, whichever way it is asked."""

import json
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

import picture
import truth
import wire
from cluster import BIN, await_fault, until
from watched import Watched


def can_i(*words, ambiguous=False):
    done = subprocess.run(
        [BIN / "faultline", "can-i", "stop", *words, "--output=json"],
        capture_output=True,
        text=True,
        timeout=90,
        check=False,
    )
    if ambiguous and done.returncode == 2 and " may be " in done.stderr:
        return None
    assert done.stdout, done
    answer = json.loads(done.stdout)
    assert done.returncode == {"yes": 0, "no": 1, "unknown": 3}[answer["answer"]], done
    return answer["impact"]


def by_route(stand, node):
    return wire.call(f"{stand.exporter.url}/api/v1/impact?fault=stop&nodes={node}").json


def every_way(stand, node):
    """The route's answer, and the command's with the exporter and without."""
    direct = f"--cockroach.sql={stand.cluster.node(1).address}"
    with ThreadPoolExecutor(3) as together:
        asked = [
            together.submit(by_route, stand, node),
            together.submit(can_i, str(node), f"--exporter={stand.exporter.url}"),
            together.submit(can_i, str(node), direct, "--timeout=60s"),
        ]
        return [one.result() for one in asked]


def named(answer, *codes):
    return [n for reason in answer["reasons"] if reason["code"] in codes for n in reason["nodes"]]


def guard(stand):
    order = {"kind": "pause", "target": stand.cluster.node(3).name, "duration_s": 5}
    return stand.api.post("plans", order).json["guard"]["verdict"]


@pytest.fixture(scope="module")
def watched(tmp_path_factory):
    with Watched(tmp_path_factory.mktemp("no-false-yes")) as stand:
        picture.await_settled(stand)
        yield stand


@pytest.fixture
def calm(watched):
    """The stand, and the ids of its second and third node."""
    ids = truth.node_ids(watched.cluster.nodes)

    def is_yes():
        return by_route(watched, ids[3])["answer"] == "yes" and guard(watched) == "allow"

    until(is_yes, 90, "the third node can be stopped")
    return watched, ids[2], ids[3]


def test_in_a_calm_cluster_every_way_says_yes(calm):
    stand, _, third = calm
    until(
        lambda: [answer["answer"] for answer in every_way(stand, third)] == ["yes"] * 3,
        60,
        "all three say yes",
    )


def test_the_next_target_of_a_scenario_counts_as_gone(calm):
    stand, second, third = calm

    def step(number, wait_s):
        name = stand.cluster.node(number).name
        return {"faults": [{"kind": "pause", "target": name, "duration_s": 1}], "wait_s": wait_s}

    order = {"name": "two pauses", "steps": [step(3, 600), step(2, 0)]}
    until(lambda: stand.api.post("experiments", order).status == 202, 60, "it is admitted")
    try:
        until(lambda: named(by_route(stand, third), "next_in_scenario") == [second], 30, "named")
        assert by_route(stand, third)["answer"] != "yes"
    finally:
        stand.api.post("heal")


def test_a_node_that_froze_just_before_the_question_is_named(calm):
    stand, second, third = calm
    stand.cluster.pause(2)
    try:
        with ThreadPoolExecutor(1) as beside:
            verdict = beside.submit(guard, stand)
            answers = every_way(stand, third)
    finally:
        stand.cluster.resume(2)
    assert "yes" not in [answer["answer"] for answer in answers], answers
    assert second in named(answers[0], "not_heard", "down") or not answers[0]["valid"], answers
    assert verdict.result() == "needs_acceptance"


def test_a_node_that_was_just_cut_off_is_not_relied_on_without_word_from_chaosd(calm):
    stand, _, third = calm
    order = {"kind": "net.isolate", "target": stand.cluster.node(2).name, "duration_s": 120}
    fault = stand.api.post_accepting(order).json["id"]
    try:
        await_fault(stand.api.fault, fault, "active", 30, every=0.02)
        first = stand.cluster.node(1).address
        answer = can_i(str(third), f"--cockroach.sql={first}", "--timeout=5s")
    finally:
        stand.api.post("heal")
    assert not answer or answer["answer"] != "yes", answer


@pytest.mark.repeats_oracle
def test_a_node_that_drains_is_never_relied_on(calm):
    stand, _, third = calm
    stand.cluster.terminate(2)
    try:
        until(lambda: not stand.cluster.node(2).ready(), 30, "it drains", every=0.01)
        answers = every_way(stand, third)
    finally:
        until(lambda: not stand.cluster.running(2), 60, "it has left")
        stand.cluster.restart(2)
    assert "yes" not in [answer["answer"] for answer in answers], answers


def test_an_address_means_the_node_that_has_just_taken_it(calm):
    stand, _, old = calm
    node = stand.cluster.node(3)
    stand.cluster.kill(3)
    shutil.rmtree(node.store)
    stand.cluster.restart(3)
    until(node.ready, 60, "a fourth node has joined at the third one's address")
    listed = "SELECT node_id FROM crdb_internal.gossip_nodes WHERE node_id = 4 AND is_live"
    for number in (1, 2):
        until(lambda n=number: truth.ask(stand.cluster.node(n), listed, 10), 60, "it is known")
    first = stand.cluster.node(1).address

    def answers(way):
        # Both nodes fit the address until the old one's liveness record has expired.
        answer = can_i(node.address, way, ambiguous=True)
        assert answer is None or answer["nodes"] == [4] != [old], answer
        return answer

    for way in (f"--exporter={stand.exporter.url}", f"--cockroach.sql={first}"):
        until(lambda way=way: answers(way), 60, "the address means one node", every=0.5)

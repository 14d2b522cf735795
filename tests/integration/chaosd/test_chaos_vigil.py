"""A safe fault is reverted when another node fails and both together would lose quorum."""

import time

import pytest

import picture
import truth
import wire
from cluster import await_fault, until
from watched import Watched


@pytest.fixture
def watched(request, tmp_path):
    with Watched(tmp_path, nodes=request.param) as stand:
        names = [node.name for node in stand.cluster.nodes]
        until(lambda: all(stand.api.target(name)["node_id"] for name in names), 20, "chaosd knows which target is which node")
        # Not while replicas are still being placed: the cost of a pause is unknown for a range with two of them.
        picture.await_settled(stand)
        until(lambda: ranges_span(stand, 2), 90, "the exporter has read the ranges since each was given its replicas", every=0.5)
        yield stand


def ranges_span(stand, number):
    """A range is born with one replica, on the first node: a pause of another is forecast to affect nothing until then."""
    node_id = stand.api.target(stand.cluster.node(number).name)["node_id"]
    forecast = wire.call(f"{stand.exporter.url}/api/v1/impact?fault=pause&nodes={node_id}").json
    return forecast.get("valid") and forecast["quorum_lost"] == 0 and forecast["under_replicated"] > 0


def safe_pause(stand, number, duration_s=120):
    """Pauses a node with a plan that needs no acceptance."""
    name = stand.cluster.node(number).name

    def let_in():
        answer = stand.api.post("faults", {"kind": "pause", "target": name, "duration_s": duration_s})
        return answer.json if answer.status == 202 else None

    # The exporter reads the range descriptors some seconds after the start.
    fault = until(let_in, 60, f"the pause of {name} is judged safe", every=0.5)
    await_fault(stand.api.fault, fault["id"], "active", 20)
    plan = stand.api.get(f"faults/{fault['id']}/plan").json["plan"]
    assert plan["verdict"] == "allow" and plan["quorum_lost"] == 0, plan
    return fault["id"]


@pytest.mark.parametrize("watched", [3], indirect=True)
def test_another_death_that_would_cost_quorum_undoes_the_fault(watched):
    fault = safe_pause(watched, 2)
    time.sleep(1.5)  # Several looks: by itself it stays.
    assert watched.api.fault(fault)["state"] == "active"
    first = watched.api.target(watched.cluster.node(3).name)["node_id"]
    watched.cluster.kill(3)
    ended = until(lambda: (lambda f: f if f["state"] == "reverted" else None)(watched.api.fault(fault)), 20,
                  "the pause is undone because another node died")
    # The exporter may tell of it before the runtime has seen the process end.
    assert " died, " in ended["reason"] or " stopped responding, " in ended["reason"], ended
    assert f"n{first}" in ended["reason"] and ended["reason"].endswith(": undone"), ended
    assert ended["ended_at_ms"] < ended["expires_at_ms"] - 60_000
    until(lambda: watched.api.target(watched.cluster.node(2).name)["state"] == "running", 20, "n2 runs again")
    assert not watched.cluster.running(3), "nodes that someone else killed are left alone"


@pytest.mark.parametrize("watched", [3], indirect=True)
def test_the_forecast_is_held_against_what_the_exporter_saw(watched):
    # While the holder of the liveness lease is paused, others may fall out of it, which is another forecast.
    holder = truth.numbers_of_stores(watched.cluster.nodes)[truth.liveness_lease(watched.cluster.node(1))]
    fault = safe_pause(watched, next(number for number in (2, 3) if number != holder), duration_s=8)
    open_one = until(lambda: (lambda f: f if f["outcome"] else None)(watched.api.fault(fault)), 7, "its outcome is kept while it is open")
    assert open_one["forecast"]["quorum_lost"] == 0 and open_one["forecast"]["under_replicated"] > 0, open_one
    ended = until(lambda: (lambda f: f if f["state"] == "reverted" else None)(watched.api.fault(fault)), 15, "its time is over")
    picture.assert_valid({name: ended[name] for name in ended if name not in ("forecast", "outcome", "score")}, "Fault")
    assert ended["outcome"]["ranges_unavailable"] == 0 and ended["outcome"]["verdicts"], ended
    # On a very slow machine, the outcome may be unknown.
    report = wire.call(f"{watched.exporter.url}/api/v1/reports/{fault}").json
    if ended["outcome"]["unwatched_ms"] > 5000:
        assert ended["score"].startswith("unknown"), ended
    elif ended["score"] != "as forecast":
        assert ended["score"].startswith("unknown") and report["faults"][-1]["forecast"]["result"] == "unknown", (ended, report)


@pytest.mark.parametrize("watched", [3], indirect=True)
def test_the_fault_stays_while_the_exporter_is_away(watched):
    fault = safe_pause(watched, 2)
    watched.exporter.stop()
    watched.cluster.kill(3)
    until(lambda: "not watched" in watched.chaosd.log.read_text(), 20, "chaosd logs that the cluster is not watched")
    time.sleep(2)
    assert watched.api.fault(fault)["state"] == "active"
    assert watched.api.fault(fault)["outcome"]["blind"], "and its outcome says why nothing is seen"

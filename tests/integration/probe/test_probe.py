"""The probe while a cluster loses nodes, ranges, and its quorum. No acknowledged write is lost."""

import itertools

import pytest

import picture
import truth
import wire
from cluster import Stand, either, until, until_quiet

OPERATIONS = ("select", "write", "read")


@pytest.fixture
def probed(tmp_path):
    # Few ambiguous writes, and a short outage's worth of them: the deadline is shorter than a client's would be.
    extra = ("--collector.probe", f"--probe.timeout={either('1s', '3s')}")
    with Stand(tmp_path, with_chaosd=False, exporter_extra=extra) as running:
        yield running


def ledger_when(stand, true, seconds, sentence):
    return picture.state_when(stand.exporter, lambda s: true(s["ledger"]), seconds, sentence)["ledger"]


def works(node):
    return node["probe"]["valid"] and all(node["probe"][f"{name}_ok"] for name in OPERATIONS)


def test_nothing_acknowledged_is_lost_through_a_kill_and_a_loss_of_quorum(probed):
    at_rest = picture.await_settled(probed)
    picture.assert_valid(at_rest, "Snapshot")
    at_rest = picture.state_when(probed.exporter, lambda s: all(works(n) for n in s["nodes"]), 30,
                                 "all three operations work through every node")
    assert at_rest["ledger"]["on"]
    picture.state_when(probed.exporter, lambda s: s["verdict"]["probe"]["valid"] and s["verdict"]["probe"]["ranges_unavailable"] == 0,
                       20, "the probe and the descriptors agree that nothing is unavailable")

    # The forecast before, the outcome after.
    picture.await_counted(probed)
    killed = probed.cluster.nodes[2]
    node_id = wire.node_by_address(at_rest, killed.address)["node_id"]
    picture.await_settled(probed)  # Now with the ranges of the probe.
    forecast = wire.call(probed.exporter.url + f"/api/v1/impact?nodes={node_id}").json
    assert forecast["valid"] and forecast["quorum_lost"] == 0 and forecast["can_lose_nodes_after"] == 0, forecast
    probed.cluster.kill(killed.number)
    gone = picture.state_when(
        probed.exporter,
        lambda s: s["verdict"]["state"] == "degraded" and not wire.node(s, node_id)["probe"]["select_ok"]
        and all(works(n) for n in s["nodes"] if n["node_id"] != node_id),
        60, "clients of the survivors work again, those of the dead node do not")
    assert wire.node(gone, node_id)["probe"]["failing_since_ms"] is not None
    assert gone["verdict"]["can_lose_nodes"] == forecast["can_lose_nodes_after"]
    assert gone["ranges_underreplicated"] == forecast["under_replicated"] == forecast["ranges_total"]

    # Quorum goes while writes are on their way: some get no answer.
    before = gone["ledger"]
    second = probed.cluster.nodes[1]
    probed.cluster.kill(second.number)
    ledger_when(probed, lambda led: led["ambiguous"] > before["ambiguous"], 30, "a write without an answer")
    picture.state_when(probed.exporter, lambda s: s["verdict"]["probe"]["valid"] and s["verdict"]["probe"]["ranges_unavailable"] == 1,
                       40, "the probe has an opinion of its own about the outage")
    m = wire.metrics(probed.exporter)
    assert m.value("faultline_ranges_unavailable", opinion="probe") == 1
    assert m.value("faultline_probe_writes_unresolved") > 0

    for node in (second, killed):
        probed.cluster.restart(node.number)
    picture.state_when(probed.exporter, lambda s: all(works(n) for n in s["nodes"]), 90, "clients of every node work again")
    settled = ledger_when(probed, lambda led: led["acknowledged"] > before["acknowledged"] + 50, 60, "some time of peace")
    assert settled["lost"] == 0 and settled["phantom"] == 0, settled
    assert 0 < settled["read_back"] <= settled["acknowledged"], settled
    assert settled["ambiguous"] >= settled["landed"] + settled["absent"] + settled["unresolved"], settled

    def writes_through_it():
        m = wire.metrics(probed.exporter)
        return m if m.value("faultline_probe_success", node_id=str(node_id), operation="write") == 1 else None

    m = until(writes_through_it, 20, "a write through the node that was killed first succeeds")
    assert m.value("faultline_probe_writes_lost_total") == 0
    assert m.value("faultline_probe_duration_seconds_count", node_id=str(node_id), operation="write") > 0
    log = probed.exporter.log.read_text()
    assert 'the probe writes to the cluster" table=faultline_probe.public.ledger' in log


def pair_that_costs_some_ranges(nodes):
    """Two nodes whose loss takes the quorum from as few of the probe's ranges as possible, and their number."""
    number_of = truth.numbers_of_stores(nodes)
    ranges = [{number_of[store] for store in stores} for stores in truth.replicas_of(nodes[0], "faultline_probe.public.ledger")]
    ranges = ranges[1:-1]  # The first and the last have no rows of the probe.
    assert len(ranges) == 16, ranges
    lost = {pair: sum(len(replicas & set(pair)) * 2 > len(replicas) for replicas in ranges)
            for pair in itertools.combinations(range(1, len(nodes) + 1), 2)}
    return min(((count, pair) for pair, count in lost.items() if count > 0))


def costs_only_the_probe(nodes, pair):
    gone = {store for store, number in truth.numbers_of_stores(nodes).items() if number in pair}
    own = dict(enumerate(truth.replicas_of(nodes[0], "faultline_probe.public.ledger")))
    return len(truth.without_quorum(truth.placement(nodes[0]), gone)) == len(truth.without_quorum(own, gone))


def writes(exporter, node_ids):
    """Those that worked and those that failed, through these nodes, since the start."""
    m = wire.metrics(exporter)
    return [sum(m.value(name, node_id=str(node_id), operation="write") for node_id in node_ids)
            for name in ("faultline_probe_duration_seconds_count", "faultline_probe_failures_total")]


def next_hundred_writes(exporter, node_ids):
    """Their rate, and the share that failed."""
    began, before = wire.state(exporter)["clients"]["at_ms"], writes(exporter, node_ids)
    after = until(lambda: sum(now := writes(exporter, node_ids)) >= sum(before) + 100 and now, 30, "a hundred more writes", every=0.5)
    seconds = (wire.state(exporter)["clients"]["at_ms"] - began) / 1000
    count = sum(after) - sum(before)
    return count / seconds, (after[1] - before[1]) / count


def test_losing_two_of_five_nodes_stops_only_the_writes_to_ranges_without_quorum(tmp_path):
    extra = ("--collector.probe", f"--probe.timeout={either('1s', '3s')}")
    with Stand(tmp_path, nodes=5, with_chaosd=False, exporter_extra=extra) as stand:
        picture.await_settled(stand)
        picture.state_when(stand.exporter, lambda s: all(works(n) and n["clients"]["errors"] == 0 for n in s["nodes"])
                           and 15 <= s["clients"]["rate"] <= 25, 30, "four writes a second through each node, and none fails")
        picture.state_when(stand.exporter, lambda s: s["traffic"]["valid"] and s["traffic"]["rate"] > 10 and s["traffic"]["p99_ms"] > 0, 30,
                           "the nodes count their clients' statements")
        until_quiet(lambda: truth.placement(stand.cluster.node(1)), 4, 120, "no replica moves")

        count, pair = pair_that_costs_some_ranges(stand.cluster.nodes)
        ids = truth.node_ids(stand.cluster.nodes)
        alive = [node_id for number, node_id in ids.items() if number not in pair]
        may_be_no_outage = costs_only_the_probe(stand.cluster.nodes, pair)
        for number in pair:
            stand.cluster.kill(number)

        def names_the_loss(verdict):
            return verdict["state"] == "unavailable" or (may_be_no_outage and "own tables have no quorum" in verdict["sentence"])

        picture.state_when(stand.exporter, lambda s: names_the_loss(s["verdict"]) and s["verdict"]["probe"]["ranges_unavailable"] == 1,
                           60, "the probe finds a range that takes no writes")

        def only_they_fail():
            rate, share = next_hundred_writes(stand.exporter, alive)
            print(f"{rate:.1f} writes a second, {share:.0%} failed")
            return 9 <= rate <= 15 and 0 < share < count / 16 + 0.15

        # At first, writes also fail where a lease has not moved yet.
        until(only_they_fail, 40, f"the rate stays, and only writes to {count} of 16 ranges fail")

        for number in pair:
            stand.cluster.restart(number)
        back = picture.state_when(stand.exporter, lambda s: all(works(n) and n["clients"]["errors"] == 0 for n in s["nodes"]), 90,
                                  "no write fails any more")
        assert back["ledger"]["acknowledged"] > 200 and back["ledger"]["ambiguous"] > 0
        assert back["ledger"]["lost"] == 0 and back["ledger"]["phantom"] == 0, back["ledger"]


def test_without_the_flag_nothing_is_written(tmp_path):
    with Stand(tmp_path, nodes=1, with_chaosd=False) as stand:
        s = until(lambda: wire.state(stand.exporter), 20, "a state")
        assert s["ledger"]["on"] is False and s["ledger"]["lost"] is None
        assert s["verdict"]["probe"] == {"valid": False, "ranges_unavailable": None, "reason": "the probe is off", "read_at_ms": None}
        m = wire.metrics(stand.exporter)
        assert not [name for name in m.families if name.startswith("faultline_probe")]

"""Where the ranges are: through the API, the stream and the recording."""

import json

import picture
import truth
import wire
from cluster import Stand, until


def ranges(exporter):
    answer = wire.call(exporter.url + "/api/v1/ranges")
    assert answer.status == 200
    picture.assert_valid(answer.json, "Ranges")
    return answer.json


def test_a_forecast_knows_the_ranges_of_this_moment(tmp_path):
    with Stand(tmp_path) as stand:
        exporter, node = stand.exporter, stand.cluster.node(1)

        def forecast():
            return wire.call(exporter.url + "/api/v1/impact?nodes=1").json

        until(lambda: forecast()["valid"], 60, "there is a forecast")
        truth.ask(node, "CREATE DATABASE IF NOT EXISTS app", 10)
        for number in range(5):
            # At rest the ranges are read once a minute.
            truth.ask(node, f"CREATE TABLE app.t{number} (k INT PRIMARY KEY)", 30)
            truth.ask(node, f"ALTER TABLE app.t{number} SPLIT AT VALUES (0)", 30)
            until(lambda: forecast()["ranges_total"] == len(truth.placement(node)), 20, "the new range is known")


def test_a_table_is_named_and_its_ranges_lose_and_regain_replicas(tmp_path):
    with Stand(tmp_path) as stand:
        exporter = stand.exporter
        truth.ask(stand.cluster.node(1), "CREATE DATABASE IF NOT EXISTS app", 10)
        truth.ask(stand.cluster.node(1), "CREATE TABLE IF NOT EXISTS app.kv (k INT PRIMARY KEY, v STRING)", 30)
        until(lambda: "app.kv" in [table["name"] for table in ranges(exporter)["tables"]], 90, "the table is listed")
        picture.await_settled(stand)
        number = next(node.number for node in stand.cluster.nodes if wire.node_by_address(wire.state(exporter), node.address)["node_id"] == 2)
        stand.cluster.kill(number)

        def agreed():
            listed, state = ranges(exporter), wire.state(exporter)
            lost = sum(table["underreplicated"] for table in listed["tables"])
            return lost > 0 and lost == state["ranges_underreplicated"] and len(listed["ranges"]) == state["ranges_total"]

        until(agreed, 20, "ranges miss a replica, as many as the headline says")
        healing = until(lambda: (found := wire.state(exporter)["healing"])["state"] == "blocked" and found, 20, "two nodes have no room")
        assert healing["sentence"].endswith(" wait for n2: no other node can take the replicas") and healing["done_at_ms"] is None
        events = wire.call(exporter.url + "/api/v1/timeline").json["events"]
        assert any(event["kind"] == "range_change" and "are missing a replica" in event["sentence"] for event in events)

        frames = wire.listen(exporter, lambda got: any(frame["type"] == "ranges" and frame["ranges"]["leases_read_at_ms"] for frame in got), 30,
                             "faultline.v1", send=[{"type": "subscribe", "ranges": True}])
        listed = [frame for frame in frames if frame["type"] == "ranges"]
        for frame in listed:
            picture.assert_valid(frame, "RangesFrame")
        assert listed[0]["whole"]

        def recorded():
            frames = [json.loads(line) for line in wire.call(exporter.url + "/api/v1/recording").text.splitlines()]
            return [{one["state"] for one in frame["ranges"]["ranges"]} for frame in frames if frame["type"] == "ranges"]

        # A moment after the headline.
        until(lambda: {"healthy"} in recorded() and {"underreplicated"} <= set().union(*recorded()), 20, "both states are recorded")

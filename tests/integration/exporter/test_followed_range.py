"""The leaseholder of the range that a client of the stream follows."""

import itertools

import picture
import truth
import wire
from cluster import Stand, until


def test_it_is_named_while_other_ranges_of_its_table_have_no_quorum(tmp_path):
    with Stand(tmp_path, nodes=5, with_chaosd=False) as stand:
        exporter = stand.exporter
        for statement in (
            "CREATE DATABASE app",
            "CREATE TABLE app.kv (k INT PRIMARY KEY)",
            "ALTER TABLE app.kv SPLIT AT VALUES (1), (2), (3), (4), (5), (6), (7)",
            "ALTER TABLE app.kv SCATTER",
        ):
            truth.ask(stand.cluster.node(1), statement, 60)
        picture.await_settled(stand, 120)

        def listed():
            return wire.call(exporter.url + "/api/v1/ranges?leases=0").json["ranges"]

        def victims():
            wire.call(exporter.url + "/api/v1/impact?nodes=1")  # Has the descriptors read again.
            ranges = listed()
            voters = [set(one["voters"]) for one in ranges if one["table"] == "app.kv"]
            pairs = [set(pair) for pair in itertools.combinations(range(1, 6), 2)]
            fitting = [
                pair for pair in pairs if 2 <= sum(pair <= own for own in voters) <= len(voters) - 2
            ]
            return all(len(one["voters"]) == 5 for one in ranges[:3]) and fitting and fitting[0]

        paused = until(
            victims, 120, "two nodes have most replicas of some of the table's ranges", every=1
        )
        state = wire.state(exporter)
        for node in stand.cluster.nodes:
            if wire.node_by_address(state, node.address)["node_id"] in paused:
                stand.cluster.pause(node.number)
        until(
            lambda: any(one["state"] == "unavailable" for one in listed()),
            60,
            "ranges have no quorum",
        )
        own = [one for one in listed() if one["table"] == "app.kv"]
        followed = min(own, key=lambda one: len(paused & set(one["voters"])))

        def holders(frames):
            ranges = [
                one
                for frame in frames
                if frame["type"] == "ranges"
                for one in frame["ranges"]["ranges"]
            ]
            return {one["leaseholder"] for one in ranges if one["id"] == followed["id"]} - {None}

        frames = wire.listen(
            exporter,
            holders,
            90,
            "faultline.v1",
            send=[{"type": "subscribe", "ranges": True, "follow": followed["id"]}],
        )
        assert holders(frames) and not holders(frames) & paused
        tables = wire.call(exporter.url + "/api/v1/ranges?leases=0").json["tables"]
        assert all(table["leases"] is None for table in tables), (
            "one range gives no count for a table"
        )

"""What the exporter records of its stream, through its API and its files."""

import gzip
import json

import picture
import wire
from cluster import Stand, until


def replay(text):
    """The snapshots that a recording leads to, and its events, by the rule in schema/stream.schema.json."""
    def merge(into, patch):
        return {**into, **{name: merge(into[name], part) if isinstance(into.get(name), dict) and isinstance(part, dict) else part
                           for name, part in patch.items()}}

    snapshots, events = [], []
    for frame in map(json.loads, text.splitlines()):
        if frame["type"] == "snapshot":
            snapshots.append(frame["snapshot"])
        elif frame["type"] == "event":
            events.append(frame["event"])
        elif frame["type"] == "delta":
            before = snapshots[-1]
            assert (frame["boot"], frame["base_seq"]) == (before["boot"], before["seq"])
            nodes = {node["node_id"]: node for node in before["nodes"] if node["node_id"] not in frame["removed_nodes"]}
            for node_id, patch in frame["nodes"].items():
                nodes[int(node_id)] = merge(nodes.get(int(node_id), {}), patch)
            snapshots.append({**merge({**before, "nodes": []}, frame["set"]), "nodes": [nodes[one] for one in sorted(nodes)]})
    return snapshots, events


def test_a_kill_is_in_the_recording_and_on_disk_after_the_exporter_was_killed(tmp_path):
    folder = tmp_path / "recording"
    with Stand(tmp_path, exporter_extra=[f"--recorder.dir={folder}"]) as stand:
        exporter = stand.exporter

        def get(path):
            return wire.call(exporter.url + path)

        picture.await_settled(stand)
        number = next(node.number for node in stand.cluster.nodes if wire.node_by_address(wire.state(exporter), node.address)["node_id"] == 2)
        stand.cluster.kill(number)
        until(lambda: wire.node(replay(get("/api/v1/recording").text)[0][-1], 2)["process"]["state"] == "unreachable", 20, "n2 is gone")

        answer = get("/api/v1/recording")
        assert answer.status == 200 and answer.headers["content-type"] == "application/x-ndjson"
        snapshots, events = replay(answer.text)
        states = [next((node["process"]["state"] for node in one["nodes"] if node["node_id"] == 2), None) for one in snapshots]
        assert "reachable" in states and states[-1] == "unreachable"
        assert any(event["kind"] == "process_state" and event["node_id"] == 2 for event in events)

        thinned, all_events = replay(get("/api/v1/recording?step=5000").text)
        assert all_events == events[:len(all_events)] or all_events[:len(events)] == events
        times = [one["timestamp"] for one in thinned]
        assert all(after - before >= 5000 for before, after in zip(times, times[1:-1]))
        assert "faultline_recorder_memory_bytes" in get("/metrics").text

        summary, summary_events = replay(get("/api/v1/recording?detail=summary").text)
        picture.assert_valid(summary[-1], "Snapshot")
        assert summary[-1]["nodes"] == [] and summary[-1]["ranges_total"] > 0
        assert any(event["kind"] == "process_state" and event["node_id"] == 2 for event in summary_events)

        for query, field in (("from=x", "from"), ("step=-1", "step"), ("from=9&to=8", "from"), ("detail=some", "detail"),
                             ("detail=summary&step=5", "step")):
            wrong = get(f"/api/v1/recording?{query}")
            assert wrong.status == 400 and field in wrong.json["detail"], wrong

        last = picture.recorded_state(exporter)["timestamp"]
        exporter.kill()
        text = b""
        for path in sorted(folder.glob("*.ndjson.gz"), key=lambda path: int(path.name.split(".")[0])):
            with gzip.open(path) as stream:
                try:
                    while chunk := stream.read1():
                        text += chunk
                except EOFError:
                    pass  # The last file ends in the middle.
        on_disk, _ = replay(text.decode()[:text.decode().rindex("\n")])
        assert on_disk[-1]["timestamp"] >= last - 1100, "a killed exporter loses at most a second"

        exporter.start(ready="/-/ready", seconds=30)
        until(lambda: len({one["boot"] for one in replay(get("/api/v1/recording?detail=summary").text)[0]}) == 2, 20,
              "the summary also has what the files say of the time before")

"""A report for each fault: while it goes on, when it is over, and after the exporter was killed."""

import json
import shutil
import xml.etree.ElementTree

import jsonschema

import picture
import wire
from cluster import OPERATOR, ROOT, Stand, until

SCHEMA = json.loads((ROOT / "schema/report.schema.json").read_text())
FORMATS = {"json": "application/json", "md": "text/markdown", "junit": "application/xml", "html": "text/html"}


def test_a_killed_node_gets_a_report_that_outlives_a_killed_exporter(tmp_path):
    folder = tmp_path / "recording"
    with Stand(tmp_path, exporter_extra=[f"--recorder.dir={folder}", "--collector.probe"]) as stand:
        exporter = stand.exporter

        def get(path):
            return wire.call(exporter.url + "/api/v1/" + path, timeout=60)

        def report():
            answer = get(f"reports/{fault['id']}")
            return answer.json if answer.status == 200 else None

        until(lambda: wire.state(exporter)["verdict"]["can_lose_nodes"], 60, "every range has its replicas")
        assert get("reports").json == {"reports": []}
        fault = wire.Chaos(stand.chaosd.url, OPERATOR).inject("kill", "crdb-2", 15)
        until(lambda: wire.state(exporter)["faults"] and report(), 20, "the fault has a report")
        [entry] = until(lambda: get("reports").json["reports"], 20, "it is listed")
        assert (entry["id"], entry["state"], entry["result"]) == (fault["id"], "running", "open")
        assert report()["state"] == "running" and report()["healed_at_ms"] is None

        # Killed in the middle: at most the last second is lost.
        before = picture.recorded_state(exporter)
        exporter.kill()
        exporter.start(ready="/-/ready", seconds=30)
        frames = [json.loads(line) for line in get("recording").text.splitlines()]
        times = [frame.get("snapshot", frame.get("set", {})).get("timestamp", 0) for frame in frames if frame["boot"] == before["boot"]]
        assert max(times) >= before["timestamp"] - 1100

        until(lambda: (report() or {}).get("state") == "complete", 120, "the report is complete", every=0.5)
        live = {name: get(f"reports/{fault['id']}?format={name}") for name in FORMATS}
        for name, content_type in FORMATS.items():
            assert live[name].headers.get_content_type() == content_type
        said = live["json"].json
        jsonschema.Draft202012Validator(SCHEMA).validate(said)
        assert said["times"]["detected_ms"] is not None and said["times"]["replicated_ms"] > 0
        assert said["faults"][0]["state"] == "reverted" and said["writes"]["lost"] == 0
        assert any("the exporter was restarted" in note for note in said["notes"]), said["notes"]
        suite = xml.etree.ElementTree.fromstring(live["junit"].body).find("testsuite")
        assert [case.get("name") for case in suite.iter("testcase")] == ["every fault is reverted"]
        assert (suite.get("failures"), suite.get("errors")) == ("0", "0")

        # Without its report the next exporter makes it again, from the recording on disk.
        until(lambda: get("reports").json["reports"][0]["state"] == "complete", 30, "it is kept")
        exporter.kill()
        shutil.rmtree(folder / "reports")
        exporter.start(ready="/-/ready", seconds=30)
        until(lambda: (report() or {}).get("state") == "complete", 30, "it is there again")
        for name, answer in live.items():
            assert get(f"reports/{fault['id']}?format={name}").body == answer.body, name

        for path, status, part in (("reports/f-0", 404, "/api/v1/reports lists all"), (f"reports/{fault['id']}?format=pdf", 400, "json, md, junit or html")):
            assert part in wire.problem(get(path), status)["detail"]

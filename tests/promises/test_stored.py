"""What every release stored opens whole, and what a newer one stored is left as it is."""

import gzip
import json
import pathlib
import re
import time
import zlib

import pytest

import wire
from cluster import until
from faultline_cli import faultline
from json_server import JsonServer

FIXTURES = pathlib.Path(__file__).resolve().parent / "fixtures"


def sets_with(name):
    found = sorted(path.parent.name for path in FIXTURES.glob(f"*/{name}"))
    assert found
    return pytest.mark.parametrize("stored", found, indirect=True)


def like(old, new):
    """`new` without the fields that `old` does not have."""
    if isinstance(old, dict) and isinstance(new, dict):
        return {name: like(old[name], new[name]) for name in old if name in new}
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [like(*pair) for pair in zip(old, new, strict=True)]
    return new


def only(document, *names):
    return {name: document[name] for name in names}


def lines_of(path):
    return [json.loads(line[9:]) for line in path.read_text().splitlines()]


def checked(document):
    body = json.dumps(document)
    return f"{zlib.crc32(body.encode()):08x} {body}\n"


@sets_with("chaosd-state")
def test_chaosd_answers_as_before_and_ends_the_open_faults(stored, start_chaosd):
    before = json.loads((stored / "chaosd-answers.json").read_text())
    _, api = start_chaosd()
    assert like(before["audit"], api.get("audit").json) == before["audit"]
    assert like(before["lever"], api.get("lever").json) == before["lever"]

    for name, old in before["experiments"].items():
        new = api.get(f"experiments/{name}").json
        if old["state"] in ("done", "stopped"):
            assert like(old, new) == old
            continue
        kept = only(old, "id", "name", "definition", "created_at_ms", "accepted_plans")
        assert like(kept, new) == kept
        if old["state"] == "running":
            until(
                lambda name=name: api.get(f"experiments/{name}").json["state"] == "aborted",
                30,
                "it is aborted",
            )
            assert "chaosd was restarted" in api.get(f"experiments/{name}").json["reason"]
        else:  # Its next run may be due at this very moment.
            assert new["desired"] == "on" and new["state"] not in ("aborted", "stopped", "done")
            assert all(run in [like(run, one) for one in new["runs"]] for run in old["runs"])

    for name, old in before["faults"].items():
        if old["state"] == "active":
            if old["expires_at_ms"] > time.time() * 1000:
                api.delete(f"faults/{name}")
            until(
                lambda name=name: api.get(f"faults/{name}").json["state"] == "reverted",
                30,
                f"{name} is reverted",
            )
            old = only(
                old, "id", "kind", "target", "created_at_ms", "active_at_ms", "expires_at_ms"
            )
        assert like(old, api.get(f"faults/{name}").json) == old
    marks = [stored / f"chaosd-state/marks/{name}.mark" for name in before["faults"]]
    until(lambda: not any(mark.exists() for mark in marks), 30, "their marks are gone")
    assert not [*stored.glob("chaosd-state/*.corrupt"), *stored.glob("chaosd-state/*.unreadable")]


@sets_with("chaosd-state")
def test_a_stored_idempotency_key_is_known(stored, start_chaosd):
    path = stored / "chaosd-state/experiments.jsonl"
    lines = lines_of(path)
    [nightly] = [one["asked"] for one in lines if one.get("asked", {}).get("name") == "nightly"]
    nightly["created_at_ms"] = int(time.time() * 1000) - 3_600_000  # A key is kept for a day.
    path.write_text("".join(map(checked, lines)))
    _, api = start_chaosd()
    again = api.post(
        "experiments",
        body=nightly["body"].encode(),
        headers={"Idempotency-Key": "sample-nightly", "Content-Type": "application/json"},
    )
    assert again.json["id"] == nightly["id"]


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
@pytest.mark.parametrize(
    "saved",
    [
        pytest.param(lambda text: ("\ufeff" + text.replace("\n", " \r\n\r\n")).encode(), id="crlf"),
        pytest.param(lambda text: text.rstrip("\n").encode(), id="no last line end"),
    ],
)
def test_the_state_folder_opens_whole_however_it_was_saved(stored, start_chaosd, saved):
    def save_and_start():
        for path in [*stored.glob("chaosd-state/*.jsonl"), *stored.glob("chaosd-state/*/*.mark")]:
            path.write_bytes(saved(path.read_text()))
        return start_chaosd()

    test_chaosd_answers_as_before_and_ends_the_open_faults(stored, save_and_start)
    audit = (stored / "chaosd-state/audit.jsonl").read_text().splitlines()
    assert [json.loads(line)["seq"] for line in audit] == list(range(1, len(audit) + 1))


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_chaosd_keeps_what_a_newer_version_wrote(stored, start_chaosd):
    journal, experiments = (
        stored / f"chaosd-state/{name}.jsonl" for name in ("journal", "experiments")
    )
    last = lines_of(journal)[-1]
    faults = [
        checked({**last, "fault": {**last["fault"], "id": "f-new-1", "kind": "clock.skew"}}),
        checked({**last, "fault": {**last["fault"], "id": "f-new-2"}, "v": 2}),
    ]
    asked, state = lines_of(experiments)[:2]
    newer_body = asked["asked"]["body"].replace("kill", "clock.skew")
    orders = [
        checked({"asked": {**asked["asked"], "id": "e-new-1", "body": newer_body}}),
        checked({"now": {**state["now"], "id": "e-new-1"}}),
        checked({"asked": {**asked["asked"], "id": "e-new-2"}}),
        checked({"now": {**state["now"], "id": "e-new-2"}, "v": 2}),
    ]
    journal.write_text(journal.read_text() + "".join(faults))
    experiments.write_text(experiments.read_text() + "".join(orders))
    for _ in range(2):
        chaosd, api = start_chaosd()
        assert api.get("experiments/e-6b2ee37b7b70-3").json["desired"] == "on"
        assert api.get("experiments/e-new-1").json["state"] == "aborted"
        assert api.get("experiments/e-new-2").status == 404
        chaosd.kill()
        for path, newer in ((journal, faults), (experiments, orders)):
            assert [line for line in path.read_text().splitlines(True) if "-new-" in line] == newer
            lines = chaosd.log.read_text().splitlines()
            assert any(
                "has lines of a newer version" in line and f"file={path.name} " in line
                for line in lines
            )
    assert not list(stored.glob("chaosd-state/*.corrupt"))


@sets_with("recorder")
def test_the_exporter_serves_the_stored_reports(stored, start_exporter):
    files = {path: path.read_bytes() for path in stored.glob("recorder/reports/*.json.gz")}
    texts = [gzip.decompress(content).decode() for content in files.values()]
    reports = [json.loads(text) for text in texts]
    url = start_exporter(f"--recorder.dir={stored}/recorder").url + "/api/v1/reports"
    listed = wire.call(url).json["reports"]
    assert reports and {one["id"] for one in listed} == {one["id"] for one in reports}
    for text, old in zip(texts, reports, strict=True):
        served = wire.call(f"{url}/{old['id']}")
        assert like(old, served.json) == old
        assert served.text == text or "result" in old  # One of 6232c3d has none.
        for kind in ("md", "junit", "html"):
            assert wire.call(f"{url}/{old['id']}?format={kind}").status == 200
    assert {path: path.read_bytes() for path in files} == files


@sets_with("recording.ndjson")
def test_a_recording_gives_its_report(stored):
    """Sentences and what follows from the rules may be corrected; what was measured may not."""
    old = json.loads((stored / "report.json").read_text())
    printed = faultline("report", stored / "recording.ndjson", "--format", "json")
    new, _ = json.JSONDecoder().raw_decode(printed)  # A note on standard error may follow.
    assert set(old) - {"outcome"} <= set(new)
    measured = only(old, "id", "started_at_ms", "cluster", "ranges")
    measured["faults"] = [
        only(one, "id", "kind", "target", "state", "started_at_ms", "ended_at_ms")
        for one in old["faults"]
    ]
    measured["writes"] = old["writes"]
    assert like(measured, new) == measured
    assert old["title"] in faultline("compare", stored / "report.json", stored / "report.json")


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_a_stored_report_still_says_that_no_write_was_lost(stored):
    assert re.search(r"\b0 +test writes lost", faultline("report", stored / "report.json"))


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_what_was_saved_again_is_read_or_its_mistake_is_named(stored):
    report, recording, again = stored / "report.json", stored / "recording.ndjson", stored / "again"
    again.write_text(recording.read_text().replace("\n", "\u00a0\n"))
    assert faultline("report", again) == faultline("report", recording)
    document = json.loads(report.read_text())
    for text in (
        json.dumps(document, indent="\u00a0") + "\u00a0",
        json.dumps(document).replace('[{"', '[\n{"'),
        json.dumps(json.loads(report.read_text(), parse_int=float)),
    ):
        again.write_text(text)
        assert faultline("report", again) == faultline("report", report)
    again.write_text('{\n"expectations": "x",\n}')
    assert "in line 3" in faultline("report", again, code=2)
    again.write_text(
        json.dumps({**document, "title": "Zürich"}, ensure_ascii=False), "cp1252", "replace"
    )
    assert "not in UTF-8" in faultline("report", again, code=2)


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_damage_that_no_whole_snapshot_follows_is_named(stored):
    lines = (stored / "recording.ndjson").read_text().splitlines(True)
    deltas = [line for line in lines if '"type":"delta"' in line]
    lines.remove(deltas[len(deltas) // 2])
    (stored / "damaged.ndjson").write_text("".join(lines))
    assert "recording is damaged" in faultline("report", stored / "damaged.ndjson")


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_a_damaged_segment_is_logged_and_counted(stored, start_exporter):
    now = int(time.time() * 1000)
    damaged = stored / f"recorder/{now - 30_000}.ndjson.gz"
    # It ends as a whole file does, and no line of it can be read.
    damaged.write_bytes(b"\0" * 100 + min(stored.glob("recorder/*.ndjson.gz")).read_bytes()[100:])
    for path in set(stored.glob("recorder/*.ndjson.gz")) - {damaged}:
        path.unlink()
    exporter = start_exporter(f"--recorder.dir={stored}/recorder")
    wire.call(f"{exporter.url}/api/v1/recording?from={now - 60_000}&to={now}")
    assert (
        "\nfaultline_recorder_damaged_segments_total 1\n"
        in wire.call(exporter.url + "/metrics").text
    )
    until(lambda: damaged.name in exporter.log.read_text(), 30, "the log names the file")


@pytest.mark.parametrize("stored", ["6232c3d"], indirect=True)
def test_a_recording_without_a_version_is_read_and_a_newer_one_is_refused(stored):
    path = stored / "recording.ndjson"
    frames = [json.loads(line) for line in path.read_text().splitlines()]
    whole = faultline("report", path, "--format", "json")
    path.write_text("".join(json.dumps(only(one, *one.keys() - {"v"})) + "\n" for one in frames))
    assert faultline("report", path, "--format", "json") == whole
    path.write_text("".join(json.dumps({**one, "v": 2}) + "\n" for one in frames))
    assert "version 2" in faultline("report", path, code=2)


@sets_with("reservations-configmap.json")
def test_the_exporter_lists_the_reservations_of_a_stored_config_map(stored, start_exporter):
    """Their times are moved to now, because a reservation lasts for a day at most."""
    text = (stored / "reservations-configmap.json").read_text()
    age = int(time.time() * 1000) - int(re.search(r"since_ms\D+(\d+)", text)[1])
    config_map = json.loads(re.sub(r"\d{13}", lambda found: str(int(found[0]) + age), text))
    records = [json.loads(one) for key, one in config_map["data"].items() if key.endswith(".json")]

    class ApiServer(JsonServer):
        def answer(self, *_):
            return 200, config_map

    server = ApiServer()
    config = {
        "current-context": "test",
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "clusters": [{"name": "test", "cluster": {"server": f"http://{server.address}"}}],
        "users": [{"name": "test", "user": {"token": "test"}}],
    }
    (stored / "kubeconfig").write_text(json.dumps(config))
    flags = ["--reservations.configmap=stored", f"--kubernetes.config={stored}/kubeconfig"]
    url = start_exporter(*flags).url + "/api/v1/reservations"
    listed = until(lambda: wire.call(url).json.get("reservations"), 30, "they are listed")
    server.server.shutdown()
    before = [record["reservation"] for record in records]
    assert like(before, listed) == before

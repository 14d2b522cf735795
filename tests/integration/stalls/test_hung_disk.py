"""The disk of chaosd or of the exporter hangs. A revert comes first, and its record follows."""

import contextlib
import json
import os
import signal

import pytest

import picture
import wire
from cluster import OPERATOR, Sleeper, await_fault, chaosd, until
from stalls import FreezableDisk
from watched import Watched


@pytest.fixture
def disk(tmp_path):
    with FreezableDisk(tmp_path) as mounted:
        yield mounted


@pytest.fixture
def sleepers(tmp_path):
    with contextlib.ExitStack() as stack:
        made = [stack.enter_context(contextlib.closing(Sleeper(tmp_path, n))) for n in range(1, 6)]
        for sleeper in made:
            sleeper.start()
        yield made


@pytest.fixture
def daemon(tmp_path, disk, sleepers):
    (tmp_path / "chaosd-state").symlink_to(disk.path)
    started = chaosd(tmp_path, sleepers).start(ready="/-/ready")
    yield started
    started.kill()


def pause(api, sleeper, seconds=600):
    return await_fault(api.fault, api.inject("pause", sleeper.name, seconds)["id"], "active", 30)


def pausing(sleeper):
    fault = {"kind": "pause", "target": sleeper.name, "duration_s": 600}
    return {"name": sleeper.name, "steps": [{"faults": [fault]}]}


def states_in_journal(folder):
    lines = (folder / "journal.jsonl").read_text().splitlines(keepends=True)
    faults = [json.loads(line[9:])["fault"] for line in lines if line.endswith("\n")]
    return {fault["id"]: fault["state"] for fault in faults}


def test_every_kind_of_revert_comes_before_its_record(daemon, disk, sleepers):
    api = wire.Chaos(daemon.url, OPERATOR)
    killed = api.inject("kill", sleepers[0].name, 600)
    await_fault(api.fault, killed["id"], "active", 30)
    assert api.post("experiments", pausing(sleepers[1])).status == 202
    until(lambda: [one["state"] for one in api.faults()] == ["active"] * 2, 30, "the run has begun")
    timed = pause(api, sleepers[2], 10)
    with disk.frozen():
        assert (
            await_fault(api.fault, timed["id"], "reverted", 40)["reason"] == "its deadline passed"
        )
        assert api.delete(f"faults/{killed['id']}").status == 202
        await_fault(api.fault, killed["id"], "reverted", 30)
        assert api.post("heal").status == 202
        until(lambda: api.faults() == [], 30, "all faults are reverted")
        assert {sleeper.state() for sleeper in sleepers} == {"running"}
        assert "reverted" not in states_in_journal(disk.path)[killed["id"]]
    until(lambda: set(states_in_journal(disk.path).values()) == {"reverted"}, 30, "records follow")
    until(lambda: "/heal" in (disk.path / "audit.jsonl").read_text(), 30, "the audit log follows")
    until(lambda: not list(disk.path.glob("marks/*")), 30, "the marks are removed")
    pause(api, sleepers[2])


def test_nothing_begins_and_what_was_refused_does_not_begin_later(daemon, disk, sleepers):
    api, lever = wire.Chaos(daemon.url, OPERATOR), daemon.url + "/api/chaos/v1/lever"
    earlier = pause(api, sleepers[0])
    with disk.frozen():
        fault = {"kind": "pause", "target": sleepers[1].name, "duration_s": 600}
        for path, body in (("faults", fault), ("experiments", pausing(sleepers[2]))):
            assert "the disk does not respond" in wire.problem(api.post(path, body), 503)["detail"]
        engaged = wire.call(lever, "PUT", {"engaged": True, "reason": "now"}, token=OPERATOR)
        assert "engaged, but only until" in wire.problem(engaged, 503)["detail"]
        await_fault(api.fault, earlier["id"], "reverted", 30)
        wire.problem(
            wire.call(lever, "PUT", {"engaged": False, "reason": "later"}, token=OPERATOR), 503
        )
    daemon.stop()
    daemon.start(ready="/-/ready")
    assert [one["id"] for one in api.faults("all")] == [earlier["id"]]
    assert api.get("experiments?state=all").json["experiments"] == []
    assert api.get("lever").json["engaged"]


def test_chaosd_reverts_when_it_is_stopped_and_does_not_wait_for_ever(daemon, disk, sleepers):
    pause(wire.Chaos(daemon.url, OPERATOR), sleepers[0])
    with disk.frozen():
        daemon.process.signal(signal.SIGTERM)
        until(lambda: sleepers[0].state() == "running", 30, "the fault is reverted")
        # The kernel keeps a process until its last write has returned.
        until(lambda: "a disk may be hanging" in daemon.log.read_text(), 60, "it gives up")
    assert daemon.process.wait(30)


def test_fifos_in_the_state_folder_delay_no_revert(tmp_path, sleepers):
    daemon, state = chaosd(tmp_path, sleepers), tmp_path / "chaosd-state"
    (state / "marks").mkdir()
    for name in ("audit.jsonl", "journal.jsonl", "experiments.jsonl", "marks/f-1.mark"):
        os.mkfifo(state / name)
    try:
        api = wire.Chaos(daemon.start(ready="/-/ready").url, OPERATOR)
        fault = pause(api, sleepers[0])
        assert api.post("heal").status == 202
        await_fault(api.fault, fault["id"], "reverted", 30)
        daemon.process.signal(signal.SIGTERM)
        assert daemon.process.wait(60) and daemon.process.exit_code == 1, "the audit log is behind"
    finally:
        daemon.kill()


def test_the_exporter_observes_and_reports_without_its_disk_but_reserves_nothing(tmp_path, disk):
    flags = [f"--recorder.dir={disk.path}", f"--reservations.dir={disk.path}/reservations"]
    with Watched(tmp_path, profile="22.2", exporter_extra=flags) as stand:
        exporter = stand.exporter
        reservations = exporter.url + "/api/v1/reservations"

        def reserve():
            asked = reservations + "?nodes=2&duration_ms=3000&wait_ms=20000"
            return until(
                lambda: (said := wire.call(asked, "POST").json).get("reservation") and said,
                120,
                "n2 is reserved",
            )

        def await_no_reservation():
            picture.state_when(exporter, lambda state: not state["reservations"], 60, "it ends")

        assert reserve()["kept"]
        with disk.frozen():
            picture.state_when(exporter, lambda state: state["reservations"], 60, "it is seen")
            await_no_reservation()
            asked = reservations + "?nodes=2&duration_ms=3000&wait_ms=20000"
            assert "cannot be stored" in wire.call(asked, "POST").text
            body = {"kind": "pause", "node_id": 2, "duration_s": 1}
            until(lambda: not wire.call(reservations).json["reservations"], 60, "it ends")
            fault = stand.api.post_accepting(body).json
            until(
                lambda: "cannot store a report" in exporter.log.read_text(), 180, "it is finished"
            )
            assert wire.call(f"{exporter.url}/api/v1/reports/{fault['id']}").status == 200
            assert fault["id"] in wire.call(exporter.url + "/api/v1/recording").text
            assert wire.metrics(exporter).value("faultline_recorder_disk_errors_total") > 0
            assert wire.call(exporter.url + "/-/healthy").status == 200
        until(lambda: list(disk.path.glob("reports/*.json.gz")), 60, "the report is stored")

"""`kubectl drain` under load and with followers that lag. No other file may drain the machines."""

import gate
from namespace import api


def test_each_machine_is_drained_and_no_second_is_without_writes(space):
    space.start_database(down_s=17, pods_move=False)
    gate.install(space, "enforce", f"podLabels.test={space.name}")
    space.kubectl("delete", "poddisruptionbudget", "cockroachdb-budget")  # Only the gate protects.
    before = gate.uids(space, "")

    with space.write_load() as load:
        printed = gate.drain_each_machine(space)

    assert len(before) == 5 and not before & gate.uids(space, ""), "both replicas have moved too"
    assert "Faultline delays pod cockroachdb-" in printed
    reasons = {event["reason"] for event in api("GET", f"{space.path}/events")[1]["items"]}
    assert "Killing" in reasons and "FailedPreStopHook" not in reasons, "the old exporter lingers"
    assert load.seconds_without_write() == 0

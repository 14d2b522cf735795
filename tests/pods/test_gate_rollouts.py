"""The StatefulSet's own controller meets the gate. The tests run in this order."""

import concurrent.futures

import pytest

import gate
from cluster import until
from namespace import PODS, api


@pytest.fixture(scope="module", autouse=True)
def database(space):
    space.start_database(down_s=17)


def test_warning_denies_nothing_and_reserves_nothing(space):
    gate.install(space, "warn")
    budget = f"/apis/policy/v1/namespaces/{space.name}/poddisruptionbudgets/cockroachdb-budget"
    space.until_it_passes("can-i", "stop", PODS[0], "--reserve=1h", gate.token(space))
    before = gate.reservations(space).keys()
    warnings = gate.warnings_of_eviction(space, PODS[1], dry_run=True)
    assert f"Warning: Faultline would delay pod {PODS[1]} because" in warnings

    # The budget is asked after the gate, and keeps the pods. Rollouts ignore it.
    api("PATCH", budget, {"spec": {"maxUnavailable": 0}})
    for pod in PODS[:2]:
        assert "disruption budget" in gate.evict(space, pod)
    assert gate.reviews(space, "eviction", "would_deny") > 0
    assert gate.reservations(space).keys() == before
    gate.release_all(space, gate.token(space))


def test_a_rollout_has_no_second_without_writes_although_the_exporter_is_killed(space):
    gate.install(space, "enforce")
    before, [exporter] = gate.uids(space), space.pods("faultline-exporter")
    second_waits = f'waiting_seconds{{waiting_pod="{space.name}/{PODS[1]}"}}'

    with space.write_load() as load, concurrent.futures.ThreadPoolExecutor() as pool:
        rollout = pool.submit(gate.roll_out, space)
        # The worst moment: all pods are ready, and the next exporter has seen no node go.
        until(lambda: second_waits in gate.metrics(space), 300, "the second pod waits", every=1)
        space.kubectl("delete", "pod", exporter, "--force", "--grace-period=0")
        while concurrent.futures.wait([rollout], timeout=1).not_done:
            assert len(gate.reservations(space)) <= 1
        rollout.result()

    assert not before & gate.uids(space)
    assert gate.reviews(space, "deletion", "allowed") > 0
    assert load.seconds_without_write() == 0

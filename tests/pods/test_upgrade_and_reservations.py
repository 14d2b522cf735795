"""A reservation outlasts an upgrade, and the exporter's pod. The tests run in order on one release."""

import pytest

import wire
from cluster import until, until_it_can_tell
from gate import token
from namespace import PODS, api


@pytest.fixture(scope="module", autouse=True)
def database(space):
    space.start_database()
    space.kubectl("label", "statefulset", "cockroachdb", "io.faultline.target=true")


def assert_n3_is_reserved_until_released(space):
    # With this yes, the exporter has seen enough that only the reservation explains a no.
    space.until_it_passes("can-i", "stop", "n3")
    second = until_it_can_tell(lambda: space.faultline("can-i", "stop", "n2", code=None))
    assert second.returncode == 1 and "n3 is reserved" in second.stdout, second
    space.until_released(token(space))
    space.until_it_passes("can-i", "stop", "n2")


def what_must_stay(space):
    claims = api("GET", f"{space.path}/persistentvolumeclaims")[1]["items"]
    return {
        "claims": {claim["metadata"]["name"]: claim["metadata"]["uid"] for claim in claims},
        "password": space.secret_file("faultline-login", "password").read_text(),
        "tokens": space.secret_file("faultline-tokens", "tokens").read_text(),
    }


def test_an_upgrade_keeps_the_secrets_volumes_and_reservations(space):
    space.install("chaosd.enabled=true", "page.login=true")
    space.until_it_passes("can-i", "stop", "n3", "--reserve=1h", token(space))
    before = what_must_stay(space)

    space.install("chaosd.enabled=true", "page.login=true", "podAnnotations.upgraded=once")

    assert what_must_stay(space) == before
    assert_n3_is_reserved_until_released(space)


def test_a_new_pod_without_a_volume_gives_no_second_yes(space):
    space.install("page.enabled=false")
    [(name, pod)] = space.pods("faultline-exporter").items()
    assert not any("persistentVolumeClaim" in volume for volume in pod["spec"].get("volumes", []))
    space.until_it_passes("can-i", "stop", "n3", "--reserve=1h", token(space))

    space.kubectl("delete", "pod", name)

    assert_n3_is_reserved_until_released(space)


def test_chaosd_can_be_added_and_follows_the_pods_behind_a_port_forward(space):
    space.install("chaosd.enabled=true")
    [pod] = space.pods("faultline-page").values()
    with pytest.raises(OSError, match="refused"):
        wire.call(f"http://{pod['status']['podIP']}:8088")

    with space.port_forward("faultline-page", 8088) as page:

        def running():
            answer = wire.call(f"{page}/api/chaos/v1/targets")
            targets = answer.json["targets"] if answer.status == 200 else []
            return sorted(one["name"] for one in targets if one["state"] == "running")

        until(lambda: running() == PODS, 120, "all pods run", every=1)
        space.kubectl("scale", "statefulset/cockroachdb", "--replicas=2")
        until(lambda: running() == PODS[:2], 120, "the last pod is gone", every=1)
        space.kubectl("scale", "statefulset/cockroachdb", "--replicas=3")
        until(lambda: running() == PODS, 120, "it is back", every=1)

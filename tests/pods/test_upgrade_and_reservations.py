"""A reservation outlasts an upgrade from the chart of 3620b1e, and the exporter's pod.
The tests run in order on one release. Both charts run today's images."""

import base64

import pytest

import wire
from cluster import until, until_it_can_tell
from gate import token
from namespace import PODS, ROOT, api

OLD_CHART = ROOT / "tests/promises/fixtures/3620b1e/chart"
OLD_VALUES = f"--values={ROOT}/tests/pods/values-3620b1e.yaml"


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


def assert_old_values_apply(space):
    page = f"http://{space.host('faultline-page')}:8088"
    password = space.secret_file("faultline-login", "password")
    flags = ["--exporter-user=faultline", f"--exporter-password-file={password}"]
    space.until_it_passes("status", f"--exporter={page}", f"--chaosd={page}", *flags)
    login = {"Authorization": b"Basic " + base64.b64encode(b"faultline:" + password.read_bytes())}

    def has_targets():
        targets = wire.call(f"{page}/api/chaos/v1/targets", headers=login).text
        return all(pod in targets for pod in PODS)

    until(has_targets, 120, "chaosd lists the pods through the page", every=1)
    assert wire.call(page).status == 401
    metrics = f"{space.exporter}/metrics"
    until(lambda: "\nfaultline_probe_" in wire.call(metrics).text, 120, "the probe runs", every=1)
    for pod in space.pods("faultline-").values():
        assert pod["metadata"]["labels"]["team"] == "storage"
        assert pod["metadata"]["annotations"]["example.com/owner"] == "storage"


def test_an_upgrade_keeps_the_values_secrets_volumes_and_reservations(space):
    space.install(OLD_VALUES, chart=OLD_CHART)
    assert_old_values_apply(space)
    # That chart has no tokens for the exporter. A port-forward arrives as root on loopback.
    with space.port_forward("faultline-exporter", 8095) as exporter:
        space.until_it_passes("can-i", "stop", "n3", "--reserve=1h", f"--exporter={exporter}")
    before = what_must_stay(space)

    space.install(OLD_VALUES)

    assert what_must_stay(space) == before
    assert_old_values_apply(space)
    assert_n3_is_reserved_until_released(space)


def test_a_new_pod_without_a_volume_gives_no_second_yes(space):
    space.install("page.enabled=false")
    [(name, pod)] = space.pods("faultline-exporter").items()
    assert not any("persistentVolumeClaim" in volume for volume in pod["spec"].get("volumes", []))
    space.until_it_passes("can-i", "stop", "n3", "--reserve=1h", token(space))

    space.kubectl("delete", "pod", name)

    assert_n3_is_reserved_until_released(space)


def test_chaosd_can_be_added_and_follows_the_pods_behind_a_port_forward(space):
    space.install(OLD_VALUES, "page.login=false")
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

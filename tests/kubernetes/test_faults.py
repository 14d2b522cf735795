"""Faults in Kubernetes are objects of Chaos Mesh, which a real API server checks against their schemas."""

import base64
import time

import pytest

import api_server
import certs
import kube
from cluster import until
from scene import TARGET

FAULTS = {
    "stop": {}, "kill": {}, "restart": {}, "net.partition": {"peers": ["cockroachdb-2"]}, "net.isolate": {}, "net.loss": {"percent": 30},
    "net.latency": {"latency_ms": 100, "jitter_ms": 10}, "net.bandwidth": {"rate_kbit": 1000}, "cpu.throttle": {"percent": 20},
    "memory.pressure": {"headroom_mb": 64}, "disk.fill": {"leave_mb": 0}, "disk.slow": {"iops": 100}, "disk.stall": {},
}


def test_every_object_is_accepted_by_its_schema(scene):
    if why := api_server.missing():
        pytest.skip(why)
    scene.mesh.close()
    scene.start()
    for kind, more in FAULTS.items():
        plan = scene.api.post("plans", {"kind": kind, "target": TARGET, "duration_s": 60, **more}).json
        for manifest in plan["targets"][0]["manifests"]:
            path = f"/apis/{kube.GROUP}/v1alpha1/namespaces/{kube.SPACE}/{manifest['kind'].lower()}?dryRun=All&fieldValidation=Strict"
            status, answer = scene.objects.handle("POST", path, manifest)
            assert status == 201, answer


def test_every_kind_of_fault_is_injected_and_removed(scene):
    scene.start()
    for kind, more in FAULTS.items():
        fault = scene.api.inject(kind, TARGET, 60, **more)
        if kind != "restart":
            scene.until_fault(fault["id"], "active")
            assert scene.left(), kind
            assert scene.api.delete(f"faults/{fault['id']}").status == 202
        scene.until_fault(fault["id"], "reverted")
        assert scene.left() == {}, kind
        until(lambda: scene.state() == "running", 20, f"{TARGET} runs again after {kind}")
    assert {one["kind"] for one in scene.mesh.seen} == set(kube.KINDS.values())
    lasting = [one for one in scene.mesh.seen if one["spec"].get("action") not in ("pod-kill", "container-kill")]
    assert all(45 < int(one["spec"]["duration"].removesuffix("s")) <= 60 for one in lasting)
    assert all(one["metadata"]["labels"]["io.faultline.owner"] == kube.LABEL for one in scene.mesh.seen)


def test_a_killed_node_is_down_until_the_deadline(scene):
    scene.start()
    fault = scene.api.inject("kill", TARGET, 15)
    scene.until_fault(fault["id"], "active")
    until(lambda: scene.state() == "exited", 20, "the watch shows it")
    assert [one["spec"]["action"] for one in scene.mesh.seen] == ["pod-failure", "container-kill"]
    scene.until_fault(fault["id"], "reverted", 60)
    until(lambda: scene.state() == "running", 20, "it runs again")
    assert scene.left() == {}


def test_an_object_that_hangs_in_deletion_is_tried_again_and_keeps_its_finalizer(scene):
    scene.start()
    fault = scene.api.inject("net.isolate", TARGET, 15)
    scene.until_fault(fault["id"], "active")
    scene.mesh.daemon_is_away = True
    failed = scene.until_fault(fault["id"], "revert_failed")
    assert "Chaos Mesh has not reverted it yet (unable to flush ip sets" in failed["reason"]
    until(lambda: scene.api.fault(fault["id"])["overdue"], 40, "it is overdue, for which an alert fires")
    assert list(scene.left()) == [fault["id"]]
    scene.mesh.daemon_is_away = False
    scene.until_fault(fault["id"], "reverted")
    assert scene.left() == {}


def test_a_watch_that_breaks_or_is_too_old_misses_nothing(scene):
    scene.start()
    for too_old in (False, True, False):
        scene.core.too_old = too_old
        scene.core.break_watches()
        pod = scene.core.pods[TARGET]
        running = pod["status"]["containerStatuses"][0]["state"]
        pod["status"]["containerStatuses"][0]["state"] = {"terminated": {"exitCode": 1, "finishedAt": kube.now()}}
        scene.core.put(pod)
        until(lambda: scene.state() == "exited", 20, "the pod has exited")
        pod["status"]["containerStatuses"][0]["state"] = running
        scene.core.put(pod)
        until(lambda: scene.state() == "running", 20, "the pod runs again")
    scene.core.lose_watches()
    pod["status"]["containerStatuses"][0]["state"] = {"terminated": {"exitCode": 1, "finishedAt": kube.now()}}
    scene.core.put(pod)
    until(lambda: scene.state() == "exited", 20, "a watch that is silent for too long is not believed")


def test_watches_that_fail_at_once_are_not_repeated_at_once(scene):
    scene.start()
    scene.core.too_old = True
    scene.core.break_watches()
    scene.core.calls.clear()
    time.sleep(2)
    assert 1 <= sum("watch=1" in call for call in scene.core.calls) <= 6


def test_a_token_is_read_again_when_it_is_renewed(scene):
    scene.start()
    scene.core.tokens = {"second-token"}
    until(lambda: "may have expired; renew it in" in scene.api.get("capabilities").text, 20, "it says what to do")
    scene.token.write_text("second-token\n")
    # What is possible is asked every 30 s.
    fault = until(lambda: (a := scene.api.post("faults", {"kind": "kill", "target": TARGET, "duration_s": 60})).status == 202 and a.json, 60,
                  "faults are possible again")
    scene.until_fault(fault["id"], "active")


def test_a_client_certificate_is_read_again_when_it_is_renewed(scene):
    folder = certs.make_all(scene.directory / "certs", ["one", "two"])
    inside = {"certificate-authority-data": base64.b64encode((folder / "ca.crt").read_bytes()).decode()}
    scene.core.secure(folder)
    scene.core.users = {"one"}
    scene.write_config({"client-certificate": "certs/client.one.crt", "client-key": "certs/client.one.key"}, **inside)
    scene.start()
    assert scene.state() == "running"
    scene.core.users = {"two"}  # The connection that is open stays the first one's.
    until(lambda: scene.state() == "unknown", 20, "the certificate is not accepted any more")
    scene.write_config({"client-certificate": "certs/client.two.crt", "client-key": "certs/client.two.key"}, **inside)
    until(lambda: scene.state() == "running", 20, "the new one is used")
    stranger = certs.make_authority(scene.directory / "stranger")
    scene.write_config({"token": "first-token"}, **{"certificate-authority-data": base64.b64encode((stranger / "ca.crt").read_bytes()).decode()})
    until(lambda: f"the certificate of its CA must be in {scene.config}" in scene.api.get("capabilities").text, 20, "it says where")


def test_a_token_and_a_ca_are_followed_through_the_links_that_kubernetes_swaps(scene):
    old, new = (certs.make_all(scene.directory / name, []) for name in ("old", "new"))
    scene.core.secure(old)
    folder = scene.directory / "account"
    kube.mount(folder, {"token": "first-token", "ca.crt": (old / "ca.crt").read_text()})
    scene.write_config({"tokenFile": "account/token"}, **{"certificate-authority": "account/ca.crt"})
    scene.start()
    scene.core.context.load_cert_chain(new / "node.crt", new / "node.key")
    scene.core.tokens = {"second-token"}
    until(lambda: scene.state() == "unknown", 20, "the old ones are of no use")
    kube.mount(folder, {"token": "second-token", "ca.crt": (new / "ca.crt").read_text()})
    until(lambda: scene.state() == "running", 20, "the new ones are used")


def test_a_silent_api_server_is_noticed_and_the_fault_ends_by_itself(scene):
    scene.start()
    fault = scene.api.inject("net.isolate", TARGET, 10)
    scene.until_fault(fault["id"], "active")
    scene.core.silent.set()
    until(lambda: scene.state() == "unknown", 20, "no old state is shown")
    failed = scene.until_fault(fault["id"], "revert_failed", 40)
    assert "Chaos Mesh ends the fault by itself at its deadline" in failed["reason"]
    until(lambda: scene.left()[fault["id"]]["status"]["experiment"]["desiredPhase"] == "Stop", 20, "it has ended")
    scene.core.silent.clear()
    scene.until_fault(fault["id"], "reverted", 40)

"""What chaosd says in Kubernetes when it cannot do what it is asked for. Nothing is created then."""

import subprocess

import pytest

import kube
from cluster import until
from scene import TARGET


def unsupported(scene):
    return {fault["kind"]: fault["reason"] for fault in scene.api.get("capabilities").json["faults"] if fault["support"] == "unsupported"}


@pytest.mark.parametrize("versions, sentence", [([], "Chaos Mesh is not installed; run `helm install"),
                                                (["v2"], "in version v2, which is not supported; install Chaos Mesh 2")])
def test_without_a_known_chaos_mesh_nothing_is_created(scene, versions, sentence):
    scene.core.versions = versions
    scene.start()
    until(lambda: sentence in unsupported(scene).get("kill", ""), 20, "the capabilities say why")
    answer = scene.api.post("faults", {"kind": "kill", "target": TARGET, "duration_s": 60})
    assert answer.status >= 400 and sentence in answer.json["detail"]
    assert scene.left() == {}


def refused(scene, body):
    answer = scene.api.post("faults", {"target": TARGET, "duration_s": 60, **body})
    assert answer.status >= 400, answer
    assert scene.left() == {}
    return answer.json["detail"]


def test_what_is_impossible_is_said_before(scene):
    scene.core.pods["cockroachdb-2"]["spec"]["hostNetwork"] = True
    del scene.core.pods["cockroachdb-2"]["spec"]["volumes"]
    scene.start()
    until(lambda: "pause" in unsupported(scene), 20, "the capabilities are known")
    assert "Chaos Mesh cannot pause a process" in refused(scene, {"kind": "pause"})
    assert "open connections from new ones" in refused(scene, {"kind": "client.reset"})
    assert "hostNetwork" in refused(scene, {"kind": "net.isolate", "target": "cockroachdb-2"})
    assert "persistent volume" in refused(scene, {"kind": "disk.stall", "target": "cockroachdb-2"})
    assert "use iops" in refused(scene, {"kind": "disk.slow", "write_kb_s": 256})
    assert "use 0" in refused(scene, {"kind": "disk.fill", "leave_mb": 100})
    assert "use less" in refused(scene, {"kind": "cpu.throttle", "percent": 400})


def test_a_fault_that_would_lose_a_store_is_refused(scene):
    scene.core.pods["cockroachdb-1"]["spec"]["volumes"] = [{"name": "datadir", "emptyDir": {}}]
    del scene.core.pods["cockroachdb-2"]["spec"]["containers"][0]["volumeMounts"]
    scene.start()
    assert "it deletes the pod" in refused(scene, {"kind": "restart", "target": "cockroachdb-1"})
    assert "is on no volume" in refused(scene, {"kind": "kill", "target": "cockroachdb-2"})
    unseen = scene.api.post("plans", {"kind": "restart", "target": "cockroachdb-0", "duration_s": 60})
    assert "cannot tell whether the stores of cockroachdb-0 survive" in unseen.text


def test_only_what_has_opted_in_is_a_target(scene):
    scene.core.set_labels = {}
    scene.start()
    assert scene.api.get("targets").json["targets"] == []
    assert "label its StatefulSet or namespace" in refused(scene, {"kind": "kill"})
    scene.core.space_labels = {kube.LABEL: "true"}
    until(lambda: len(scene.api.get("targets").json["targets"]) == 3, 20, "the namespace has opted in")


def test_a_namespace_without_permission_is_named(scene):
    scene.start()
    scene.core.forbidden = {"podchaos"}
    fault = scene.api.inject("kill", TARGET, 60)
    failed = scene.until_fault(fault["id"], "failed")
    assert 'cannot list resource "podchaos"' in failed["reason"] and "the role that the Helm chart has" in failed["reason"]
    scene.core.forbidden = set()
    assert scene.left() == {}
    scene.core.denial = 'admission webhook "vpodchaos.kb.io" denied the request: no'
    failed = scene.until_fault(scene.api.inject("kill", TARGET, 60)["id"], "failed")
    assert scene.core.denial in failed["reason"] and "the role" not in failed["reason"]
    assert scene.left() == {}


def test_a_label_may_have_a_prefix(scene):
    scene.core.set_labels = {"example.com/target": "true"}
    scene.start(None, None, "--kubernetes.label=example.com/target")
    fault = scene.api.inject("kill", TARGET, 60)
    scene.until_fault(fault["id"], "active")


@pytest.mark.parametrize("user, cluster, sentence", [
    ({"exec": {"command": "aws"}}, {}, "gets a token from another program (exec), which Faultline does not run; use a token instead"),
    ({"username": "admin", "password": "s3cret"}, {}, "passwords are not supported; use a token instead"),
    ({"token": "s3cret"}, {"server": "http://10.0.0.1:6443"}, "has no TLS"),
    ({"token": "s3cret"}, {"server": "https://10.0.0.1:6443", "insecure-skip-tls-verify": "true"}, "set certificate-authority"),
    ({"token": "s3cret"}, {"server": "https://10.0.0.1:6443", "certificate-authority-data": "czNjcmV0"}, "cannot use certificate-authority-data"),
    ({}, {"server": "https://10.0.0.1:6443"}, "neither a token nor a client certificate"),
])
def test_a_kubeconfig_that_cannot_be_used_is_refused_at_the_start(scene, user, cluster, sentence):
    scene.write_config(user, **cluster)
    _, argv = scene.argv()
    done = subprocess.run(argv, capture_output=True, text=True, timeout=20)
    assert done.returncode == 2 and sentence in done.stderr, done.stderr
    assert done.stderr.count("\n") == 1 and "s3cret" not in done.stderr

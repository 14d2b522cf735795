"""The chart is installed into the real API server, and chaosd talks to that server directly, as the chart's service account.
Only the kubelet, which writes the state of pods, and Chaos Mesh's controllers are stand-ins."""

import pytest

import api_server
import kube
from chart import helm
from cluster import until
from scene import TARGET

pytestmark = pytest.mark.skipif(bool(api_server.missing()), reason=api_server.missing() or "")

HERE = f"/api/v1/namespaces/{kube.SPACE}"


def write_status(server, name, status):
    code, answer = server.handle("PUT", f"{HERE}/pods/{name}/status", {"metadata": {"name": name}, "status": status})
    assert code == 200, answer


@pytest.fixture(scope="module")
def server(objects):
    """With the chart, and three pods of a StatefulSet that has opted in."""
    done = helm("install", "faultline", f"--namespace={kube.SPACE}", f"--kube-apiserver={objects.url}", f"--kube-token={objects.token}",
                f"--kube-ca-file={objects.authority}", "--kubeconfig=/dev/null", values=["chaosd.enabled=true"])
    assert done.returncode == 0, done.stderr
    pods = [kube.CoreStandIn.new_pod(number, 26257) for number in range(3)]
    labels = pods[0]["metadata"]["labels"]
    owner = objects.create(f"/apis/apps/v1/namespaces/{kube.SPACE}/statefulsets", {
        "metadata": {"name": "cockroachdb", "labels": {kube.LABEL: "true"}},
        "spec": {"replicas": 3, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pods[0]["spec"]}}})
    for pod in pods:
        pod["metadata"]["ownerReferences"][0].update(apiVersion="apps/v1", uid=owner["metadata"]["uid"])
        objects.create(f"{HERE}/pods", pod)
        write_status(objects, pod["metadata"]["name"], pod["status"])
    return objects


def log_in(scene, server, account):
    scene.token.write_text(server.create(f"{HERE}/serviceaccounts/{account}/token", {"spec": {}})["status"]["token"])
    scene.write_config({"tokenFile": "token"}, **{"server": server.url, "certificate-authority": str(server.authority)})


def test_the_role_of_the_chart_is_enough_to_inject_and_revert(scene, server):
    log_in(scene, server, "faultline-chaosd")
    scene.start()
    assert sorted(target["name"] for target in scene.api.get("targets").json["targets"]) == [f"cockroachdb-{n}" for n in range(3)]
    for kind, more in {"net.isolate": {}, "disk.stall": {}, "cpu.throttle": {"percent": 20}}.items():
        fault = scene.api.inject(kind, TARGET, 60, **more)["id"]
        scene.until_fault(fault, "active")
        assert scene.left(), kind
        assert scene.api.delete(f"faults/{fault}").status == 202
        scene.until_fault(fault, "reverted")
        assert scene.left() == {}, kind
    assert scene.core.calls == [], "nothing went through the stand-in"


def test_targets_are_found_beyond_the_first_page(scene, server):
    for number in range(250):
        server.create(f"{HERE}/pods", {"metadata": {"name": f"app-{number}"}, "spec": {"containers": [{"name": "app", "image": "app"}]}})
    try:
        log_in(scene, server, "faultline-chaosd")
        scene.start()
        until(lambda: len(scene.api.get("targets").json["targets"]) == 3, 30, "the second page is read")
    finally:
        assert server.handle("DELETE", f"{HERE}/pods?fieldSelector=spec.nodeName%3D")[0] == 200


def test_an_account_without_the_role_learns_what_it_needs(scene, server):
    server.create(f"{HERE}/serviceaccounts", {"metadata": {"name": "stranger"}})
    log_in(scene, server, "faultline-chaosd")
    scene.start()
    log_in(scene, server, "stranger")
    until(lambda: "the role that the Helm chart has" in scene.api.get("capabilities").text, 60, "it says what to do")
    refused = scene.api.post("faults", {"kind": "net.isolate", "target": TARGET, "duration_s": 60})
    assert refused.status == 403 and "stranger" in refused.text and "the role that the Helm chart has" in refused.text
    assert scene.left() == {}


def test_the_gates_webhook_belongs_to_the_namespace_so_that_it_goes_with_it(objects):
    space = objects.create("/api/v1/namespaces", {"metadata": {"name": "gated"}})["metadata"]
    done = helm("install", "faultline", "--namespace=gated", f"--kube-apiserver={objects.url}", f"--kube-token={objects.token}",
                f"--kube-ca-file={objects.authority}", "--kubeconfig=/dev/null", values=["gate.mode=warn"])
    assert done.returncode == 0, done.stderr
    _, webhook = objects.handle("GET", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/faultline-gate.gated")
    assert webhook["metadata"]["ownerReferences"] == [{"apiVersion": "v1", "kind": "Namespace", "name": "gated", "uid": space["uid"]}]

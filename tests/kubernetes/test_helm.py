"""The chart is valid with every switch, and refuses what would not work."""

import re
import urllib.request

import pytest

import kube
from chart import HELM, helm, rendered
from cluster import until
from scene import TARGET

ALL = ["chaosd.enabled=true", "serviceMonitor.enabled=true", "prometheusRule.enabled=true", "cockroachdb.namespace=crdb",
       "cockroachdb.certsSecret=certs", "cockroachdb.passwordSecret=password", "serviceMonitor.labels.release=prometheus"]


@pytest.fixture(autouse=True)
def has_helm():
    if not HELM.exists():
        pytest.skip(f"{HELM} does not exist; run tools/testing/conda_tools")


@pytest.mark.parametrize("values", [[], ALL])
def test_lint(values):
    done = helm("lint", "--strict", values=values)
    assert done.returncode == 0, done.stdout + done.stderr


def test_by_default_nothing_can_break_a_node():
    objects = rendered()
    assert ("StatefulSet", "faultline-chaosd") not in objects
    [rule, restore] = [rule for one in objects.values() for rule in one.get("rules", [])]
    assert restore == {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]}
    assert (rule["resources"], rule["resourceNames"]) == (["configmaps"], ["faultline-reservations"])


def test_chaosd_may_only_create_objects_of_chaos_mesh_in_the_namespace_of_the_nodes():
    objects = rendered(*ALL)
    role = objects["Role", "faultline-chaosd"]
    assert role["metadata"]["namespace"] == "crdb"
    changing = [rule["apiGroups"] for rule in role["rules"] if not set(rule["verbs"]) <= {"get", "list", "watch"}]
    assert changing == [["chaos-mesh.org"]] * 2
    assert not any(kind.startswith("Cluster") for kind, _ in objects)
    assert not any(resource in ("secrets", "pods/exec") for rule in role["rules"] for resource in rule["resources"])


def test_alert_rules_and_scrape_jobs_have_what_they_need():
    objects = rendered(*ALL)
    assert objects["PrometheusRule", "faultline-alerts"]["spec"]["groups"]
    for part in ("exporter", "chaosd"):
        monitor = objects["ServiceMonitor", f"faultline-{part}"]
        assert monitor["metadata"]["labels"]["release"] == "prometheus"
        assert monitor["spec"]["endpoints"][0]["relabelings"] == [{"targetLabel": "cluster", "replacement": "cockroachdb"}]


def verbs_of(calls):
    """What a role must allow for these requests: (group, resource, verb), with all objects of Chaos Mesh as one."""
    needed = set()
    for call in calls:
        method, path = call.split()
        found = re.match(r"/(?:api/v1|apis/([^/]+)/[^/]+)/namespaces/[^/?]+(?:/([^/?]+))?(?:/([^/?]+))?", path)
        if found:
            group, resource, name = found.groups(default="")
            read = "watch" if "watch=1" in path else "get" if name or not resource else "list"
            resource = "chaos" if resource in kube.KINDS else resource or "namespaces"
            needed.add((group, resource, {"POST": "create", "PUT": "update", "DELETE": "delete"}.get(method, read)))
    return needed


def test_the_role_allows_exactly_what_chaosd_asks_for(scene):
    scene.core.roles = {"faultline-chaosd": "1"}
    scene.start(None, None, "--kubernetes.owner-role=faultline-chaosd")
    for kind, more in {"net.loss": {"percent": 5}, "disk.stall": {}}.items():
        scene.leave_stuck(kind, **more)
        scene.start()
        until(lambda: scene.left() == {}, 60, "its rules are taken back")
    fault = scene.api.inject("kill", TARGET, 60)["id"]
    scene.until_fault(fault, "active")
    scene.api.delete(f"faults/{fault}")
    scene.until_fault(fault, "reverted")
    allowed = {(group, "chaos" if resource in kube.KINDS else resource, verb) for rule in rendered(*ALL)["Role", "faultline-chaosd"]["rules"]
               for group in rule["apiGroups"] for resource in rule["resources"] for verb in rule["verbs"]}
    assert verbs_of(scene.core.calls) == allowed


def test_the_kubelet_and_prometheus_may_call_chaosd_by_its_address(scene):
    [container] = rendered(*ALL)["StatefulSet", "faultline-chaosd"]["spec"]["template"]["spec"]["containers"]
    scene.start(None, None, *[flag.replace("$(POD_IP)", "10.1.2.3") for flag in container["args"] if flag.startswith("--web.allow-host")])
    for path in ("/-/healthy", "/metrics"):
        request = urllib.request.Request(scene.daemon.url + path, headers={"Host": "10.1.2.3:8096"})
        assert urllib.request.urlopen(request, timeout=10).status == 200


def test_values_that_yaml_could_take_for_something_else_stay_texts():
    values = ["cockroachdb.user=a: b #c", "cockroachdb.cluster=a: b", *ALL[:3], "chaosd.storageClassName=a: b"]
    objects = rendered(*values, release="123", namespace="456")
    [exporter] = objects["Deployment", "123-exporter"]["spec"]["template"]["spec"]["containers"]
    assert "--cockroach.user=a: b #c" in exporter["args"]
    assert objects["Role", "123-chaosd"]["metadata"]["namespace"] == "456"
    for one in objects.values():
        assert all(isinstance(label, str) for label in one["metadata"]["labels"].values())


@pytest.mark.parametrize("value", ["chaosd.enable=true", "cockroachdb.sql={db}", "page.host=http://x"])
def test_values_are_checked(value):
    assert helm("template", "faultline", values=[value]).returncode != 0

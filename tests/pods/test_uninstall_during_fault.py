"""Uninstalling the chart deletes the objects of its faults, with the nodes in another namespace.
Chaos Mesh does not run: the test calls each object injected, and gives it a finalizer."""

import pytest

import wire
from cluster import await_fault, until
from kube import GROUP, KINDS, LABEL
from namespace import Namespace, api, run


def define(plural, kind):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": GROUP,
        "scope": "Namespaced",
        "names": {"plural": plural, "kind": kind},
        "versions": [{"name": "v1alpha1", "served": True, "storage": True, "schema": schema}],
    }
    definition = {"metadata": {"name": f"{plural}.{GROUP}"}, "spec": spec}
    answer = api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
    assert answer[0] in (201, 409), answer


@pytest.fixture(scope="module")
def nodes(space):
    for plural, kind in KINDS.items():
        define(plural, kind)
    space.start_database()
    space.kubectl("label", "statefulset", "cockroachdb", f"{LABEL}=true")
    return space


@pytest.fixture
def release(nodes):
    with Namespace("uninstalled") as space:
        values = "chaosd.enabled=true,chaosd.args={--guard=off},page.enabled=false"
        space.install(values, f"cockroachdb.namespace={nodes.name}")
        yield space


@pytest.fixture
def fault(nodes, release):
    """The path of the object of an active fault."""
    url = f"http://{release.host('faultline-chaosd')}:8096"
    token = release.secret_file("faultline-tokens", "operator")
    daemon = [f"--chaosd={url}", f"--token-file={token}"]
    release.until_it_passes("plan", "net.isolate", "cockroachdb-1", "--for=10m", *daemon)
    chaosd = wire.Chaos(url, token.read_text())
    name = chaosd.inject("net.isolate", "cockroachdb-1", 600)["id"]
    path = f"/apis/{GROUP}/v1alpha1/namespaces/{nodes.name}/networkchaos/{name}"
    injected = {
        "metadata": {"finalizers": ["chaos-mesh/records"]},
        "status": {"conditions": [{"type": "AllInjected", "status": "True"}]},
    }
    until(lambda: api("PATCH", path, injected)[0] == 200, 120, "the object exists")
    await_fault(chaosd.fault, name, "active", 120)
    yield path
    api("PATCH", path, {"metadata": {"finalizers": None}})


def is_deleted(path):
    return "deletionTimestamp" in api("GET", path)[1]["metadata"]


def test_helm_uninstall_ends_a_fault(release, fault):
    assert not is_deleted(fault)
    release.helm("uninstall", "faultline")
    until(lambda: is_deleted(fault), 180, "the object is deleted", every=1)


def test_so_does_deleting_as_argo_cd_does_while_both_daemons_are_dead(nodes, release, fault):
    """It deletes the manifests in the foreground, without Helm."""
    nodes.kubectl("delete", "rolebinding", "faultline-chaosd")  # So it reverts nothing as it ends.
    release.kubectl("scale", "statefulset,deployment", "--all", "--replicas=0")
    until(lambda: not release.pods(), 180, "the daemons have ended", every=1)
    assert not is_deleted(fault)
    manifests = release.helm("get", "manifest", "faultline").stdout
    flags = ["--cascade=foreground", "--ignore-not-found", "--timeout=3m"]
    run("kubectl", "delete", "--filename=-", *flags, stdin=manifests)
    until(lambda: is_deleted(fault), 180, "the object is deleted", every=1)

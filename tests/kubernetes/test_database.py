"""A fault is over when its objects are gone and the database says so: with real nodes behind the pods."""

import pytest

import picture
from cluster import Cluster, exporter, until
from scene import TARGET, Scene


@pytest.fixture
def watched(tmp_path, objects):
    """Pod N is node N + 1. A pod that Chaos Mesh has recovered starts its node only when the test does."""
    cluster = Cluster(tmp_path / "nodes")

    def down(number):
        if cluster.running(number + 1):
            cluster.kill(number + 1)

    scene = Scene(tmp_path, objects, port_of=lambda number: cluster.node(number).sql_port, down=down)
    daemon = exporter(tmp_path, cluster.nodes)
    try:
        cluster.start()
        daemon.start(ready="/-/ready", seconds=30)
        # Plans change while a new cluster places its replicas.
        picture.state_when(daemon, picture.settled, 120, "the cluster is at rest")
        scene.start(None, None, f"--exporter.address={daemon.address}")
        yield scene, cluster
    finally:
        scene.close()
        daemon.stop()
        cluster.close()


def test_a_killed_node_must_be_live_again(watched):
    scene, cluster = watched
    node_id = until(lambda: scene.api.target(TARGET)["node_id"], 20, "the pod is known as a node")
    answer = scene.api.post_accepting({"kind": "kill", "node_id": node_id, "duration_s": 120})
    assert answer.status == 202, answer
    fault = answer.json["id"]
    scene.until_fault(fault, "active")
    assert not cluster.running(2)
    assert scene.api.delete(f"faults/{fault}").status == 202
    until(lambda: scene.left() == {}, 30, "Chaos Mesh has undone it")
    assert scene.api.fault(fault)["state"] == "reverting", "the node is still down"
    cluster.restart(2)
    ended = scene.until_fault(fault, "reverted", 60)
    assert not ended["overdue"] and "not confirmed" not in ended["reason"]


def test_a_plan_has_the_manifests_that_would_be_created(watched):
    scene, _ = watched
    plan = scene.api.post("plans", {"kind": "net.partition", "target": TARGET, "peers": ["cockroachdb-2"], "duration_s": 60}).json
    [manifest] = plan["targets"][0]["manifests"]
    assert manifest["metadata"] == {"name": "net-partition-cockroachdb-1", "namespace": "crdb"}
    assert manifest["spec"]["target"]["selector"] == {"pods": {"crdb": ["cockroachdb-2"]}}
    status, answer = scene.objects.handle("POST", "/apis/chaos-mesh.org/v1alpha1/namespaces/crdb/networkchaos", manifest)
    assert status == 201, answer
    until(lambda: len(scene.mesh.seen) == 1, 20, "Chaos Mesh takes it")
    assert scene.api.post("heal").status == 202
    until(lambda: scene.api.faults() == [], 20, "there is no fault of ours")
    assert list(scene.left()) == ["net-partition-cockroachdb-1"], "what others have created is left alone"
    scene.objects.handle("DELETE", "/apis/chaos-mesh.org/v1alpha1/namespaces/crdb/networkchaos/net-partition-cockroachdb-1")
    until(lambda: scene.left() == {}, 20, "it is removed")

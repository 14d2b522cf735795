"""chaosd in a Kubernetes that is made of a real API server and stand-ins (tests/support/kube.py and chaos_mesh.py)."""

import json
import os

import chaos_mesh
import kube
import wire
from cluster import BIN, HOST, Daemon, await_fault, free_ports, until

TARGET = "cockroachdb-1"


class Scene:
    def __init__(self, directory, objects, port_of=lambda number: 26257, **hooks):
        self.directory, self.objects = directory, objects
        self.core = kube.CoreStandIn(objects, port_of=port_of)
        self.mesh = chaos_mesh.ControllerStandIn(self.core, **hooks)
        self.token = directory / "token"
        self.token.write_text("first-token\n")
        self.config = directory / "kubeconfig"
        self.write_config({"tokenFile": "token"})
        self.daemon = None

    def write_config(self, user, **cluster):
        self.config.write_text(json.dumps({
            "current-context": "x", "contexts": [{"name": "x", "context": {"cluster": "x", "user": "x", "namespace": kube.SPACE}}],
            "clusters": [{"name": "x", "cluster": {"server": self.core.url, **cluster}}], "users": [{"name": "x", "user": user}]}))

    def argv(self, *flags):
        [port] = free_ports(1)
        return port, [BIN / "faultline-chaosd", f"--web.listen-address={HOST}:{port}", "--runtime=kubernetes",
                      f"--kubernetes.config={self.config}", f"--state-dir={self.directory / 'state'}", *flags]

    def start(self, program=None, crash_at=None, *flags):
        (self.directory / "state").mkdir(exist_ok=True)
        if self.daemon is None:
            port, argv = self.argv(*flags)
            self.daemon = Daemon("chaosd", self.directory, argv, port)
        self.daemon.argv[0] = program or BIN / "faultline-chaosd"
        self.daemon.env = {**os.environ, "FAULTLINE_CRASH_AT": crash_at} if crash_at else None
        self.daemon.start(ready="/-/ready", seconds=30)
        self.api = wire.Chaos(self.daemon.url, None)
        return self

    def until_fault(self, fault_id, state, seconds=60):
        return await_fault(self.api.fault, fault_id, state, seconds)

    def left(self):
        """Objects of Chaos Mesh that exist, by name."""
        return {one["metadata"]["name"]: one for kind in kube.KINDS for one in self.objects.handle("GET", self.path(kind))[1]["items"]}

    @staticmethod
    def path(kind):
        return f"/apis/{kube.GROUP}/v1alpha1/namespaces/{kube.SPACE}/{kind}"

    def leave_stuck(self, kind, **more):
        """The object of a fault that an earlier chaosd has left, on machines that cannot inject it. The next start finds it at once."""
        [one] = self.api.post("plans", {"kind": kind, "target": TARGET, "duration_s": 600, **more}).json["targets"][0]["manifests"]
        name = f"f-{one['kind'].lower()}-1"
        one["metadata"].update(name=name, labels={"io.faultline.owner": kube.LABEL, "io.faultline.fault": name})
        self.daemon.kill()
        self.mesh.shapes_traffic = self.mesh.mounts_fuse = False
        assert self.objects.handle("POST", self.path(one["kind"].lower()), one)[0] == 201
        until(lambda: chaos_mesh.WAITING in json.dumps(self.left()[name]), 30, "Chaos Mesh fails to inject it")

    def clear(self):
        """Removes what a test has left: the next one uses the same API server."""
        self.mesh.daemon_is_away = False
        self.mesh.shapes_traffic = self.mesh.mounts_fuse = True
        self.mesh.daemon_is_away_from.clear()
        for kind in kube.KINDS:
            for one in self.objects.handle("GET", self.path(kind))[1]["items"]:
                self.objects.handle("DELETE", f"{self.path(kind)}/{one['metadata']['name']}")
        until(lambda: self.left() == {}, 30, "nothing is left of this test")

    def state(self, name=TARGET):
        return self.api.target(name)["state"]

    def close(self):
        if self.daemon:
            self.daemon.kill()
        self.clear()
        self.mesh.close()
        self.core.close()

"""Simulates Chaos Mesh's controllers and daemon, and how the kubelet and a pod's owner react to
them. It follows the source of Chaos Mesh 2.8 and of the kubelet."""

import copy
import datetime
import threading
import time
import uuid

from kube import GROUP, KINDS, SPACE, now

PAUSE_IMAGE = "gcr.io/google-containers/pause:latest"
FORCED = "chaos-mesh.chaos-mesh.org/cleanFinalizer"
NO_DAEMON = "unable to flush ip sets: the daemon does not answer"
INJECTED, NOT_INJECTED, WAITING = "Injected", "Not Injected", "Not Injected/Wait"


def image_key(one, container):
    """Returns the key of the annotation in which pod-failure saves a container's image."""
    key = f"chaos-mesh-{one['metadata']['name']}-pod-failure-{container}-normal-image"
    return key if len(key) <= 63 else f"{container}-normal"


def millicpus(one):
    """Returns the millicores that a StressChaos uses. Its `load` is a percentage per worker."""
    stressor = one["spec"]["stressors"]["cpu"]
    return stressor["workers"] * stressor["load"] * 10


def rule_list(one: dict) -> str | None:
    """Returns which list in a pod's PodNetworkChaos or PodIOChaos gets this object's rules."""
    if one["kind"] == "NetworkChaos":
        return "iptables" if one["spec"]["action"] == "partition" else "tcs"
    return "actions" if one["kind"] == "IOChaos" else None


def rules_path(kind: str, name: str) -> str:
    return f"/apis/{GROUP}/v1alpha1/namespaces/{SPACE}/pod{kind.lower()}/{name}"


def is_over(one):
    began = datetime.datetime.strptime(one["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%S%z")
    lasts = one["spec"].get("duration")
    age = datetime.datetime.now(datetime.UTC) - began
    return lasts is not None and age.total_seconds() > float(lasts.removesuffix("s"))


def records_of(one):
    """Returns a new status record for each pod that the object selects as source or target."""
    sides = {".": one["spec"], ".Target": one["spec"].get("target")}
    container = "".join(f"/{name}" for name in one["spec"].get("containerNames", []))
    return [
        {
            "id": f"{SPACE}/{name}{container}",
            "selectorKey": key,
            "phase": NOT_INJECTED,
            "injectedCount": 0,
            "recoveredCount": 0,
        }
        for key, side in sides.items()
        if side
        for name in side["selector"]["pods"][SPACE]
    ]


class ControllerStandIn:
    """Writes finalizers, conditions and records as Chaos Mesh does, and applies PodChaos to pods.
    It calls `down` and `up` with a pod's number when the pod's node stops and starts."""

    def __init__(self, core, down=lambda number: None, up=lambda number: None):
        self.core, self.down, self.up = core, down, up
        self.daemon_is_away = False
        self.daemon_is_away_from = set()  # Names of pods.
        self.shapes_traffic = True  # The kernels have netem and the other queueing disciplines.
        self.mounts_fuse = True  # IOChaos needs FUSE.
        self.drains = False  # A pod that is deleted goes on running.
        self.replaces = True  # The owner of a deleted pod creates a new pod.
        self.back_off_second = 0.01  # How long one second of the kubelet's back-off takes.
        self.seen = []  # Every object that was injected into all its pods.
        self.signals = []  # The signals that the nodes got, in order.
        self.restarts, self.backing_off, self.deleted = {}, {}, {}
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def close(self):
        self.stopped.set()
        self.thread.join(10)

    def run(self):
        while not self.stopped.wait(0.2):
            self.step_pods()
            for plural, kind in KINDS.items():
                path = f"/apis/{GROUP}/v1alpha1/namespaces/{SPACE}/{plural}"
                status, listed = self.core.objects.handle("GET", path)
                for one in listed["items"] if status == 200 else []:
                    one.update(apiVersion=f"{GROUP}/v1alpha1", kind=kind)
                    before = copy.deepcopy(one)
                    self.step(one)
                    if one != before:
                        self.core.objects.handle("PUT", f"{path}/{one['metadata']['name']}", one)

    def step(self, one):
        meta = one["metadata"]
        leaving = "deletionTimestamp" in meta
        if not meta.get("finalizers") and not leaving:
            meta["finalizers"] = ["chaos-mesh/records"]
            return
        records = one.get("status", {}).get("experiment", {}).get("containerRecords") or records_of(
            one
        )
        phases = {record["phase"] for record in records}
        runs = not leaving and not is_over(one)
        for record in records:
            # A record that waits must be injected before it can be recovered.
            if record["phase"] != (INJECTED if runs else NOT_INJECTED):
                self.advance(one, record, record["phase"] != INJECTED)
        reached = {record["phase"] for record in records}
        # Chaos Mesh ends its pass at a failed record, before it reads the annotation.
        fails = any(e["type"] == "Failed" for record in records for e in record.get("events", []))
        forced = meta.get("annotations", {}).get(FORCED) == "forced" and not fails
        if leaving and (reached == {NOT_INJECTED} or forced):
            meta["finalizers"] = []
        if reached == {INJECTED} != phases:
            self.seen.append(one)
        conditions = {
            "Selected": True,
            "AllInjected": reached == {INJECTED},
            "AllRecovered": reached == {NOT_INJECTED},
            "Paused": False,
        }
        one["status"] = {
            "conditions": [
                {"type": name, "status": str(value)} for name, value in conditions.items()
            ],
            "experiment": {"desiredPhase": "Run" if runs else "Stop", "containerRecords": records},
        }

    def advance(self, one, record, applies):
        name = record["id"].split("/")[1]
        receiver = {"to": ".Target", "from": "."}.get(one["spec"].get("direction"))
        if applies and rule_list(one) == "tcs" and record["selectorKey"] == receiver:
            record["phase"] = INJECTED
            return
        # The rules are written once. A waiting record only checks the daemon's answer again.
        if rule_list(one) and record["phase"] != WAITING:
            self.write_rules(one, name, applies)
        trouble = self.trouble(one, name, applies)
        record["events"] = [
            {
                "operation": "Apply" if applies else "Recover",
                "message": trouble,
                "timestamp": one["metadata"]["creationTimestamp"],
                "type": "Failed" if trouble else "Succeeded",
            }
        ]
        if trouble:
            if applies and rule_list(one):
                record["phase"] = WAITING
            return
        record["phase"] = INJECTED if applies else NOT_INJECTED
        record["injectedCount" if applies else "recoveredCount"] += 1
        if one["kind"] == "PodChaos" and name in self.core.pods:
            self.act(one, copy.deepcopy(self.core.pods[name]), applies)

    def rules(self, kind: str, name: str) -> dict:
        """Returns the spec of a pod's PodNetworkChaos or PodIOChaos."""
        return self.core.pod_rules.handle("GET", rules_path(kind, name))[1].get("spec", {})

    def write_rules(self, one: dict, name: str, applies: bool) -> None:
        store, path = self.core.pod_rules, rules_path(one["kind"], name)
        own = {"source": f"{SPACE}/{one['metadata']['name']}"}
        store.handle("POST", path, {"metadata": {"name": name}, "spec": {}})
        status = 409
        while status == 409:
            rules = store.handle("GET", path)[1]
            others = [rule for rule in rules["spec"].get(rule_list(one), []) if rule != own]
            rules["spec"][rule_list(one)] = [*others, own] if applies else others
            status = store.handle("PUT", path, rules)[0]

    def trouble(self, one, name, applies):
        """Returns the daemon's error for applying or recovering the fault on a pod, or ""."""
        if self.daemon_is_away or name in self.daemon_is_away_from:
            return NO_DAEMON
        # The daemon applies all rules of a pod together, so if one fault fails, all of them do.
        rules = self.rules(one["kind"], name) if rule_list(one) else {}
        if rules.get("tcs") and not self.shapes_traffic:
            return f"failed to apply for pod {SPACE}/{name}: unable to set tcs for pod {name}"
        if rules.get("actions") and not self.mounts_fuse:
            return "toda startup takes too long or an error occurs: No such file or directory"
        pod = self.core.pods.get(name)
        if not applies or pod is None:
            return ""
        if one["kind"] == "NetworkChaos" and not pod["status"].get("podIP"):
            return f"{SPACE} {name} can't get the state of container"
        if not rules.get("actions"):
            return ""
        [container] = [
            c for c in pod["spec"]["containers"] if c["name"] in one["spec"]["containerNames"]
        ]
        if container.get("securityContext", {}).get("readOnlyRootFilesystem"):
            return "toda startup takes too long or an error occurs: Read-only file system (os error 30)"
        if (self.core.machines or {}).get(pod["spec"].get("nodeName"), "amd64") != "amd64":
            return "toda: exec format error"
        return ""

    def act(self, one, pod, begins):
        """Applies a PodChaos to the pod if `begins` is true, and otherwise recovers the pod."""
        name, action = pod["metadata"]["name"], one["spec"]["action"]
        notes = pod["metadata"]["annotations"]
        if not begins and action != "pod-failure":
            return
        if action == "pod-kill":
            self.signals.append("SIGTERM")
            self.deleted[name] = copy.deepcopy(pod)
            pod["metadata"]["deletionTimestamp"] = now()
        elif begins:
            # The kubelet stops a container whose image has changed as it stops any other.
            self.signals.append("SIGTERM" if action == "pod-failure" else "SIGKILL")
            for container in pod["spec"]["containers"] if action == "pod-failure" else []:
                notes[image_key(one, container["name"])] = container["image"]
                container["image"] = PAUSE_IMAGE
            self.tell(self.down, name)
            self.start_containers(pod, ready=not notes)
        else:
            for container in pod["spec"]["containers"]:
                container["image"] = notes.pop(
                    image_key(one, container["name"]), container["image"]
                )
            self.restart_containers(pod)
        self.core.put(pod)

    def restart_containers(self, pod):
        """Restarts a pod's containers: at once the first time, then after 10, 20, 40 s etc."""
        name, uid = pod["metadata"]["name"], pod["metadata"]["uid"]
        self.restarts[uid] = self.restarts.get(uid, 0) + 1
        if self.restarts[uid] == 1:
            self.tell(self.up, name)
            self.start_containers(pod)
            return
        seconds = min(300, 10 * 2 ** (self.restarts[uid] - 2))
        self.backing_off[name] = (time.monotonic(), seconds)
        for status in pod["status"]["containerStatuses"]:
            message = f"back-off {seconds}s restarting failed container={status['name']} pod={name}"
            status.update(
                state={"waiting": {"reason": "CrashLoopBackOff", "message": message}},
                lastState={"terminated": {"exitCode": 0, "finishedAt": now()}},
            )

    def step_pods(self):
        for name, (since, seconds) in list(self.backing_off.items()):
            if time.monotonic() - since >= seconds * self.back_off_second:
                del self.backing_off[name]
                self.start_pod(copy.deepcopy(self.core.pods[name]))
        for name in list(self.deleted):
            if name in self.core.pods and not self.drains:
                self.tell(self.down, name)
                self.core.put(self.core.pods[name], "DELETED")
            elif name not in self.core.pods and self.replaces:
                pod = self.deleted.pop(name)
                pod["metadata"]["uid"] = str(uuid.uuid4())
                self.start_pod(pod)

    def start_pod(self, pod):
        self.tell(self.up, pod["metadata"]["name"])
        self.start_containers(pod)
        self.core.put(pod)

    @staticmethod
    def start_containers(pod, ready=True):
        for status in pod["status"]["containerStatuses"]:
            status.update(
                ready=ready,
                containerID=f"containerd://{uuid.uuid4().hex}",
                state={"running": {"startedAt": now()}},
            )

    @staticmethod
    def tell(hook, name):
        if (number := name.rsplit("-", 1)[1]).isdigit():
            hook(int(number))

"""Evicts, drains and rolls out the pods of a namespace, and reads how the eviction gate reacts."""

import contextlib
import json
import re
from typing import Any

import wire
from cluster import until
from namespace import PODS, Namespace, api

MACHINES = [f"machine-{number}" for number in (1, 2, 3)]


def install(space: Namespace, mode: str, *values: str) -> None:
    """Installs the chart and waits until the API server calls the gate, so no eviction skips it."""
    # The test machines share the same cores, so a CPU request gets far less than it asks for.
    share = "exporter.resources.requests.cpu=200m"
    space.install(f"gate.mode={mode}", "page.enabled=false", share, *values)
    if mode != "off":
        until_called(space)


def until_called(space: Namespace) -> None:
    """Waits until the API server calls the gate. A Service follows its pods with a delay, so a
    ready exporter may not get reviews yet."""

    def is_called() -> bool:
        is_answered = evict(space, "cockroachdb-99").startswith("404")
        return is_answered and reviews(space, "eviction", "passed") > 0

    until(is_called, 120, "the API server calls the gate", every=1)


def token(space: Namespace) -> str:
    """Returns the flag that lets `faultline` reserve nodes while the gate enforces."""
    return f"--exporter-token-file={space.secret_file('faultline-exporter-tokens', 'operator')}"


def eviction(pod: str, dry_run: bool = False) -> dict[str, Any]:
    options = {"deleteOptions": {"dryRun": ["All"]}} if dry_run else {}
    return {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}, **options}


def evict(space: Namespace, pod: str, dry_run: bool = False, query: str = "") -> str:
    """Requests an eviction. Returns the status, such as "201", followed by any message."""
    path = f"{space.path}/pods/{pod}/eviction{query}"
    status, answer = api("POST", path, eviction(pod, dry_run))
    return f"{status} {answer.get('message', '')}".strip()


def until_answer(space: Namespace, pod: str, pattern: str, **options: Any) -> str:
    """Requests an eviction until the answer matches `pattern`, and returns it. Like a drain, it
    retries after a 429, which late evidence also causes. It also retries a call that has failed,
    because a Service follows its pods with a delay. Any other answer is final."""
    answers = [""]

    def is_final() -> bool:
        answers.append(evict(space, pod, **options))
        print(pod, answers[-1])
        is_temporary = re.search("^429|failed calling webhook", answers[-1])
        return bool(re.search(pattern, answers[-1])) or not is_temporary

    until(is_final, 180, f"the eviction of {pod} gets the answer {pattern}", every=1)
    assert re.search(pattern, answers[-1]), answers[-1]
    return answers[-1]


def warnings_of_eviction(space: Namespace, pod: str, dry_run: bool = False) -> str:
    words = ["create", f"--raw={space.path}/pods/{pod}/eviction", "--filename=-"]
    return space.kubectl(*words, stdin=json.dumps(eviction(pod, dry_run)), code=None).stderr


def metrics(space: Namespace) -> dict[str, float]:
    """Returns the exporter's faultline_gate_* series, without that prefix, and their values."""

    def scrape() -> str:
        with contextlib.suppress(OSError):  # A Service follows its pods with a delay.
            return wire.call(f"{space.exporter}/metrics", timeout=5).text
        return ""

    text = until(scrape, 120, "the exporter answers", every=1)
    found = re.findall(r"^faultline_gate_(\S+) (\S+)$", text, re.MULTILINE)
    return {series: float(value) for series, value in found}


def reviews(space: Namespace, operation: str, result: str) -> float:
    return metrics(space)[f'reviews_total{{operation="{operation}",result="{result}"}}']


def reservations(space: Namespace) -> dict[str, Any]:
    """Returns the reservations in the ConfigMap, by id."""
    data = api("GET", f"{space.path}/configmaps/faultline-reservations")[1].get("data", {})
    return {key[:-5]: json.loads(text) for key, text in data.items() if key.endswith(".json")}


def release_all(space: Namespace, *flags: str) -> None:
    def are_released() -> bool:
        for reservation in reservations(space):
            space.faultline("release", reservation, *flags, code=None)
        return not reservations(space)

    until(are_released, 120, "nothing is reserved", every=1)


def uids(space: Namespace, prefix: str = "cockroachdb-") -> set[str]:
    """Returns the UIDs of the pods that are not terminating."""
    known = [pod["metadata"] for pod in space.pods(prefix).values()]
    return {one["uid"] for one in known if "deletionTimestamp" not in one}


def replicas(space: Namespace) -> dict[str, Any]:
    """Returns the pods that run the gate, by name, with the exporter's pod first."""
    return space.pods("faultline-exporter") | space.pods("faultline-gate")


def is_ready(pod: Any) -> bool:
    statuses = pod["status"].get("containerStatuses", [])
    return "deletionTimestamp" not in pod["metadata"] and any(one["ready"] for one in statuses)


def until_ready(space: Namespace) -> None:
    def are_ready() -> bool:
        return sum(map(is_ready, space.pods("cockroachdb-").values())) == len(PODS)

    until(are_ready, 240, "the database's pods are ready", every=1)


def drain_each_machine(space: Namespace) -> str:
    """Drains and uncordons each machine, and returns kubectl's output. The exporter's machine goes
    first, so that the exporter's replacement has to decide."""
    [exporter] = space.pods("faultline-exporter").values()
    printed = ""
    for machine in sorted(MACHINES, key=lambda name: name != exporter["spec"]["nodeName"]):
        flags = [f"--pod-selector=test={space.name}", "--delete-emptydir-data", "--timeout=8m"]
        try:
            done = space.kubectl("drain", machine, *flags)
        finally:
            space.kubectl("uncordon", machine)
        printed += done.stdout + done.stderr
    until_ready(space)
    return printed


def roll_out(space: Namespace) -> None:
    space.kubectl("rollout", "restart", "statefulset/cockroachdb")
    space.kubectl("rollout", "status", "statefulset/cockroachdb", "--timeout=9m")

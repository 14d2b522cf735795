"""A real Engine, containers of one test, and a chaosd that knows no others."""

import functools
import os
import secrets
import subprocess

from docker import APIClient

from support import wire
from support.cluster import BIN, HOST, Daemon, await_fault, free_ports, until

API = "/api/chaos/v1"
IMAGE = os.environ.get("FAULTLINE_TEST_IMAGE", "debian:bookworm-slim")
# It only sleeps, but has the flags of a node, from which chaosd reads its ports and its store.
NODE = ("perl", "-esleep", "start", "--insecure", "--store=/data")
BESIDE = " ".join(NODE) + " & "  # Begins a script that acts for such a node.


def docker(*arguments):
    done = subprocess.run(["docker", *arguments], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


_client_of = functools.cache(APIClient)


def engine_api():
    """For what is asked again and again: starting the docker command costs far more than a request."""
    return _client_of(os.environ["DOCKER_HOST"])


def inspect(name):
    return engine_api().inspect_container(name)


def look(name):
    """State as the Engine itself says it."""
    return inspect(name)["State"]


class Bench:
    """Containers of one test under a label of their own, and chaosd, which knows no other label."""

    def __init__(self, directory, engine):
        self.directory = directory
        self.label = f"io.faultline.test-{secrets.token_hex(4)}"
        self.owner = f"io.faultline.owner={self.label}"
        self.names = []
        self.engine = engine
        self.program, self.environment = BIN / "faultline-chaosd", None
        self.chaosd = None

    def container(self, name, *extra, opted_in=True, command=()):
        full = f"{name}-{self.label[-8:]}"
        labels = ["--label", f"{self.label}=true"] if opted_in else []
        network = [] if "--network" in extra else ["--network", "none"]  # A network takes longer to set up than a container.
        # --init: a sleep that is process 1 would not hear SIGTERM.
        docker("run", "-d", "--init", "--name", full, *labels, *network, *extra, IMAGE,
               *(command or NODE))
        self.names.append(full)
        return full

    def start_chaosd(self, *flags):
        if self.chaosd is None:
            [port] = free_ports(1)
            state = self.directory / "state"
            state.mkdir()
            self.chaosd = Daemon("chaosd", self.directory, [
                self.program, f"--web.listen-address={HOST}:{port}", "--runtime=docker",
                f"--docker.host={self.engine}", f"--docker.label={self.label}", f"--state-dir={state}", *flags], port, self.environment)
        return self.chaosd.start(ready="/-/ready")  # It has listed its targets once.

    def call(self, path, **options):
        return wire.call(self.chaosd.url + API + path, **options)

    def targets(self):
        return {target["name"]: target for target in self.call("/targets").json["targets"]}

    def await_targets(self, *names, seconds=30):
        """chaosd has listed them; before its first listing it answers 503."""
        def listed():
            answer = self.call("/targets")
            return answer.status == 200 and set(names) <= {target["name"] for target in answer.json["targets"]}
        until(listed, seconds, f"{', '.join(names)} are targets")

    def inject(self, kind, target, duration_s=60, **more):
        answer = self.call("/faults", method="POST",
                           json_body={"kind": kind, "target": target, "duration_s": duration_s, **more})
        assert answer.status == 202, answer
        return answer.json["id"]

    def fault(self, fault_id):
        return self.call(f"/faults/{fault_id}").json

    def await_fault(self, fault_id, state, seconds=30):
        return await_fault(self.fault, fault_id, state, seconds)

    def await_container(self, name, status, seconds=30):
        return until(lambda: (s := look(name))["Status"] == status and s, seconds, f"{name} is {status}")

    def helpers(self, *labels, **filters):
        """Containers that chaosd itself has started."""
        return [one["Id"] for one in engine_api().containers(all=True, filters={"label": [self.owner, *labels], **filters})]

    def holders(self, **filters):
        """Helpers that hold a fault, without the one that asks what the kernel can do."""
        return self.helpers(name="faultline-nethold-f-", **filters)

    def marks(self):
        """Volumes that say which target chaosd has broken."""
        return sorted(one["Name"] for one in engine_api().volumes({"label": self.owner})["Volumes"] or [])

    def close(self):
        if self.chaosd:
            self.chaosd.kill()
        if self.names:
            subprocess.run(["docker", "rm", "-f", "-v", *self.names], capture_output=True)
        # chaosd may have been killed in the middle of its probe.
        if left := self.helpers():
            subprocess.run(["docker", "rm", "-f", *left], capture_output=True)
        if left := self.marks():
            subprocess.run(["docker", "volume", "rm", *left], capture_output=True)

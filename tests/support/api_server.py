"""A real kube-apiserver over etcd, with roles and with Chaos Mesh's definitions: it checks each object against its schema as any
cluster does. No controller and no kubelet runs. tools/testing/conda_tools installs it; FAULTLINE_CHAOS_MESH_CRDS names the folder of the
definitions, which are not part of this repository."""

import http.client
import json
import os
import pathlib
import secrets
import select
import shutil
import ssl
import threading

import yaml

import certs
from cluster import HOST, free_ports, until
from kube import GROUP, KINDS, SPACE
from local.processes import Process
from server import ROOT

TOOLS = pathlib.Path(os.environ.get("FAULTLINE_KUBERNETES_TOOLS", ROOT / "build/conda/bin"))
PROGRAM = TOOLS / "kube-apiserver"
FOLDER = os.environ.get("FAULTLINE_CHAOS_MESH_CRDS")
# The second name is that in Chaos Mesh's config/crd/bases.
DEFINITIONS = {kind: file for kind in KINDS for name in (f"{kind}.crd.yaml", f"{GROUP}_{kind}.yaml")
               if FOLDER and (file := pathlib.Path(FOLDER, name)).exists()}


def missing():
    """Why it cannot run here, or None."""
    if len(DEFINITIONS) < len(KINDS):
        return ("FAULTLINE_CHAOS_MESH_CRDS names no folder with the definitions of Chaos Mesh, so no object was checked against its "
                "schema; see tests/kubernetes/README.md")
    if not PROGRAM.exists():
        return f"{PROGRAM} does not exist; run tools/testing/conda_tools"
    return None if shutil.which("etcd") else "etcd is not installed; run tools/install_deps test"


class ApiServer:
    """`handle` is that of kube.ObjectsInMemory, and acts as an administrator. Any thread may call it."""

    def __init__(self, directory):
        directory = certs.make_all(directory, [])
        client, peer, port = free_ports(3)
        self.url, self.authority, self.token = f"https://{HOST}:{port}", directory / "ca.crt", secrets.token_hex(16)
        (directory / "tokens.csv").write_text(f"{self.token},tests,tests,system:masters\n")
        # One connection for all requests: a handshake costs more than a request.
        self.connection = http.client.HTTPSConnection(HOST, port, timeout=30, context=ssl.create_default_context(cafile=self.authority))
        self.lock = threading.Lock()
        etcd, key = f"http://{HOST}:{client}", directory / "node.key"
        self.children = [
            Process("etcd", ["etcd", f"--data-dir={directory / 'etcd'}", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
                             f"--listen-peer-urls=http://{HOST}:{peer}", "--unsafe-no-fsync"], directory / "etcd.log"),
            Process("kube-apiserver", [
                PROGRAM, f"--etcd-servers={etcd}", f"--bind-address={HOST}", f"--advertise-address={HOST}", f"--secure-port={port}",
                "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
                f"--tls-cert-file={directory / 'node.crt'}", f"--tls-private-key-file={key}",
                f"--token-auth-file={directory / 'tokens.csv'}", "--authorization-mode=RBAC",
                f"--service-account-issuer={self.url}", f"--service-account-key-file={directory / 'node.crt'}",
                f"--service-account-signing-key-file={key}",
                "--disable-admission-plugins=ServiceAccount",  # No controller creates the account `default` that pods would need.
            ], directory / "kube-apiserver.log")]
        try:
            self.define()
        except BaseException:
            self.close()
            raise

    def is_ready(self):
        for child in self.children:
            child.must_run()
        return self.handle("GET", "/readyz")[0] == 200

    def define(self):
        until(self.is_ready, 240, "the API server is ready", every=0.3)
        self.create("/api/v1/namespaces", {"metadata": {"name": SPACE}})
        for file in DEFINITIONS.values():
            for definition in yaml.load_all(file.read_text(), yaml.CSafeLoader):
                self.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
        for kind in KINDS:
            until(lambda: self.handle("GET", f"/apis/{GROUP}/v1alpha1/namespaces/{SPACE}/{kind}")[0] == 200, 60,  # noqa: B023
                  f"{kind} is established", every=0.3)

    def create(self, target, body):
        status, answer = self.handle("POST", target, body)
        assert status == 201, answer
        return answer

    def handle(self, method, target, body=None):
        with self.lock:
            # The server closes a connection that was idle for 90 s, which makes its socket readable.
            if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
                self.connection.close()
            try:
                self.connection.request(method, target, None if body is None else json.dumps(body),
                                        {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"})
                answer = self.connection.getresponse()
                status, text = answer.status, answer.read()
            except (OSError, http.client.HTTPException) as error:
                self.connection.close()
                return 0, str(error)
        try:
            return status, json.loads(text)
        except ValueError:
            return status, text.decode()

    def close(self):
        for child in reversed(self.children):
            child.kill()

"""Sets up a namespace in the cluster of tools/kubernetes, with a database and our Helm chart."""

import base64
import contextlib
import functools
import http.client
import json
import os
import pathlib
import re
import secrets
import ssl
import string
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

import psycopg2

import wire
from cluster import BIN, ROOT, until
from local.processes import Process
from tls_peer import Certificates
from write_load import WriteLoad

CHART = ROOT / "packaging/helm"
STATE, LOGS = pathlib.Path("/run/cluster"), pathlib.Path("/run/logs")
PODS = [f"cockroachdb-{number}" for number in range(3)]
Done = subprocess.CompletedProcess[str]


def run(*command: object, code: int | None = 0, stdin: str = "", seconds: int = 600) -> Done:
    """Runs a command without the user's own settings. It must exit with `code`, unless None."""
    foreign = ("FAULTLINE_", "COCKROACH_", "HELM_KUBE", "PG")
    env = {name: value for name, value in os.environ.items() if not name.startswith(foreign)}
    words, began = [str(word) for word in command], time.strftime("%T")
    done = subprocess.run(
        words, input=stdin, env=env, capture_output=True, text=True, timeout=seconds
    )
    said = f"{' '.join(words)}, begun at {began}, ended with {done.returncode}"
    assert code in (None, done.returncode), f"{said}:\n{done.stdout}{done.stderr}"
    return done


@functools.cache
def _as_administrator() -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=STATE / "cert.pem")
    context.load_cert_chain(STATE / "cert.pem", STATE / "key.pem")
    return context


def api(method: str, path: str, body: object = None) -> tuple[int, Any]:
    """Calls the API server, and returns the status and body. For polling, kubectl is too costly."""
    server = http.client.HTTPSConnection("10.200.0.1:6443", timeout=60, context=_as_administrator())
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    with contextlib.closing(server):
        text = None if body is None else json.dumps(body)
        server.request(method, path, text, {"Content-Type": kind})
        answer = server.getresponse()
        return answer.status, json.load(answer)


class Namespace:
    """Creates and deletes a namespace, as a context manager. Its Helm release is `faultline`."""

    def __init__(self, purpose: str) -> None:
        inside = os.environ.get("KUBECONFIG") == str(STATE / "kubeconfig")
        assert inside, "this needs the test cluster; start it with `tools/kubernetes run`"
        self.purpose, self.name = purpose, f"{purpose}-{secrets.token_hex(2)}"
        self.path = f"/api/v1/namespaces/{self.name}"
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.exporter = f"http://{self.host('faultline-exporter')}:8095"
        self.certificates: Certificates | None = None

    def __enter__(self) -> "Namespace":
        self.kubectl("create", "namespace", self.name)
        return self

    def __exit__(self, *_: object) -> None:
        with open(LOGS / f"namespace-{self.purpose}.log", "w") as log:
            log.write(self.kubectl("get", "pods,events", "--output=wide", code=None).stdout)
            for file in sorted(STATE.glob(f"machine-*/log/pods/{self.name}_*/*/*.log")):
                with contextlib.suppress(FileNotFoundError):
                    log.write(f"\n{file}\n{file.read_text(errors='replace')}")
        # A release can have objects outside of its namespace.
        self.helm("uninstall", "faultline", "--no-hooks", code=None)
        api("DELETE", self.path)

    def host(self, service: str) -> str:
        return f"{service}.{self.name}.svc.cluster.local"

    def kubectl(self, *words: object, **options: Any) -> Done:
        return run("nice", "kubectl", f"--namespace={self.name}", *words, **options)

    def helm(self, *words: object, **options: Any) -> Done:
        return run("nice", "helm", f"--namespace={self.name}", *words, **options)

    def faultline(self, *words: object, **options: Any) -> Done:
        """Runs `faultline` against `self.exporter`, unless the arguments name another exporter."""
        exporter = f"FAULTLINE_EXPORTER={self.exporter}"
        return run("env", exporter, BIN / "faultline", *words, **options)

    def pods(self, prefix: str = "") -> dict[str, Any]:
        named = {
            pod["metadata"]["name"]: pod for pod in api("GET", f"{self.path}/pods")[1]["items"]
        }
        return {name: pod for name, pod in named.items() if name.startswith(prefix)}

    def secret_file(self, name: str, key: str) -> pathlib.Path:
        status, secret = api("GET", f"{self.path}/secrets/{name}")
        assert status == 200, secret
        file = self.folder / f"{name}-{key}"
        file.write_bytes(base64.b64decode(secret["data"][key]))
        return file

    def create_secret(self, name: str, texts: dict[str, str]) -> None:
        secret = {"metadata": {"name": name}, "stringData": texts}
        status, answer = api("POST", f"{self.path}/secrets", secret)
        assert status == 201, answer

    def start_database(self, down_s: int = 0, secure: bool = False, pods_move: bool = True) -> None:
        """Starts a three-node database. A replacement pod first waits for `down_s`, as if its
        volume had to move. Without `pods_move`, it also waits while its own machine is cordoned."""
        if secure:
            self._create_certificates()
        manifest = string.Template((ROOT / "tests/support/crdbsim.yaml").read_text())
        text = manifest.safe_substitute(
            namespace=self.name,
            down_s=down_s,
            taints="Honor" if pods_move else "Ignore",
            security="--certs-dir=/cockroach/certs" if secure else "--insecure",
            scheme="HTTPS" if secure else "HTTP",
        )
        self.kubectl("create", "--validate=false", "--filename=-", stdin=text)
        security = f"--certs-dir={self.folder}/certs" if secure else "--insecure"
        first = self.host("cockroachdb-0.cockroachdb")

        def is_initialised() -> bool:
            done = run(BIN / "crdbsim", "init", security, f"--host={first}:26257", code=None)
            return done.returncode == 0 or "already been initialized" in done.stderr

        until(is_initialised, 240, "the database is initialised", every=1)
        self.kubectl("rollout", "status", "statefulset/cockroachdb", "--timeout=4m")

    def _create_certificates(self) -> None:
        """Creates certificates, and stores them in the Secrets that CockroachDB's chart uses."""
        folder = self.folder / "certs"
        names = ["cockroachdb-public", self.host("cockroachdb-public"), "*.cockroachdb"]
        self.certificates = Certificates(folder, ",DNS:".join([*names, self.host("*.cockroachdb")]))
        self.certificates.client("root")
        files = {file.name: file.read_text() for file in folder.iterdir()}
        node = {name: files[name] for name in ("ca.crt", "node.crt", "node.key")}
        root = {f"tls.{end}": files[f"client.root.{end}"] for end in ("crt", "key")}
        self.create_secret("cockroachdb-node-secret", node)
        self.create_secret("cockroachdb-client-secret", {"ca.crt": files["ca.crt"], **root})

    def sql(self, *statements: str) -> None:
        """Runs the statements as root on the first pod."""
        tls = "sslmode=disable"
        if self.certificates:
            root = self.folder / "certs/client.root"
            tls = f"sslmode=require&sslcert={root}.crt&sslkey={root}.key"
        url = f"postgresql://root@{self.host('cockroachdb-0.cockroachdb')}:26257/defaultdb?{tls}"
        session = psycopg2.connect(url, connect_timeout=60, options="-c statement_timeout=120s")
        with contextlib.closing(session):
            session.autocommit = True
            for statement in statements:
                session.cursor().execute(statement)

    def install(self, *values: str) -> Done:
        """Installs or upgrades the chart, and waits until the old pods are gone. Each value is
        either an argument for --set or a flag of Helm."""
        flags = [value if value.startswith("--") else f"--set={value}" for value in values]
        flags.append("--disable-openapi-validation")  # The API server validates, and far faster.
        done = self.helm("upgrade", "--install", "faultline", CHART, "--wait", *flags)

        def is_replaced() -> bool:
            pods = self.pods("faultline-").values()
            return not any("deletionTimestamp" in pod["metadata"] for pod in pods)

        until(is_replaced, 120, "the old pods are gone", every=1)
        return done

    def until_it_passes(self, *words: object) -> Done:
        """Repeats a `faultline` command until it succeeds, because a Service lags its pods."""
        end = time.monotonic() + 240
        while (done := self.faultline(*words, code=None)).returncode != 0:
            assert time.monotonic() < end, done
            time.sleep(1)
        return done

    def until_caught_up(self, *flags: object) -> None:
        """Waits until two pods may each be stopped. The two answers depend on all three nodes."""
        for pod in PODS[:2]:
            self.until_it_passes("can-i", "stop", pod, *flags)

    def reservation_ids(self) -> set[str]:
        end = time.monotonic() + 120
        while (answer := wire.call(f"{self.exporter}/api/v1/reservations")).status != 200:
            assert answer.status >= 500 and time.monotonic() < end, answer
            time.sleep(0.5)
        return {one["id"] for one in answer.json["reservations"]}

    def until_released(self, *flags: object) -> None:
        """Releases all reservations. It retries, as a slow API server makes the exporter refuse."""
        end = time.monotonic() + 120
        while held := self.reservation_ids():
            done = self.faultline("release", held.pop(), *flags, code=None)
            assert time.monotonic() < end, done
            time.sleep(0.5)

    def write_load(self, tables: int = 9, snapshot_s: int = 4) -> WriteLoad:
        """Creates tables and returns a WriteLoad on the Service, for a `with`. A returning node
        needs `snapshot_s` for each table in which it is behind. The chart must be installed."""
        names = [f"shop.orders_{number}" for number in range(tables)]
        self.sql("SET CLUSTER SETTING crdbsim.shared_ranges.enabled = false")
        self.sql("CREATE DATABASE IF NOT EXISTS shop")
        self.sql(*(f"CREATE TABLE IF NOT EXISTS {name} (id INT PRIMARY KEY)" for name in names))
        self.until_caught_up()
        self.sql(f"SET CLUSTER SETTING crdbsim.snapshot.duration = '{snapshot_s}s'")
        return WriteLoad([f"{self.host('cockroachdb-public')}:26257"] * 2, names, clients=2)

    @contextlib.contextmanager
    def port_forward(self, service: str, port: int) -> Iterator[str]:
        """Forwards a free local port to the Service, and yields the local URL."""
        log = self.folder / f"forward-{secrets.token_hex(4)}.log"
        words = ["port-forward", f"--namespace={self.name}", f"service/{service}", f":{port}"]
        forward = Process("port-forward", ["kubectl", *words], log)
        try:
            address = re.compile(r"from (127\.0\.0\.1:\d+) ")
            found = until(lambda: address.search(log.read_text()), 60, "the port is forwarded")
            yield f"http://{found[1]}"
        finally:
            forward.kill()

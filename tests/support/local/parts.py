"""The command lines of Faultline's programs, for the tests."""

import dataclasses
import json
import os
import pathlib
import subprocess

from .processes import Failed, Process, http_status, kill_pid, pid_of, wait_until

HOST = "127.0.0.1"
# The release that the simulator plays in the tests that ask for no other, as in the demo.
PROFILE = os.environ.get("CRDBSIM_PROFILE") or "25.4"


def store_flag(directory):
    """Without the ballast file, which takes a gibibyte per store on a real server."""
    return f"--store=path={directory},ballast-size=0"


@dataclasses.dataclass
class Node:
    """One CockroachDB node, real or simulated, with the same flags."""

    number: int
    binary: str
    directory: pathlib.Path
    sql_port: int
    http_port: int
    join: list
    locality: str
    time_scale: float | None = None
    profile: str | None = None  # Simulated release.
    host: str = HOST
    store_count: int = 1
    more_flags: tuple[str, ...] = ()

    @property
    def name(self):
        return f"crdb-{self.number}"

    @property
    def address(self):
        return f"{self.host}:{self.sql_port}"

    @property
    def http_address(self):
        return f"{self.host}:{self.http_port}"

    @property
    def store(self):
        return self.directory / f"store-{self.number}"

    @property
    def stores(self):
        """All stores; `store` is the first."""
        return [self.store, *(self.store.with_name(f"{self.store.name}-{more}") for more in range(2, self.store_count + 1))]

    @property
    def pid_file(self):
        return self.directory / f"{self.name}.pid"

    @property
    def log(self):
        return self.directory / f"{self.name}.log"

    @property
    def argv(self):
        flags = [
            "--insecure", *map(store_flag, self.stores), f"--listen-addr={self.address}",
            f"--advertise-addr={self.address}", f"--http-addr={self.http_address}",
            f"--join={','.join(self.join)}", f"--locality={self.locality}", f"--pid-file={self.pid_file}",
            # Go's memory limit follows as 2.25 times that of SQL. v22.2 has no --max-go-memory.
            "--cache=256MiB", "--max-sql-memory=512MiB",
        ]
        if self.time_scale is not None:
            flags.append(f"--time-scale={self.time_scale}")
        if self.profile is not None:
            flags.append(f"--profile={self.profile}")
        return [str(self.binary), "start", *flags, *self.more_flags]

    @property
    def pid(self):
        """The current process of this node. chaosd may have started it."""
        return pid_of(self.pid_file, must_mention=self.store)

    def start(self):
        self.pid_file.unlink(missing_ok=True)
        child = Process(self.name, self.argv, self.log)
        # A real server only writes its pid file after it has joined the cluster.
        self.pid_file.write_text(f"{child.pid}\n")
        return child

    def kill(self):
        pid = self.pid
        if pid is not None:
            kill_pid(pid)

    def answers(self):
        return http_status(f"http://{self.http_address}/health") == 200

    def ready(self):
        return http_status(f"http://{self.http_address}/health?ready=1") == 200


def plan_nodes(binary, directory, sql_ports, http_ports, localities, time_scale=None, profile=None, hosts=None, stores=1):
    hosts = hosts or [HOST] * len(sql_ports)
    join = [f"{host}:{port}" for host, port in zip(hosts, sql_ports)]
    return [
        Node(number, binary, pathlib.Path(directory), sql, http, join, locality, time_scale, profile, host, stores)
        for number, (sql, http, locality, host) in enumerate(zip(sql_ports, http_ports, localities, hosts), start=1)
    ]


def initialise(node, seconds=30):
    """Runs `init` on one node. Also succeeds if the cluster is already initialized."""
    last = ""

    def attempt():
        nonlocal last
        # The flags override COCKROACH_* variables of the user.
        try:
            done = subprocess.run([str(node.binary), "init", "--insecure", f"--host={node.address}"],
                                  capture_output=True, text=True, timeout=30)
        except subprocess.TimeoutExpired:
            last = "no answer within 30 s"
            return False
        last = (done.stderr or done.stdout).strip()
        return done.returncode == 0 or "already been initialized" in last

    if not wait_until(attempt, seconds, every=0.2):
        raise Failed(f"cannot initialize the cluster through {node.address}: {last[-300:]}")


# The tables of the demo.
BANK_TABLES = ("accounts", "transfers", "customers", "branches", "cards", "ledgers", "loans", "payments", "statements",
               "audit", "rates", "sessions", "standing_orders", "currencies", "holds")
# The shipped scenarios whose faults need containers if the nodes are real.
CONTAINER_SCENARIOS = ("isolate-one-node", "cut-off-minority", "slow-node", "stalled-disk", "adversity")


def write_process_file(path, nodes):
    """The targets of chaosd's process runtime. Values are written as JSON, which is also valid YAML."""
    lines = ["# The processes that chaosd can stop, kill, pause and start.", "processes:"]
    for node in nodes:
        lines += [
            f"  - name: {json.dumps(node.name)}",
            f"    argv: {json.dumps(node.argv)}",
            f"    pid_file: {json.dumps(str(node.pid_file))}",
            f"    log_file: {json.dumps(str(node.log))}",
            f"    addresses: {json.dumps([node.address])}",
        ]
    pathlib.Path(path).write_text("\n".join(lines) + "\n")


def exporter_argv(binary, nodes, listen, chaosd=None, origins=(), extra=()):
    # The cluster's log is off by default, because of the privilege that it needs. root has it.
    argv = [str(binary), f"--web.listen-address={listen}", "--collector.cluster-log"]
    argv += [f"--cockroach.sql={node.address}" for node in nodes]
    argv += [f"--cockroach.http={node.http_address}" for node in nodes]
    if chaosd:
        argv.append(f"--chaosd.address={chaosd['address']}")
        if chaosd.get("token_file"):
            argv.append(f"--chaosd.token-file={chaosd['token_file']}")
    argv += [f"--web.allow-origin={origin}" for origin in origins]
    return argv + list(extra)


def chaosd_argv(binary, listen, process_file, state_dir, token_file=None, exporter=None,
                origins=(), hosts=(), extra=()):
    argv = [str(binary), f"--web.listen-address={listen}", "--runtime=process",
            f"--process.file={process_file}", f"--state-dir={state_dir}"]
    if token_file:
        argv.append(f"--web.token-file={token_file}")
    # An empty address keeps chaosd from looking for an exporter on the default port.
    argv.append(f"--exporter.address={exporter or ''}")
    argv += [f"--web.allow-origin={origin}" for origin in origins]
    argv += [f"--web.allow-host={host}" for host in hosts]
    return argv + list(extra)


def secret_file(path, text):
    """Writes a file that only this user can read."""
    path = pathlib.Path(path)
    path.unlink(missing_ok=True)
    with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
        file.write(text)
    return path

"""Serves three fake nodes that replay the recorded answers of a real server (recorded/).

Neither the simulator nor the exporter has a part in the answers: SQLite runs the statements over
the recorded rows. Only addresses and times are moved to here and now.
"""

import contextlib
import csv
import dataclasses
import datetime
import functools
import gzip
import pathlib
import re
import socket
import socketserver
import sqlite3
import struct
import threading
import time
from http.server import BaseHTTPRequestHandler
from urllib.parse import urlsplit

from cluster import HOST, free_ports

RECORDED = pathlib.Path(__file__).resolve().parent / "recorded"
# The SQL and HTTP ports of the nodes in the two recorded clusters.
SQL_PORTS = {1: "26357|26551", 2: "26358|26552", 3: "26359|26553"}
HTTP_PORTS = {1: "18481|18681", 2: "18482|18682", 3: "18483|18683"}
# Statements that match this read through the key-value layer, and hung when quorum was lost.
NEEDS_QUORUM = re.compile(r"\bkv_|\branges_no_leases\b|crdb_internal\.(ranges|zones)\b|\bsystem\.")
# These were not recorded. They are what a user without privileges sees in a new cluster.
UNRECORDED = """
    ATTACH ':memory:' AS information_schema;
    CREATE TABLE information_schema.enabled_roles (role_name);
    CREATE TABLE crdb_internal.zones AS SELECT 0 AS zone_id, 0 AS subzone_id, NULL AS database_name,
        NULL AS table_name,
        'ALTER RANGE default CONFIGURE ZONE USING\n\tnum_replicas = 3' AS full_config_sql;
"""


@dataclasses.dataclass(frozen=True)
class State:
    """Describes a recorded state: the name of its metrics pages, and what gossip said of nodes."""

    pages: str
    running: tuple
    leases: tuple
    quorum: bool = True


HEALTHY = State("healthy", running=(1, 2, 3), leases=(18, 16, 15))
# A dead node keeps its last count of leases. Without quorum the survivor's own record expires too,
# while gossip_nodes goes on calling it live.
ONE_DEAD = State("one-dead", running=(1, 2), leases=(37, 28, 20))
QUORUM_LOST = State("quorum-lost", running=(1,), leases=(0, 22, 13), quorum=False)


class RefusedError(Exception):
    """Carries an error of the server. The arguments are the SQLSTATE and the message."""


@functools.lru_cache(maxsize=8)
def gauges_of(page):
    return re.findall(r'^(\w+)(?:\{store="(\d+)"\})? (\S+)$', page, flags=re.MULTILINE)


def timestamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%Y-%m-%d %H:%M:%S.%f")


def message(kind, payload=b""):
    return kind + struct.pack("!I", len(payload) + 4) + payload


def error_message(sqlstate, text):
    return message(b"E", f"SERROR\0C{sqlstate}\0M{text}\0\0".encode())


def result_messages(names, rows):
    def cell(value):
        text = b"" if value is None else str(value).encode()
        return struct.pack("!i", -1 if value is None else len(text)) + text

    count, as_text = struct.pack("!H", len(names)), struct.pack("!IHIhiH", 0, 0, 25, -1, -1, 0)
    return (
        message(b"T", count + b"".join(name.encode() + b"\0" + as_text for name in names))
        + b"".join(message(b"D", count + b"".join(map(cell, row))) for row in rows)
        + message(b"C", f"SELECT {len(rows)}\0".encode())
    )


class Port(socketserver.ThreadingTCPServer):
    """Serves one port of a node. Closing it breaks its connections, as a process exit does."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 64

    def __init__(self, cluster, node, port, handler):
        super().__init__((HOST, port), handler)
        self.cluster, self.node, self.clients = cluster, node, []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def finish_request(self, request, client_address):
        self.clients.append(request)
        with contextlib.suppress(ConnectionError):
            super().finish_request(request, client_address)

    def close(self):
        self.shutdown()
        self.socket.close()
        for client in self.clients:
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)


class Sql(socketserver.StreamRequestHandler):
    """Speaks the PostgreSQL protocol of an insecure node: simple queries, all cells as text."""

    def payload(self):
        head = self.rfile.read(4)
        if len(head) < 4:
            raise ConnectionResetError
        return self.rfile.read(struct.unpack("!I", head)[0] - 4)

    def handle(self):
        cluster, startup = self.server.cluster, self.payload()
        if startup == struct.pack("!I", 80877103):  # SSLRequest
            self.wfile.write(b"N")
            startup = self.payload()
        options = dict(re.findall(r"(?:-c ?|--)(\w+)=([^ \0]+)", startup[4:].decode()))
        try:
            cluster.log_in(options)
        except RefusedError as refusal:
            self.wfile.write(error_message(*refusal.args))
            return
        ready = message(b"Z", b"I")
        version = message(b"S", f"crdb_version\0{cluster.version}\0".encode())
        self.wfile.write(message(b"R", bytes(4)) + version + ready)
        while self.rfile.read(1) == b"Q":
            statement = self.payload()[:-1].decode()
            try:
                answer = result_messages(*cluster.execute(self.server.node, statement, options))
            except RefusedError as refusal:
                answer = error_message(*refusal.args)
            self.wfile.write(answer + ready)


class Http(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        status, text = self.server.cluster.page(self.server.node, urlsplit(self.path))
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class RecordedCluster:
    """Serves one recorded state until `become` is called. `statements` lists the SQL received.

    The table app.solo has one replica, on n3. It was created after the failures were recorded, so
    it exists only if `with_solo` is set.
    """

    def __init__(self, state, *, with_solo=False):
        self.with_solo, self.started_at = with_solo, time.time() - 300
        self.sql_ports = dict(zip(SQL_PORTS, free_ports(3), strict=True))
        self.http_ports = dict(zip(HTTP_PORTS, free_ports(3), strict=True))
        self.version = next(
            row["value"] for row in self.rows("node_build_info", 1) if row["field"] == "Build"
        )
        self.statements, self.ports, self.expired_at, self.unpacked = [], {}, {}, {}
        self.become(state)

    def address(self, node):
        return f"{HOST}:{self.sql_ports[node]}"

    def become(self, state):
        """Switches to `state`: its nodes run, and unrenewed liveness records have just expired."""
        renewed = state.running if state.quorum else ()
        self.expired_at = {
            node: self.expired_at.get(node, time.time() - 6) for node in SQL_PORTS.keys() - renewed
        }
        for node in self.ports.keys() - state.running:
            for port in self.ports.pop(node):
                port.close()
        self.state = state
        for node in state.running - self.ports.keys():
            self.ports[node] = [
                Port(self, node, self.sql_ports[node], Sql),
                Port(self, node, self.http_ports[node], Http),
            ]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.become(dataclasses.replace(self.state, running=()))

    def moved_here(self, text):
        """Replaces the recorded ports with ours, in one pass because the two sets may overlap."""
        moved = {
            port: str(here[node])
            for recorded, here in ((SQL_PORTS, self.sql_ports), (HTTP_PORTS, self.http_ports))
            for node, ports in recorded.items()
            for port in ports.split("|")
        }
        pattern = rf"(127\.0\.0\.1:|Port,)({'|'.join(moved)})"
        return re.sub(pattern, lambda found: found[1] + moved[found[2]], text)

    def page(self, node, url):
        if url.path == "/_status/vars":
            name = f"{self.state.pages}-n{node}.prom.gz"
            if name not in self.unpacked:  # Unpacking takes longer than a node would.
                self.unpacked[name] = self.moved_here(
                    gzip.decompress((RECORDED / name).read_bytes()).decode()
                )
            return 200, self.unpacked[name]
        if url.path != "/health":
            return 404, ""
        if "ready=1" in url.query and not self.state.quorum:
            return 503, '{"error": "node is not healthy", "code": 14}'
        return 200, "{\n\n}"

    def rows(self, table, node):
        """Returns a table's rows as `node` shows them. The node_* tables were recorded on n1."""
        if table == "node_metrics":  # The same gauges as on the page.
            gauges = gauges_of(self.page(node, urlsplit("/_status/vars"))[1])
            return [
                {"store_id": store or None, "name": name, "value": value}
                for name, store, value in gauges
            ]
        text = (RECORDED / f"{table}.csv").read_text()
        if table.startswith("node_"):
            text = re.sub(r"^1,", f"{node},", text, flags=re.MULTILINE)
            text = text.replace("26357", SQL_PORTS[node][:5]).replace("18481", HTTP_PORTS[node][:5])
        if table == "ranges_no_leases" and not self.with_solo:
            text = text.replace(",/Table/108,", ",/Max,")
        rows = csv.DictReader(self.moved_here(text).splitlines())
        if table == "kv_store_status":  # This column was not recorded.
            return [{**row, "attrs": "[]"} for row in rows]
        return [row for row in rows if self.with_solo or row.get("table_name") != "solo"]

    def as_of_now(self, row):
        """Returns the row's values, with current times and the liveness of the current state."""
        if "value" in row:  # The row is one of thousands of gauges, which have no times.
            return list(row.values())
        node = int(row.get("node_id", 0))
        expires_at = self.expired_at.get(node, time.time() + 7)
        changes = {
            "expiration": f"{expires_at:.9f},0",
            "updated_at": timestamp(expires_at - 9),
            "started_at": timestamp(self.started_at),
            "is_live": "t" if node in self.state.running else "f",
            "leases": self.state.leases[node - 1],
        }
        return [changes.get(column, value) for column, value in row.items()]

    def metric(self, node, name):
        """Returns a gauge from the node's page, in place of the unrecorded `metrics` column."""
        if int(node) not in self.state.running:
            return None
        gauges = gauges_of(self.page(int(node), urlsplit("/_status/vars"))[1])
        return next((value for one, _, value in gauges if one == name), None)

    def log_in(self, options):
        """Accepts every session. A subclass raises RefusedError to refuse one."""

    def execute(self, node, statement, options):
        """Runs a statement over the recorded rows, and returns the column names and the rows."""
        self.statements.append(statement)
        if not self.state.quorum and NEEDS_QUORUM.search(statement):
            time.sleep(int(options.get("statement_timeout", 60_000)) / 1000)
            raise RefusedError("57014", "query execution canceled due to statement timeout")
        with contextlib.closing(sqlite3.connect(":memory:")) as database:
            database.execute("ATTACH ':memory:' AS crdb_internal")
            database.executescript(UNRECORDED)
            database.create_function("metric", 2, self.metric)
            database.create_function("now", 0, lambda: f"{time.time():.6f}")
            database.create_function("array_to_string", 2, lambda array, _: array.strip("{}"))
            for table in set(re.findall(r"crdb_internal\.(\w+)", statement)):
                if table == "node_metrics" or (RECORDED / f"{table}.csv").exists():
                    rows = self.rows(table, node)
                    name, marks = f"crdb_internal.{table}", ", ".join("?" * len(rows[0]))
                    database.execute(f"CREATE TABLE {name} ({', '.join(rows[0])})")
                    database.executemany(
                        f"INSERT INTO {name} VALUES ({marks})", map(self.as_of_now, rows)
                    )
            # A page writes the dots and dashes of a metric's name as underscores.
            names = re.findall(r"'([\w.-]+)'", statement) if "metrics" in statement else []
            in_sql = {re.sub("[.-]", "_", name): name for name in names}
            for on_page, name in in_sql.items():
                statement = statement.replace(f"'{name}'", f"'{on_page}'")
            statement = re.sub(r"metrics->>('\w+')", r"metric(node_id, \1)", statement)
            try:
                cursor = database.execute(statement.replace("::DECIMAL", ""))
            except sqlite3.Error as error:
                raise RefusedError("0A000", f"this was not recorded: {error}") from error
            rows = [[in_sql.get(cell, cell) for cell in row] for row in cursor]
            return [column[0] for column in cursor.description], rows

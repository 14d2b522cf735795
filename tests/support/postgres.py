"""This machine's PostgreSQL server on loopback, and `faultline proxy` in front of it."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

import psycopg2

import certs
import wire
from cluster import BIN, free_ports, until
from postgres_container import BINARIES

PASSWORD = "s3cret-of-the-test"
RULES = """
hostssl all by_password all scram-sha-256
hostssl all by_certificate all cert
host all root all trust
host all all all scram-sha-256
local all root trust
local replication root trust
"""
SCHEMA = f"""
CREATE USER by_password SUPERUSER PASSWORD '{PASSWORD}';
CREATE USER by_certificate SUPERUSER;
CREATE TABLE t (id SERIAL PRIMARY KEY, a INT4 CHECK (a > 0));
CREATE FUNCTION pay(n INT4) RETURNS INT4 LANGUAGE SQL AS 'INSERT INTO t (a) VALUES (n) RETURNING a';
CREATE PROCEDURE book(n INT4) LANGUAGE SQL AS 'INSERT INTO t (a) VALUES (n)';
CREATE PROCEDURE book_now() LANGUAGE plpgsql AS 'BEGIN CALL book(1); COMMIT; END';
"""


class Postgres:
    """Its `urls` log in without TLS, with TLS and SCRAM, and with a client certificate."""

    def __init__(self, folder, port):
        self.folder, self.port = folder, port
        place = f"@localhost:{port}/postgres?sslmode="
        verified = f"{place}verify-full&sslrootcert={folder}/ca.crt"
        files = f"{folder}/client.by_certificate"
        self.urls = {
            "plain": f"postgresql://root{place}disable",
            "password": f"postgresql://by_password:{PASSWORD}{verified}",
            "certificate": f"postgresql://by_certificate{verified}&sslcert={files}.crt&sslkey={files}.key",
        }
        self._link = until(self._connect, 120, "PostgreSQL has started")
        self._link.autocommit = True
        self.ask(SCHEMA)

    def _connect(self):
        with contextlib.suppress(psycopg2.Error):
            return psycopg2.connect(self.urls["plain"])
        return None

    def ask(self, statement):
        cursor = self._link.cursor()
        cursor.execute(statement)
        return [row[0] for row in cursor] if cursor.description else None


@contextlib.contextmanager
def running_postgres():
    [port], user = free_ports(1), "nobody" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as name:
        folder = certs.make_all(pathlib.Path(name), ["by_certificate"])
        for path in (folder, folder / "node.key") if user else ():
            shutil.chown(path, user)
        initdb = [f"{BINARIES}/initdb", "--no-sync", "-EUTF8", "-Uroot", "-Ddata"]
        subprocess.run(initdb, user=user, cwd=folder, check=True, capture_output=True)
        (folder / "data/pg_hba.conf").write_text(RULES)
        command = [f"{BINARIES}/postgres", "-Ddata", f"-p{port}", f"-k{folder}", "-F", "-l"]
        command += ["--ssl-cert-file=../node.crt", "--ssl-key-file=../node.key"]
        command += ["--ssl-ca-file=../ca.crt", "--max-prepared-transactions=4"]
        with subprocess.Popen(command, user=user, cwd=folder, stderr=subprocess.DEVNULL) as server:
            try:
                yield Postgres(folder, port)
            finally:
                server.send_signal(signal.SIGQUIT)


class Proxy(contextlib.AbstractContextManager):
    """`faultline proxy` without a command."""

    def __init__(self, url: str, program: pathlib.Path = BIN / "faultline"):
        self.process = subprocess.Popen(
            [program, "proxy", "--url", url], stdout=subprocess.PIPE, text=True
        )
        self.url, self.control = (
            self.process.stdout.readline().strip().split("=", 1)[1] for _ in range(2)
        )

    def arm(self, kind: str = "client.ambiguous", **more):
        answer = wire.call(self.control, method="PUT", json_body={"kind": kind, **more})
        assert answer.status == 200, answer

    def disarm(self) -> dict:
        return wire.call(self.control, method="DELETE").json["hits"]

    def __exit__(self, *_):
        self.process.terminate()
        assert self.process.wait(60) == 0

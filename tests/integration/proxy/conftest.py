"""The servers that the proxy is tried with."""

import subprocess

import pytest

from support.cluster import BIN, HOST, free_ports, until
from support.postgres import running_postgres


@pytest.fixture(scope="session")
def postgres():
    with running_postgres() as server:
        yield server


@pytest.fixture
def simulated(tmp_path):
    """The URL of a simulated node with an empty table t."""
    sql, http = (f"{HOST}:{port}" for port in free_ports(2))
    flags = [
        f"--listen-addr={sql}",
        f"--http-addr={http}",
        f"--store={tmp_path}/n1",
    ]
    url = f"postgresql://root@{sql}/defaultdb?sslmode=disable"
    with subprocess.Popen([BIN / "crdbsim", "start-single-node", "--insecure", *flags]) as node:
        try:
            create = ["psql", url, "-c", "CREATE TABLE t (id INT8 PRIMARY KEY, a INT8)"]
            until(lambda: subprocess.call(create) == 0, 60, "the node has started")
            yield url
        finally:
            node.kill()

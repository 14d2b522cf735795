"""Runs a real HAProxy or a real PgBouncer in front of a cluster."""

import contextlib
import os
import pathlib
import shutil
import tempfile

from cluster import HOST, free_ports, until
from local.processes import Process, port_is_free


@contextlib.contextmanager
def listening(name, arguments, directory, port):
    """Starts the program `name`, yields its address once it listens, and kills it afterwards."""
    program = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin")
    assert program, f"{name} is not installed; run tools/install_deps"
    process = Process(name, [program, *map(str, arguments)], directory / f"{name}.log")

    def listens():
        process.must_run()
        return not port_is_free(port)

    try:
        until(listens, 30, f"{name} listens")
        yield f"{HOST}:{port}"
    finally:
        process.kill()


def haproxy(directory, nodes, idle="1m"):
    """Runs HAProxy as `cockroach gen haproxy` sets it up. `nodes` has (SQL, HTTP) port pairs."""
    [port] = free_ports(1)
    lines = [
        "global",
        "  maxconn 256",
        "defaults",
        "  mode tcp",
        "  timeout connect 10s",
        f"  timeout client {idle}",
        f"  timeout server {idle}",
        "  option clitcpka",
        "listen psql",
        f"  bind {HOST}:{port}",
        "  balance roundrobin",
        "  option httpchk GET /health?ready=1",
        *(f"  server cockroach{sql} {HOST}:{sql} check port {http}" for sql, http in nodes),
    ]
    config = directory / "haproxy.cfg"
    config.write_text("\n".join(lines) + "\n")
    return listening("haproxy", ["-db", "-f", config], directory, port)


@contextlib.contextmanager
def pgbouncer(directory, sql_port, database="*", setting=""):
    """Runs PgBouncer with its defaults, except that it trusts the user root. Yields its address."""
    [port] = free_ports(1)
    # PgBouncer refuses to run as root, and no other user may read the folder of a test.
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        folder.chmod(0o755)
        (folder / "users").write_text('"root" ""\n')
        (folder / "ini").write_text(
            f"[databases]\n{database} = host={HOST} port={sql_port}\n"
            f"[pgbouncer]\nlisten_addr = {HOST}\nlisten_port = {port}\nunix_socket_dir =\n"
            f"auth_type = trust\nauth_file = {folder}/users\n{setting}\n"
        )
        user = ["-u", "nobody"] if os.geteuid() == 0 else []
        with listening("pgbouncer", [*user, folder / "ini"], directory, port) as address:
            yield address

"""The cluster's password reaches a server without TLS only if the user's sslmode says so."""

import contextlib
import socket
import struct
import subprocess
import threading

import pytest

from cluster import BIN, HOST

PASSWORD = "correct-horse"
SSL_REQUEST = 80877103


@pytest.fixture
def server():
    """Declines TLS and asks for a password in clear text. Yields its port and what it was sent."""
    passwords = []

    def serve(connection):
        with connection, connection.makefile("rb") as stream:
            size, code = struct.unpack("!II", stream.read(8))
            if code == SSL_REQUEST:
                connection.sendall(b"N")
                size, _ = struct.unpack("!II", stream.read(8))
            stream.read(size - 8)
            connection.sendall(b"R" + struct.pack("!II", 8, 3))
            _, size = struct.unpack("!cI", stream.read(5))
            passwords.append(stream.read(size - 4).rstrip(b"\0").decode())

    def accept():
        with contextlib.suppress(OSError):
            while True:
                connection, _ = listener.accept()
                with contextlib.suppress(struct.error, ConnectionError):
                    serve(connection)

    with socket.create_server((HOST, 0)) as listener:
        threading.Thread(target=accept, daemon=True).start()
        yield listener.getsockname()[1], passwords
        listener.shutdown(socket.SHUT_RDWR)


URL = "--url=postgresql://me@{host}:{port}/db?application_name=x"
WAYS = {
    "url": ([URL.replace("me@", f"me:{PASSWORD}@")], {}),
    "query": ([f"{URL}&password={PASSWORD}"], {}),
    "keywords": ([f"--url=host={{host}} port={{port}} password={PASSWORD}"], {}),
    "password file": ([URL, "--cockroach.password-file={home}/password"], {}),
    "passfile": ([URL + "&passfile={home}/passes"], {}),
    "PGPASSWORD": ([URL], {"PGPASSWORD": PASSWORD}),
    "PGPASSFILE": ([URL], {"PGPASSFILE": "{home}/passes"}),
    "PGPASSWORD without a URL": (["--cockroach.sql={host}:{port}"], {"PGPASSWORD": PASSWORD}),
}


@pytest.mark.parametrize("way", WAYS)
def test_a_password_needs_tls_or_an_sslmode(server, tmp_path, way):
    port, passwords = server
    (tmp_path / "password").write_text(PASSWORD)
    (tmp_path / "passes").write_text(f"*:*:*:*:{PASSWORD}\n")
    (tmp_path / "passes").chmod(0o600)
    known = {"host": HOST, "port": port, "home": tmp_path}
    first, *rest = [flag.format(**known) for flag in WAYS[way][0]]
    variables = {name: value.format(**known) for name, value in WAYS[way][1].items()}

    def ask(cluster):
        argv = [BIN / "faultline", "can-i", "stop", "n1", "--timeout=2s", cluster, *rest]
        env = {"HOME": tmp_path, "TMPDIR": tmp_path, **variables}
        return subprocess.run(
            argv, env=env, capture_output=True, text=True, timeout=60, check=False
        )

    refused = ask(first)
    assert passwords == []
    assert refused.returncode == 3 and "sslmode" in refused.stdout + refused.stderr
    if first.startswith("--url"):
        ask(first + (" " if way == "keywords" else "&") + "sslmode=prefer")
        assert set(passwords) == {PASSWORD}

"""Starts the exporter and the command line as the README does: with one SQL address."""

import contextlib
import subprocess

from cluster import BIN, HOST, Daemon, free_ports


@contextlib.contextmanager
def exporter_of(address, directory, *flags):
    [port] = free_ports(1)
    argv = [BIN / "faultline-exporter", f"--web.listen-address={HOST}:{port}", *flags]
    daemon = Daemon("exporter", directory, [*map(str, argv), f"--cockroach.sql={address}"], port)
    try:
        yield daemon.start()
    finally:
        daemon.stop()


def faultline(address, *words):
    """Runs `faultline` against the SQL address, and returns its exit code and all its output."""
    done = subprocess.run(
        [BIN / "faultline", *words, f"--cockroach.sql={address}"],
        capture_output=True,
        text=True,
        timeout=180,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr

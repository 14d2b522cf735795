"""Captures three nodes while one restarts. On a real server, tools/real_server keeps the file."""

import contextlib
import gzip
import json
import pathlib
import signal
import subprocess

from cluster import BIN, Cluster, until
from local.processes import Process


def test_a_restart_is_captured_whatever_faultline_makes_of_it(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "capture.gz"
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        url = f"--url=postgresql://root@{cluster.start().node(1).address}?sslmode=disable"

        def await_approval(node: str) -> int:
            """It does not fail, because the capture of a misread cluster is the most useful."""
            command = [BIN / "faultline", "can-i", "stop", node, "--wait=10m", "--explain", url]
            return subprocess.run(command, timeout=900, check=False).returncode

        answers = [await_approval("n1")]
        argv = [BIN / "faultline", "doctor", url, f"--capture={path}", "--for=1h"]
        doctor = Process("doctor", argv, tmp_path / "doctor.log")
        try:
            answers.append(await_approval("n1"))
            cluster.terminate(3)
            until(lambda: not cluster.running(3), 600, "the third node has drained")
            cluster.restart(3)
            answers.append(await_approval("n1"))
        finally:
            doctor.signal(signal.SIGINT)
            doctor.wait(120)
            doctor.stop()

    lines = [json.loads(line) for line in gzip.decompress(path.read_bytes()).splitlines()]
    assert lines[-1]["end"] == "whole"
    assert any("request" in line and "error" in line for line in lines), "the stop was not seen"
    assert answers == [0, 0, 0]

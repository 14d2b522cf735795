"""The image with all of Faultline, as somebody on a Mac uses it."""

import json
import subprocess

from bench import docker
from cluster import BUILD, free_ports, until
from licence_checks import COMPILED_IN, IN_THE_PAGE, check_licences, unpacked
from local.processes import http_status
from other_machine import tool

IMAGE = "faultline:test"
NAME = "faultline-test-archive-image"


def test_its_demo_is_reached_from_the_host_and_stops(engine, tmp_path):
    tool("bundle", "image", BUILD, tmp_path / "image.tar", "--quick", f"--tag={IMAGE}")
    docker("load", "-i", tmp_path / "image.tar")
    [port] = free_ports(1)
    published = f"127.0.0.1:{port}:{port}"
    subprocess.run(["docker", "rm", "-f", NAME], capture_output=True)
    try:
        docker("run", "-d", "--name", NAME, "-p", published, IMAGE, "demo", f"--port={port}")
        until(lambda: "Faultline is up" in docker("logs", NAME), 120, "the demo is up", every=1)
        for path in ("/", "/api/v1/state", "/api/chaos/v1/faults"):
            url = f"http://127.0.0.1:{port}{path}"
            until(lambda url=url: http_status(url) == 200, 30, f"{path} answers")
        assert (
            json.loads(docker("exec", NAME, "faultline", "heal", "--output=json"))["faults"] == []
        )
        check_licences(unpacked(NAME, tmp_path), "opt/faultline", [*COMPILED_IN, *IN_THE_PAGE])
        docker("stop", "-t", "60", NAME)
        assert docker("inspect", "-f", "{{.State.ExitCode}}", NAME) == "0"
    finally:
        subprocess.run(["docker", "rm", "-f", NAME], capture_output=True)
        subprocess.run(["docker", "rmi", IMAGE], capture_output=True)

#!/usr/bin/env python3
"""Five simulated nodes in containers, where a network can be cut. Prints the page's address as JSON; the end of stdin ends everything."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests"), str(ROOT / "tests/integration/docker")]


def main(build, directory):
    os.environ["FAULTLINE_BUILD"] = build  # Read by the imports below.
    import images
    from compose_stack import Stack
    from support.cluster import http_status, until

    began = subprocess.run([ROOT / "tools/dockerd", "start", directory], stdout=subprocess.PIPE, text=True)
    if began.returncode != 0:
        return 1
    engine = os.environ["DOCKER_HOST"] = began.stdout.strip().splitlines()[-1]
    try:
        subprocess.run([ROOT / "tools/base_image"], stdout=sys.stderr, check=True)
        with tempfile.TemporaryDirectory() as context:
            stack = Stack(engine, images.build(pathlib.Path(context)))
        try:
            stack.up("five")
            until(lambda: http_status(stack.url + "/api/v1/state") == 200, 60, "the exporter answers through Caddy")
            print(json.dumps({"url": stack.url, "exporter": stack.url}), flush=True)
            sys.stdin.read()
        finally:
            stack.down()
    finally:
        subprocess.run([ROOT / "tools/dockerd", "stop", directory], stdout=sys.stderr)
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

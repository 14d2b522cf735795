"""A user's first `docker compose up`, which compiles our programs and the page in their images."""

import os
import pathlib
import re
import shutil
import subprocess

import pytest

from bench import docker
from compose_stack import Stack
from images import run
from support import wire
from support.cluster import BUILD, ROOT
from test_compose_rebuilding import check_that_a_lost_node_is_rebuilt

IMAGES = {
    name: f"faultline-{name}:from-source"
    for name in ("crdbsim", "exporter", "chaosd", "nethold", "page")
}
NODE_DOCKERFILE = """FROM debian:bookworm-slim
RUN apt-get update -qq && apt-get install -y -qq libatomic1
COPY local /usr/local
ENV NODE_EXTRA_CA_CERTS=/usr/local/ca.pem
"""


def write_node_context(folder):
    """Takes this machine's Node.js and npm, and the CAs by which they trust their registry."""
    local = folder / "local"
    shutil.copytree(pathlib.Path(shutil.which("npm")).resolve().parents[1], local / "npm")
    (local / "bin").mkdir()
    shutil.copy(shutil.which("node"), local / "bin")
    (local / "bin/npm").symlink_to("../npm/bin/npm-cli.js")
    shutil.copy(os.environ.get("NODE_EXTRA_CA_CERTS", os.devnull), local / "ca.pem")
    (folder / "Dockerfile").write_text(NODE_DOCKERFILE)


def write_caddy_context(folder):
    run("tools/bundle", "roots", "--quick", BUILD, folder, "caddy")
    shutil.copy(ROOT / "compose/images/caddy.Dockerfile", folder / "Dockerfile")


@pytest.fixture
def stand_ins(engine, tmp_path_factory):
    """Returns compose's variables for those images of other makers that cannot be pulled."""
    compose_file = (ROOT / "compose/docker-compose.yml").read_text()
    run("tools/engine/base_image", "micromamba")
    variables = {}
    for name, write_context in (("node", write_node_context), ("caddy", write_caddy_context)):
        variable = f"{name.upper()}_IMAGE"
        [default] = re.findall(rf"\$\{{{variable}:-(.*?)}}", compose_file)
        pull = ["timeout", "300", "docker", "pull", default]
        if subprocess.run(pull, capture_output=True, check=False).returncode == 0:
            continue
        folder = tmp_path_factory.mktemp(name)
        write_context(folder)
        variables[variable] = f"faultline-{name}:stand-in"
        docker("build", "-q", "-t", variables[variable], folder)
    return variables


def test_a_first_up_builds_the_images_and_the_scenario_passes(engine, stand_ins, tmp_path):
    stack = Stack(engine, IMAGES)
    stack.environment |= stand_ins
    with stack.from_nothing():
        # Compose builds only the images that are missing. The layers stay in the builder's cache.
        subprocess.run(
            ["docker", "rmi", "--no-prune", *IMAGES.values()], capture_output=True, check=False
        )
        dockerfile = "--file=compose/images/Dockerfile"
        run("docker", "build", dockerfile, "--target=crdbsim", "-t", IMAGES["crdbsim"], ".")
        stack.compose("--profile", "six", "up", "-d")
        check_that_a_lost_node_is_rebuilt(stack, tmp_path)
        assert "<title>Faultline</title>" in wire.call(stack.url + "/").text
        kinds = {one["kind"]: one for one in stack.chaos("v1/capabilities").json["faults"]}
        assert kinds["disk.fill"]["support"] == "supported", "the helper's image runs"

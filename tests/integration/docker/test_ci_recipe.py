"""The manual's recipe for CI, word for word, on a new cluster whose nodes start late."""

import os
import re
import shlex
import subprocess
import xml.etree.ElementTree as ET

import pytest
import yaml

from compose_stack import compose_command, remove_project
from support.cluster import BIN, ROOT

PROJECT = "faultline-recipe"
SCENARIO = """title: Kill a node
method: [{faults: [{kind: kill, node_id: 2, duration_s: 3}]}]
expect: {writes_lost: 0, ranges_without_quorum: 0}
"""


def write_project(folder, image, late_s):
    def service(script):
        return {"image": image, "entrypoint": ["bash", "-c", script]}

    start = "exec cockroach start --insecure --join=db1,db2,db3 --advertise-addr=db"
    services = {f"db{n}": service(f"sleep {late_s * n}; {start}{n}") for n in (1, 2, 3)}
    services["init"] = service("until cockroach init --insecure --host=db1; do sleep 1; done")
    (folder / "docker-compose.yml").write_text(yaml.safe_dump({"services": services}))
    (folder / "resilience").mkdir()
    (folder / "resilience/kill.yaml").write_text(SCENARIO)


@pytest.mark.soak
@pytest.mark.parametrize("attempt", range(20))
def test_the_recipe_passes_every_time(engine, images, tmp_path, attempt):
    write_project(tmp_path, images["crdbsim"], late_s=attempt % 3)
    manual = (ROOT / "docs/SCENARIOS.md").read_text()
    recipe = re.search(r"## In CI\n.*?```sh\n(.*?)```", manual, re.DOTALL)[1]
    recipe = recipe.replace("docker compose", shlex.join(compose_command()))
    variables = {"PATH": f"{BIN}:{os.environ['PATH']}", "DOCKER_HOST": engine}
    variables |= {"HOME": str(tmp_path), "TMPDIR": str(tmp_path)}
    try:
        done = subprocess.run(
            ["/bin/sh", "-ec", recipe.replace("shop", PROJECT)],
            cwd=tmp_path,
            env=variables,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
    finally:
        remove_project(PROJECT)
    assert done.returncode == 0, done.stdout + done.stderr
    results = ET.parse(tmp_path / "junit.xml")
    assert results.findall(".//testcase") and not results.findall(".//testcase/*[@message]")
    assert "Kill a node" in (tmp_path / "report.html").read_text()

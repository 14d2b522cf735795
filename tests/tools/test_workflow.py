"""GitHub's runner can start the steps of our workflows, which actionlint does not check.

The runner starts each step of a container with its own `docker` command, and gives that command
the step's environment. A variable that names another Engine then keeps the step from starting.
Only `container.env` is safe, because its values are arguments of `docker create`.
"""

import re

import pytest
import yaml

from linting.tree import ROOT

ENGINE_VARIABLE = re.compile(r"\bDOCKER_(HOST|CONTEXT)\b")


def steps_of(owner, root):
    """Yields the steps of a job, each followed by those of the local action that it uses."""
    for step in owner.get("steps", ()):
        yield step
        if step.get("uses", "").startswith("./"):
            [action] = (root / step["uses"]).glob("action.y*ml")
            yield from steps_of(yaml.safe_load(action.read_text())["runs"], root)


def has_variable(owner):
    return bool(ENGINE_VARIABLE.search(str(owner.get("env", ""))))


def exports_variable(step, root):
    """Returns whether the step, or a script of ours that it names, writes it to GITHUB_ENV."""
    command = step.get("run", "")
    named = [root / word for word in re.findall(r"[\w.][\w./-]*", command)]
    scripts = [path.read_text(errors="replace") for path in named if path.is_file()]
    return any(
        "GITHUB_ENV" in text and ENGINE_VARIABLE.search(text) for text in (command, *scripts)
    )


def jobs_that_cannot_start(workflow, root):
    found = []
    for name, job in workflow["jobs"].items():
        steps = list(steps_of(job, root))
        inside = [
            step
            for step in steps
            if "container" in job or step.get("uses", "").startswith("docker://")
        ]
        is_set = any(map(has_variable, [workflow, job, *inside]))
        if inside and (is_set or any(exports_variable(step, root) for step in steps)):
            found.append(name)
    return found


@pytest.mark.parametrize("file", sorted(ROOT.glob(".github/workflows/*")), ids=lambda f: f.name)
def test_no_step_in_a_container_names_another_engine(file):
    stuck = jobs_that_cannot_start(yaml.safe_load(file.read_text()), ROOT)
    assert not stuck, "set DOCKER_HOST in `container.env`, or inside the `run` that needs it"


def test_the_job_for_real_servers_waits_for_no_other_and_always_keeps_its_logs():
    job = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]["cockroachdb"]
    upload = job["steps"][-1]
    assert "needs" not in job and "capture" in job["strategy"]["matrix"]["part"]
    assert upload["if"] == "always()" and "build/test-logs" in upload["with"]["path"].split()


@pytest.mark.parametrize(
    ("text", "starts"),
    [
        ("env: {DOCKER_HOST: x}\njobs: {a: {container: i, steps: [run: make]}}", False),
        ("jobs: {a: {container: i, env: {DOCKER_HOST: x}, steps: [run: make]}}", False),
        ("jobs: {a: {container: i, steps: [{run: make, env: {DOCKER_CONTEXT: x}}]}}", False),
        ("jobs: {a: {container: i, steps: [run: echo DOCKER_HOST=x >>$GITHUB_ENV]}}", False),
        ("jobs: {a: {container: i, steps: [uses: ./action]}}", False),
        ("jobs: {a: {steps: [run: ./script, uses: 'docker://i']}}", False),
        ("jobs: {a: {container: {image: i, env: {DOCKER_HOST: x}}, steps: [run: make]}}", True),
        ("jobs: {a: {container: i, steps: [run: DOCKER_HOST=x make]}}", True),
        ("jobs: {a: {env: {DOCKER_HOST: x}, steps: [run: make]}}", True),
    ],
)
def test_each_way_to_set_the_variable_is_found(tmp_path, text, starts):
    (tmp_path / "script").write_text('echo DOCKER_HOST=x >>"$GITHUB_ENV"')
    (tmp_path / "action").mkdir()
    (tmp_path / "action/action.yml").write_text("runs: {steps: [run: ./script]}")
    assert jobs_that_cannot_start(yaml.safe_load(text), tmp_path) == ([] if starts else ["a"])

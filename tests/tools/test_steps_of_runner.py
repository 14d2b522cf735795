"""Which steps the tiers have, as CTest lists them."""

import collections
import json
import os
import re
import subprocess

import pytest

from linting.tree import ROOT


@pytest.fixture(scope="module")
def steps_of(tmp_path_factory):
    """Returns the steps of some tiers and those that they need, by name."""
    folder = tmp_path_factory.mktemp("tiers")
    environment = {**os.environ, "FAULTLINE_BUILD": ""}
    subprocess.run(["cmake", "-S", ROOT / "tests/tiers", "-B", folder], env=environment, check=True)

    def listed(tiers):
        command = ["ctest", "--show-only=json-v1", "-L", f"^({tiers})$"]
        tests = json.loads(subprocess.check_output(command, cwd=folder))["tests"]
        return {
            test["name"]: test | {one["name"]: one["value"] for one in test["properties"]}
            for test in tests
        }

    return listed


def test_each_file_of_tests_is_in_one_step_of_test_all_or_in_a_guest(steps_of):
    by_ctest = [ROOT / "tests/promises", ROOT / "tests/captures"]
    runs = collections.Counter(path for folder in by_ctest for path in folder.glob("test_*.py"))
    steps = steps_of("quick|submission|release").values()
    repeats = {"sanitized-proxy", "integration-again"}
    last_words = {step["command"][-1] for step in steps if not repeats & set(step["LABELS"])}
    for path in (ROOT / word for word in last_words if word.startswith("tests/")):
        runs.update(path.rglob("test_*.py") if path.is_dir() else [path])
    in_guests = re.findall(r"tests/guest/test_\w+\.py", (ROOT / "tests/guest/run").read_text())
    runs.update(ROOT / path for path in in_guests)
    assert runs == collections.Counter((ROOT / "tests").rglob("test_*.py"))


def test_make_test_needs_no_docker_and_only_the_demos_programs(steps_of):
    needed = {name for name, step in steps_of("quick").items() if "preparation" in step["LABELS"]}
    assert needed == {"basic-packages", "npm", "demo-build"}


def awaited_by(name, steps):
    """Returns the steps of a run that end before this one begins."""
    direct = set(steps[name].get("DEPENDS", ())) & set(steps)
    return direct.union(*(awaited_by(other, steps) for other in direct))


def test_after_the_quick_tier_docker_waits_only_for_the_release_build(steps_of):
    steps, quick = steps_of("quick|submission"), set(steps_of("quick"))
    awaited = awaited_by("tests/integration/docker/test_compose.py", steps) - quick
    assert awaited == {"packages", "engine", "release-build"}


def test_what_runs_on_the_demo_build_waits_for_no_other_and_is_repeated_for_a_release(steps_of):
    steps, release = steps_of("quick|submission"), steps_of("release")
    on_demo = [
        name
        for name, step in steps.items()
        if "integration" in step["LABELS"] and step["ENVIRONMENT"][0].endswith("/build/demo")
    ]
    assert "tests/integration/cli/test_flags.py" in on_demo
    for name in on_demo:
        assert "release-build" not in awaited_by(name, steps)
        assert release[f"{name}-again"]["ENVIRONMENT"] == [f"FAULTLINE_BUILD={ROOT}/build/release"]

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
    configure = ["cmake", "-S", ROOT / "tests/tiers", "-B", folder]

    def listed(tiers):
        subprocess.run(configure, env=environment, check=True)
        command = ["ctest", "--show-only=json-v1", "-L", f"^({tiers})$"]
        tests = json.loads(subprocess.check_output(command, cwd=folder))["tests"]
        return {
            test["name"]: test | {one["name"]: one["value"] for one in test["properties"]}
            for test in tests
        }

    return listed


def test_each_file_of_tests_is_in_one_step_of_test_all_or_of_soak_or_in_a_guest(steps_of):
    by_ctest = [ROOT / "tests/promises", ROOT / "tests/captures"]
    runs = collections.Counter(path for folder in by_ctest for path in folder.glob("test_*.py"))
    steps = steps_of("quick|submission|release|soak").values()
    others = {"sanitized-proxy", "preparation"}
    last_words = {step["command"][-1] for step in steps if others.isdisjoint(step["LABELS"])}
    for path in (ROOT / word for word in last_words if word.startswith("tests/")):
        runs.update(path.rglob("test_*.py") if path.is_dir() else [path])
    in_guests = re.findall(r"tests/guest/test_\w+\.py", (ROOT / "tests/guest/run").read_text())
    runs.update(ROOT / path for path in in_guests)
    assert runs == collections.Counter((ROOT / "tests").rglob("test_*.py"))


def test_make_test_needs_no_docker_and_only_the_demos_programs(steps_of):
    needed = {name for name, step in steps_of("quick").items() if "preparation" in step["LABELS"]}
    assert needed == {"basic-packages", "npm", "demo-build", "ctest-build"}


def test_ci_builds_the_product_once_and_has_gcc_check_it(steps_of):
    steps = steps_of("quick|submission")
    commands = " ".join(word for step in steps.values() for word in step["command"])
    environments = " ".join(one for step in steps.values() for one in step.get("ENVIRONMENT", ()))
    named = (commands + environments).replace(str(ROOT), "")
    assert set(re.findall(r"(?:--preset |build/(?!docker))(\w+)", named)) == {"demo"}
    assert (
        "tools/checks/check_gcc" in commands
        and "tests/integration/packaging/test_install.py" in commands
    )


def test_no_gate_draws_a_new_seed(steps_of):
    def commands(tiers):
        """Returns the commands after a first and after a second configuration."""
        first, second = steps_of(tiers), steps_of(tiers)
        return [[step["command"] for step in steps.values()] for steps in (first, second)]

    first, second = commands("quick|submission|release")
    assert first == second and "RANDOM" not in str(first)
    first, second = commands("soak")
    assert first != second


def test_every_step_that_compiles_runs_alone(steps_of):
    compiles = re.compile(r"cmake --build|tools/build (demo|programs)|tools/lint|check_gcc")
    steps = steps_of("quick|submission|release|soak").values()
    compilers = [step for step in steps if compiles.search(" ".join(step["command"]))]
    whole = {".type": "processor", "slots": 100 * os.process_cpu_count()}
    assert compilers
    for step in compilers:
        assert whole in step["RESOURCE_GROUPS"][0]["requirements"], step["name"]


def test_every_step_that_starts_programs_has_a_load(steps_of):
    for name, step in steps_of("quick|submission|release|soak").items():
        needs = {
            one[".type"]
            for group in step.get("RESOURCE_GROUPS", ())
            for one in group["requirements"]
        }
        assert "ports" not in needs or "processor" in needs, name

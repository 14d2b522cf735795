"""The progress of a build follows its work and this machine's speed, not its number of steps."""

import pytest

from local.build_time import BuildTime, Costs, durations_in, weight_of

STEPS = {"small": 10, "large": 190, "a": 100, "b": 100}


def test_nothing_is_promised_before_a_step_has_shown_the_speed():
    assert not any(sign.isdigit() for sign in BuildTime(STEPS, 2).describe({}, 30))


@pytest.mark.parametrize("slowness", [1, 3])
def test_the_time_left_is_that_of_this_machine(slowness):
    left = BuildTime(STEPS, 2).seconds_left({"small": 10 * slowness}, 10 * slowness)
    assert left == 190 * slowness


def test_it_moves_during_a_long_step_and_never_falls_or_ends_early():
    build = BuildTime(STEPS, 2)
    assert build.describe({"small": 10}, 50) == "compiling 25%, about 2:30 left"
    assert build.describe({"small": 10}, 100) == "compiling 50%, about 1:40 left"
    assert build.describe({"small": 10, "a": 900}, 101).startswith("compiling 50%")
    assert "100%" not in build.describe({"small": 10}, 100_000)


def test_a_step_weighs_what_its_sources_do(tmp_path):
    (tmp_path / "one.cpp").write_text("x" * 700)
    (tmp_path / "unity.cxx").write_text(f'#include "{tmp_path}/one.cpp"\n')
    assert weight_of("unity.cxx.o", tmp_path, Costs(5, 0)) == 705


def test_the_last_run_of_a_step_counts(tmp_path):
    assert durations_in(tmp_path) == {}
    (tmp_path / ".ninja_log").write_text(
        "# ninja log v5\n0\t9000\t1\ta.o\tf\n500\t2500\t2\ta.o\tf\n"
    )
    assert durations_in(tmp_path) == {"a.o": 2}

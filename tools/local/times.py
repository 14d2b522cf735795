"""Reports where tools/test spent its time, from the logs of its steps."""

import collections
import pathlib
import re

from local.progress import minutes

STEP = re.compile(r"^The step took (\d+) s\.$", re.M)
# pytest times a test's setup, call and teardown separately. ctest times a whole program.
PYTEST = re.compile(r"^(?P<seconds>[\d.]+)s (?:setup|call|teardown) +(?P<test>.+)$", re.M)
CTEST = re.compile(r"Test +#\d+: (?P<test>\S+) .* (?P<seconds>[\d.]+) sec$", re.M)
JOURNEY = re.compile(r"^  ok +(?P<test>.+) \((?P<seconds>[\d.]+) s\)$", re.M)


def closing_line(seconds: float) -> str:
    return f"\nThe step took {seconds:.0f} s.\n"


def report(logs: list[pathlib.Path]) -> str:
    """Returns a report of the time of each finished step, and of the ten slowest tests."""
    lines = ["Steps, some of which ran side by side:"]
    tests: dict[str, float] = collections.defaultdict(float)
    for log in logs:
        text = log.read_text(errors="replace") if log.exists() else ""
        if took := STEP.findall(text):
            lines.append(f"{minutes(int(took[-1])):>8} {log.stem}")
        for found in (*PYTEST.finditer(text), *CTEST.finditer(text), *JOURNEY.finditer(text)):
            tests[f"{log.stem}: {found['test']}"] += float(found["seconds"])
    if slowest := sorted(tests, key=lambda test: -tests[test])[:10]:
        lines += ["The slowest tests:", *(f"{minutes(tests[test]):>8} {test}" for test in slowest)]
    return "\n".join(lines)

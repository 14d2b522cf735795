"""Each linter fails on a bad new file, in a copy of the repository."""

import re
import shutil
import subprocess

import pytest

COPIED = (
    "#include <string>\n\n{}int length(std::string text) {{\n  return text.empty() ? 0 : 1;\n}}\n"
)
BY_VALUE = "performance-unnecessary-value-param"
# A file, its text, and a word of the finding.
BAD = {
    "clang-format": ("common/base/bad_format.hpp", "int  one();\n", "clang-format-violations"),
    "clang-tidy in a test": ("tests/unit/common/bad_test.cpp", COPIED.format(""), BY_VALUE),
    "clang-tidy in a header": ("cli/bad_alone.hpp", COPIED.format("inline "), BY_VALUE),
    "clang-tidy in a file's header": ("cli/bad_pair.hpp", COPIED.format("inline "), BY_VALUE),
    "clang-tidy where names clash": ("cli/bad_among.cpp", COPIED.format(""), BY_VALUE),
    "clang-tidy in a group": ("exporter/bad_group.cpp", COPIED.format(""), BY_VALUE),
    "clang-tidy in a group's header": ("exporter/bad_null.hpp", "int* none = 0;\n", "use-nullptr"),
    "an unused alias": ("exporter/bad_alias.cpp", "namespace a {}\nnamespace b = a;\n", "unused"),
    "a missing include": ("exporter/bad_user.cpp", "int* other = none;\n", "undeclared"),
    "shellcheck": ("packaging/bad_script", "#!/bin/sh\nrm $1\n", "SC2086"),
    "ruff in a test": ("tests/integration/test_bad.py", "import os\n", "F401"),
    "ruff in a script": ("tools/bad_import", "#!/usr/bin/env python3\nimport os\n", "F401"),
    "ruff's format": ("tests/support/bad_format.py", "x = ( 1 )\n", "reformatted"),
    "mypy": ("bench/bad_types.py", "def one():\n    return 1\n", "no-untyped-def"),
    "mypy in a script": ("tools/bad_types", '#!/usr/bin/env python3\nx: int = ""\n', "assignment"),
    "Prettier": ("tests/e2e/bad_format.mjs", "export const one   = 1\n", "[warn]"),
    "ESLint in a test": ("tests/e2e/bad_lint.mjs", "const one = 1;\n", "no-unused-vars"),
    "ESLint in Svelte": ("dashboard/src/Bad.svelte", "{@html location.hash}\n", "no-at-html-tags"),
    "svelte-check": ("dashboard/src/bad.ts", "export const one: number = '';\n", "not assignable"),
}
GOOD = {
    "exporter/bad_null.cpp": '#include "exporter/bad_null.hpp"\n',
    "cli/bad_pair.cpp": '#include "cli/bad_pair.hpp"\n',
    "tests/support/good_without_types.py": "def one():\n    return 1\n",
    "tools/good_caller.py": "from local.processes import start_ticks\n\nprint(start_ticks(1))\n",
}


def lint(copy, *files):
    return subprocess.run([copy / "tools/lint", *files], cwd=copy, capture_output=True, text=True)


@pytest.fixture(scope="module")
def findings(copy):
    files = {name: text for name, text, _ in BAD.values()} | GOOD
    for name, text in files.items():
        (copy / name).write_text(text)
    done = lint(copy, *files)
    assert done.returncode == 1
    return re.sub(r"\x1b\[[0-9;]*m", "", done.stdout)


@pytest.mark.parametrize("name, word", [(name, word) for name, _, word in BAD.values()], ids=BAD)
def test_a_bad_new_file_is_found(findings, name, word):
    lines = findings.splitlines()
    # ESLint and svelte-check name the file on the line above the finding.
    pairs = [first + second for first, second in zip(lines, lines[1:], strict=False)]
    if word.startswith("SC"):  # And shellcheck two lines above.
        pairs = findings.split("\n\n")
    assert any(name in pair and word in pair for pair in pairs), findings


def test_a_pass_together_does_not_count_as_a_pass_alone(copy):
    files = {"judge/first.cpp": "int given();\n", "judge/second.cpp": "int used = given();\n"}
    for name, text in files.items():
        (copy / name).write_text(text)
    assert lint(copy, "--together", *files).returncode == 0
    assert "undeclared" in lint(copy, *files).stdout
    (copy / "judge/first.cpp").write_text(COPIED.format(""))
    assert BY_VALUE in lint(copy, "--together", *files).stdout


def test_tests_need_no_types_and_exempt_modules_may_be_called(findings):
    assert "good_" not in findings


def test_an_exempt_file_is_left_alone(copy):
    (copy / "tools/checks/check_sizes.py").write_text("import os\ndef one( ): pass\n")
    assert lint(copy, "tools/checks/check_sizes.py").returncode == 0


def test_a_file_that_passed_is_checked_again_when_what_it_includes_changes(copy):
    header = copy / "cli/kept_type.hpp"
    header.write_text("using Kept = int;\n")
    (copy / "cli/kept.cpp").write_text(
        '#include "cli/kept_type.hpp"\n\nvoid show(const Kept& kept);\n'
        "void keep(Kept kept) { show(kept); }\n"
    )
    done = lint(copy, "cli/kept.cpp")
    assert done.returncode == 0, done.stdout
    header.write_text("struct Kept {\n  Kept(const Kept&);\n};\n")
    assert BY_VALUE in lint(copy, "cli/kept.cpp").stdout
    assert BY_VALUE in lint(copy, "cli/kept.cpp").stdout, "a failure is not remembered as a pass"


def test_another_checkout_shares_what_passed_until_a_header_changes(copy, cache, tmp_path):
    files = ["cli/shared.cpp", "cli/shared.hpp"]
    (copy / files[0]).write_text('#include "cli/shared.hpp"\n')
    (copy / files[1]).write_text("inline int* none = nullptr;\n")
    other = tmp_path / "other"
    shutil.copytree(copy, other, symlinks=True, ignore=shutil.ignore_patterns("build"))

    def receipts():
        return {path: path.stat().st_mtime_ns for path in cache.glob("faultline/passed/*")}

    assert lint(copy, *files).returncode == 0
    before = receipts()
    assert lint(other, *files).returncode == 0
    assert before and receipts() == before
    (other / files[1]).write_text("inline int* none = 0;\n")
    assert "modernize-use-nullptr" in lint(other, *files).stdout


def test_a_folder_adds_checks_for_its_own_files_only(copy):
    check = "modernize-use-designated-initializers"
    point = "#pragma once\n\nstruct Point {\n  int x;\n  int y;\n};\n"
    files = {
        "judge/strict/point.hpp": point,
        "judge/strict/point.cpp": '#include "judge/strict/point.hpp"\n\n#include "judge/lax.hpp"\n',
        "judge/lax.hpp": '#include "judge/strict/point.hpp"\n\ninline Point lax{1, 2};\n',
        "judge/strict/corner.cpp": '#include "judge/strict/point.hpp"\n\nPoint corner{1, 2};\n',
    }
    (copy / "judge/strict").mkdir()
    for name, text in files.items():
        (copy / name).write_text(text)
    assert lint(copy, *files).returncode == 0
    (copy / "judge/strict/.clang-tidy").write_text(f"InheritParentConfig: true\nChecks: {check}\n")
    for flags in ([], ["--together"]):
        said = lint(copy, *flags, *files).stdout
        assert re.findall(rf"(\w+\.[ch]pp):.*{check}", said) == ["corner.cpp"], said
    (copy / "judge/strict/corner.cpp").write_text(COPIED.format(""))
    assert BY_VALUE in lint(copy, *files).stdout, "the checks of the root still hold"


def test_a_file_that_does_not_exist_is_refused(copy):
    done = lint(copy, "cli/absent.cpp")
    assert done.returncode == 2 and "cli/absent.cpp does not exist" in done.stderr

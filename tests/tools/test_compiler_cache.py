"""The real CMake files and presets on a small project, in two checkouts that share one ccache."""

import os
import shutil
import subprocess

import pytest

from linting.tree import ROOT

FILES = {
    "cmake/shared_code.hpp": '#pragma once\n#include "common/answer.hpp"\n',
    "cmake/precompiled.hpp": "#pragma once\n#include <cstdio>\n",
    "common/answer.hpp": "#pragma once\nconstexpr int kAnswer = 'y';\n",
    "common/place.cpp": "const char* place() { return __FILE__; }\n",
    "common/CMakeLists.txt": "faultline_library(faultline_common SOURCES place.cpp\n"
    "LINKS spdlog::spdlog)\n",
    "judge/CMakeLists.txt": "",
    "tests/CMakeLists.txt": "faultline_test(one LABEL unit SOURCES one_test.cpp LINKS faultline_common)",
    # With Clang it has the constant only from the precompiled header.
    "tests/one_test.cpp": """#include <cstdio>
int main() { return std::fgetc(std::fopen(FAULTLINE_SOURCE_DIR "/answer", "r")) != kAnswer; }
""",
    "answer": "y",
}


def checkout(folder):
    shutil.copytree(ROOT / "cmake", folder / "cmake")
    for name in ("CMakeLists.txt", "CMakePresets.json"):
        shutil.copy(ROOT / name, folder)
    for name, text in FILES.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return folder


def compiled_anew(folder, preset, target="tests"):
    """Builds, and returns how many files were not in the cache."""
    log = folder / "ccache.log"
    log.unlink(missing_ok=True)
    environment = {**os.environ, "FAULTLINE_SHARED_CACHE": "ON", "CCACHE_STATSLOG": str(log)}
    for command in (
        ["cmake", "--preset", preset, "-DFAULTLINE_TESTS=ON", "-DFAULTLINE_PARTS="],
        ["cmake", "--build", f"build/{preset}", "--target", target],
    ):
        subprocess.run(command, cwd=folder, env=environment, check=True)
    calls = log.read_text().split("# ")[1:]
    return sum("cache_hit" not in call for call in calls)


def passes(folder, preset):
    command = ["ctest", "--no-tests=error", "-R", "one_test"]
    return subprocess.run(command, cwd=folder / "build" / preset).returncode == 0


@pytest.mark.parametrize("preset", ["demo", "asan"])
def test_another_checkout_compiles_nothing_and_each_change_still_counts(tmp_path, preset):
    first, second = checkout(tmp_path / "first"), checkout(tmp_path / "else where/second")
    assert compiled_anew(first, preset) > 0
    shutil.rmtree(first)
    assert compiled_anew(second, preset) == 0 and passes(second, preset)

    (second / "answer").write_text("n")
    assert not passes(second, preset)
    (second / "common/answer.hpp").write_text("#pragma once\nconstexpr int kAnswer = 'n';\n")
    assert compiled_anew(second, preset) > 0 and passes(second, preset)
    (second / "tests/one_test.cpp").write_text("int main() { return 1; }\n")
    assert compiled_anew(second, preset) == 1 and not passes(second, preset)


def test_the_release_build_is_shared_too(tmp_path):
    assert compiled_anew(checkout(tmp_path / "first"), "release", "faultline_common") == 1
    assert compiled_anew(checkout(tmp_path / "else/second"), "release", "faultline_common") == 0

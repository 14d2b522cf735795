"""The real CMake files and presets on a small project, in checkouts that share one ccache."""

import os
import shutil
import subprocess

import pytest

from linting.tree import ROOT

FILES = {
    "CMakeLists.txt": (ROOT / "CMakeLists.txt").read_text(),
    "cmake/shared_code.hpp": '#pragma once\n#include "common/answer.hpp"\n',
    "cmake/precompiled.hpp": "#pragma once\n",
    "cmake/optimised_templates.cpp": "",
    "common/answer.hpp": "#pragma once\nconstexpr int kAnswer = 1;\n",
    "common/answer.cpp": '#include "common/answer.hpp"\nint answer() { return kAnswer; }\n',
    "common/answer_test.cpp": '#include "common/answer.hpp"\nint answer();\n'
    "int main() { return answer() * 10 + kAnswer; }\n",
    "common/CMakeLists.txt": "faultline_library(faultline_common SOURCES answer.cpp\n"
    "LINKS spdlog::spdlog nlohmann_json::nlohmann_json)\n"
    "faultline_test(answer LABEL unit SOURCES answer_test.cpp LINKS faultline_common)\n",
    "judge/CMakeLists.txt": "",
    "tests/CMakeLists.txt": "",
}


def checkout(folder):
    shutil.copytree(ROOT / "cmake", folder / "cmake")
    shutil.copy(ROOT / "CMakePresets.json", folder)
    for name, text in FILES.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return folder


def build_and_run(folder, preset, cache):
    """Returns how many files were not in the cache, and the exit code of the program."""
    log = folder / "ccache.log"
    environment = {**os.environ, "CCACHE_STATSLOG": str(log), "CCACHE_DIR": str(cache)}
    for command in (
        ["cmake", "--preset", preset, "-DFAULTLINE_TESTS=ON", "-DFAULTLINE_PARTS="],
        ["cmake", "--build", f"build/{preset}", "--target", "answer"],
    ):
        subprocess.run(command, cwd=folder, env=environment, check=True)
    calls = log.read_text().split("# ")[1:]
    code = subprocess.run([folder / f"build/{preset}/common/answer"]).returncode
    return sum("cache_hit" not in call for call in calls), code


@pytest.mark.parametrize("preset", ["release", "demo", "dev"])
def test_checkouts_share_what_has_not_changed(tmp_path, preset):
    cache = tmp_path / "cache"
    compiled, code = build_and_run(checkout(tmp_path / "first"), preset, cache)
    assert compiled >= 2 and code == 11
    assert " -I" not in (tmp_path / f"first/build/{preset}/compile_commands.json").read_text()
    shutil.rmtree(tmp_path / "first")
    assert build_and_run(checkout(tmp_path / "else/second"), preset, cache) == (0, 11)

    # With the preset demo, the compiler reads this file only through the precompiled header.
    changed = checkout(tmp_path / "third")
    (changed / "common/answer.hpp").write_text(FILES["common/answer.hpp"].replace("1", "2"))
    assert build_and_run(changed, preset, cache) == (2, 22)

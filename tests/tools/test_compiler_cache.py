"""The real CMake files and presets on a small project, in two checkouts that share one ccache."""

import os
import shutil
import subprocess

from linting.tree import ROOT

FILES = {
    "common/place.cpp": "const char* place() { return __FILE__; }\n",
    "common/CMakeLists.txt": "faultline_library(faultline_common SOURCES place.cpp\n"
    "LINKS spdlog::spdlog)\n",
    "judge/CMakeLists.txt": "",
}


def checkout(folder):
    shutil.copytree(ROOT / "cmake", folder / "cmake")
    for name in ("CMakeLists.txt", "CMakePresets.json"):
        shutil.copy(ROOT / name, folder)
    for name, text in FILES.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return folder


def compiled_anew(folder):
    """Builds, and returns how many files were not in the cache."""
    log = folder / "ccache.log"
    environment = {**os.environ, "CCACHE_STATSLOG": str(log)}
    for command in (
        ["cmake", "--preset", "release", "-DFAULTLINE_TESTS=OFF", "-DFAULTLINE_PARTS="],
        ["cmake", "--build", "build/release", "--target", "faultline_common"],
    ):
        subprocess.run(command, cwd=folder, env=environment, check=True)
    calls = log.read_text().split("# ")[1:]
    return sum("cache_hit" not in call for call in calls)


def test_checkouts_share_the_release_build(tmp_path):
    assert compiled_anew(checkout(tmp_path / "first")) == 1
    assert compiled_anew(checkout(tmp_path / "else/second")) == 0

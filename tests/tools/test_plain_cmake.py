"""What `cmake -B build` chooses and says. The step plain-cmake of tools/test builds with it."""

import os
import subprocess

from linting.tree import ROOT


def configure(folder, *options, **variables):
    command = ["cmake", "-S", ROOT, "-B", folder, *options]
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True)


def test_all_missing_libraries_are_named_with_their_packages(tmp_path):
    hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("CLI11", "GTest")]
    done = configure(tmp_path, *hidden, PKG_CONFIG_LIBDIR=str(tmp_path))
    assert done.returncode == 1
    for named in ("CLI11 (libcli11-dev)", "libgmock-dev", "libpqxx (libpqxx-dev)"):
        assert named in done.stderr
    assert "spdlog" not in done.stderr


def test_the_users_compiler_wins_and_files_are_still_compiled_together(tmp_path):
    done = configure(tmp_path, CXX="g++")
    assert done.returncode == 0 and "identification is GNU" in done.stdout, done.stderr
    assert "faultline_common.dir/Unity/" in (tmp_path / "compile_commands.json").read_text()


def test_ctest_has_every_file_of_tests(tmp_path):
    assert configure(tmp_path).returncode == 0
    listed = subprocess.check_output(["ctest", "--show-only"], cwd=tmp_path, text=True).split()
    files = {str(path.relative_to(ROOT)) for path in ROOT.glob("tests/**/*_test.cpp")}
    assert files and files <= set(listed)

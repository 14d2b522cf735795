import pathlib
import shutil
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tools"), str(ROOT / "tools/checks"), str(ROOT / "tests/support")]

from linting import tree  # noqa: E402


@pytest.fixture(scope="session", autouse=True)
def cache(tmp_path_factory):
    """No test sees what an earlier run has remembered."""
    folder = tmp_path_factory.mktemp("cache")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(folder))
        patch.setenv("CCACHE_DIR", str(folder / "ccache"))
        yield folder


@pytest.fixture(scope="session")
def copy(tmp_path_factory):
    """The repository as a new one without history, with the linters that are installed here."""
    subprocess.run([ROOT / "tools/build", "npm"], check=True)
    folder = tmp_path_factory.mktemp("repository")
    for name in tree.all_files():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, folder / name)
    (folder / "build").mkdir()
    for installed in ("build/tools", "dashboard/node_modules"):
        (folder / installed).symlink_to(ROOT / installed)
    subprocess.run(["git", "init", "--quiet"], cwd=folder, check=True)
    return folder

import pathlib
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path[:0] = [str(ROOT / "tests/support")]

import api_server  # noqa: E402
import kube  # noqa: E402
from scene import Scene  # noqa: E402


@pytest.fixture(scope="session")
def objects(tmp_path_factory):
    """Where the objects of Chaos Mesh are kept: in memory where there is no real API server, which one test then reports."""
    if api_server.missing():
        yield kube.ObjectsInMemory()
        return
    server = api_server.ApiServer(tmp_path_factory.mktemp("api-server"))
    yield server
    server.close()


@pytest.fixture
def scene(tmp_path, objects):
    scene = Scene(tmp_path, objects)
    yield scene
    scene.close()

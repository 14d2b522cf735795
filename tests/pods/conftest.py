import pathlib
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/support")]

from namespace import Namespace  # noqa: E402


@pytest.fixture(scope="module")
def space(request):
    """An empty namespace for the tests of one file."""
    with Namespace(request.path.stem.removeprefix("test_").replace("_", "-")) as namespace:
        yield namespace

"""A version names one release."""

import pytest
from surface import why_version_is_taken

CHANGELOG = "# Changelog\n\n## Unreleased\n\n## 0.3.10\n\n## 0.2.0 (ad6ee515)\n"
GROWN = {("flag faultline", "--new")}


@pytest.mark.parametrize("version", ["0.2.0", "0.3.10"])
def test_a_released_version_may_not_get_a_larger_surface(version):
    assert f"grown since {version} was released" in why_version_is_taken(version, CHANGELOG, GROWN)
    assert why_version_is_taken(version, CHANGELOG, set()) == ""


def test_a_new_version_may():
    assert why_version_is_taken("0.3.1", CHANGELOG, GROWN) == ""

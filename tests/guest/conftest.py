"""The guest's Engine and disks, and a chaosd that is not root."""

import os
import pathlib
import sys

import pytest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS), str(TESTS / "integration/docker")]
pytest.register_assert_rewrite("guest")

from guest import ENGINE, UNITS, UsersBench, shell  # noqa: E402


@pytest.fixture(scope="session", autouse=True)
def units():
    """Returns the state in which the reboot left the packages' units, and stops them to save time."""
    states = shell(f"systemctl show --value -p ActiveState -p NRestarts {UNITS}").split()
    answer = shell("curl -s http://localhost:8088/api/chaos/v1/capabilities || true")
    shell(f"systemctl stop {UNITS}")
    os.environ["DOCKER_HOST"] = ENGINE
    return states, answer


@pytest.fixture(scope="session")
def disks():
    """An empty disk with each file system. That of ext4 is a logical volume."""
    shell(
        "test -e /dev/data/store || { vgcreate data /dev/vdb && lvcreate -n store -l 100%FREE data; }"
    )
    devices = {"ext4": "/dev/data/store", "xfs": "/dev/vdc", "btrfs": "/dev/vdd"}
    for name, device in devices.items():
        shell(
            f"mountpoint /mnt/{name} || {{ mkfs.{name} {device} && mount -m {device} /mnt/{name}; }}"
        )
        os.chmod(f"/mnt/{name}", 0o777)
    return {name: f"/mnt/{name}" for name in devices}


@pytest.fixture(scope="module")
def bench():
    made = UsersBench(ENGINE)
    yield made
    made.close()

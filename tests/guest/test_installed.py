"""The packages after a reboot, and the tutorial with them."""

import json

import pytest

from bench import docker
from guest import shell
from support.launched import launcher

COMPOSE = "COCKROACH_IMAGE=node FAULTLINE_DISKS=/mnt/ docker compose -f /usr/share/faultline/compose/tutorial.yml"


def test_the_units_have_survived_the_reboot(units):
    states, through_the_page = units
    assert sorted(states) == ["0"] * 3 + ["active"] * 3
    assert json.loads(through_the_page)["runtime_ok"]


@pytest.fixture
def launch(tmp_path):
    """The tutorial's cluster, with the disk for roach2 that docs/FAULTS.md describes."""
    shell(
        "truncate -s 4G /var/tmp/roach2.img && mkfs.ext4 -qF /var/tmp/roach2.img && mount -m -o loop /var/tmp/roach2.img /mnt/roach2"
    )
    settings = (
        'ENTRYPOINT ["/cockroach/cockroach"]',
        "WORKDIR /cockroach",
        "ENV CRDBSIM_PROFILE=25.4",
    )
    docker("import", *(f"--change={one}" for one in settings), "/opt/stand-in.tar", "node")
    shell(f"{COMPOSE} up -d")
    yield from launcher(tmp_path, "up", HOME=tmp_path)
    shell(f"{COMPOSE} down -v -t 0 && umount /mnt/roach2")


def test_the_tutorial_passes_with_the_exporter_the_guard_and_the_probe(launch):
    up = launch("--containers=roach*", "--yes", page="/usr/share/faultline/page").start()
    up.await_line("All is well")
    done = up.run("faultline", "run", "isolate-one-node", seconds=900)
    assert done.returncode == 0 and "4 of 4 expectations met" in done.stdout, done

    stall = "faultline", "fault", "disk.stall", "--for=15s", "--wait"
    assert "a disk of its own" in up.run(*stall, "roach1", "--yes").stderr
    assert "`sync`" in up.run(*stall, "roach2").stderr
    done = up.run(*stall, "roach2", "--yes")
    assert done.returncode == 0, done

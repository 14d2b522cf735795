"""chaosd from its Debian package, under its unit in a real systemd, breaks containers."""

import json
import os
import shutil
import subprocess

import pytest

import netns
from bench import Bench, docker
from support.cluster import until
from test_packages import Machine

PORT = 26257
# No more of the system is started than the unit asks for. The cgroups are the container's own.
BOOT = """
for point in $(awk '$3 ~ /^cgroup/ { print $2 }' /proc/mounts); do mount -o remount,bind,rw $point; done
exec env container=docker /lib/systemd/systemd --unit=basic.target
"""


@pytest.fixture
def bench(tmp_path, engine):
    bench = Bench(tmp_path, engine)
    network = f"nf-{bench.label[-8:]}"
    docker("network", "create", network)
    bench.nodes = [bench.container(name, "--network", network) for name in ("one", "two")]
    yield bench
    bench.close()
    docker("network", "rm", network)


@pytest.fixture
def machine(bench, packages):
    """Debian 12 with systemd as process 1, and the command and socket of the Engine."""
    socket = bench.engine.removeprefix("unix://")
    name = bench.container(
        "systemd",
        *("--init=false", "--network", "bridge", "--cgroupns=private", "--tmpfs=/run"),
        *("--cap-add=SYS_ADMIN", "--security-opt=apparmor=unconfined"),
        *("-v", f"{socket}:/run/docker.sock"),
        opted_in=False,
        command=("bash", "-c", f"until [ -e /installed ]; do sleep 0.1; done; {BOOT}"),
    )
    docker("cp", packages, f"{name}:/packages")
    docker("cp", "-L", shutil.which("docker"), f"{name}:/usr/bin/docker")
    machine = Machine(name)
    machine.run(f"groupadd --non-unique --gid {os.stat(socket).st_gid} docker")
    machine.run(
        "apt-get update -qq && apt-get install -y -qq --no-install-recommends systemd "
        "/packages/faultline-[0-9]*.deb /packages/faultline-chaosd-*.deb && touch /installed"
    )
    state = "systemctl is-active basic.target || true"
    until(lambda: machine.run(state).strip() == "active", 60, "systemd has booted")
    return machine


@pytest.fixture
def broken_image(machine):
    """The helper's image, with a program that only another user may run."""
    tag = "faultline-nethold:" + machine.run("faultline-chaosd --version").split()[-1]
    before = docker("images", "-q", tag)
    machine.run(
        "tar -C /usr/lib/faultline-chaosd --owner=999 --mode=700 -c faultline-nethold | "
        f"docker import -c 'ENTRYPOINT [\"/faultline-nethold\"]' - {tag}"
    )
    yield tag
    subprocess.run(["docker", "tag", before, tag] if before else ["docker", "rmi", "-f", tag])


def test_a_partition_is_injected_and_reverted(bench, machine, broken_image):
    one, two = bench.nodes
    machine.run(f"echo FAULTLINE_DOCKER_LABEL={bench.label} >>/etc/default/faultline-chaosd")
    machine.run("systemctl start faultline-chaosd")
    until(lambda: " 200 " in machine.get(8096, "/-/ready"), 30, "chaosd is ready")
    netns.Echo(two, PORT)
    address = netns.address_of(two)
    assert netns.can_connect(one, address, PORT, 20)
    before = netns.fingerprint(one)

    def faultline(command):
        said = machine.run(
            f"FAULTLINE_CHAOSD=http://127.0.0.1:8096 faultline {command} --output=json"
        )
        return [fault["state"] for fault in json.loads(said)["faults"]]

    assert faultline(f"fault net.partition {one} --set peers={two} --for=5m --yes") == ["active"]
    assert not netns.can_connect(one, address, PORT)
    assert faultline("heal") == ["reverted"]
    assert netns.can_connect(one, address, PORT, 20)
    assert netns.fingerprint(one) == before

    # A good image stays.
    images = f"docker images -q {broken_image}"  # Other tests build other tags meanwhile.
    good = machine.run(images)
    machine.run("systemctl restart faultline-chaosd && systemctl stop faultline-chaosd")
    assert machine.run(images) == good

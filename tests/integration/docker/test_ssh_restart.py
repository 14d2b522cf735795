"""The manual's line for systemd, on three machines with a real sshd, sudo and systemd."""

import re

import pytest

from bench import Bench, docker
from support.cluster import ROOT
from test_package_unit import BOOT
from test_packages import Machine

HOSTS = ["db1", "db2", "db3"]
INSTALL = f"""set -e
apt-get update -qq
apt-get install -y -qq --no-install-recommends systemd openssh-server openssh-client sudo /packages/faultline-[0-9]*.deb /packages/*-simulator-*.deb
useradd --create-home ops
echo 'ops ALL=NOPASSWD: /usr/bin/systemctl restart securecockroachdb' >/etc/sudoers.d/ops
su - ops -c 'ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519 && cp .ssh/id_ed25519.pub .ssh/authorized_keys'
echo "db? $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/etc/ssh/ssh_known_hosts
cat >/etc/systemd/system/securecockroachdb.service <<END
[Service]
ExecStart=/usr/bin/crdbsim start --insecure --store=/var/lib/cockroach --advertise-addr=%H:26257 \\
  --listen-addr=0.0.0.0:26257 --http-addr=0.0.0.0:8080 --join={",".join(HOSTS)}
Restart=always
END
"""


@pytest.fixture
def machines(tmp_path, engine, packages):
    bench = Bench(tmp_path, engine)
    own = f"ssh-{bench.label[-8:]}"  # The name of the network and of the image.
    docker("network", "create", own)
    try:
        model = bench.container("model", "--network", "bridge", opted_in=False)
        docker("cp", packages, f"{model}:/packages")
        Machine(model).run(INSTALL)
        docker("commit", model, own)
        for host in HOSTS:
            docker(
                *("run", "-d", f"--name={own}-{host}", f"--hostname={host}", f"--network={own}"),
                *(f"--network-alias={host}", "--cgroupns=private", "--tmpfs=/run"),
                *(
                    "--cap-add=SYS_ADMIN",
                    "--security-opt=apparmor=unconfined",
                    own,
                    "bash",
                    "-c",
                    BOOT,
                ),
            )
            bench.names.append(f"{own}-{host}")
        yield [Machine(f"{own}-{host}") for host in HOSTS]
    finally:
        bench.close()
        docker("network", "rm", own)
        if docker("images", "-q", own):
            docker("rmi", own)


def succeeds(machine, script):
    machine.run(f"until {script}; do ((SECONDS < 180)) || exit 1; sleep 1; done")


def test_each_service_is_restarted(machines):
    for machine in machines:
        succeeds(machine, "systemctl is-active basic.target")
        machine.run("systemctl start systemd-user-sessions ssh securecockroachdb")
    first = machines[0]
    succeeds(first, "crdbsim init --insecure --host=db1:26257")
    url = "URL='postgresql://root@db1:26257?sslmode=disable'"
    succeeds(first, f'{url}; faultline survival --require node --url "$URL"')
    pid = "systemctl show --property=MainPID --value securecockroachdb"
    before = [machine.run(pid) for machine in machines]

    manual = (ROOT / "docs/MAINTENANCE.md").read_text()
    [line] = re.findall(r"^faultline rolling-restart .* systemctl .*$", manual, re.MULTILINE)
    said = first.run(f"{url}; {line.replace(' -- ', ' --yes -- ')}", user="ops")

    assert "Done: 3 nodes" in said, said
    for machine, old in zip(machines, before, strict=True):
        assert machine.run(pid) not in (old, "0\n")

"""Three machines with a real sshd, sudo and systemd, and the operator's machine beside them."""

import contextlib

from bench import Bench, docker
from test_packages import Machine

HOSTS = ["db1", "db2", "db3"]
URL = "postgresql://root@db1:26257?sslmode=disable"
UNIT = "securecockroachdb"
INSTALL = """set -e
apt-get update -qq
cd /packages
apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \\
  systemd-sysv openssh-server openssh-client sudo ./faultline-*.deb
rm -r /packages /var/lib/apt/lists/* /var/cache/apt/*
useradd --create-home ops
useradd --system --create-home --home-dir /var/lib/cockroach cockroach
echo 'ops ALL=NOPASSWD: {sudo}' >/etc/sudoers.d/ops
su - ops -c 'ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519'
cp -p ~ops/.ssh/id_ed25519.pub ~ops/.ssh/authorized_keys
echo "db? $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/etc/ssh/ssh_known_hosts
cat >/etc/systemd/system/{unit}.service <<END
[Service]
{service}
[Install]
WantedBy=multi-user.target
END
rm -r /{{etc,lib}}/systemd/system/*.wants
systemctl enable ssh {unit}
"""
# systemd gets the container's own cgroups, and beside those of version 1 also those of version 2,
# which its firewall needs, as it needs SYS_ADMIN. It starts only the two services above, and cannot
# reboot the kernel: it just ends, and the Engine starts the container again.
BOOT = """set -e
for point in $(awk '$3 ~ /^cgroup/ { print $2 }' /proc/mounts); do
  mount -o remount,bind,rw $point
done
test -e /sys/fs/cgroup/cgroup.controllers || mount -m -t cgroup2 none /sys/fs/cgroup/unified
exec env container=docker /lib/systemd/systemd
"""


def succeeds(machine, script, user="root"):
    machine.run(f"until {script}; do ((SECONDS < 180)) || exit 1; sleep 1; done", user=user)


def start_machines(bench, own):
    """`own` names the image, the network and the volume."""
    for host in ["bastion", *HOSTS]:
        flags = [f"--name={own}-{host}", f"--hostname={host}", f"--network-alias={host}"]
        # Other tests must not take the processor or the disk away for a second.
        flags += [f"--network={own}", "--cpu-shares=16384", f"--volume={own}:/stores"]
        if host in HOSTS:
            flags += ["--restart=always", "--cgroupns=private", "--tmpfs=/run", "--tmpfs=/run/lock"]
            flags += [f"--cap-add={name}" for name in ("SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE")]
            flags += ["--tty", "--security-opt=apparmor=unconfined"]
        else:
            flags += ["--init"]
        docker("run", "-d", *flags, own, "bash", "-c", BOOT if host in HOSTS else "sleep 3600")
        bench.names.append(f"{own}-{host}")
    return [Machine(f"{own}-{host}") for host in ["bastion", *HOSTS]]


@contextlib.contextmanager
def running_machines(folder, engine, packages, service, sudo):
    """Yields the operator's machine, and then those of a cluster that survives the loss of a node.

    `service` has the settings of the nodes' unit, and `sudo` what the user ops may run as root."""
    bench = Bench(folder, engine)
    own = f"ssh-{bench.label[-8:]}"
    with contextlib.ExitStack() as undo:
        docker("network", "create", "--internal", own)
        undo.callback(docker, "network", "rm", own)
        docker("volume", "create", "--opt=type=tmpfs", "--opt=device=tmpfs", own)
        undo.callback(docker, "volume", "rm", own)
        undo.callback(lambda: docker("images", "-q", own) and docker("rmi", own))
        undo.callback(bench.close)
        model = bench.container("model", "--network", "bridge", opted_in=False)
        docker("cp", packages, f"{model}:/packages")
        Machine(model).run(INSTALL.format(unit=UNIT, service=service, sudo=sudo))
        docker("commit", model, own)
        bastion, *nodes = start_machines(bench, own)
        for host in HOSTS:
            succeeds(bastion, f"ssh {host} true", user="ops")
        succeeds(bastion, "crdbsim init --insecure --host=db1:26257")
        succeeds(bastion, f"faultline survival --require node --url '{URL}'")
        yield bastion, *nodes

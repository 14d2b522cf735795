"""The manual's lines for systemd, from the packages, on three machines with a real sshd, sudo and
systemd. Clients write all the time, and a node that was away needs a slow snapshot."""

import contextlib
import re

import pytest

import netns
from bench import Bench, docker, inspect
from support.cluster import ROOT
from support.write_load import WriteLoad, connect
from test_packages import Machine

HOSTS = ["db1", "db2", "db3"]
URL = "postgresql://root@db1:26257?sslmode=disable"
# Longer than any node is waited for, so that a run that overlooks the lag stops the writes.
SNAPSHOT = "25s"
INSTALL = f"""set -e
apt-get update -qq
cd /packages
apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \\
  systemd-sysv openssh-server openssh-client sudo ./faultline-{{[0-9],simulator,exporter}}*.deb
rm -r /packages /var/lib/apt/lists/* /var/cache/apt/*
useradd --create-home ops
echo 'ops ALL=NOPASSWD: /usr/bin/systemctl restart securecockroachdb, /usr/sbin/reboot' \\
  >/etc/sudoers.d/ops
su - ops -c 'ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519'
cp -p ~ops/.ssh/id_ed25519.pub ~ops/.ssh/authorized_keys
echo "db? $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/etc/ssh/ssh_known_hosts
cat >/etc/systemd/system/securecockroachdb.service <<END
[Service]
# The simulator starts at once, and would miss too few writes to need a snapshot.
ExecStartPre=/bin/sleep 4
ExecStart=/usr/bin/crdbsim start --insecure --store=/stores/%H --advertise-addr=%H:26257 \\
  --listen-addr=0.0.0.0:26257 --http-addr=0.0.0.0:8080 --join={",".join(HOSTS)} --profile=25.4
Restart=always
[Install]
WantedBy=multi-user.target
END
rm -r /{{etc,lib}}/systemd/system/*.wants
systemctl enable ssh securecockroachdb
"""
# systemd gets the container's own cgroups. It starts only the two services above, and without the
# capabilities to mount, to reboot or to change the kernel: at a reboot it just ends, and the Engine
# starts the container again.
BOOT = """set -e
for point in $(awk '$3 ~ /^cgroup/ { print $2 }' /proc/mounts); do
  mount -o remount,bind,rw $point
done
exec setpriv --bounding-set=-sys_admin --inh-caps=-all env container=docker /lib/systemd/systemd
"""


def succeeds(machine, script):
    machine.run(f"until {script}; do ((SECONDS < 180)) || exit 1; sleep 1; done")


def start_machines(bench, own):
    """`own` names the image, the network and the volume."""
    for host in ["bastion", *HOSTS]:
        flags = [f"--name={own}-{host}", f"--hostname={host}", f"--network-alias={host}"]
        # Other tests must not take the processor or the disk away for a second.
        flags += [f"--network={own}", "--cpu-shares=16384", f"--volume={own}:/stores"]
        if host in HOSTS:
            flags += ["--restart=always", "--cgroupns=private", "--tmpfs=/run", "--tmpfs=/run/lock"]
            flags += ["--tty", "--cap-add=SYS_ADMIN", "--security-opt=apparmor=unconfined"]
        docker("run", "-d", *flags, own, "bash", "-c", BOOT if host in HOSTS else "sleep 3600")
        bench.names.append(f"{own}-{host}")
    return [Machine(f"{own}-{host}") for host in ["bastion", *HOSTS]]


@pytest.fixture(scope="module")
def machines(tmp_path_factory, engine, packages):
    """The operator's machine, and then those of the nodes."""
    bench = Bench(tmp_path_factory.mktemp("machines"), engine)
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
        Machine(model).run(INSTALL)
        docker("commit", model, own)
        bastion, *nodes = start_machines(bench, own)
        for host in HOSTS:
            succeeds(bastion, f"su ops -c 'ssh {host} true'")
        succeeds(bastion, "crdbsim init --insecure --host=db1:26257")
        survives = f"faultline survival --require node --url '{URL}'"
        succeeds(bastion, survives)
        with netns.inside(bastion.name), connect(sql_address(nodes[0]), "60s") as connection:
            sql = connection.cursor()
            sql.execute("CREATE DATABASE shop")
            sql.execute("CREATE TABLE shop.orders (id INT PRIMARY KEY)")
            succeeds(bastion, survives)
            sql.execute(f"SET CLUSTER SETTING crdbsim.snapshot.duration = '{SNAPSHOT}'")
        yield [bastion, *nodes]


def sql_address(machine):
    return f"{netns.address_of(machine.name)}:26257"


def run_under_load(machines, ending, flags):
    """Runs the manual's line that has this ending."""
    bastion, *nodes = machines
    manual = (ROOT / "docs/MAINTENANCE.md").read_text().partition("### With systemd")[2]
    [line] = re.findall(rf"^faultline rolling-restart .* -- ssh .*{ending}$", manual, re.MULTILINE)
    script = f"URL='{URL}'; timeout 900 {line.replace(' -- ', f' {flags} -- ')} 2>&1; echo exit $?"
    load = WriteLoad(list(map(sql_address, nodes)), ["shop.orders"], clients=len(nodes))
    with netns.inside(bastion.name), load:
        said = docker("exec", "--user=ops", bastion.name, "bash", "-c", script)
    print(said)
    assert "Done: 3 nodes" in said and said.endswith("exit 0")
    assert "for a snapshot" in said, "no follower lagged"
    assert load.seconds_without_write() == 0, set(range(load.seconds)) - load.written["shop.orders"]


def test_each_service_is_restarted(machines):
    def runs():
        show = "systemctl show --property=InvocationID --value securecockroachdb"
        return {node.run(show) for node in machines[1:]}

    before = runs()
    run_under_load(machines, "systemctl restart securecockroachdb", "--yes --canary=5s")
    assert len(before | runs()) == 6


def test_each_machine_is_rebooted_and_no_reservation_stays(machines):
    bastion, *nodes = machines
    exporter = "--exporter=http://127.0.0.1:8095"
    bastion.run("echo FAULTLINE_COCKROACH_SQL=db1:26257 >>/etc/default/faultline-exporter")
    bastion.run("adduser ops faultline-operators")
    bastion.start("faultline-exporter")
    succeeds(bastion, f"faultline survival --require node {exporter}")
    run_under_load(machines, "reboot", f"--yes --canary=5s {exporter}")
    assert [inspect(node.name)["RestartCount"] for node in nodes] == [1, 1, 1]
    assert '"reservations":[]' in bastion.get(8095, "/api/v1/reservations")

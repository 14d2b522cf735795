"""The manual's lines for systemd, from the packages, on three machines with a real sshd, sudo and
systemd. Clients write all the time, and a node that was away needs a slow snapshot."""

import re

import pytest

import netns
from bench import docker, inspect
from support.cluster import ROOT
from support.write_load import WriteLoad, connect
from systemd_machines import HOSTS, URL, running_machines, succeeds

# Longer than any node is waited for, so that a run that overlooks the lag stops the writes.
SNAPSHOT = "25s"
SUDO = "/usr/bin/systemctl restart securecockroachdb, /usr/sbin/reboot"
SERVICE = f"""# The simulator starts at once, and would miss too few writes to need a snapshot.
ExecStartPre=/bin/sleep 4
ExecStart=/usr/bin/crdbsim start --insecure --store=/stores/%H --advertise-addr=%H:26257 \\
  --listen-addr=0.0.0.0:26257 --http-addr=0.0.0.0:8080 --join={",".join(HOSTS)} --profile=25.4
Restart=always"""


@pytest.fixture(scope="module")
def machines(tmp_path_factory, engine, packages):
    """The operator's machine, and then those of the nodes."""
    folder = tmp_path_factory.mktemp("machines")
    with running_machines(folder, engine, packages, SERVICE, SUDO) as (bastion, *nodes):
        with netns.inside(bastion.name), connect(sql_address(nodes[0]), "60s") as connection:
            sql = connection.cursor()
            sql.execute("CREATE DATABASE shop")
            sql.execute("CREATE TABLE shop.orders (id INT PRIMARY KEY)")
            succeeds(bastion, f"faultline survival --require node --url '{URL}'")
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

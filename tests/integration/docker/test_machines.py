"""Faults on three machines through their own systemd, with the unit that CockroachDB documents."""

import contextlib
import json
import re
import time

import pytest

import netns
from bench import docker, inspect
from support.cluster import ROOT, until
from systemd_machines import HOSTS, UNIT, URL, running_machines, succeeds
from test_packages import Machine

SERVICE = f"""Type=notify
WorkingDirectory=/var/lib/cockroach
ExecStart=/usr/bin/crdbsim start --insecure --advertise-addr=%H --join={",".join(HOSTS)}
TimeoutStopSec=300
Restart=always
RestartSec=10
SyslogIdentifier=cockroach
User=cockroach
# An owner's own limit, which must return after each fault.
CPUQuota=150%"""
TARGETS = " ".join(f"--systemd.target=ops@{host}:{UNIT}" for host in HOSTS)
# What a fault could leave in systemd, in the kernel or in a file.
TRACES = f"""systemctl cat {UNIT} 2>&1; systemctl list-units --all --no-legend 'faultline-f*'
systemctl show -p ActiveState,NeedDaemonReload,CPUQuotaPerSecUSec,MemoryMax,IPAddressDeny {UNIT}
find /run/faultline /run/systemd/system* -mindepth 1 2>/dev/null
cat /sys/fs/cgroup/{{,*/}}system.slice/{UNIT}.service/{{cpu.{{max,cfs_quota_us}},memory.{{max,limit_in_bytes}},io.max,blkio.throttle.write_bps_device}} 2>/dev/null
ps -o stat= -C crdbsim | tr -dc T"""


class Lab:
    """The operator's commands, and db3 as the machine that they break."""

    def __init__(self, bastion: Machine, nodes: list[Machine]) -> None:
        self.bastion, self.nodes, self.target = bastion, nodes, nodes[2]
        self.whole = self.target.run(TRACES)

    def say(self, command):
        return self.bastion.run(f"cd; {command} 2>&1; echo exit $?", user="ops")

    def faultline(self, arguments):
        said = self.say(f"faultline {arguments}")
        assert said.endswith("exit 0\n"), said
        return said

    def start_chaosd(self, flags=TARGETS):
        command = (
            f"cd; exec faultline-chaosd --runtime=systemd --state-dir=state {flags} 2>>chaosd.log"
        )
        self.bastion.run(command, user="ops", background=True)
        until(lambda: " 200 " in self.bastion.get(8096, "/-/ready"), 30, "chaosd has its targets")

    def cut_off(self):
        """Ends chaosd, its watchdog and every ssh at once."""
        docker("kill", self.bastion.name)
        docker("start", self.bastion.name)

    def faults(self):
        return json.loads(
            self.bastion.get(8096, "/api/chaos/v1/faults?state=all", user="ops").partition("\n\n")[
                2
            ]
        )["faults"]

    def inject(self, order, seconds=300):
        self.faultline(f"fault {order} --for {seconds}s --yes")
        until(
            lambda: any(one["state"] == "active" for one in self.faults()),
            60,
            "the fault is active",
        )

    def unit(self, name):
        return self.target.run(f"systemctl show --value -p {name} {UNIT}").strip()

    def is_whole(self):
        return self.target.run(TRACES) == self.whole and self.reached_from(self.nodes[0])

    def reached_from(self, machine):
        return netns.can_connect(machine.name, netns.address_of(self.target.name), 26257, 2)

    def kernel(self, controller, *files):
        """Returns the first of the unit's cgroup files that this version of cgroups has."""
        folders = f"/sys/fs/cgroup/{{,{controller}/}}system.slice/{UNIT}.service"
        return self.target.run(
            f"cat {' '.join(f'{folders}/{file}' for file in files)} 2>/dev/null || true"
        )

    @contextlib.contextmanager
    def with_setting(self, setting):
        file = f"/etc/systemd/system/{UNIT}.service.d/test.conf"
        self.target.run(
            f"mkdir -p $(dirname {file}); printf '[Service]\\n{setting}\\n' >{file}; systemctl daemon-reload"
        )
        try:
            yield
        finally:
            self.target.run(f"rm {file}; systemctl daemon-reload")


@pytest.fixture(scope="module")
def machines(tmp_path_factory, engine, packages):
    folder = tmp_path_factory.mktemp("machines")
    with running_machines(folder, engine, packages, SERVICE, "/usr/bin/bash") as (bastion, *nodes):
        yield Lab(bastion, nodes)


@pytest.fixture
def lab(machines):
    yield machines
    machines.say("faultline heal; tail -n 30 chaosd.log")
    machines.cut_off()
    machines.say("rm -rf state chaosd.log")
    until(machines.is_whole, 60, "the node is whole")


def is_down(lab):
    return lab.unit("MainPID") == "0"


def is_cut_off_from(*cut):
    def check(lab):
        reached = [lab.reached_from(machine) for machine in (*lab.nodes[:2], lab.bastion)]
        return reached == [host not in cut for host in (*HOSTS[:2], "bastion")]

    return check


def has_little_memory(lab):
    return int(lab.kernel("memory", "memory.max", "memory.limit_in_bytes")) < 2**30


# Each kind, and how its effect shows without asking Faultline.
KINDS = {
    "stop db3": is_down,
    "kill db3": lambda lab: is_down(lab) and lab.unit("ExecMainStatus") == "9",
    "pause db3": lambda lab: "T" in lab.target.run("ps -o stat= -C crdbsim"),
    "net.partition db3 --set peers=db1": is_cut_off_from("db1"),
    "net.isolate db3": is_cut_off_from("db1", "db2"),
    "cpu.throttle db3 --set percent=20": lambda lab: (
        lab.kernel("cpu", "cpu.max", "cpu.cfs_quota_us").split()[0] == "20000"
    ),
    "memory.pressure db3 --set headroom_mb=256": has_little_memory,
}


@pytest.mark.parametrize("order", KINDS)
def test_a_fault_takes_effect_and_heal_leaves_nothing(lab, order):
    lab.start_chaosd()
    lab.inject(order)
    assert KINDS[order](lab)
    assert "faultline-f" in lab.target.run("systemctl list-timers")
    lab.faultline("heal")
    assert [one["state"] for one in lab.faults()] == ["reverted"]
    assert lab.is_whole(), lab.target.run(TRACES)


@pytest.mark.parametrize("order", KINDS)
def test_the_machine_undoes_a_fault_when_chaosd_is_cut_off(lab, order):
    lab.start_chaosd()
    lab.inject(order, seconds=15)
    [fault] = lab.faults()
    lab.cut_off()
    assert not lab.is_whole()
    lab.target.run("systemctl daemon-reload")
    left = fault["expires_at_ms"] / 1000 - time.time()
    until(lab.is_whole, left + 15, "the node is whole within 15 s of the deadline")
    assert time.time() >= fault["expires_at_ms"] / 1000, "it ended early"
    lab.start_chaosd()
    until(lambda: lab.faults()[0]["state"] == "reverted", 30, "chaosd has seen it")


def test_a_restart_whose_drain_hangs_ends_without_chaosd(lab):
    with lab.with_setting("KillSignal=SIGWINCH"):  # The node ignores it.
        run = lab.unit("InvocationID")
        lab.start_chaosd()
        order = "faultline fault restart db3 --for 15s --set grace_s=14 --yes"
        lab.bastion.run(order, user="ops", background=True)
        until(lambda: lab.unit("ActiveState") == "deactivating", 30, "it drains")
        lab.cut_off()
        until(lambda: lab.unit("ActiveState") == "active", 15 + 15, "it runs again")
        assert lab.unit("InvocationID") != run


def test_a_killed_node_stays_down_although_systemd_restarts_at_once(lab):
    with lab.with_setting("RestartSec=0"):
        lab.start_chaosd()
        lab.inject("kill db3", seconds=8)
        until(lambda: lab.faults()[0]["state"] == "reverted", 60, "it has ended")
        assert lab.faults()[0]["reason"].startswith("its deadline passed")


def test_a_kill_is_reverted_only_once_a_script_has_started_the_node(lab):
    start = re.search(r"^ExecStart=(.*)$", SERVICE, re.MULTILINE)[1].replace("%", "%%")
    script = f'ExecStart=\\nExecStart=/bin/sh -c "sleep 6; exec {start}"\\nType=simple'
    with lab.with_setting(script):
        lab.start_chaosd()
        lab.inject("kill db3")
        lab.faultline("heal")
        assert lab.target.run("pgrep -cx crdbsim || true").strip() == "1"


def test_one_of_two_partitions_ends_alone(lab):
    lab.start_chaosd()
    lab.inject("net.partition db3 --set peers=db1")
    lab.faultline("fault net.partition db3 --set peers=db2 --for 3s --yes --wait")
    assert is_cut_off_from("db1")(lab)


def test_what_someone_else_has_stopped_since_is_left_alone(lab):
    lab.start_chaosd()
    lab.inject("kill db3")
    lab.target.run(f"systemctl start {UNIT}; systemctl stop {UNIT}")
    until(lambda: lab.faults()[0]["state"] == "reverted", 30, "the fault has ended")
    assert "someone else" in lab.faults()[0]["reason"] and is_down(lab)
    lab.target.run(f"systemctl start {UNIT}")


def test_a_fault_is_found_and_reverted_after_the_journal_is_lost(lab):
    lab.start_chaosd()
    lab.inject("pause db3")
    lab.cut_off()
    lab.say("rm -r state")
    lab.start_chaosd()
    until(lab.is_whole, 30, "the node is whole long before the deadline")


def test_a_fault_on_a_machine_that_cannot_be_reached_is_not_called_reverted(lab):
    lab.start_chaosd()
    lab.inject("pause db3")
    docker("pause", lab.target.name)
    try:
        assert lab.say("faultline heal").endswith("exit 4\n")
        assert "cannot reach db3" in lab.say("faultline doctor")
    finally:
        docker("unpause", lab.target.name)
    until(lambda: lab.faults()[0]["state"] == "reverted", 90, "it is reverted once it responds")


def test_a_reboot_leaves_nothing_behind(lab):
    lab.start_chaosd()
    lab.inject("net.isolate db3")
    boots = inspect(lab.target.name)["RestartCount"]
    lab.target.run("systemctl reboot", background=True)
    until(lambda: inspect(lab.target.name)["RestartCount"] > boots, 90, "it has rebooted")
    until(lambda: lab.faults()[0]["state"] == "reverted", 90, "the fault has ended")
    succeeds(lab.target, f"systemctl is-active {UNIT}")


def test_a_plan_refuses_with_the_reason(lab):
    lab.start_chaosd()
    assert "not drop a part or delay it" in lab.say(
        "faultline plan net.latency db3 --set latency_ms=9 --for 9s"
    )
    assert "could lock you out" in lab.say("faultline plan disk.fill db3 --set leave_mb=9 --for 9s")
    with lab.with_setting("IPAddressAllow=any"):
        assert "IPAddressAllow=" in lab.say("faultline plan net.isolate db3 --for 9s")
    assert lab.target.run("pgrep -cf '^sshd.*ops@'").strip() == "1", "one connection"


def test_up_and_doctor_say_what_is_missing(lab):
    def refusal(flags):
        said = lab.say(f"timeout 100 faultline up --url '{URL}' {flags} --yes")
        assert "Faultline is up" not in said and not said.endswith("exit 0\n"), said
        return said

    attach = f"--ssh 'ops@{{host}}' --unit {UNIT}"
    assert "the machine has no cockroach.service" in refusal("--ssh 'ops@{host}' --unit cockroach")
    assert "ssh.service does not run `cockroach start`" in refusal("--ssh 'ops@{host}' --unit ssh")
    assert "runs the node at db1:26257, and not" in refusal(f"--ssh ops@db1 --unit {UNIT}")
    assert "is not a destination" in refusal(f"--ssh=-oProxyCommand --unit {UNIT}")
    assert "add --yes" in lab.say(f"faultline up --url '{URL}' {attach} </dev/null")
    lab.say("echo -e 'GlobalKnownHostsFile none\\nStrictHostKeyChecking no' >.ssh/config")
    assert "its host key is unknown" in refusal(attach)
    lab.say("rm .ssh/config")
    lab.target.run("mv /etc/sudoers.d/ops /root")
    try:
        assert "`sudo bash` without a password" in refusal(attach)
        said = lab.say(f"faultline doctor --url '{URL}' {attach}")
        assert re.search(r"problem .* cannot reach db3: .*sudo", said), said
        assert said.count("can be broken through") == 2
    finally:
        lab.target.run("mv /root/ops /etc/sudoers.d")


@pytest.mark.parametrize("scenario", ["lose-one-node", "isolate-one-node"])
def test_the_guide_leads_to_a_report(lab, scenario):
    guide = (ROOT / "docs/MACHINES.md").read_text()
    [(up, shown)] = re.findall(r"^\$ (faultline up .*)\n((?s:.*?))Continue\?", guide, re.MULTILINE)
    [run] = re.findall(rf"^faultline run {scenario} .*$", guide, re.MULTILINE)
    lab.bastion.run(
        f"cd; URL='{URL}'; exec {up} --yes --dir up-{scenario} >up.log 2>&1",
        user="ops",
        background=True,
    )
    succeeds(lab.bastion, "faultline can-i stop n1", user="ops")
    # The nodes get their ids in any order, and --yes leaves out the question.
    printed = re.sub(r" n\d ", "", lab.say("cat up.log")).splitlines()
    assert set(re.sub(r" n\d ", "", shown).splitlines()) <= set(printed), printed
    assert "Passed" in lab.faultline(run.removeprefix("faultline "))
    assert "<html" in lab.say(f"head -c 2000 {run.split()[-1]}")

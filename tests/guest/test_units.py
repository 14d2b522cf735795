"""The limits of a systemd unit on cgroups v2, measured by a process in its cgroup."""

import pathlib
import subprocess
import tempfile
import time

import pytest

from guest import AS_USER, shell
from support import wire
from support.cluster import BIN, await_fault, until

UNIT = pathlib.Path("/etc/systemd/system/node.service")
CGROUP = pathlib.Path("/sys/fs/cgroup/system.slice/node.service")
API = "http://127.0.0.1:8196/api/chaos/v1"


def beside_node(command):
    began = time.monotonic()
    done = subprocess.run(
        f"echo $$ >{CGROUP}/cgroup.procs; exec {command}", shell=True, check=False
    )
    return done.returncode, time.monotonic() - began


def cpu_share(_):
    def used():
        return int((CGROUP / "cpu.stat").read_text().split()[1]) / 1e6

    before = used()
    _, seconds = beside_node("timeout 3 perl -e '1 while 1'")
    return (used() - before) / seconds


def is_killed_for_memory(_):
    return beside_node("dd if=/dev/zero of=/dev/null bs=64M count=1 status=none")[0] == -9


def sync_s(disk):
    return beside_node(f"dd if=/dev/zero of={disk}/written bs=512k count=1 conv=fsync status=none")[
        1
    ]


def limits():
    return [(CGROUP / name).read_text() for name in ("cpu.max", "memory.max", "io.max")]


@pytest.fixture(scope="module")
def disk(disks):
    """Runs a node whose unit has limits of its own, and lets the user log in to this machine."""
    folder = disks["ext4"]
    UNIT.write_text(
        f"[Service]\nType=notify\nWorkingDirectory={folder}\nUser=tester\nRestart=always\n"
        f"ExecStart={BIN}/crdbsim start --insecure --listen-addr=127.0.0.1:26357 --http-addr=127.0.0.1:8180 --join=127.0.0.1:26357\n"
        f"OOMPolicy=continue\nCPUQuota=90%\nMemoryMax=1G\nIOReadBandwidthMax={folder} 50M\n"
        "[Install]\nWantedBy=multi-user.target\n"
    )
    shell(f"""systemctl enable --now node && chown -R tester ~tester/.ssh && {AS_USER} sh -c 'cd && ssh-keyscan localhost >.ssh/known_hosts &&
        {{ test -e .ssh/id_ed25519 || ssh-keygen -q -t ed25519 -N ""  -f .ssh/id_ed25519; }} && cat .ssh/id_ed25519.pub >>.ssh/authorized_keys'""")
    yield folder
    shell(f"systemctl disable --now node && rm {UNIT}")


@pytest.mark.parametrize("destination", ["tester@localhost:", ""], ids=["ssh", "local"])
@pytest.mark.parametrize(
    ("kind", "parameters", "measure", "during", "otherwise"),
    [
        ("cpu.throttle", {"percent": 20}, cpu_share, (0.15, 0.25), (0.3, 1)),
        (
            "memory.pressure",
            {"headroom_mb": 16},
            is_killed_for_memory,
            (True, True),
            (False, False),
        ),
        ("disk.slow", {"write_kb_s": 256}, sync_s, (1.5, 6), (0, 1)),
    ],
)
def test_a_limit_holds_and_ends_without_chaosd(
    disk, destination, kind, parameters, measure, during, otherwise
):
    own = limits()
    state = tempfile.mkdtemp()
    # In a scope, chaosd can be killed together with its watchdog and its connection.
    chaosd = subprocess.Popen(
        f"chown tester {state}; exec systemd-run --quiet --scope --collect --unit=chaosd-{pathlib.Path(state).name} {AS_USER} "
        f"{BIN}/faultline-chaosd --web.listen-address=127.0.0.1:8196 --guard=off --state-dir={state} "
        f"--runtime=systemd --systemd.target=node={destination}node",
        shell=True,
    )
    try:
        until(
            lambda: "running" in shell(f"curl -s {API}/targets || true"), 60, "the unit is listed"
        )
        order = {"kind": kind, "target": "node", "duration_s": 15, **parameters}
        answer = wire.call(f"{API}/faults", method="POST", json_body=order, timeout=60)
        assert answer.status == 202, answer
        fault = await_fault(
            lambda one: wire.call(f"{API}/faults/{one}").json,
            answer.json["id"],
            "active",
            30,
            fail_on=["failed"],
        )
    finally:
        shell(f"systemctl kill -s KILL chaosd-{pathlib.Path(state).name}.scope")
        chaosd.wait()
    assert during[0] <= measure(disk) <= during[1]
    left = fault["expires_at_ms"] / 1000 - time.time()
    until(
        lambda: not any(pathlib.Path("/run/faultline").iterdir()),
        left + 15,
        "the machine has undone it",
        every=0.5,
    )
    assert limits() == own
    assert otherwise[0] <= measure(disk) <= otherwise[1]


def test_two_partitions_end_one_by_one(disk):
    """The guest has no second machine, so this calls chaosd's script as chaosd does."""

    def is_cut(address):
        return beside_node(f"bash -c 'echo >/dev/udp/{address}/9'")[0] != 0

    def call(words):
        script = pathlib.Path("chaosd/systemd/machine.sh").read_text()
        said = subprocess.check_output(
            ["bash"], input=f"{script}call 1 node.service {words}\n", text=True
        )
        assert "\nstatus=0\n" in said, said
        return dict(line.split("=", 1) for line in said.splitlines())

    far = {"f-1": "127.0.0.2", "f-2": "127.0.0.3"}
    for fault, address in far.items():
        seen = call("true")
        until_ms = int(seen["now"]) + 120_000
        call(
            f"act begin {fault} me mark network {seen['run']} {until_ms} {until_ms} 0 IPAddressDeny={address}"
        )
        assert call(f"act check {fault}")["effect"] == "seen"
    assert [is_cut(address) for address in far.values()] == [True, True]
    call("act undo f-1")
    assert [is_cut(address) for address in far.values()] == [False, True]
    assert call("act undo f-2")["NeedDaemonReload"] == "no"
    assert [is_cut(address) for address in far.values()] == [False, False]

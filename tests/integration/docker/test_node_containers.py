"""One cluster whose nodes are each written in another way, as compose files have them. What a plan
says is compared with what SQL and the kernel show during the fault and after it."""

import contextlib
import json
import os
import pathlib
import subprocess
from dataclasses import dataclass

import psycopg2
import pytest

import netns
from bench import Bench, docker, inspect, look
from support import wire
from support.cluster import BIN, until
from support.launched import Launched
from test_disk_faults import SmallDisk

PREFIX = "faultline-way-"
JOIN = f"--insecure --join={PREFIX}plain:26257"
OWN_ID = "SELECT node_id FROM crdb_internal.node_build_info LIMIT 1"
NO_VOLUME, IN_MEMORY = "is on no volume", "in memory"


@dataclass
class Way:
    """`{disk}` is a small disk of the node's own, and `{other}` one that holds no store."""

    name: str
    flags: str
    script: str = ""  # An entry point. Without one, the image's gets `command`.
    command: str = f"start {JOIN}"
    ports: tuple = (26257, 26257)  # For nodes, and for SQL.
    stop: str = ""  # Words of the refusal of a stop, a disk fault or a network fault, if any.
    disk: str = ""
    network: str = ""
    killed: bool = False  # A stop does not reach the node.


WAYS = [
    Way("plain", "-v {other}:/cockroach/logs -v {disk}:/cockroach/cockroach-data"),
    Way(
        "script",
        "-v {other}:/cockroach/cockroach-data -v {disk}:/db -e RPC=26357",
        f"cd /db; exec cockroach start {JOIN} --listen-addr=$HOSTNAME:$RPC --sql-addr=:26300",
        ports=(26357, 26300),
    ),
    Way(
        "wrapped",
        "-v {other}:/logs",
        f"echo starting; cockroach start {JOIN}; echo ended",
        disk=NO_VOLUME,
        killed=True,
    ),
    Way(
        "late",
        "--init -v {disk}:/mnt/real",
        "[ -e /db ] || { sleep 8; ln -s /mnt/real /data; cp /cockroach/cockroach /db; }\n"
        f"exec /db start {JOIN} --listen-addr=$HOSTNAME:7000 --store=path=/data/a,attrs=ssd -s b",
        ports=(7000, 7000),
    ),
    Way("tmpfs", "--tmpfs=/cockroach/cockroach-data", stop=IN_MEMORY, disk=IN_MEMORY),
    Way(
        "shm",
        "-v {other}:/first",
        f"cd /dev/shm; exec cockroach start {JOIN} --store=/first/shm --store=second",
        stop=IN_MEMORY,
        disk=IN_MEMORY,
    ),
    Way("shared", "", disk=NO_VOLUME, network=f"the network of {PREFIX}sidecar"),
    Way("wipes", "", f"rm -rf /store; exec cockroach start {JOIN} -s /store", disk=NO_VOLUME),
]
BY_NAME = {way.name: way for way in WAYS}


def each(names):
    return pytest.mark.parametrize("way", [BY_NAME[name] for name in names], ids=list(names))


def start_node(way, image, folder, disks):
    flags = way.flags.format(disk=disks.get(way.name), other=disks["other"]).split()
    words = way.command.split()
    if way.script:
        script = folder / f"{way.name}.sh"
        script.write_text(f"#!/bin/bash\n{way.script}\n")
        script.chmod(0o755)
        flags += ["-v", f"{script}:/entry.sh:ro", "--entrypoint=/entry.sh"]
        words = []
    name = PREFIX + way.name
    docker("run", "-d", f"--name={name}", f"-h={name}", f"--net={PREFIX}net", *flags, image, *words)


def remove_containers():
    names = [PREFIX + name for name in ("sidecar", *BY_NAME)]
    subprocess.run(["docker", "rm", "-f", "-v", *names], capture_output=True, check=False)
    subprocess.run(["docker", "network", "rm", f"{PREFIX}net"], capture_output=True, check=False)


@pytest.fixture(scope="module")
def disks(tmp_path_factory):
    if os.geteuid() != 0:
        pytest.skip("disks of their own need root")
    with contextlib.ExitStack() as undo:
        made = {}
        for name in ("other", "plain", "script", "late"):
            disk = SmallDisk(tmp_path_factory.mktemp(name))
            undo.callback(disk.close)
            made[name] = disk.mount()
        yield made


@pytest.fixture(scope="module")
def up(engine, images, disks, tmp_path_factory):
    folder = tmp_path_factory.mktemp("ways")
    image = images["crdbsim"]
    flags = (f"--containers={PREFIX}*", "--yes", "--wait=5m")
    launched = Launched(folder, "up", *flags, HOME=folder, DOCKER_HOST=engine)
    remove_containers()
    try:
        docker("network", "create", f"{PREFIX}net")
        for way in WAYS:
            start_node(way, image, folder, {name: disk.path for name, disk in disks.items()})
        sidecar = (f"--name={PREFIX}sidecar", f"--net=container:{PREFIX}shared")
        docker("run", "-d", *sidecar, "debian:bookworm-slim", "sleep", "86400")
        init = ["docker", "exec", f"{PREFIX}plain", "cockroach", "init", "--insecure"]
        until(lambda: subprocess.run(init, check=False).returncode == 0, 60, "it is initialized")
        launched.start()
        until(lambda: all(node_ids(launched).values()), 120, "every target has its node id")
        yield launched
    finally:
        launched.close()
        remove_containers()


def node_ids(up):
    targets = wire.call(f"{up.url}/api/chaos/v1/targets").json.get("targets", [])
    known = {one["name"]: one["node_id"] for one in targets}
    return {name: known.get(PREFIX + name) for name in BY_NAME}


def faultline(up, *words):
    return up.run(BIN / "faultline", *words, seconds=300)


def inject(up, kind, way, *flags):
    done = faultline(up, "fault", kind, PREFIX + way.name, "--yes", "--output=json", *flags)
    assert done.returncode == 0, done
    return json.loads(done.stdout)["faults"][0]


def heal(up):
    done = faultline(up, "heal")
    assert done.returncode == 0 and "cannot tell" not in done.stdout, done


def ask(way, statement):
    """Returns the first value of the answer, or None if the node gives none now."""
    address = netns.address_of(PREFIX + way.name)
    settings = {"user": "root", "dbname": "system", "options": "-c allow_unsafe_internals=true"}
    with (
        contextlib.suppress(psycopg2.Error),
        contextlib.closing(psycopg2.connect(host=address, port=way.ports[1], **settings)) as link,
    ):
        link.autocommit = True
        cursor = link.cursor()
        cursor.execute(statement)
        return cursor.fetchone()[0]
    return None


def await_live(node, wanted):
    statement = f"SELECT is_live FROM crdb_internal.gossip_nodes WHERE node_id = {node}"
    until(lambda: ask(BY_NAME["shared"], statement) is wanted, 90, f"is_live is {wanted}")


@pytest.fixture(scope="module")
def chaosds(up, engine, images, tmp_path_factory):
    """The chaosd of `up`, and one that sees no container's process, as in a container of its own."""
    folder = tmp_path_factory.mktemp("apart")
    apart = Bench(folder, engine)
    apart.program = folder / "chaosd"
    hidden = "unshare --pid --fork --kill-child --mount-proc"
    apart.program.write_text(f'#!/bin/sh\nexec {hidden} {BIN}/faultline-chaosd "$@"\n')
    apart.program.chmod(0o755)
    ids = ",".join(inspect(PREFIX + name)["Id"] for name in BY_NAME)
    try:
        apart.start_chaosd(
            f"--docker.containers={ids}", f"--docker.helper-image={images['nethold']}"
        )
        yield [f"http://127.0.0.1:{up.ports['chaosd-port']}", apart.chaosd.url]
    finally:
        apart.close()


@each(BY_NAME)
def test_the_plan_refuses_exactly_what_cannot_be_done_or_undone(chaosds, way):
    kinds = {"restart": way.stop, "disk.fill": way.disk, "net.isolate": way.network}
    for url in chaosds:
        for kind, refusal in kinds.items():
            fault = {"kind": kind, "target": PREFIX + way.name, "duration_s": 60}
            fault |= {"leave_mb": 8} if kind == "disk.fill" else {}
            order = {"name": "plan", "steps": [{"faults": [fault]}]}
            route = f"{url}/api/chaos/v1/experiment-plans?forecast=0"
            plan = wire.call(route, method="POST", json_body=order, timeout=60)
            assert (plan.status == 200) == (not refusal) and refusal in plan.text, (url, plan)
            assert "cannot tell whether the stores" not in plan.text
            assert ("other_containers" in plan.text) == (way.name == "shared" and not refusal)
            if refusal:
                route = f"{url}/api/chaos/v1/faults"
                done = wire.call(route, method="POST", json_body=fault, timeout=60)
                assert done.status == plan.status and refusal in done.text, done


def test_doctor_and_scenarios_agree_with_the_plans(up, tmp_path):
    scenario = tmp_path / "restart.yaml"
    fault = f"{{kind: restart, target: {PREFIX}tmpfs, duration_s: 60}}"
    scenario.write_text(f"title: Restart\nmethod: [{{faults: [{fault}]}}]\n")
    skipped = faultline(up, "run", scenario, "--skip-unsupported")
    assert skipped.returncode == 0 and "Skipped" in skipped.stdout and IN_MEMORY in skipped.stdout
    assert faultline(up, "run", scenario, "--yes").returncode == 3
    said = faultline(up, "doctor").stdout
    assert "restart" in said and IN_MEMORY in said and f"{PREFIX}sidecar" in said, said
    assert "cannot be reached from this machine" not in said


@each(["script", "late", "tmpfs"])
def test_an_isolation_cuts_the_ports_that_the_node_really_uses(up, way):
    name, node = PREFIX + way.name, node_ids(up)[way.name]
    await_live(node, True)
    before = netns.fingerprint(name)
    inject(up, "net.isolate", way, "--for=10m")
    assert not netns.can_connect(f"{PREFIX}plain", netns.address_of(name), way.ports[0])
    await_live(node, False)
    heal(up)
    assert netns.fingerprint(name) == before
    await_live(node, True)


@each(["plain", "script"])
def test_a_fault_of_clients_hits_the_application_and_neither_nodes_nor_faultline(up, way):
    address = netns.address_of(PREFIX + way.name)
    with contextlib.closing(psycopg2.connect(host=address, port=way.ports[1], user="root")) as link:
        fault = inject(up, "client.reset", way, "--for=5m", "--set=every_s=1")
        with pytest.raises(psycopg2.OperationalError):
            link.cursor().execute("SELECT 1")
    heal(up)
    ended = wire.call(f"{up.url}/api/chaos/v1/faults/{fault['id']}").json
    assert (ended["hits"]["connections"], ended["hits"]["unread"]) == (1, 1)


def limited_devices(name):
    cgroups = netns.fingerprint(name)["cgroups"]
    return {line.split()[0] for text in cgroups for line in text.splitlines() if ":" in line}


@each(["plain", "script", "late"])
def test_a_disk_fault_touches_the_disk_of_the_store_and_no_other(up, disks, way):
    own, other = disks[way.name], disks["other"]
    inject(up, "disk.fill", way, "--for=10m", "--set=leave_mb=30")
    assert own.free_mb() <= 31 + 2 and other.free_mb() > 60  # ext4 keeps 2 MB from every file.
    heal(up)
    assert own.free_mb() > 60
    device = pathlib.Path(own.path).stat().st_dev
    inject(up, "disk.slow", way, "--for=10m", "--set=read_kb_s=64")
    assert limited_devices(PREFIX + way.name) == {f"{os.major(device)}:{os.minor(device)}"}
    heal(up)
    assert not limited_devices(PREFIX + way.name)


@each(["script", "wrapped", "late"])
def test_a_restart_brings_the_same_node_back_and_says_whether_it_drained(up, way):
    node, began = node_ids(up)[way.name], look(PREFIX + way.name)["StartedAt"]
    grace = 1 if way.killed else 100
    fault = inject(up, "restart", way, "--for=5m", f"--set=grace_s={grace}", "--wait")
    assert fault["state"] == "reverted" and "unconfirmed" not in fault, fault
    assert (
        fault.get("killed", False) == way.killed == ("without a drain" in fault.get("degraded", ""))
    )
    assert look(PREFIX + way.name)["StartedAt"] != began
    assert until(lambda: ask(way, OWN_ID), 60, "it answers") == node


def test_a_node_that_does_not_come_back_is_not_called_reverted(up):
    node = node_ids(up)["wipes"]
    done = faultline(up, "fault", "restart", f"{PREFIX}wipes", "--for=5m", "--yes", "--wait")
    for command in (done, faultline(up, "heal")):
        assert command.returncode == 4 and "is revert_failed" in command.stdout, command
        assert f"without the data of n{node}" in command.stdout
    assert until(lambda: ask(BY_NAME["wipes"], OWN_ID), 60, "it answers") != node

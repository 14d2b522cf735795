"""What the runtime systemd costs: the time until a fault is active, and chaosd at rest."""

import pathlib
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

import wire
from cluster import until

from .chaos import engine
from .figure import Figure

ROOT = pathlib.Path(__file__).resolve().parents[2]
KINDS = ["kill", "pause", "net.isolate"]
CHAOSD = "http://127.0.0.1:8096"
# The nanoseconds on a processor of every thread of chaosd and of its connections.
CPU = "for pid in $(pgrep -u ops -x 'faultline-chaos.?|ssh'); do cat /proc/$pid/task/*/schedstat; done"


def seconds_until_active(kind: str) -> float:
    chaos: Any = wire.Chaos(CHAOSD)
    began = time.perf_counter()
    fault = chaos.inject(kind, "db3", 60)["id"]
    until(lambda: chaos.fault(fault)["state"] == "active", 20, "it is active", every=0.01)
    took = time.perf_counter() - began
    assert chaos.delete(f"faults/{fault}").status < 300
    until(lambda: chaos.fault(fault)["state"] == "reverted", 60, "it is reverted")
    return took


def cpu_ms_per_machine(lab: Any, count: int, seconds: int) -> float:
    """Each name is another connection to one of the three machines."""

    def used() -> int:
        return sum(int(line.split()[0]) for line in lab.bastion.run(CPU).splitlines())

    lab.say('for n in 1 2 3; do echo -e "Host m*-$n\\nHostName db$n"; done >.ssh/config')
    names = [f"m{number}-{number % 3 + 1}" for number in range(count)]
    lab.start_chaosd(" ".join(f"--systemd.target={name}:securecockroachdb" for name in names))
    targets = "/api/chaos/v1/targets"
    until(lambda: lab.bastion.get(8096, targets).count('"running"') == count, 120, "all are listed")
    before = used()
    time.sleep(seconds)
    after = used()
    lab.cut_off()
    return (after - before) / 1e6 / seconds / count


def figures(lab: Any, quick: bool) -> Iterator[Figure]:
    from netns import inside
    from test_machines import TARGETS

    rounds, seconds = (2, 10) if quick else (10, 30)
    lab.start_chaosd(f"--guard=off {TARGETS}")
    with inside(lab.bastion.name):
        for kind in KINDS:
            longest = max(seconds_until_active(kind) for _ in range(rounds))
            yield Figure(f"{kind} of a unit → active: longest", 1000 * longest, "ms", 1000)
    lab.cut_off()
    few, many = (cpu_ms_per_machine(lab, count, seconds) for count in (5, 50))
    yield Figure("chaosd and ssh at rest, CPU for each of 5 machines", few, "ms/s", None)
    yield Figure("for each of 50 machines, against that", many / few, "×", 1)


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    from systemd_machines import running_machines
    from test_machines import SERVICE, Lab

    with engine() as host, tempfile.TemporaryDirectory() as folder:
        subprocess.run([ROOT / "tools/bundling/packages", build, folder], check=True)
        with running_machines(pathlib.Path(folder), host, folder, SERVICE, "ALL") as machines:
            yield from figures(Lab(machines[0], machines[1:]), quick)

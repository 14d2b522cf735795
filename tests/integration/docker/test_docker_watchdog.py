"""chaosd is killed during each kind of fault, and never returns."""

import netns
from support.cluster import until
from test_crash_matrix import PARAMETERS, bench, world  # noqa: F401  the fixture
from test_disk_faults import small_disk  # noqa: F401  the fixture
from test_network_faults import helper  # noqa: F401  the fixture


def test_the_world_is_as_it_was_without_a_restart(bench, small_disk):  # noqa: F811
    """Each kind has its own target, but the disk faults take turns. A restart has no time in which it is active."""
    on_disk = [kind for kind in PARAMETERS if kind.startswith("disk.")]
    peer, stored = bench.node("peer"), bench.container("stored", "-v", f"{small_disk.path}:/data")
    targets = {}
    for kind in PARAMETERS.keys() - {"restart", *on_disk}:
        has_network = kind.startswith(("net.", "client."))
        targets[kind] = (bench.node if has_network else bench.container)(kind.replace(".", "-"))
        if has_network:
            netns.Echo(targets[kind], 26257, answer=b"N")  # This is how a SQL port declines TLS.
    names = [peer, stored, *targets.values()]

    def world_now():
        return world(bench, names), small_disk.free_mb(), bench.marks()

    before = world_now()
    for faults in [{on_disk[0]: stored, **targets}, *({kind: stored} for kind in on_disk[1:])]:
        bench.start_chaosd()
        bench.await_targets(*names)
        for kind, target in faults.items():
            more = {name: value or [peer] for name, value in PARAMETERS[kind].items()}
            bench.await_fault(bench.inject(kind, target, 600, **more), "active", 60)
        bench.chaosd.process.kill()
        until(lambda: not bench.chaosd.watchdogs(), 60, "the watchdog has done its work")
        until(lambda: not bench.holders(), 20, "no helper is left")
        assert world_now() == before

"""Every refusal can be acted on: `rolling-restart` follows `can-i`, and `--url` waits long enough.

tests/unit/cli/restart/batch_choice_test.cpp has more such nodes, in virtual time."""

import contextlib
import subprocess

import pytest

import truth
from cluster import BIN, Cluster, is_simulated, until
from gauge_relay import GaugeRelay
from restart_scripts import write_restart_scripts

pytestmark = pytest.mark.skipif(not is_simulated(), reason="it runs the simulator's commands")


def has_three_replicas(cluster):
    return {len(each) for each in truth.placement(cluster.node(1)).values()} == {3}


@pytest.fixture
def cluster(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path)))
        for node in cluster.nodes:
            node.relay = stack.enter_context(GaugeRelay(node))
        cluster.start()
        until(lambda: has_three_replicas(cluster), 180, "three replicas")
        cluster.command = write_restart_scripts(cluster)
        yield cluster


def run(cluster, command, *words):
    """Runs `faultline` on the cluster itself."""
    direct = ["--no-exporter", f"--cockroach.sql={cluster.node(1).address}"]
    return subprocess.run(
        [BIN / "faultline", *command.split(), *direct, *words],
        env={"PATH": "/usr/bin:/bin", "HOME": str(cluster.directory)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=False,
    )


def restart(cluster, node):
    done = run(cluster, "rolling-restart", f"n{node.id}", "--yes", "--", *cluster.command)
    assert done.returncode == 0 and "Done: 1 node restarted" in done.stdout, done


def test_the_node_whose_writes_are_stuck_is_restarted_and_comes_first(cluster):
    third = cluster.node(3)
    third.relay.gauges = {"requests_slow_raft": 3}

    def preview():
        return run(cluster, "rolling-restart", "--dry-run", "--", *cluster.command).stdout

    until(lambda: f"the others are planned after n{third.id}" in preview(), 180, "it comes first")
    # The restart ends the trouble: the relay passes on the new process's own value.
    log = cluster.directory / "restarted"

    class UntilRestarted(dict):
        def items(self):
            return () if log.exists() else super().items()

    third.relay.gauges = UntilRestarted(third.relay.gauges)
    restart(cluster, third)


def test_a_decommissioning_that_cannot_finish_is_not_waited_for_and_its_node_restarts(cluster):
    first, _, third = cluster.nodes
    leave = ["node", "decommission", str(third.id), "--wait=none", "--insecure"]
    subprocess.run([BIN / "crdbsim", *leave, f"--host={first.address}"], timeout=60, check=True)

    def answer():
        return run(cluster, "can-i stop", first.address, "--explain").stdout

    until(lambda: f"decommissioning of n{third.id} cannot finish" in answer(), 120, "it says so")
    restart(cluster, third)


def test_after_a_restart_the_plain_command_says_what_it_waits_for_and_gets_its_yes(cluster):
    def has_waited():
        cluster.kill(2)
        cluster.restart(2)
        until(cluster.node(2).ready, 60, "it is back")
        done = run(cluster, "can-i stop", cluster.node(3).address)
        assert "Waiting" not in done.stdout
        return done.returncode == 0 and "Waiting for newer Raft metrics" in done.stderr

    until(has_waited, 300, "one question outlasts the wait for the Raft metrics")

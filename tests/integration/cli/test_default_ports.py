"""With default settings, the parts find each other. Each test has a network of its own."""

import contextlib

import pytest

import network
import wire
from cluster import HOST, OPERATOR, Cluster, Daemon, chaosd, exporter, until
from faultline_cli import faultline
from launched import Launched
from local.parts import secret_file

pytestmark = pytest.mark.skipif(bool(network.why_not()), reason=str(network.why_not()))


@pytest.fixture
def cleanup():
    with contextlib.closing(network.Network(0)), contextlib.ExitStack() as stack:
        yield stack


def start_cluster(cleanup, folder):
    return cleanup.enter_context(contextlib.closing(Cluster(folder, nodes=1))).start()


def start_on(cleanup, port, planned):
    """Starts the daemon on that port, with the default guard and without an exporter's address."""
    argv = [word for word in planned.argv if not word.startswith("--exporter.address")]
    argv = [word.replace(planned.address, f"{HOST}:{port}") for word in argv]
    env = {**(planned.env or {}), "FAULTLINE_GUARD": None}
    daemon = Daemon(planned.name, planned.directory, argv, port, env)
    cleanup.callback(daemon.stop)
    return daemon.start(ready="/-/ready", seconds=30)


def test_chaosd_uses_the_local_exporter_only_if_that_watches_its_targets(cleanup, tmp_path):
    ours, other = (start_cluster(cleanup, tmp_path / name) for name in ("ours", "other"))
    watcher = start_on(cleanup, 8095, exporter(other.directory, other.nodes))
    daemon = start_on(cleanup, 8096, chaosd(tmp_path, ours.nodes))
    api = wire.Chaos(daemon.url, OPERATOR)
    token = f"--token-file={secret_file(tmp_path / 'token', OPERATOR)}"
    kill = ("fault", "kill", ours.node(1).name, "--for=1m", token)

    until(lambda: "it watches other nodes" in daemon.log.read_text(), 60, "it has looked")
    assert api.get("capabilities").json["has_exporter"] is False
    assert "the impact is not known" in faultline(*kill, code=3, TMPDIR=tmp_path)

    watcher.stop()
    watcher = start_on(cleanup, 8095, exporter(ours.directory, ours.nodes))
    found = until(lambda: api.get("capabilities").json.get("cluster_id"), 60, "it uses that one")
    assert f"Cluster {found} " in faultline("status", TMPDIR=tmp_path)
    until(lambda: "lose quorum" in faultline(*kill, code=3, TMPDIR=tmp_path), 60, "it can tell")
    assert api.faults() == [] and ours.running(1)


def test_a_command_that_does_not_see_the_record_of_up_may_still_make_changes(cleanup, tmp_path):
    cluster = start_cluster(cleanup, tmp_path / "cluster")
    up = Launched(tmp_path, "up", f"--cockroach.sql={cluster.node(1).address}", HOME=tmp_path)
    up.argv = [word for word in up.argv if "port=" not in str(word)]
    cleanup.callback(up.close)
    up.start().await_line("It sees 1 node")
    # The only node cannot stop. That answer shows that the request to reserve it was let in.
    until(
        lambda: (
            "No: " in faultline("can-i", "stop", "n1", "--reserve=1m", code=None, TMPDIR=tmp_path)
        ),
        60,
        "the exporter refuses the stop, and not the caller",
    )

"""How the exporter starts: on several addresses, beside a dead node, and while it is told to reload."""

import contextlib
import os
import signal
import socket
import subprocess
import threading

import pytest

import wire
from cluster import BIN, HOST, Cluster, Daemon, exporter, free_ports, http_status, until

EXPORTER = [str(BIN / "faultline-exporter"), f"--cockroach.sql={HOST}:1"]


def has_ipv6():
    with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
        return True
    return False


needs_ipv6 = pytest.mark.skipif(not has_ipv6(), reason="needs IPv6 on loopback")


@pytest.mark.parametrize(
    ("flags", "reached_at", "is_exposed"),
    [
        (
            ["127.0.0.1:{0},127.0.0.2:{0}", "127.0.0.1:{1}"],
            ["127.0.0.2:{0}", "127.0.0.1:{1}"],
            False,
        ),
        (["127.0.0.1:{0}", "0.0.0.0:{1}"], ["127.0.0.2:{1}"], True),
        pytest.param(["127.0.0.1:{0}", "[::1]:{0}"], ["[::1]:{0}"], False, marks=needs_ipv6),
        pytest.param(["[::]:{0}", "0.0.0.0:{0}"], ["[::1]:{0}"], True, marks=needs_ipv6),
    ],
)
def test_it_listens_on_each_address(tmp_path, flags, reached_at, is_exposed):
    ports = free_ports(2)
    argv = [*EXPORTER, *(f"--web.listen-address={flag.format(*ports)}" for flag in flags)]
    daemon = Daemon("exporter", tmp_path, argv, ports[0])
    try:
        daemon.start()
        for address in reached_at:
            assert (
                "faultline_build_info" in wire.call(f"http://{address.format(*ports)}/metrics").text
            )
        assert (
            wire.call(daemon.url + "/api/v1/access").json["listens_beyond_loopback"] == is_exposed
        )
    finally:
        daemon.stop()


def test_the_first_list_of_targets_has_all_nodes_although_one_is_dead(tmp_path):
    nodes = Cluster(tmp_path, nodes=4)
    daemon = exporter(tmp_path, nodes.nodes[:1])

    def listed():
        answer = wire.call(daemon.url + "/sd")
        assert answer.status in (200, 503)
        return answer.status == 200 and answer

    with contextlib.closing(nodes):
        nodes.start()
        witness = exporter(tmp_path, nodes.nodes, name="witness")
        try:
            witness.start()
            until(lambda: wire.state(witness)["verdict"]["can_lose_nodes"] == 1, 90, "it is whole")
            nodes.kill(4)
            daemon.start()
            groups = until(listed, 90, "the nodes are listed").json
        finally:
            witness.stop()
            daemon.stop()
    wanted = [node.http_address for node in nodes.nodes[:3]] + [nodes.node(4).address]
    assert sorted(group["targets"] for group in groups) == sorted([one] for one in wanted)


def test_one_address_that_is_taken_ends_the_start():
    with socket.create_server((HOST, 0)) as other:
        taken = f"{HOST}:{other.getsockname()[1]}"
        argv = [*EXPORTER, f"--web.listen-address={HOST}:0,{taken}"]
        done = subprocess.run(argv, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 1 and f"cannot listen on --web.listen-address {taken}" in done.stderr


def test_sighup_from_the_start_of_the_first_library_on_only_reloads():
    [port] = free_ports(1)
    argv = [*EXPORTER, f"--web.listen-address={HOST}:{port}"]
    traced = {**os.environ, "LD_DEBUG": "files"}
    with subprocess.Popen(argv, stderr=subprocess.PIPE, text=True, env=traced) as process:
        try:
            assert any("calling init" in line for line in process.stderr)
            threading.Thread(target=process.stderr.read, daemon=True).start()

            def responds():
                process.send_signal(signal.SIGHUP)
                assert process.poll() is None
                return http_status(f"http://{HOST}:{port}/metrics") == 200

            until(responds, 60, "the exporter responds", every=0.002)
            process.terminate()
            assert process.wait(60) == 0
        finally:
            process.kill()

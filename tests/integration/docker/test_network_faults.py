"""Network and resource faults against a real Engine and real connections: they bite, they end, nothing is left."""

import re
import shutil
import socket
import statistics
import subprocess
import time

import pytest

import netns
from bench import Bench, docker, engine_api
from support import wire
from support.cluster import BIN, until
from support.retransmission import await_long_pause

PORT = 26257
CONSOLE = 8080


@pytest.fixture(scope="session")
def helper(engine):
    return subprocess.check_output([BIN / "faultline", "helper-image"], text=True, timeout=600).strip()


class NetBench(Bench):
    def __init__(self, directory, engine, helper):
        super().__init__(directory, engine)
        self.helper = helper
        self.network = None

    def node(self, name, *extra):
        """A container in this test's network, which is created for the first one."""
        if not self.network:
            self.network = f"nf-{self.label[-8:]}"
            docker("network", "create", self.network)
        return self.container(name, "--network", self.network, *extra)

    def start_chaosd(self, *flags):
        return super().start_chaosd(f"--docker.helper-image={self.helper}", *flags)

    def capabilities(self):
        return {one["kind"]: one for one in self.call("/capabilities").json["faults"]}

    def probed(self):
        """The probe's own container has come and gone."""
        wanted = {"event": "destroy", "container": f"faultline-nethold-probe-{self.label}"}
        return bool(list(engine_api().events(since=1, until=f"{time.time():.9f}", filters=wanted)))

    def holder(self):
        [running] = until(lambda: self.holders(status="running"), 20, "a fault is held")
        return running

    def close(self):
        super().close()
        if self.network:
            subprocess.run(["docker", "network", "rm", self.network], capture_output=True)


@pytest.fixture
def bench(tmp_path, engine, helper):
    bench = NetBench(tmp_path, engine, helper)
    yield bench
    bench.close()


@pytest.fixture
def pair(bench):
    """Two nodes that talk, their addresses, and chaosd that knows both."""
    one, two = bench.node("one"), bench.node("two")
    bench.start_chaosd()
    bench.await_targets(one, two)
    return one, two


def test_a_partition_cuts_established_and_new_connections_both_ways_and_nothing_else(bench, pair):
    one, two = pair
    third = bench.node("third")
    bench.await_targets(third)
    at_one, at_two, at_third = (netns.address_of(name) for name in (one, two, third))
    for name in (one, two, third):
        netns.Echo(name, PORT)
        netns.Echo(name, CONSOLE)
    to_two, to_one = netns.connect(one, at_two, PORT), netns.connect(two, at_one, PORT)
    aside = netns.connect(one, at_third, PORT)
    before = netns.fingerprint(one)
    assert all(netns.answers(client, 10) for client in (to_two, to_one, aside))

    fault = bench.inject("net.partition", one, duration_s=120, peers=[two])
    record = bench.await_fault(fault, "active")
    assert record["detail"] == f"with {two}; both ways"
    # What is active is in the packets' way already: no grace is given here.
    assert not netns.answers(to_two) and not netns.answers(to_one)
    assert not netns.can_connect(one, at_two, PORT) and not netns.can_connect(two, at_one, PORT)
    assert netns.answers(aside, 10) and netns.can_connect(third, at_one, PORT), "the third is not a peer"
    assert netns.can_connect(two, at_one, CONSOLE), "the console is not CockroachDB's port"

    assert bench.call(f"/faults/{fault}", method="DELETE").status == 202
    bench.await_fault(fault, "reverted")
    for client in (to_two, to_one):
        until(lambda c=client: netns.answers(c), 30, "the established connection is back")
    assert netns.can_connect(one, at_two, PORT) and netns.can_connect(two, at_one, PORT)
    assert netns.fingerprint(one) == before
    assert not bench.holders()


def test_connections_resume_at_the_end_of_a_fault_and_before_tcp_tries_again(bench, pair):
    one, two = pair
    for name in pair:
        netns.Echo(name, PORT)
    links = [netns.connect(a, netns.address_of(b), PORT, 60) for a, b in (pair, (two, one))]
    bench.await_fault(bench.inject("net.loss", two, 600, percent=100), "active")
    bench.await_fault(bench.inject("net.isolate", one, 600), "active")
    for link in links:
        link.sendall(b"x")
    due = await_long_pause(*links)
    bench.call("/heal", method="POST")
    assert [link.recv(1) for link in links] == [b"x", b"x"] and time.monotonic() < due


def test_one_way_is_what_the_packets_do(bench, pair):
    one, two = pair
    ears = {}
    for name in pair:
        ears[name] = netns.socket_in(name, socket.SOCK_DGRAM)
        ears[name].bind(("0.0.0.0", PORT))
        ears[name].settimeout(0.5)

    def arrives(origin, destination):
        ears[origin].sendto(b"x", (netns.address_of(destination), PORT))
        try:
            return ears[destination].recv(1) == b"x"
        except socket.timeout:
            return False

    # UDP has no handshake that would make one way two.
    assert arrives(one, two) and arrives(two, one)
    netns.Echo(two, PORT)
    fault = bench.inject("net.partition", one, peers=[two], direction="in")
    bench.await_fault(fault, "active")
    assert arrives(one, two) and not arrives(two, one)


def test_an_isolated_node_reaches_only_its_gateway_and_us(bench, pair):
    one, two = pair
    ours = bench.container("ours", "--network", bench.network, "--label", "io.faultline.role=exporter", opted_in=False)
    stranger = bench.container("stranger", "--network", bench.network, opted_in=False)
    at_one = netns.address_of(one)
    netns.Echo(one, PORT)
    fault = bench.inject("net.isolate", one)
    bench.await_fault(fault, "active")
    assert not netns.can_connect(two, at_one, PORT)
    assert not netns.can_connect(stranger, at_one, PORT)
    assert netns.can_connect(ours, at_one, PORT, seconds=2)


def test_a_loss_of_thirty_percent_loses_thirty_percent(bench, pair):
    one, two = pair
    ear = netns.socket_in(one, socket.SOCK_DGRAM)
    ear.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    ear.bind(("0.0.0.0", PORT))
    ear.settimeout(1)
    mouth = netns.socket_in(two, socket.SOCK_DGRAM)
    address = (netns.address_of(one), PORT)

    def arrived(sent):
        count = 0
        for batch in range(sent // 100):
            for _ in range(100):
                mouth.sendto(b"x", address)
            ear.settimeout(0.2)
            try:
                for _ in range(100):
                    ear.recv(1)
                    count += 1
            except socket.timeout:
                pass
        return count

    assert arrived(500) == 500
    fault = bench.inject("net.loss", one, peers=[two], percent=30)
    bench.await_fault(fault, "active")
    share = 1 - arrived(3000) / 3000
    print(f"measured loss: {share:.3f}")
    assert 0.25 <= share <= 0.35


@pytest.mark.parametrize("kbit", [2000, 8000])
def test_a_narrow_pipe_is_as_narrow_as_was_asked_for(bench, pair, kbit):
    one, two = pair
    listener = netns.socket_in(two)
    listener.bind(("0.0.0.0", PORT))
    listener.listen()
    sender = netns.connect(one, netns.address_of(two), PORT)
    receiver, _ = listener.accept()
    before = netns.fingerprint(one)
    fault = bench.inject("net.bandwidth", one, rate_kbit=kbit)
    bench.await_fault(fault, "active")
    sender.setblocking(False)
    receiver.setblocking(False)
    chunk = bytes(65536)

    def pump(seconds):
        until_then, received = time.monotonic() + seconds, 0
        began = time.monotonic()
        while time.monotonic() < until_then:
            try:
                sender.send(chunk)
            except BlockingIOError:
                pass
            try:
                received += len(receiver.recv(1 << 20))
            except BlockingIOError:
                time.sleep(0.001)
        return received * 8 / 1000 / (time.monotonic() - began)

    pump(2)  # What the queue and the buffers take at first.
    rate = statistics.median(pump(2) for _ in range(5))  # A busy machine may disturb some.
    print(f"measured rate: {rate:.0f} kbit/s")
    assert 0.9 * kbit <= rate <= 1.1 * kbit
    bench.call("/heal", method="POST")
    bench.await_fault(fault, "reverted")
    assert netns.fingerprint(one) == before


def test_what_the_kernel_cannot_do_is_refused_with_the_reason(bench, pair):
    if subprocess.run("unshare --net tc qdisc add dev lo root netem".split(), capture_output=True).returncode == 0:
        pytest.skip("this kernel has netem")
    # Until the probe has answered, everything is taken to be possible.
    until(lambda: bench.capabilities()["net.latency"]["support"] == "degraded", 60, "only SQL clients can be slowed down")
    said = bench.capabilities()
    assert "netem" in said["net.latency"]["reason"] and "path sql" in said["net.latency"]["reason"]
    for more in ({}, {"path": "all"}):
        answer = bench.call("/faults", method="POST", json_body={
            "kind": "net.latency", "target": pair[0], "latency_ms": 50, "duration_s": 9, **more})
        assert "path: sql is possible" in wire.problem(answer, 501)["detail"]
    assert not bench.holders()


def round_trip(client):
    """Seconds from a byte sent to the byte back."""
    client.settimeout(10)
    began = time.monotonic()
    client.sendall(b"x")
    assert client.recv(1) == b"x"
    return time.monotonic() - began


def test_sql_clients_wait_and_peers_and_what_was_there_do_not(bench, pair):
    one, two = pair
    ours = bench.container("ours", "--network", bench.network, "--label", "io.faultline.role=exporter", opted_in=False)
    stranger = bench.container("stranger", "--network", bench.network, opted_in=False)
    at_one, before = netns.address_of(one), netns.fingerprint(one)
    netns.Echo(one, PORT)
    netns.Echo(one, CONSOLE)
    earlier = netns.connect(stranger, at_one, PORT)
    fault = bench.inject("net.latency", one, path="sql", latency_ms=300, jitter_ms=50, duration_s=120)
    record = bench.await_fault(fault, "active", 20)
    assert record["detail"] == "with its SQL clients; 300 ms; 50 ms of jitter"

    slow = netns.connect(stranger, at_one, PORT)
    took = [round_trip(slow) for _ in range(3)]
    print("round trips of a client:", [f"{one:.3f}" for one in took])
    assert min(took) >= 0.25, "not faster than was asked for"
    for who, port in ((two, PORT), (ours, PORT), (one, PORT), (stranger, CONSOLE)):
        assert min(round_trip(netns.connect(who, at_one, port)) for _ in range(3)) < 0.2, f"{who} to {port}"
    assert min(round_trip(earlier) for _ in range(3)) < 0.2, "it was there before"

    # Many at once, none of them slower for it, and the end of a stream is passed on.
    crowd = [netns.connect(stranger, at_one, PORT) for _ in range(50)]
    began = time.monotonic()
    for client in crowd:
        client.sendall(b"y" * 1000)
        client.shutdown(socket.SHUT_WR)
    for client in crowd:
        client.settimeout(10)
        got = b""
        while data := client.recv(65536):
            got += data
        assert got == b"y" * 1000
    assert 0.25 <= time.monotonic() - began < 5

    assert bench.call(f"/faults/{fault}", method="DELETE").status == 202
    bench.await_fault(fault, "reverted")
    with pytest.raises(ConnectionResetError):  # The relay ends with the fault, so the connection is reset.
        slow.settimeout(5)
        slow.recv(1)
    assert min(round_trip(earlier) for _ in range(3)) < 0.2
    assert min(round_trip(netns.connect(stranger, at_one, PORT)) for _ in range(3)) < 0.2
    assert netns.fingerprint(one) == before
    assert not bench.holders()


def test_a_sql_port_that_does_not_answer_is_no_proof_of_latency(bench, pair):
    fault = bench.inject("net.latency", pair[0], path="sql", latency_ms=100)
    record = bench.await_fault(fault, "failed", 30)
    assert "injected_unverified" in record["reason"] and "does not answer through the relay" in record["reason"]
    until(lambda: not bench.helpers(), 20, "it is undone")


def test_a_killed_relay_leaves_nothing(bench, pair):
    one, _ = pair
    stranger = bench.container("stranger", "--network", bench.network, opted_in=False)
    at_one, before = netns.address_of(one), netns.fingerprint(one)
    netns.Echo(one, PORT)
    fault = bench.inject("net.latency", one, path="sql", latency_ms=100, duration_s=120)
    bench.await_fault(fault, "active", 20)
    slow = netns.connect(stranger, at_one, PORT)
    assert round_trip(slow) >= 0.1
    docker("kill", "--signal", "KILL", bench.holder())
    until(lambda: netns.rules_in(one) == before["rules"], 20, "the kernel took the table")
    assert min(round_trip(netns.connect(stranger, at_one, PORT)) for _ in range(3)) < 0.1
    slow.settimeout(5)
    try:
        assert slow.recv(1) == b"", "the kernel ended it with the helper"
    except ConnectionResetError:
        pass
    bench.await_fault(fault, "reverted", 30)
    until(lambda: not bench.helpers(), 20, "no helper is left")
    assert netns.fingerprint(one) == before


def test_a_hundred_clients_that_do_not_read_fill_no_memory(bench, pair):
    one, _ = pair
    stranger = bench.container("stranger", "--network", bench.network, opted_in=False)
    netns.Echo(one, PORT)
    bench.await_fault(bench.inject("net.latency", one, path="sql", latency_ms=20, duration_s=120), "active", 20)
    clients = [netns.connect(stranger, netns.address_of(one), PORT) for _ in range(100)]
    for client in clients:
        client.setblocking(False)
    pid = docker("inspect", "--format", "{{.State.Pid}}", bench.holder())
    chunk, most, sent = bytes(65536), 0, 0
    # What they send is sent back, and not read.
    until_then = time.monotonic() + 5
    while time.monotonic() < until_then:
        for client in clients:
            try:
                sent += client.send(chunk)
            except BlockingIOError:
                pass
        with open(f"/proc/{pid}/status") as status:
            most = max(most, int(re.search(r"VmRSS:\s+(\d+) kB", status.read())[1]))
        time.sleep(0.02)
    print(f"sent {sent >> 20} MiB, the helper's RSS at most {most >> 10} MiB")
    assert sent > 24 << 20, "they filled what there is to fill"
    assert most < 48 << 10


def test_without_the_helpers_image_the_capabilities_say_so(bench):
    bench.helper = "nf-there-is-no-such-image:0"
    bench.start_chaosd()

    until(lambda: bench.capabilities()["net.partition"]["support"] == "unsupported", 20, "it was probed")
    said = bench.capabilities()
    assert "nf-there-is-no-such-image:0" in said["net.partition"]["reason"]
    assert said["kill"]["support"] == "supported"


@pytest.mark.parametrize("who", ["chaosd", "helper", "target"])
def test_a_partition_ends_whoever_dies(bench, pair, who):
    one, two = pair
    before = netns.fingerprint(one)
    fault = bench.inject("net.partition", one, duration_s=20 if who == "chaosd" else 120, peers=[two])
    bench.await_fault(fault, "active")
    if who == "chaosd":
        # Without chaosd the helper undoes it at the deadline.
        bench.chaosd.kill()
        until(lambda: netns.rules_in(one) == before["rules"], 28, "the rules are gone")
        bench.start_chaosd()
    elif who == "helper":
        docker("kill", bench.holder())
        until(lambda: netns.rules_in(one) == before["rules"], 20, "the kernel took the table")
    else:
        docker("restart", "-t", "1", one)
    record = bench.await_fault(fault, "reverted", seconds=30)
    if who == "target":
        # The watch may look while it is down, or only when it is up again.
        assert "was restarted" in record["reason"] or "went down" in record["reason"]
    until(lambda: not bench.helpers(), 20, "no helper is left")
    assert netns.fingerprint(one) == before


def test_a_partition_of_which_no_journal_knows_is_ended_by_its_marks(bench, pair):
    one, two = pair
    before = netns.fingerprint(one)
    fault = bench.inject("net.partition", one, duration_s=600, peers=[two])
    bench.await_fault(fault, "active")
    bench.chaosd.kill()
    shutil.rmtree(bench.directory / "state")
    bench.start_chaosd()
    until(lambda: not bench.helpers(), 30, "the helper is taken away")
    assert netns.fingerprint(one) == before


@pytest.mark.parametrize("kind, more", [("cpu.throttle", {"percent": 20}), ("memory.pressure", {"headroom_mb": 32})])
@pytest.mark.parametrize("limits", [[], ["--cpus=1.5", "--memory=512m", "--memory-swap=-1"], ["--memory=512m"]], ids=["unlimited", "limited", "limited-swap"])
def test_limits_are_lowered_and_put_back(bench, kind, more, limits):
    target = bench.container("target", *limits)
    bench.start_chaosd()
    bench.await_targets(target)
    before = netns.fingerprint(target)
    fault = bench.inject(kind, target, **more)
    bench.await_fault(fault, "active")
    assert netns.fingerprint(target) != before
    assert bench.call("/heal", method="POST").status == 202
    bench.await_fault(fault, "reverted")
    assert netns.fingerprint(target) == before

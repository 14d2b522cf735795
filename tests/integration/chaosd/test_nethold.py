"""faultline-nethold against the kernel, in a network namespace of the test's own.

`nft` decodes what the helper has encoded, so it is an independent check of every rule."""

import contextlib
import re
import signal
import socket
import subprocess
import time

import pytest

import network
from cluster import BIN, until
from local.processes import Process
from stalls import StalledOutput
from support.retransmission import await_long_pause

pytestmark = pytest.mark.skipif(bool(network.why_not()), reason=str(network.why_not()))

PEER = "10.77.0.1"
COUNTED = 'counter name "met"'


@pytest.fixture
def lab():
    with contextlib.closing(network.Network(1)) as made:
        yield made


@pytest.fixture
def hold(lab, tmp_path):
    def start(rules, fault="f-1"):
        argv = [BIN / "faultline-nethold", "hold", f"--fault={fault}", f"--rules={rules}"]
        argv += ["--deadline-ms=600000", "--lease-ms=600000"]
        helper = Process("nethold", argv, tmp_path / f"{fault}.log")
        stack.callback(helper.stop, grace=0)
        assert until(helper.log.read_text, 60, "the helper answers").startswith("held ")
        return helper

    with contextlib.ExitStack() as stack:
        yield start


def ruleset():
    return " ".join(subprocess.check_output(["nft", "list", "ruleset"], text=True).split())


def dropped_of(count, port=26257):
    """The kernel tells a sender that a rule has dropped its packet."""
    dropped = 0
    with socket.socket(type=socket.SOCK_DGRAM) as sender:
        for _ in range(count):
            try:
                sender.sendto(b"x", (PEER, port))
            except PermissionError:
                dropped += 1
    return dropped


def test_a_partition_has_both_families_and_both_ends_of_a_connection(hold):
    hold(f"effect=drop,peer={PEER},peer=10.77.0.2,peer=fd00::2,peer=fd00:0::2,port=80,port=26257")
    for hook, device, side in (("input", "iifname", "saddr"), ("output", "oifname", "daddr")):
        rules = " ".join(
            f"{peers} meta l4proto {{ tcp, udp }} th {end} {{ 80, 26257 }} {COUNTED} drop"
            for peers in (f"ip {side} {{ {PEER}, 10.77.0.2 }}", f"ip6 {side} fd00::2")
            for end in ("dport", "sport")
        )
        head = f'type filter hook {hook} priority raw; policy accept; {device} "lo" return'
        assert f"{{ {head} {rules} }}" in ruleset()


@pytest.mark.parametrize("end", [signal.SIGKILL, signal.SIGTERM])
def test_its_table_and_no_other_ends_with_the_helper(hold, end):
    subprocess.run(["nft", "add", "table", "inet", "other"], check=True)
    before = ruleset()
    helper = hold("effect=drop,port=26257")
    assert (dropped_of(300), dropped_of(5, port=8080)) == (300, 0)
    helper.signal(signal.SIGUSR1)
    until(lambda: " met=300 " in helper.log.read_text(), 60, "the packets are counted")
    helper.signal(end)
    until(lambda: dropped_of(1) == 0, 60, "packets pass")
    until(lambda: ruleset() == before, 60, "only the other table is left")


def test_connections_resume_before_their_next_retransmission(lab, hold):
    """Each fault has a port of its own, so that the test waits only once."""
    subprocess.run("ip address add fd00::fe/64 dev lab nodad".split(), check=True)
    with lab.inside(1):
        subprocess.run("ip address add fd00::1/64 dev eth0 nodad".split(), check=True)
    faults = ["drop", "drop,direction=in", "drop,direction=out", "loss,percent=100"]
    faults.append(f"drop,peer={PEER},peer=fd00::1")
    helpers, flows, message = [], [], bytes(range(256)) * 40
    for port, effect in enumerate(faults, start=26257):
        with socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True) as ear:
            for address in ("10.77.0.254", "fd00::fe") * 2:
                with lab.inside(1):
                    far = socket.create_connection((address, port), 60)
                near = ear.accept()[0]
                flows.append((far, near) if len(flows) % 4 < 2 else (near, far))
        if effect == faults[-1]:
            # The peer has had a fault of its own, which has lost data that our side had sent.
            lab.hosts.append("10.77.0.254")
            lab.drop(1, [2])
            flows[-2][0].sendall(b"lost")
        helpers.append(hold(f"effect={effect},port={port}", f"f-{port}"))
    lab.heal(1)
    # This fault of the peer ends just before ours, which still drops the answers to its nudges.
    with lab.inside(1):
        peers_helper = hold(f"effect=drop,port={26257 + faults.index('drop,direction=out')}")
    for sender, _ in flows:
        sender.sendall(message)
    due = await_long_pause(*(sender for sender, _ in flows))
    peers_helper.stop()
    for helper in helpers:
        helper.signal(signal.SIGTERM)
    for number, (sender, receiver) in enumerate(flows):
        wanted = b"lost" * (sender is flows[-2][0]) + message
        receiver.settimeout(60)
        assert receiver.makefile("rb").read(len(wanted)) == wanted
        assert time.monotonic() < due, (faults[number // 4], number % 4)
        assert receiver.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0


@pytest.mark.parametrize("kind", ["pipe", "terminal"])
def test_it_ends_with_its_lease_although_nobody_reads_its_output(kind):
    argv = [BIN / "faultline-nethold", "hold", "--fault=f-1", "--rules=effect=drop,port=26257"]
    argv += ["--deadline-ms=600000", "--lease-ms=1000"]
    with contextlib.closing(network.Network(1)), StalledOutput(kind).run(argv) as helper:
        assert helper.wait(60) == 0, "0 means that it has installed its rules and removed them"
        assert dropped_of(1) == 0


# The bounds are more than seven standard deviations from the mean.
@pytest.mark.parametrize(
    ("percent", "least", "most"), [(1, 100, 300), (30, 5500, 6500), (100, 20_000, 20_000)]
)
def test_loss_drops_its_share_without_the_optional_module_numgen(hold, percent, least, most):
    hold(f"effect=loss,percent={percent},port=26257")
    assert least <= dropped_of(20_000) <= most
    assert "numgen" not in ruleset()


def test_a_relay_gets_new_clients_that_are_not_exempt(hold):
    hold(f"effect=relay,delay-ms=1,port=26257,exempt={PEER}")
    syn = r"tcp flags (syn / syn,ack|& \(syn \| ack\) == syn)"  # As nft 1.0 and 1.1 print it.
    lead = rf"(meta nfproto ipv4 )?tcp dport 26257 {syn} {COUNTED} redirect to :\d+ }}"
    for hook, first in (
        ("prerouting", f'iifname "lo" return ip saddr {PEER} return'),
        ("output", "meta mark 0x00fa17fa"),
    ):
        chain = f"type nat hook {hook} priority (dstnat|-100); policy accept; {first} {lead}"
        assert re.search(chain, ruleset())


def test_more_addresses_than_fit_in_one_message_all_arrive(hold):
    addresses = {f"fd00::{number:x}" for number in range(1, 3000)}
    hold("effect=drop,port=26257," + ",".join(f"exempt={one}" for one in addresses))
    assert set(re.findall(r"fd00::\w+", ruleset())) == addresses


def test_rules_that_can_be_neither_deleted_nor_looked_up_are_not_called_removed(hold):
    helper = hold("effect=drop,port=26257")
    clean = [BIN / "faultline-nethold", "clean", "--fault=f-1"]
    powerless = ["setpriv", "--bounding-set=-net_admin", "--inh-caps=-net_admin", *clean]
    done = subprocess.run(powerless, capture_output=True, text=True, check=False)
    assert done.stdout.startswith("failed nftables: Operation not permitted"), done
    assert dropped_of(1) == 1
    helper.stop()
    assert "failed" not in subprocess.check_output(clean, text=True)

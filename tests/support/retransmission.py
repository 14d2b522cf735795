"""Shows that a connection has resumed before TCP would have tried again by itself."""

import socket
import struct
import time

from support.cluster import until

DOUBLINGS = 6
PAUSE_S = 0.2 * 2**DOUBLINGS


def await_long_pause(*senders: socket.socket) -> float:
    """Waits until all senders pause for 12 s. Returns a time before which none of them sends."""
    earliest = time.monotonic()

    def doublings() -> list[int]:
        nonlocal earliest
        now = time.monotonic()
        infos = (one.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 5) for one in senders)
        counts = [struct.unpack("4xB", info)[0] for info in infos]
        if max(counts) < DOUBLINGS:
            earliest = now
        return counts

    until(lambda: min(doublings()) >= DOUBLINGS, 120, "TCP pauses for many seconds")
    return earliest + PAUSE_S

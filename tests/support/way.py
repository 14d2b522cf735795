"""Puts a load balancer, which can add latency, in front of a cluster's nodes."""

import contextlib
import itertools
import queue
import socket
import threading
import time

from cluster import HOST, free_ports


class Way:
    """Passes each connection on to the next of `addresses` that accepts it, as a load balancer
    does. It delays bytes by `delay` seconds each way, and the first answer by `login` more."""

    def __init__(self, addresses, delay=0.0, login=0.0):
        self._addresses, self._delay, self._login = list(addresses), delay, login
        self._turn = itertools.count()
        self._sockets = []
        [self.port] = free_ports(1)
        self.address = f"{HOST}:{self.port}"
        self._listener = socket.create_server((HOST, self.port), backlog=64)
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for each in (self._listener, *self._sockets):
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
            each.close()

    def _dial(self):
        first = next(self._turn)
        for number in range(first, first + len(self._addresses)):
            host, port = self._addresses[number % len(self._addresses)].rsplit(":", 1)
            with contextlib.suppress(OSError):
                return socket.create_connection((host, int(port)))
        return None

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                if (node := self._dial()) is None:
                    client.close()
                    continue
                self._sockets += [client, node]
                self._carry(client, node, 0)
                self._carry(node, client, self._login)

    def _carry(self, source, sink, first_delay):
        under_way = queue.SimpleQueue()

        def read():
            more = first_delay
            with contextlib.suppress(OSError):
                while chunk := source.recv(65536):
                    under_way.put((time.monotonic() + self._delay + more, chunk))
                    more = 0
            under_way.put((0, b""))

        def write():
            with contextlib.suppress(OSError):
                for due, chunk in iter(under_way.get, (0, b"")):
                    time.sleep(max(0, due - time.monotonic()))
                    sink.sendall(chunk)
                sink.shutdown(socket.SHUT_RDWR)

        for work in (read, write):
            threading.Thread(target=work, daemon=True).start()

"""A relay in front of a node's SQL port, which notes statements and changes rows on their way."""

import contextlib
import socket
import socketserver
import struct
import threading

from cluster import HOST


def read_message(stream, has_kind=True):
    """Reads the next message of the PostgreSQL protocol, and returns its kind and its body."""
    head = stream.read(4 + has_kind)
    if len(head) < 4 + has_kind:
        raise ConnectionResetError
    return head[:-4], stream.read(struct.unpack("!I", head[-4:])[0] - 4)


def message(kind, body):
    return kind + struct.pack("!I", len(body) + 4) + body


def cells_of(body):
    cells, at = [], 2
    while at < len(body):
        [size] = struct.unpack_from("!i", body, at)
        cells.append(None if size < 0 else body[at + 4 : at + 4 + size].decode())
        at += 4 + max(size, 0)
    return cells


def row_of(cells):
    texts = [None if cell is None else str(cell).encode() for cell in cells]
    sized = (struct.pack("!i", -1 if text is None else len(text)) + (text or b"") for text in texts)
    return struct.pack("!H", len(cells)) + b"".join(sized)


class Handler(socketserver.StreamRequestHandler):
    statement = ""

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(self.server.node) as node:
            threading.Thread(target=self.pass_answers, args=(node,), daemon=True).start()
            node.sendall(message(*read_message(self.rfile, has_kind=False)))
            while True:
                kind, body = read_message(self.rfile)
                if kind == b"Q":
                    self.statement = body[:-1].decode()
                    self.server.statements.append(self.statement)
                    body = self.server.rewrite(self.statement).encode() + b"\0"
                node.sendall(message(kind, body))

    def pass_answers(self, node):
        with contextlib.suppress(OSError, ValueError), node.makefile("rb") as answers:
            while True:
                kind, body = read_message(answers)
                if kind == b"D":
                    cells = self.server.change(self.statement, cells_of(body))
                    if cells is None:
                        continue
                    body = row_of(cells)
                self.wfile.write(message(kind, body))
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)


class SqlRelay(socketserver.ThreadingTCPServer):
    """Relays a node's SQL port. Clients must not ask for TLS. Create the relay before the node
    starts, so that the node advertises the relay's address.

    `change(statement, cells)` returns the cells to pass on, or None to drop the row.
    `rewrite(statement)` returns the statement that the node gets.
    """

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, node):
        super().__init__((HOST, 0), Handler)
        self.node, self.statements = (HOST, node.sql_port), []
        self.change = lambda _statement, cells: cells
        self.rewrite = lambda statement: statement
        self.address = f"{HOST}:{self.server_address[1]}"
        node.more_flags += (f"--advertise-sql-addr={self.address}",)
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

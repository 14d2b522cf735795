"""A relay in front of a node's HTTP port, which changes gauges on their way."""

import contextlib
import http.client
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from cluster import HOST


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        node = http.client.HTTPConnection(HOST, self.server.node_port, timeout=30)
        # While the node is down, the client's connection ends without an answer.
        with contextlib.closing(node), contextlib.suppress(OSError, http.client.HTTPException):
            node.request("GET", self.path)
            answer = node.getresponse()
            text = answer.read().decode()
            for name, value in self.server.gauges.items():
                text = re.sub(rf"(\n{name}\{{.*\}}) .*", rf"\1 {value}", text)
            body = text.encode()
            self.send_response(answer.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class GaugeRelay(ThreadingHTTPServer):
    """Relays a node's HTTP port, and overrides the values of the gauges named in `gauges`. Create
    the relay before the node starts, so that the node advertises the relay's address."""

    request_queue_size = 64

    def __init__(self, node):
        super().__init__((HOST, 0), Handler)
        self.node_port, self.gauges = node.http_port, {}
        node.more_flags += (f"--advertise-http-addr={HOST}:{self.server_port}",)
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

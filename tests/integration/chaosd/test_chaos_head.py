"""HEAD, as the health checks of load balancers send it."""

import socket

from cluster import HOST, Sleeper, chaosd


def reply_to(method, port):
    request = f"{method} /-/healthy HTTP/1.1\r\nHost: localhost\r\nX-Request-Id: a\r\n\r\n"
    with socket.create_connection((HOST, port), timeout=60) as connection:
        connection.sendall(request.encode())
        with connection.makefile("rb") as reply:
            return reply.read()


def test_head_gets_the_headers_of_get_and_no_body(tmp_path):
    daemon = chaosd(tmp_path, [Sleeper(tmp_path, 1)])
    try:
        daemon.start(ready="/-/healthy")
        headers, end, body = reply_to("GET", daemon.port).partition(b"\r\n\r\n")
        assert body
        assert reply_to("HEAD", daemon.port) == headers + end
    finally:
        daemon.kill()

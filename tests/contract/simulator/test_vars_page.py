"""/_status/vars of today's releases: as large as a real one, and compressed when asked."""

import collections
import http.client
import re
import subprocess
import zlib

import pytest

from cluster import HOST, Cluster
from local.processes import wait_until


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("vars"), 1, profile="25.4")
    try:
        cluster.start()
        found = int(cluster.nodes[0].http_address.rsplit(":", 1)[1])
        assert wait_until(lambda: get(found)[0].status == 200, 30)
        yield found
    finally:
        cluster.close()


def get(port, **headers):
    connection = http.client.HTTPConnection(HOST, port, timeout=30)
    try:
        connection.request("GET", "/_status/vars", headers=headers)
        response = connection.getresponse()
        return response, response.read()
    finally:
        connection.close()


def series(page):
    return [line.rsplit(b" ", 1)[0] for line in page.splitlines() if not line.startswith(b"#")]


def test_the_page_has_the_size_and_the_shape_of_a_real_one(port):
    response, page = get(port)
    assert response.getheader("Content-Encoding") is None
    assert 1_100_000 < len(page) < 1_400_000
    families = re.findall(rb"^# TYPE (\w+) ", page, re.M)
    assert len(families) == len(set(families)) > 2000
    lines = collections.Counter(one.split(b"{")[0] for one in series(page))
    assert lines[b"sql_service_latency_bucket"] == lines[b"storage_wal_fsync_latency_bucket"] == 61
    assert re.search(rb'^sql_service_latency_bucket\{.*le="[\d.]+e\+09"\} ', page, re.M)
    checked = subprocess.run(["promtool", "check", "metrics"], input=page, capture_output=True)
    assert checked.returncode in (0, 3), checked.stderr[:500]  # 3: advice on names.


def test_what_the_rule_for_catching_up_reads_is_not_made_up_and_is_where_a_server_has_it(port):
    page = get(port)[1].decode()
    for name in ("kvflowcontrol_send_queue_bytes", "distsender_rpc_err_replicaunavailableerrtype"):
        assert f'\n{name}{{node_id="1"}} 0\n' in page
    for name in ("admission_io_overload", "admission_raft_paused_replicas"):
        assert re.search(rf'^{name}\{{.*store="1".*\}} 0$', page, re.M)


def test_gzip_is_one_member_of_about_a_tenth(port):
    response, sent = get(port, **{"Accept-Encoding": "gzip"})
    assert response.getheader("Content-Encoding") == "gzip"
    inflater = zlib.decompressobj(wbits=31)
    page = inflater.decompress(sent)
    assert inflater.eof and not inflater.unused_data
    assert series(page) == series(get(port)[1])
    assert 7 < len(page) / len(sent) < 14

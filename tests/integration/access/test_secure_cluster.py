"""A cluster with certificates: its pages over HTTPS, without them over SQL, and what the exporter asks for when it may not look."""

import contextlib
import re
import shutil
import signal
import subprocess

import pytest

import picture
import secure_cluster
import tls_peer
import wire
from cluster import BIN
from faultline_cli import faultline

pytestmark = pytest.mark.skipif(not secure_cluster.speaks_tls(), reason="needs nodes that take --certs-dir, and openssl")


@pytest.fixture
def secure(tmp_path):
    running = secure_cluster.SecureCluster(tmp_path, profile="24.3")
    try:
        yield running.start()
    finally:
        running.close()


def source(snapshot, name):
    return next(one for one in snapshot["sources"] if one["name"] == name)


def gauges_from(snapshot, source):
    """All three nodes reported their gauges this way."""
    return (len(snapshot["nodes"]) == 3 and snapshot["verdict"]["native"]["valid"] and snapshot["connectivity"]["valid"]
            and all(n["connectivity"]["source"] == source for n in snapshot["nodes"]))


def test_the_pages_are_read_over_https_and_a_pause_is_seen(secure):
    daemon = secure.exporter()
    snapshot = picture.state_when(
        daemon, lambda s: gauges_from(s, "/_status/vars") and all(n["process"]["ready"] for n in s["nodes"]), 60,
        "the pages of all three nodes are read, and that they are ready")
    assert snapshot["verdict"]["native"]["ranges_unavailable"] == 0
    assert all(n["process"]["state"] == "reachable" and n["process"]["reason"] == "" for n in snapshot["nodes"])
    groups = wire.call(daemon.url + "/sd").json
    assert [group["labels"]["__scheme__"] for group in groups] == ["https"] * 3
    secure.signal_all(signal.SIGSTOP)
    picture.state_when(daemon, lambda s: all(n["process"]["state"] == "unresponsive" for n in s["nodes"]), 15,
                       "the kernel of a paused node accepts, and that is no life")


def test_where_the_certificate_of_the_pages_is_not_believed_the_gauges_come_over_sql_and_a_pause_is_seen(secure, tmp_path):
    stranger = tls_peer.Certificates(tmp_path / "stranger")
    shutil.copyfile(stranger.directory / "ca.crt", secure.certs / "ca-ui.crt")
    daemon = secure.exporter()
    snapshot = picture.state_when(daemon, lambda s: gauges_from(s, "node_metrics") and all(n["process"]["state"] == "reachable" for n in s["nodes"]),
                                  60, "the gauges are known all the same")
    assert snapshot["verdict"]["native"]["ranges_unavailable"] == 0
    assert all(n["process"]["ready"] is None for n in snapshot["nodes"])
    picture.state_when(daemon, lambda s: all("certificate problem" in n["process"]["reason"] and "ca-ui.crt" in n["process"]["reason"]
                                             for n in s["nodes"]), 30, "each node says why its pages are not read")
    secure.signal_all(signal.SIGSTOP)
    picture.state_when(daemon, lambda s: all(n["process"]["state"] == "unresponsive" for n in s["nodes"]), 15,
                       "the kernel of a paused node accepts, and that is no life")


def test_roots_client_certificate_on_the_http_port_needs_its_name_and_still_the_ca(tmp_path):
    """The CockroachDB operator's chart serves that certificate."""
    def refused(daemon, *words):
        picture.state_when(daemon, lambda s: s["nodes"] and all(word in n["process"]["reason"] for n in s["nodes"] for word in words),
                           60, f"the reason has {words}")

    with contextlib.closing(secure_cluster.SecureCluster(tmp_path, nodes=1, profile="25.4")) as secure:
        secure.certificates.sign("ui", common_name="root", usage="clientAuth")
        secure.start()
        named = "--cockroach.http-cert-name=root"
        refused(secure.exporter(), "its certificate is not a server's", named)
        refused(secure.exporter("root", "--cockroach.http-cert-name=node"), "must be for node")
        picture.state_when(secure.exporter("root", named), lambda s: s["nodes"] and all(
            n["process"]["ready"] and n["connectivity"]["source"] == "/_status/vars" for n in s["nodes"]), 60, "the page is read")
        doctor = ("doctor", f"--cockroach.sql={secure.sql[0]}", f"--cockroach.certs-dir={secure.certs}", "--timeout=40s")
        assert named in faultline(*doctor, code=None)
        assert "certificate problem" not in faultline(*doctor, named, code=None)
        shutil.copyfile(tls_peer.Certificates(tmp_path / "stranger").directory / "ca.crt", secure.certs / "ca-ui.crt")
        refused(secure.exporter("root", named), "certificate problem", "ca-ui.crt")


def test_the_grant_that_the_error_names_is_the_one_that_helps(secure):
    secure.certificates.client("watcher")
    secure.as_root("CREATE USER watcher")
    daemon = secure.exporter("watcher", "--collector.cluster-log")
    granted = []
    for name in ("gossip", "placement", "cluster_log"):
        # On old versions the first GRANT is of the admin role, and the others are not needed.
        seen = picture.state_when(daemon, lambda s, name=name: source(s, name)["ok"] or "run GRANT" in source(s, name)["error"],
                                  60, f"{name} works, or names the GRANT that it needs")
        for grant in re.findall(r"run (GRANT .*)$", source(seen, name)["error"]):
            secure.as_root(grant)
            granted.append(grant)
        picture.state_when(daemon, lambda s, name=name: source(s, name)["ok"], 90, f"{name} works after {granted}")
    assert granted, "reading must need a grant"


def test_nodes_and_upgrade_settings_are_unknown_until_the_user_may_read_them(secure):
    secure.certificates.client("watcher")
    daemon = secure.exporter("watcher")
    flag = f"--exporter={daemon.url}"
    refused = picture.state_when(daemon, lambda s: source(s, "gossip")["error"] and s["cluster"]["nodes_up"], 60, "the login is refused")
    assert not refused["cluster"]["nodes_known"] and set(refused["cluster"]["upgrade"].values()) == {None}
    assert "faultline_cluster_nodes_" not in wire.call(daemon.url + "/metrics").text
    said = faultline("status", flag, code=None)
    assert "the nodes are not known" in said and not re.search(r"\d of \d nodes? up", said), said

    secure.as_root("CREATE USER watcher")
    secure.as_root("GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO watcher")
    secure.as_root("SET CLUSTER SETTING cluster.preserve_downgrade_option = '24.3'")
    held = {"active_version": "24.3", "preserve_downgrade_option": "24.3", "auto_upgrade_enabled": True}
    picture.state_when(secure.exporter("watcher"), lambda s: s["cluster"]["nodes_known"] and s["cluster"]["upgrade"] == held, 90, "they are read")


def doctor(secure, user):
    """Its exit code, and its lines."""
    done = subprocess.run([BIN / "faultline", "doctor", f"--cockroach.sql={secure.sql[0]}", f"--cockroach.certs-dir={secure.certs}",
                           f"--cockroach.user={user}"], capture_output=True, text=True, timeout=60)
    assert not done.stderr, done.stderr
    return done.returncode, done.stdout.splitlines()


def test_doctor_takes_a_new_user_from_no_login_to_no_problem(secure):
    secure.certificates.client("newcomer")
    code, lines = doctor(secure, "newcomer")
    [advice] = [line for line in lines if "the user newcomer cannot log in" in line]
    create, grant = re.search(r"run as an admin (CREATE .*?;) (GRANT .*;)", advice).groups()
    secure.as_root(create)
    names = re.fullmatch(r"GRANT SYSTEM (.*) TO newcomer;", grant).group(1).split(", ")
    for missing in names:
        secure.as_root("REVOKE SYSTEM " + ", ".join(names) + " FROM newcomer")
        secure.as_root("GRANT SYSTEM " + ", ".join(name for name in names if name != missing) + " TO newcomer")
        code, lines = doctor(secure, "newcomer")
        assert code == 1 and f"run GRANT SYSTEM {missing} TO newcomer" in "\n".join(lines), (missing, lines)
        # Without the first one nothing is known.
        unknown = "the cluster cannot be read" if missing == "VIEWCLUSTERMETADATA" else "not known without it"
        assert sum(unknown in line for line in lines) == 1, lines
    secure.as_root(grant)
    code, lines = doctor(secure, "newcomer")
    assert code == 0 and sum(line.startswith("ok") and "can be reached at" in line for line in lines) == 3, lines

"""Certificates that new connections refuse, while the nodes and their open connections work."""

import contextlib
import shutil
import time

import pytest

import picture
import secure_cluster
import tls_peer
from cluster import until
from faultline_cli import faultline
from local.processes import Process

pytestmark = pytest.mark.skipif(
    not secure_cluster.speaks_tls(), reason="needs nodes that take --certs-dir, and openssl"
)


def end_in(certs, name, seconds):
    """Signs `name`.crt again, so that it ends in so many seconds. Returns the words for its end."""
    end = time.gmtime(time.time() + seconds)
    (certs / "index").write_text("")
    (certs / "ca.cnf").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\n"
        "default_md=sha256\npolicy=any\ncopy_extensions=copy\n[any]\ncommonName=supplied\n"
    )
    request = f"x509 -x509toreq -copy_extensions copy -in {name}.crt -key {name}.key -out again.csr"
    tls_peer.run("openssl", *request.split(), cwd=certs)
    signing = (
        "ca -batch -notext -config ca.cnf -cert ca.crt -keyfile ca.key -in again.csr -out again.crt "
        f"-startdate 20200101000000Z -enddate {time.strftime('%Y%m%d%H%M%SZ', end)}"
    )
    tls_peer.run("openssl", *signing.split(), cwd=certs)
    (certs / "again.crt").replace(certs / f"{name}.crt")
    return time.strftime("expired at %F %T UTC", end)


@pytest.fixture
def secure(tmp_path):
    with contextlib.closing(secure_cluster.SecureCluster(tmp_path)) as running:
        yield running.start()


def restart_last(secure, certs):
    """Starts the last node again with the certificates in `certs`."""
    old = secure.nodes[-1]
    old.kill()
    argv = [f"--certs-dir={certs}" if "--certs-dir" in word else word for word in old.argv]
    secure.nodes[-1] = Process(old.name, argv, secure.directory / "again.log", secure.env)


def status_with(flag, words):
    return until(lambda: words in (said := faultline("status", flag)) and said, 90, words, 0.5)


def test_no_yes_while_a_node_certificate_has_expired(secure, tmp_path):
    exporter = secure.exporter()
    flag = f"--exporter={exporter.url}"
    state = picture.state_when(exporter, picture.settled, 120, "all is well")
    [last] = [f"n{n['node_id']}" for n in state["nodes"] if n["sql_address"] == secure.sql[-1]]
    certs = shutil.copytree(secure.certs, tmp_path / "short")
    expired = end_in(certs, "node", 15)
    restart_last(secure, certs)

    said = status_with(flag, f"the node certificate of {last} {expired}")
    assert "All is well" not in said and "Next action: Renew the certificate" in said, said
    # The other two nodes would keep every quorum, but this one could not rejoin.
    until(lambda: expired in faultline("can-i", "stop", last, flag, code=3), 90, "it is the reason")
    assert expired in faultline("doctor", flag, code=1)
    direct = ("doctor", f"--cockroach.sql={secure.sql[-1]}", f"--cockroach.certs-dir={certs}")
    said = until(lambda: expired in (text := faultline(*direct, code=1)) and text, 60, expired)
    assert "client.root" not in said, said

    restart_last(secure, secure.certs)
    picture.state_when(exporter, picture.settled, 120, "a valid certificate ends the problem")


def test_the_certificate_that_is_at_fault_is_named(secure, tmp_path):
    def doctor_names(certs, words, address=secure.sql[0]):
        asked = ("doctor", f"--cockroach.sql={address}", f"--cockroach.certs-dir={certs}")
        return until(lambda: words in (said := faultline(*asked, code=1)) and said, 60, words)

    certs = shutil.copytree(secure.certs, tmp_path / "client")
    said = doctor_names(certs, f"client.root.crt ({end_in(certs, 'client.root', -60)})")
    assert "node certificate" not in said, said

    certs = shutil.copytree(secure.certs, tmp_path / "ca")
    doctor_names(certs, f"the CA certificate of {secure.sql[0]} {end_in(certs, 'ca', -60)}")

    shutil.copyfile(
        tls_peer.Certificates(tmp_path / "other").directory / "ca.crt", certs / "ca.crt"
    )
    assert "Renew" not in doctor_names(certs, f"is not trusted by {certs}/ca.crt")

    by_number = secure.sql[0].replace("localhost", "127.0.0.1")
    doctor_names(secure.certs, "is not for the host 127.0.0.1", by_number)

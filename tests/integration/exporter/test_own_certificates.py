"""The exporter says when its certificates for a cluster expire. No cluster is needed."""

import pathlib

import certs
import wire
from cluster import BIN, HOST, Daemon, free_ports, until

EXPIRY = "faultline_certificate_expiry_timestamp_seconds"


def test_the_metrics_of_each_cluster_follow_its_files(tmp_path: pathlib.Path) -> None:
    folder = certs.make_all(tmp_path / "certs", ["root"])
    targets = tmp_path / "targets.yml"
    targets.write_text(
        f"targets:\n  secure: {{cockroach.sql: '{HOST}:1', cockroach.certs-dir: certs}}\n"
        f"  insecure: {{cockroach.sql: '{HOST}:1'}}\n"
    )
    [port] = free_ports(1)
    flags = [f"--web.listen-address={HOST}:{port}", f"--targets.file={targets}"]
    daemon = Daemon("exporter", tmp_path, [BIN / "faultline-exporter", *flags], port)

    def by_certificate(target: str, metric: str = EXPIRY) -> dict[str, float]:
        page = wire.call(f"{daemon.url}/probe?target={target}").text
        families = [one for one in wire.text_string_to_metric_families(page) if one.name == metric]
        return {one.labels["certificate"]: one.value for each in families for one in each.samples}

    def in_files() -> dict[str, float]:
        files = {"ca": "ca.crt", "client": "client.root.crt"}
        return {name: certs.expiry_of(folder / file) for name, file in files.items()}

    try:
        daemon.start()
        assert by_certificate("secure") == in_files()
        assert by_certificate("insecure") == {}
        certs.make_certificate(folder, "client.root", "root", days=90)
        until(lambda: by_certificate("secure") == in_files(), 20, "the new certificate counts")
        lifetimes = by_certificate("secure", "faultline_certificate_lifetime_seconds")
        assert lifetimes == {"ca": 2 * 86400, "client": 90 * 86400}
    finally:
        daemon.kill()

"""The programs in the Debian packages are hardened. The archive and the images have the same."""

import re
import subprocess

from cluster import BUILD, ROOT
from test_linked_licences import SHIPPED

# Each protection, and how readelf shows it.
PROTECTIONS = {
    "position independence": r"FLAGS_1.*\bPIE\b",
    "stack protector": r"\b__stack_chk_fail\b",
    "_FORTIFY_SOURCE": r"\b__\w+_chk@",
    "RELRO": r"GNU_RELRO",
    "immediate binding": r"BIND_NOW",
    "a stack that is not executable": r"GNU_STACK.* RW +0",
}


def lacking(program):
    command = ["readelf", "--wide", "--program-headers", "--dynamic", "--dyn-syms", program]
    shown = subprocess.check_output(command, text=True)
    return [name for name, sign in PROTECTIONS.items() if not re.search(sign, shown)]


def test_every_program_in_the_packages_has_every_protection(tmp_path):
    subprocess.run([ROOT / "tools/bundling/packages", BUILD, tmp_path], check=True)
    for package in tmp_path.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, tmp_path / "root"], check=True)
    files = [path for path in (tmp_path / "root").rglob("*") if path.is_file()]
    binaries = [path for path in files if path.read_bytes().startswith(b"\x7fELF")]
    programs = [path for path in binaries if path.parent.name != "gcc"]  # We do not compile those.
    assert {path.name: lacking(path) for path in programs} == {name: [] for name in SHIPPED}


def test_a_program_without_them_is_noticed(tmp_path):
    flags = ["-no-pie", "-fno-stack-protector", "-Wl,-z,norelro,-z,lazy,-z,execstack"]
    command = ["c++", *flags, "-xc++", "-", "-o", tmp_path / "plain"]
    subprocess.run(command, input=b"int main() {}", check=True)
    assert lacking(tmp_path / "plain") == list(PROTECTIONS)


def test_the_units_let_the_daemons_ask_whose_socket_a_caller_has():
    for daemon in ("exporter", "chaosd"):
        unit = (ROOT / f"packaging/systemd/faultline-{daemon}.service").read_text()
        families = re.findall(r"^RestrictAddressFamilies=(.*)", unit, re.MULTILINE)
        assert "AF_NETLINK" in " ".join(families).split(), daemon

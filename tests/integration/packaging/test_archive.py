"""The archive of tools/bundle archive, on machines that have nothing of what it was built with."""

import os
import re
import shutil
import subprocess
import tarfile

import pytest

from cluster import BUILD, ROOT, until
from licence_checks import COMPILED_IN, IN_THE_PAGE, check_licences, dpkg
from manual_pages import tracked
from other_machine import USER, OtherMachine, needs_root, open_the_demo, tool, try_the_demo
from tls_peer import Certificates

PLACE = "my programs/faultline: new"

pytestmark = pytest.mark.skipif(
    os.uname().machine != "x86_64", reason="this kernel is not for x86-64, which the archive is"
)


@pytest.fixture(scope="module")
def archive(tmp_path_factory):
    return tool("bundle", "archive", BUILD, tmp_path_factory.mktemp("archive"), "--quick")


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    """As a release has it, which takes downloads."""
    return tool("bundle", "archive", BUILD, tmp_path_factory.mktemp("released"))


def unpack(archive, root):
    """`faultline` is a link to it."""
    (root / PLACE).mkdir(parents=True)
    subprocess.run(["tar", "-xf", archive, "-C", root / PLACE, "--strip-components=1"], check=True)
    (root / "faultline").symlink_to(f"{PLACE}/bin/faultline")
    for folder in (root, (root / PLACE).parent, root / PLACE):
        folder.chmod(0o755)
    return root


@pytest.fixture(scope="module")
def alone(archive, tmp_path_factory):
    """A root with nothing else: no C library, no /etc, not even busybox."""
    return unpack(archive, tmp_path_factory.mktemp("alone"))


@needs_root
def test_the_demo_and_its_page_need_nothing_else(alone, tmp_path):
    with OtherMachine(alone, tmp_path) as machine:
        open_the_demo(machine, "/faultline")


@needs_root
@pytest.mark.installation
def test_a_scenario_and_its_report_need_nothing_else(released, tmp_path):
    with OtherMachine(unpack(released, tmp_path / "root"), tmp_path) as machine:
        done = try_the_demo(machine, "/faultline")
    assert done.returncode == 0, done.stdout


@needs_root
def test_tls_uses_the_names_and_the_cas_of_another_distribution(archive, tmp_path):
    root = unpack(archive, tmp_path / "root")
    Certificates(root / "certs", host="database").client("root")
    (root / "etc/pki/tls/certs").mkdir(parents=True)
    shutil.copy(root / "certs/ca.crt", root / "etc/pki/tls/certs/ca-bundle.crt")
    (root / "etc/hosts").write_text("127.0.0.1 database\n")
    (root / "etc/nsswitch.conf").write_text(
        "passwd: compat sss\nhosts: resolve [!UNAVAIL=return] files myhostname\n"
    )
    subprocess.run(["chown", "-R", str(USER), root / "certs", root / "etc"], check=True)
    node, exporter = f"/{PLACE}/bin/crdbsim", f"/{PLACE}/bin/faultline-exporter"
    with OtherMachine(root, tmp_path) as machine:
        where = ["--listen-addr=database:26257", "--http-addr=database:8080"]
        flags = ["--certs-dir=/certs", "--store=/tmp/store", "--join=database:26257"]
        machine.start("node", node, "start", *where, *flags)
        init = [node, "init", "--certs-dir=/certs", "--host=database:26257"]
        until(lambda: "initialized" in str(machine.run(*init)), 60, "the cluster is initialised")
        machine.start(
            "exporter",
            exporter,
            "--cockroach.sql=postgresql://root@database:26257?sslmode=verify-full"
            "&sslrootcert=system&sslcert=/certs/client.root.crt&sslkey=/certs/client.root.key",
        )
        live = 'faultline_node_liveness{node_id="1",state="live"} 1'
        until(lambda: live in machine.get(8095, "/metrics"), 60, "the exporter shows the node")


def test_a_program_keeps_its_name_arguments_and_environment(alone, tmp_path):
    shutil.copytree(alone / PLACE / "lib", tmp_path / "lib", copy_function=os.link)
    shutil.copy("/bin/bash", tmp_path / "lib/faultline/shell")
    shell = tmp_path / "bin/shell"
    shell.parent.mkdir()
    shutil.copy(alone / PLACE / "bin/faultline", shell)
    script = "readlink /proc/$$/exe; cat /proc/$$/{comm,cmdline}; env | grep -c LD_; exit 7"
    argv = [str(shell), "-c", script, "", "a b"]
    done = subprocess.run(argv, capture_output=True, text=True, env={})
    assert done.stdout == f"{shell}\nshell\n" + "\0".join(argv) + "\0" + "0\n"
    assert done.returncode == 7


def test_a_program_that_was_copied_out_says_what_to_do(alone, tmp_path):
    copy = shutil.copy(alone / PLACE / "bin/faultline", tmp_path)
    done = subprocess.run([copy, "--version"], capture_output=True, text=True)
    assert done.returncode == 127
    assert done.stderr.endswith("link to this program instead of copying it\n")


def test_it_is_one_folder_with_the_licence_of_each_library(archive, alone):
    name = f"faultline-{tool('version')}-linux-amd64"
    assert os.path.basename(archive) == f"{name}.tar.gz"
    with tarfile.open(archive) as packed:
        assert {member.split("/")[0] for member in packed.getnames()} == {name}
    check_licences(alone / PLACE, ".", [*COMPILED_IN, *IN_THE_PAGE, "caddy"])


def test_every_library_whose_headers_we_include_has_its_licence(alone):
    ours = "".join(
        file.read_text() for file in tracked("*.[ch]pp", ":!tests", ":!bench", ":!cmake")
    )
    included = set(re.findall(r"^#include <(.+)>", ours, re.M))
    headers = [path for name in included if os.path.isfile(path := f"/usr/include/{name}")]
    packages = re.findall(r"^\S+(?=: )", dpkg("-S", *headers), re.M)
    sources = set(dpkg("-Wf", "${source:Package} ", *packages).split())
    assert "cli11" in sources
    sources.discard("linux")  # Its licence does not extend to programs that make system calls.
    assert sources <= {file.stem for file in (alone / PLACE).glob("share/faultline/licences/*")}


@pytest.mark.installation
@pytest.mark.skipif(not shutil.which("micromamba"), reason="micromamba is not installed")
def test_a_release_has_a_current_caddy_and_the_licence_of_each_module(released, tmp_path):
    prefix = unpack(released, tmp_path) / PLACE
    built = subprocess.check_output([prefix / "libexec/faultline/caddy", "build-info"], text=True)
    modules = dict(re.findall(r"^dep\t(\S+)\t(\S+)", built, re.M))
    assert modules.pop("github.com/caddyserver/caddy/v2").startswith("v2.11.")
    check_licences(
        prefix, ".", ["caddy", "go", *("go-" + one.replace("/", "-") for one in modules)]
    )
    under_the_mpl = "go github.com/go-sql-driver/mysql@"
    assert under_the_mpl in (prefix / "share/faultline/licences/SOURCES").read_text()


@needs_root
@pytest.mark.installation
def test_the_archive_in_a_bare_debian_13(released, tmp_path):
    files = subprocess.check_output([ROOT / "tools/engine/debian_13", "bare"])
    subprocess.run(["tar", "-x", "--one-top-level=root"], cwd=tmp_path, input=files, check=True)
    with OtherMachine(unpack(released, tmp_path / "root"), tmp_path) as machine:
        done = try_the_demo(machine, "/faultline")
    assert done.returncode == 0, done.stdout

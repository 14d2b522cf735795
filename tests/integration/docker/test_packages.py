"""The Debian packages on a clean Debian 12: installed, started as their units say, removed and purged."""

import re
import subprocess

import pytest

from support.cluster import ROOT, until
from support.licence_checks import COMPILED_IN, IN_THE_PAGE, check_copyright_file

NAME = "faultline-test-packages"
SERVICES = ("faultline-chaosd", "faultline-exporter", "faultline-page")


class Machine:
    """A container that stands for a Debian machine."""

    def __init__(self, name=NAME):
        self.name = name

    def run(self, script, user="root", background=False):
        flags = ["-d"] if background else []
        done = subprocess.run(["docker", "exec", *flags, "-u", user, "-e", "DEBIAN_FRONTEND=noninteractive", self.name, "bash", "-c", script],
                              capture_output=True, text=True, timeout=300)
        assert done.returncode == 0, f"{script}\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}"
        return done.stdout

    def start(self, service):
        """Does what systemd does for the unit, but for the sandbox."""
        unit = (ROOT / f"packaging/systemd/{service}.service").read_text()
        lines = [line.partition("=") for line in unit.splitlines() if "=" in line and not line.startswith("#")]
        settings = " ".join(value for key, _, value in lines if key == "Environment")
        [command] = [value for key, _, value in lines if key == "ExecStart"]
        files = "".join(f"[ ! -e {value[1:]} ] || . {value[1:]}; " for key, _, value in lines if key == "EnvironmentFile")
        self.run(f"install -d -o {service} /var/lib/{service}")
        as_user = f"setpriv --reuid={service} --regid={service} --clear-groups"
        self.run(f"echo $$ >/tmp/{service}.pid; set -a; {settings}; {files} exec {as_user} {command} 2>/tmp/{service}.log", background=True)

    def get(self, port, path, method="GET", user="root", token=""):
        """Without curl, which a minimal Debian does not have."""
        login = f"Authorization: Bearer {token}\\r\\n" if token else ""
        request = f"{method} {path} HTTP/1.0\\r\\nHost: localhost:{port}\\r\\n{login}\\r\\n"
        return self.run(f"exec 3<>/dev/tcp/127.0.0.1/{port} && printf '{request}' >&3 && cat <&3 || true", user=user)

    def traces(self):
        """Files with our name, and accounts."""
        files = self.run("find / -xdev -path /proc -prune -o -path /var/lib/dpkg -prune -o -path /packages -prune -o "
                         "-path /tmp -prune -o -name '*faultline*' -print")
        accounts = self.run("getent passwd; getent group")
        return sorted(files.split()), sorted({line.split(":")[0] for line in accounts.split("\n") if re.match("faultline|docker", line)})


@pytest.fixture(scope="module")
def machine(engine, packages):
    subprocess.run(["docker", "rm", "-f", NAME], capture_output=True)
    subprocess.run(["docker", "run", "-d", "--init", "--name", NAME, "debian:bookworm-slim", "sleep", "900"], check=True, capture_output=True)
    try:
        subprocess.run(["docker", "cp", packages, f"{NAME}:/packages"], check=True, capture_output=True)
        yield Machine()
    finally:
        subprocess.run(["docker", "rm", "-f", NAME], check=True, capture_output=True)


def check_who_can_change_something(machine):
    heal, release = "/api/chaos/v1/heal", "/api/v1/reservations/r-1"
    for port, path, method, status in ((8088, heal, "POST", 403), (8096, heal, "POST", 401),
                                       (8088, release, "DELETE", 401), (8095, release, "DELETE", 401)):
        assert f" {status} " in machine.get(port, path, method, user="nobody").splitlines()[0]
    assert machine.run("find /etc/faultline /etc/default/faultline-* -type f -readable", user="nobody") == ""
    assert " 202 " in machine.get(8088, heal, "POST", token=machine.run("cat /etc/faultline/chaosd/operator").strip())
    machine.run("useradd -G faultline-operators alice")
    for user, is_refused in (("root", False), ("alice", False), ("nobody", True)):
        for command in ("heal", "can-i stop n1 --reserve=1m --timeout=3s"):
            assert ("token" in machine.run(f"faultline {command} 2>&1 || true", user=user)) == is_refused, (user, command)

    tokens = machine.run("cat /etc/faultline/*/*")
    machine.run("chmod 644 /etc/default/faultline-*; dpkg -i /packages/faultline-*.deb")
    assert machine.run("cat /etc/faultline/*/*") == tokens, "an upgrade keeps them"
    assert machine.run("stat -c %a /etc/default/faultline-*").split() == ["600"] * 3


def test_packages_are_installed_started_removed_and_purged(machine):
    machine.run("apt-get update -qq && cd /packages && apt-get install -y -qq --no-install-recommends ./faultline-*.deb")
    version = subprocess.run([ROOT / "tools/version"], capture_output=True, text=True, check=True).stdout.strip()
    for program in ("faultline", "faultline-exporter", "faultline-chaosd"):
        assert machine.run(f"{program} --version").strip() == f"{program} {version}"
    assert "lose-one-node.yaml" in machine.run("ls /usr/share/faultline/scenarios")
    machine.run("test -s /usr/share/faultline/page/index.html")
    machine.run("test -s /usr/share/faultline/prometheus/faultline.rules.yml -a -s /usr/share/faultline/grafana/faultline.json")
    for package in ("faultline", "faultline-simulator", *SERVICES):
        included = IN_THE_PAGE if package == "faultline-page" else COMPILED_IN
        check_copyright_file(machine.run(f"cat /usr/share/doc/{package}/copyright"), included)

    # One line is edited.
    machine.run("sed -i 's/^#FAULTLINE_COCKROACH_SQL=.*/FAULTLINE_COCKROACH_SQL=127.0.0.1:26257/' /etc/default/faultline-exporter")
    machine.run("exec crdbsim start --insecure --store=/tmp/data --listen-addr=127.0.0.1:26257 --http-addr=127.0.0.1:8080 "
                "--join=127.0.0.1:26257 >/tmp/crdbsim.log 2>&1", background=True)
    machine.run("for i in {1..50}; do crdbsim init --insecure --host=127.0.0.1:26257 && exit; sleep 0.1; done; exit 1")
    machine.start("faultline-exporter")
    until(lambda: 'faultline_node_liveness{node_id="1",state="live"} 1' in machine.get(8095, "/metrics"), 30, "the exporter shows the node")
    machine.start("faultline-chaosd")
    until(lambda: " 200 " in machine.get(8096, "/-/healthy"), 20, "chaosd answers")
    # The daemons know of each other without a setting.
    until(lambda: 'faultline_scrape_collector_success{collector="containers"}' in machine.get(8095, "/metrics"), 30, "the exporter asks chaosd")
    assert "FAULTLINE_EXPORTER_ADDRESS=127.0.0.1:8095" in machine.run("cat /proc/$(cat /tmp/faultline-chaosd.pid)/environ", user="faultline-chaosd")
    machine.start("faultline-page")
    until(lambda: "<title>" in machine.get(8088, "/"), 20, "Caddy serves the page")
    assert "**Meaning.**" in machine.get(8088, "/runbooks/FaultlineNodeDown.md"), "the page that alerts link to"
    assert " 200 " in machine.get(8088, "/api/v1/state")
    assert " 200 " in machine.get(8088, "/api/chaos/v1/faults")
    check_who_can_change_something(machine)
    machine.run("/usr/lib/faultline-chaosd/helper_image")  # Nothing to do without Docker, which is no error.

    machine.run("kill $(cat /tmp/*.pid)")
    machine.run("apt-get remove -y -qq 'faultline*'")
    files, accounts = machine.traces()
    kept = [f"{folder}/{name}" for folder in ("/etc/default", "/var/lib") for name in SERVICES]
    assert files == sorted(["/etc/faultline", *kept])
    assert accounts == sorted(["docker", "faultline-operators", *SERVICES])
    machine.run("apt-get purge -y -qq 'faultline*'")
    assert machine.traces() == ([], [])

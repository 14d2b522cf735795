"""The commands of the README and the tutorial, as a reader types them, on simulated nodes.

Only the ports and the program's folder differ. A command that needs Docker, an archive or
Prometheus is run by the test that OTHER_TESTS names, and make only says what it would do."""

import re
import shlex
import subprocess
import xml.etree.ElementTree

import pytest

from cluster import BIN, ROOT
from launched import Launched
from manual_pages import commands

README, TUTORIAL = ROOT / "README.md", ROOT / "docs/TUTORIAL.md"
CONTAINERS = "tests/integration/docker/test_up_containers.py"
REBUILDING = "tests/integration/docker/test_compose_rebuilding.py"
DRILL = "tests/integration/alerts/test_alert_drill.py"
OTHER_TESTS = {
    "faultline demo --nodes 3 --alert-rules my.rules.yml": DRILL,
    "faultline run alert-drill --report report.html": DRILL,
    "docker compose -f compose/tutorial.yml up -d": CONTAINERS,
    "docker compose -f compose/tutorial.yml down -v": CONTAINERS,
    "docker compose -f compose/docker-compose.yml --profile six up -d": REBUILDING,
    "faultline up --containers 'roach*'": CONTAINERS,
    "tar -xzf faultline-*-linux-amd64.tar.gz": "tests/integration/packaging/test_archive.py",
}
# The exit code and the words that the page promises, where that is more than exit code 0.
PROMISED = {
    "faultline can-i stop n3": (0, "Yes"),
    "faultline can-i stop n2 n3": (1, "No"),
    "faultline scenarios": (0, "isolate-one-node"),
    "faultline plan kill n3 --for 2m": (0, "Nothing speaks against it"),
}
# How soon clients are back and the cluster has healed depends on the machine.
BY_SPEED = {"clients_back_within_s", "healed_within_s"}


def assert_worded_as_in_the_tutorial(report, passed):
    """Figures and nodes differ between runs, and a starved machine may not see a pass."""

    def wording(text):
        text = re.sub(r"(Noticed|back|Caught up|Trusted again): [^;\n]*", r"\1:", text)
        # If the node held none of the probe's leases, the other nodes' clients notice nothing.
        text = re.sub(r"(are back at|never fell below) (80 % of their rate).*", r"\2", text)
        return " ".join(text.replace("Nodes back", "Node back").split())

    sample = TUTORIAL.read_text().split("```text\n")[1].split("```")[0]
    titles = re.findall(r"^  met +(.*?\):)", sample, re.M)
    assert titles
    for line in sample.replace("…", "").splitlines() if passed else titles:
        assert wording(line) in wording(report)


class Reader:
    """Has a terminal for `faultline demo` or `up`, and one for the other commands."""

    def __init__(self, folder):
        self.folder, self.started = folder, []

    @property
    def demo(self):
        return self.started[0]

    def type(self, line):
        if line in OTHER_TESTS:
            assert (ROOT / OTHER_TESTS[line]).exists()
            return
        match shlex.split(line):
            case ["make", *words]:
                subprocess.run(["make", "--dry-run", *words], cwd=ROOT, check=True, timeout=60)
            case ["faultline" | "faultline-*-linux-amd64/bin/faultline", "demo", "--nodes", count]:
                self.start_demo(int(count))
            case ["faultline", "up", *flags]:
                self.watch_the_demo(flags)
            case ["faultline", "run", *words]:
                self.run_scenario(line, dict(zip(words[1::2], words[2::2], strict=True)))
            case ["faultline", "proxy", *_]:
                (self.folder / "examples").symlink_to(ROOT / "examples")
                line = line.replace(":26257", f":{self.demo.ports['sql-port']}")
                self.ask(line, 1, "payments were made twice")
                self.ask(line.replace("blind", "careful"), 0, "Passed")
            case _:
                self.ask(line, *PROMISED.get(line, (0, "")))

    def start_demo(self, nodes):
        self.started.append(Launched(self.folder / "demo", "demo", nodes=nodes))
        self.demo.start().await_line("All is well: any one node can fail")
        self.ask("faultline status", 0, "All is well")

    def watch_the_demo(self, flags):
        flags = [flag.replace(":26257", f":{self.demo.ports['sql-port']}") for flag in flags]
        assert any(f"localhost:{self.demo.ports['sql-port']}" in flag for flag in flags), flags
        up = Launched(self.folder / "up", "up", *flags, HOME=self.folder)
        self.started.append(up)
        up.start().await_line("It sees 6 nodes")
        assert up.stop() == 0

    def shell(self, line):
        """Once: a command that comes early has to wait by itself."""
        done = subprocess.run(
            self.demo.with_variables("sh", "-c", f'PATH={shlex.quote(str(BIN))}:"$PATH"; {line}'),
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=1200,
        )
        print(f"$ {line}\n{done.stdout}exit code {done.returncode}")
        return done

    def ask(self, line, code, words):
        done = self.shell(line)
        assert done.returncode == code and words in done.stdout

    def run_scenario(self, line, files):
        done = self.shell(line)
        suite = xml.etree.ElementTree.parse(self.folder / files["--junit"]).find("testsuite")
        result = suite.find("properties/property[@name='result']").get("value")
        assert (result, done.returncode) in {("passed", 0), ("failed", 1), ("cannot_tell", 3)}
        cases = {case.get("name"): {part.tag for part in case} for case in suite.iter("testcase")}
        assert {name for name, problems in cases.items() if "failure" in problems} <= BY_SPEED
        assert " is active" in done.stdout and "ranges_without_quorum" in cases
        assert cases["writes_lost"] == set()
        assert suite.get("name") in (self.folder / files["--report"]).read_text()
        if line in commands(TUTORIAL):
            assert_worded_as_in_the_tutorial(done.stdout, result == "passed")


@pytest.fixture
def reader(tmp_path):
    reader = Reader(tmp_path)
    yield reader
    for launched in reversed(reader.started):
        launched.close()


@pytest.mark.parametrize("page", [README, TUTORIAL], ids=["readme", "tutorial"])
def test_its_commands_work(page, reader):
    lines = commands(page)
    assert any(re.match("faultline run ", line) for line in lines)
    for line in lines:
        reader.type(line)
    assert reader.demo.stop() == 0

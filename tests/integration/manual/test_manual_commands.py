"""The manual's examples, as a reader types them, on simulated nodes.

Each must print what its page shows, and FAULTLINE_REWRITE=1 updates the page if it does not. Only
the ports, the nodes and the program's folder differ. A command that needs more than the demo is run
by the test that OTHER_TESTS names, and make only says what it would do."""

import os
import pathlib
import re
import shlex
import subprocess
import xml.etree.ElementTree

import pytest

from cluster import BIN, ROOT, until
from launched import Launched
from local.processes import Process
from manual_pages import assert_printed_as_shown, examples, indexed_pages

# A reader types all commands of these pages. Of the others, those with output are examples.
FOLLOWED = {ROOT / "README.md", ROOT / "docs/TUTORIAL.md"}
PAGES = sorted(page for page in FOLLOWED | indexed_pages() if examples(page, ["console"]))
CONTAINERS = "tests/integration/docker/test_up_containers.py"
DRILL = "tests/integration/alerts/test_alert_drill.py"
MACHINES = "tests/integration/docker/test_machines.py"
OTHER_TESTS = {
    "faultline up --url \"$URL\" --ssh 'ops@{host}' --unit cockroach": MACHINES,
    "faultline up --url \"$URL\" --ssh 'ops@{host}' --unit securecockroachdb": MACHINES,
    "faultline demo --nodes 3 --alert-rules my.rules.yml": DRILL,
    "faultline run alert-drill": DRILL,
    "docker compose -f compose/tutorial.yml up -d": CONTAINERS,
    "docker compose -f compose/tutorial.yml down -v": CONTAINERS,
    "faultline up --containers 'roach*'": CONTAINERS,
    "tar -xzf faultline-*-linux-amd64.tar.gz": "tests/integration/packaging/test_archive.py",
    'helm install faultline "$CHART" --namespace crdb': "tests/kubernetes/test_helm_values.py",
}
# The exit code and the words that the page promises, where that is more than exit code 0.
PROMISED = {
    "faultline can-i stop n3": (0, "Yes"),
    "faultline scenarios": (0, "isolate-one-node"),
    "faultline plan kill n3 --for 2m": (0, "This can be injected without confirmation"),
}
PORTS = {"port": 8088, "exporter-port": 8095, "sql-port": 26257}
# How soon clients are back and the cluster has healed depends on the machine.
BY_SPEED = {"clients_back_within_s", "healed_within_s"}


class Reader:
    """Follows a page, with a terminal for `faultline demo` or `up`, and one for other commands."""

    def __init__(self, folder, page):
        self.folder, self.page, self.running = folder, page, None
        (folder / "examples").symlink_to(ROOT / "examples")
        (folder / "faultline-VERSION-linux-amd64").symlink_to(BIN.parent)

    @property
    def demo(self):
        """Starts the demo when the first command needs it."""
        if not self.running:
            path = f"{BIN}:{os.environ['PATH']}"
            self.running = Launched(self.folder / "demo", "demo", nodes=6, PATH=path)
            self.running.start().await_line("All is well: any one node can fail")
        return self.running

    def stop_demo(self):
        assert not self.running or self.running.stop() == 0
        self.running = None

    def type(self, line, shown):
        if line in OTHER_TESTS:
            assert (ROOT / OTHER_TESTS[line]).exists()
            if line.startswith("docker compose"):  # A new demo stands in for the new cluster.
                self.stop_demo()
            return
        match shlex.split(line):
            case ["make", *words]:
                subprocess.run(["make", "--dry-run", *words], cwd=ROOT, check=True, timeout=60)
            case ["faultline", "demo", "--nodes", "6"]:
                self.compare(shown, self.demo.said())
            case ["faultline", "can-i", "stop", "n2", "n3"]:
                # The demo names two nodes that share tables.
                [line] = re.findall(r"faultline can-i stop n\d n\d", self.demo.said())
                self.ask(line, 1, "No", shown)
            case ["faultline", "up", *_]:
                self.watch_the_demo(shlex.split(self.with_ports(line))[2:], shown)
            case ["faultline", "run", _, *words] if "--junit" in words:
                self.run_scenario(line, shown, dict(zip(words[::2], words[1::2], strict=True)))
            case ["faultline", "proxy", *_] if "blind.py" in line:
                self.ask(line, 1, "payments were made twice", shown)
            case ["faultline", "rolling-restart", *_]:
                self.ask(line.replace(" -- ", " --canary=5s -- "), 0, "", shown)
            case ["curl", *_, url] if "/node/stop" in url and "Origin" not in line:
                self.ask(line, 0, "", shown)
                self.await_verdict("degraded")
            case ["node", *_]:
                self.read_the_stream(line, shown)
            case _:
                self.ask(line, *PROMISED.get(line, (0, "")), shown)

    def with_ports(self, line):
        for flag, usual in PORTS.items():
            line = line.replace(f":{usual}", f":{self.demo.ports[flag]}")
        return line

    def compare(self, shown, printed, launched=None):
        for flag, port in (launched or self.demo).ports.items():
            printed = printed.replace(f":{port}", f":{PORTS.get(flag, port)}")
        if shown:
            assert_printed_as_shown(shown, printed, self.page)

    def await_verdict(self, state):
        until(lambda: self.demo.state()["verdict"]["state"] == state, 600, f"it is {state}")

    def watch_the_demo(self, flags, shown):
        up = Launched(self.folder / "up", "up", *flags, HOME=self.folder)
        try:
            self.compare(shown, up.start().await_line("It sees 6 nodes").said(), up)
            assert up.stop() == 0
        finally:
            up.close()

    def read_the_stream(self, line, shown):
        """The command runs until Ctrl-C, which the reader presses when the cluster has healed."""
        argv = self.demo.with_variables(*shlex.split(self.with_ports(line)))
        client = Process("client", argv, self.folder / "stream")
        try:
            self.ask("faultline can-i stop n1 --wait 10m", 0, "Yes")
            self.await_verdict("available")
            last = self.demo.state()["verdict"]["sentence"]
            until(lambda: last in client.log.read_text(), 120, "the client has printed it")
        finally:
            client.stop()
        self.compare(shown, client.log.read_text())

    def shell(self, line):
        """Once: a command that comes early has to wait by itself."""
        done = subprocess.run(
            self.demo.with_variables("sh", "-c", self.with_ports(line)),
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=1200,
        )
        print(f"$ {line}\n{done.stdout}exit code {done.returncode}")
        return done

    def ask(self, line, code, words, shown=""):
        done = self.shell(line)
        assert done.returncode == code and words in done.stdout
        self.compare(shown, done.stdout)

    def run_scenario(self, line, shown, files):
        done = self.shell(line)
        suite = xml.etree.ElementTree.parse(self.folder / files["--junit"]).find("testsuite")
        result = suite.find("properties/property[@name='result']").get("value")
        assert (result, done.returncode) in {("passed", 0), ("failed", 1), ("cannot_tell", 3)}
        cases = {case.get("name"): {part.tag for part in case} for case in suite.iter("testcase")}
        assert {name for name, problems in cases.items() if "failure" in problems} <= BY_SPEED
        assert " is active" in done.stdout and "ranges_without_quorum" in cases
        assert cases["writes_lost"] == set()
        assert suite.get("name") in (self.folder / files["--report"]).read_text()
        if result == "passed":
            self.compare(shown, done.stdout)
            return
        # A starved machine may not see a pass, and then prints only the same expectations.
        titles = re.findall(r"^  met +(.*?)(?:…|\):)", shown, re.M)
        assert titles and [title for title in titles if title not in done.stdout] == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_its_examples_print_what_it_shows(page: pathlib.Path, tmp_path: pathlib.Path) -> None:
    reader = Reader(tmp_path, page)
    try:
        for line, shown in examples(page) if page in FOLLOWED else examples(page, ["console"]):
            reader.type(line, shown)
        reader.stop_demo()
    finally:
        if reader.running:
            reader.running.close()


@pytest.mark.parametrize(
    ("printed", "sample"),
    [
        ("Yes: 5 replicas.\nMore.\nDone.", "Yes: 3 replicas.\n…\nDone.\n"),
        ("Yes: 5 copies.\nMore.\nDone.", "Yes: 5 copies.\n…\nDone.\n"),
        ("First.\nYes: 5 replicas.\nDone.", "…\nYes: 3 replicas.\n…\nDone.\n"),
        ("Yes: 5 replicas.\nDone.\nLast.", "Yes: 3 replicas.\n…\nDone.\n…\n"),
    ],
)
def test_a_rewrite_changes_only_what_is_no_longer_true(tmp_path, monkeypatch, printed, sample):
    monkeypatch.setenv("FAULTLINE_REWRITE", "1")
    page, shown = tmp_path / "page.md", "Yes: 3 replicas.\n…\nDone.\n"
    text = "Ours.\n```console\n$ ask \\\n  now\n{}$ other\n…\n```\n"
    page.write_text(text.format(shown))
    assert_printed_as_shown(shown, printed, page)
    assert page.read_text() == text.format(sample)


@pytest.mark.parametrize(
    ("shown", "printed"),
    [
        ("No: 7 ranges on n2.\n  …\n", "No: 12 ranges\non n5.\n  r4\n"),
        ("Down for 2 min 1 s to 2 min 5 s.", "Down for 21 to 25 s."),
        ("Down for 2 min to 2 min 5 s.", "Down for up to 2.5 s."),
        ("Tables: bank.a, bank.b and bank.c …", "Tables: bank.d"),
        ("Lost: bank.a.", "Lost: bank.b, including system ranges that every table needs."),
        ("Fault f-6b4164e9f9b1-1.", "Fault f-a0c1d2e3f4a5-12."),
    ],
)
def test_figures_and_names_may_differ_from_a_sample(shown, printed):
    assert_printed_as_shown(shown, printed)


@pytest.mark.parametrize(
    "printed", ["Yes: 3 copies.\nDone.", "Done.\nYes: 3 replicas.", "Yes: 3 replicas.\nDone. More."]
)
def test_other_words_fail_with_the_difference(printed):
    with pytest.raises(AssertionError, match=r"(?m)^\+ "):
        assert_printed_as_shown("Yes: 3 replicas.\n…\nDone.", printed)

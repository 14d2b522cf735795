"""Every command works on one cluster, and sends a secret only to the address that it came with.

The commands and their arguments are taken from the examples in the help, so a new one is tested."""

import contextlib
import functools
import itertools
import json
import re
import shlex
import socket
import threading

import psycopg2
import pytest

import wire
from cluster import HOST, OPERATOR, Stand, until
from faultline_cli import faultline
from launched import Launched
from local.parts import secret_file
from watched import Watched

# These start a cluster's daemons, take their URL from the application, or only read files.
WITHOUT_CLUSTER = {
    *("demo", "up", "proxy", "helper-image", "completion", "manual", "help", "version"),
    *("compare", "scenarios show"),
}
SOURCES = {
    "exporter": ("flag", "variable", "file"),
    "chaosd": ("flag", "variable", "file"),
    "url": ("flag", "variable"),
}
SECRET = "sesame-0123456789"


@functools.cache
def commands(*group):
    """Returns the first example without a URL and the help, for each command that needs a cluster."""
    text = faultline(*group, "--help")
    below = re.findall(r"^  ([a-z][a-z-]+)  ", text.split("Options:")[0], re.M)
    found = [one for name in below for one in commands(*group, name)]
    examples = re.findall(r"^  faultline (.*)$", text, re.M)
    if not group or " ".join(group) in WITHOUT_CLUSTER or group == ("can-i",):
        return found
    return [*found, (shlex.split(next(one for one in examples if "$URL" not in one)), text)]


class Setup:
    """Collects flags, variables and a settings file."""

    def __init__(self, folder):
        self.folder, self.flags, self.file = folder, [], {}
        self.variables = {"XDG_CONFIG_HOME": folder, "TMPDIR": folder}

    def give(self, source, name, value):
        if source == "flag":
            self.flags.append(f"--{name}={value}")
        elif source == "file":
            self.file[name] = str(value)
        else:
            ours = "FAULTLINE_" + re.sub("[.-]", "_", name).upper()
            self.variables["COCKROACH_URL" if name == "url" else ours] = value
        return self

    def run(self, *words, code):
        (self.folder / "faultline.yaml").write_text(json.dumps(self.file))
        ours = list(itertools.takewhile(lambda word: word != "--", words))
        with contextlib.chdir(self.folder):
            return faultline(*ours, *self.flags, *words[len(ours) :], code=code, **self.variables)


def address(stand, name):
    if name == "url":
        return f"postgresql://root@{stand.cluster.node(1).address}?sslmode=disable"
    return getattr(stand, name).url


def cluster_id(stand):
    return wire.state(stand.exporter)["cluster"]["cluster_id"]


@pytest.fixture(scope="module")
def stands(tmp_path_factory):
    """Two clusters. The chaosd of the second has no exporter, and so knows only addresses."""
    with (
        Watched(tmp_path_factory.mktemp("one"), nodes=1) as one,
        Stand(tmp_path_factory.mktemp("other"), nodes=1) as other,
    ):
        until(lambda: one.api.get("capabilities").json.get("cluster_id"), 60, "chaosd has an id")
        yield one, other
        for stand in (one, other):
            assert wire.Chaos(stand.chaosd.url, OPERATOR).get("faults").json["faults"] == []


@pytest.fixture
def setup(tmp_path):
    token = secret_file(tmp_path / "token", OPERATOR)
    return lambda: Setup(tmp_path).give("flag", "token-file", token)


def assert_names_both(said, stands):
    assert "a command works on one cluster" in said and said.count("\n") == 1, said
    assert all(stand.cluster.node(1).address in said for stand in stands), said


@pytest.mark.parametrize("names", list(itertools.permutations(SOURCES, 2)), ids="-".join)
def test_no_command_works_with_two_clusters(stands, setup, names):
    pairs = list(itertools.product(*(SOURCES[name] for name in names)))
    for (words, help_text), sources in itertools.product(commands(), pairs):
        if ("url", "flag") in zip(names, sources, strict=True) and "  --url" not in help_text:
            continue
        given = setup()
        for source, name, stand in zip(sources, names, stands, strict=True):
            given.give(source, name, address(stand, name))
        if "exporter" not in names and "--no-exporter" not in help_text:
            given.give("flag", "exporter", f"http://{HOST}:1")
        assert_names_both(given.run(*words, code=2), stands)


def test_a_running_up_is_not_used_with_the_url_of_another_cluster(stands, tmp_path):
    one, other = stands
    up = Launched(tmp_path, "up", "--url=" + address(one, "url"), HOME=tmp_path)
    try:
        up.start().await_line("It sees 1 node")
        given = Setup(tmp_path).give("variable", "url", address(other, "url"))
        given.variables["TMPDIR"] = up.temporary
        for words, help_text in commands():
            if words[0] in ("fault", "plan", "heal"):
                assert "only watches" in given.run(*words, code=3)
            elif "--no-exporter" not in help_text:
                assert_names_both(given.run(*words, code=2), stands)
        said = given.run("survival", code=None)
        assert cluster_id(other) in said and "without an exporter" in said
    finally:
        up.close()


def test_a_workload_runs_only_if_its_url_is_seen_to_have_the_exporters_cluster(stands, setup):
    one, other = stands
    given = setup().give("flag", "exporter", one.exporter.url)
    given.give("flag", "chaosd", one.chaosd.url)
    check = "[/bin/sh, -c, 'echo $COCKROACH_URL > ran']"
    (given.folder / "s.yaml").write_text(
        f"title: x\nmethod: [{{wait_s: 1}}]\nchecks: [{{name: url, when: before, command: {check}}}]"
    )
    words, ran = ("run", "s.yaml", "--allow-commands"), given.folder / "ran"
    given.give("variable", "url", f"postgresql://root@{HOST}:1?sslmode=disable")
    assert "cannot tell whether COCKROACH_URL names" in given.run(*words, code=3)
    assert not ran.exists()

    shop = address(one, "url").replace("?", "/shop?")
    given.give("variable", "url", address(other, "url")).give("flag", "url", shop)
    # The run must not wait for this load to return.
    with contextlib.closing(psycopg2.connect(address(one, "url"), dbname="system")) as client:
        client.autocommit = True

        def is_load_seen():
            for _ in range(2000):
                client.cursor().execute("SELECT 1")
            return (wire.state(one.exporter)["traffic"]["rate"] or 0) > 200

        until(is_load_seen, 120, "the exporter counts the statements", every=0)
    said = given.run(*words, code=0)
    assert f"Cluster {cluster_id(one)} " in said
    assert "Passed: 1 of 1 check passed. No fault was injected." in said
    assert ran.read_text().strip() == shop


def test_the_cluster_of_a_user_without_privileges_is_known_too(stands, setup):
    one, other = stands
    with contextlib.closing(psycopg2.connect(address(other, "url"), dbname="system")) as root:
        root.autocommit = True
        root.cursor().execute("CREATE USER shop")
    given = setup().give("flag", "exporter", one.exporter.url)
    given.give("variable", "url", address(other, "url").replace("root@", "shop@"))
    assert_names_both(given.run("status", code=2), stands)


def test_heal_names_its_cluster_and_needs_no_other_connection(stands, setup):
    one, _ = stands
    given = setup().give("flag", "chaosd", one.chaosd.url)
    given.give("flag", "exporter", f"http://{HOST}:1")
    given.give("variable", "url", f"postgresql://root@{HOST}:1?sslmode=disable")
    assert given.run("heal", code=0).startswith(f"Cluster {cluster_id(one)} at ")
    assert json.loads(given.run("heal", "--output=JSON", code=0))["cluster_id"] == cluster_id(one)


class Listener:
    """Keeps all that it is sent. It asks an SQL client for its password, and refuses HTTP."""

    def __init__(self):
        self.socket, self.received = socket.create_server((HOST, 0)), b""
        self.address = f"{HOST}:{self.socket.getsockname()[1]}"
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while self.socket.fileno() >= 0:
            with contextlib.suppress(OSError), self.socket.accept()[0] as client:
                client.settimeout(5)
                request = client.recv(65536)
                if request.startswith(b"\0"):
                    client.sendall(b"R\0\0\0\x08\0\0\0\x03")
                    request += client.recv(65536)
                self.received += request
                client.sendall(b"HTTP/1.1 401 No\r\nContent-Length: 0\r\n\r\n")

    def has_secret(self):
        return SECRET.encode() in self.received or b"Authorization" in self.received


@pytest.fixture
def listener():
    made = Listener()
    yield made
    made.socket.close()


def with_secrets(folder, source, url):
    given, file = Setup(folder), secret_file(folder / "secret", SECRET)
    for daemon in ("exporter", "chaosd"):
        given.give(source, f"{daemon}-user", "alice").give(source, f"{daemon}-password-file", file)
        if url:
            given.give(source, daemon, url)
    return given.give(source, "token-file", file).give(source, "exporter-token-file", file)


@pytest.mark.parametrize(
    ("owner", "url", "winner"),
    [
        ("file", f"http://{HOST}:1", "variable"),
        ("file", f"http://{HOST}:1", "flag"),
        ("file", None, "flag"),
        ("variable", f"http://{HOST}:1", "flag"),
    ],
)
def test_no_command_sends_a_secret_to_another_address(listener, tmp_path, owner, url, winner):
    given = with_secrets(tmp_path, owner, url)
    if owner == "variable":
        given.give(owner, "exporter-password", SECRET).give(owner, "chaosd-password", SECRET)
    for daemon in ("exporter", "chaosd"):
        given.give(winner, daemon, f"http://{listener.address}")
    for words, _ in commands():
        listener.received = b""
        given.run(*words, code=None)
        assert listener.received and not listener.has_secret(), words


@pytest.mark.parametrize("owner", ["file", "variable"])
def test_a_secret_goes_to_its_own_address_whoever_names_that(listener, tmp_path, owner):
    url = f"http://{listener.address}"
    with_secrets(tmp_path, owner, url).give("flag", "chaosd", url + "/").run("heal", code=3)
    assert listener.has_secret()


@pytest.mark.parametrize("is_its_own", [True, False])
def test_the_sql_password_of_a_variable_stays_with_its_url(listener, tmp_path, is_its_own):
    url = f"postgresql://alice@{listener.address}?sslmode=disable"
    given = Setup(tmp_path).give("flag", "url", url)
    given.give("variable", "url", url if is_its_own else f"postgresql://alice@{HOST}:1")
    given.give("variable", "cockroach.password-file", secret_file(tmp_path / "secret", SECRET))
    given.run("survival", "--no-exporter", "--timeout=3s", code=3)
    assert listener.received and listener.has_secret() == is_its_own

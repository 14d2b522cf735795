"""A value may come from a pipe or in capitals, and is never empty."""

import pytest

import wire
from cluster import HOST, OPERATOR, Sleeper, chaosd, until
from faultline_cli import faultline
from launched import Launched
from pipes import pipe_with
from test_one_cluster import SECRET, Listener

NOWHERE = {"FAULTLINE_EXPORTER": f"http://{HOST}:1", "FAULTLINE_CHAOSD": f"http://{HOST}:1"}


def test_a_command_reads_the_sql_password_from_a_pipe(tmp_path):
    server = Listener()
    flags = [
        f"--url=postgresql://alice@{server.address}?sslmode=disable",
        f"--cockroach.password-file={pipe_with(tmp_path / 'pipe', SECRET)}",
    ]
    faultline("can-i", "stop", "n3", "--no-exporter", "--timeout=3s", *flags, code=3)
    assert server.has_secret()


def test_up_keeps_a_password_from_a_pipe_for_its_exporter_and_off_the_disk(tmp_path):
    server = Listener()
    flags = [
        f"--url=postgresql://alice@{server.address}?sslmode=disable",
        f"--cockroach.password-file={pipe_with(tmp_path / 'pipe', SECRET)}",
    ]
    up = Launched(tmp_path, "up", *flags, HOME=tmp_path)
    try:
        up.start()
        until(server.has_secret, 60, "the exporter logs in")
        files = [one for one in tmp_path.rglob("*") if one.is_file()]
        assert not [one for one in files if SECRET.encode() in one.read_bytes()]
    finally:
        up.close()


def test_chaosd_takes_its_tokens_from_a_pipe_and_refuses_an_empty_list_of_peers(tmp_path):
    tokens = pipe_with(tmp_path / "pipe", f"operator {OPERATOR}\n")
    flags = [f"--web.token-file={tokens}", "--log.level=INFO"]
    daemon = chaosd(tmp_path, [Sleeper(tmp_path, 1)], tokens=False, extra=flags)
    try:
        daemon.start(ready="/-/ready")
        assert wire.Chaos(daemon.url).get("targets").status == 401
        token = pipe_with(tmp_path / "token", OPERATOR)
        words = ["fault", "NET.LOSS", "sleeper-1", "--for=40s", "--set=percent=100", "--set=peers="]
        said = faultline(*words, f"--chaosd={daemon.url}", f"--token-file={token}", code=2)
        assert "peers" in said and said.count("\n") == 1
    finally:
        daemon.stop()


@pytest.mark.parametrize(
    ("words", "name"),
    [
        (["status", "--exporter=", "--watch"], "--exporter"),
        (["can-i", "stop", "n1", "--url", ""], "--url"),
        (["can-i", "stop", "n1", ""], "the list of nodes"),
        (["can-i", "stop", "n1", "--locality=,"], "--locality"),
        (["survival", "--database=", "--require=zone"], "--database"),
        (["fault", "client.reset", "--for=5s", "--role", ""], "--role"),
        (["fault", "client.reset", ",", "--for=5s"], "TARGET"),
        (["run", "lose-one-node", "--pages", " "], "--pages"),
        (["report", "--id="], "--id"),
        (["heal", ""], "ID"),
        (["up", "--containers", ""], "--containers"),
    ],
)
def test_an_empty_value_is_an_error(words, name):
    assert f"faultline: {name} is given but empty" in faultline(*words, code=2, **NOWHERE)


def test_a_choice_may_have_any_letter_case(tmp_path):
    (tmp_path / "faultline.yaml").write_text("output: JSON\n")
    assert faultline("version", XDG_CONFIG_HOME=tmp_path).startswith('{"version"')
    assert faultline("completion", "ZSH") == faultline("completion", "zsh")
    assert "does not respond" in faultline("survival", "--require=Zone", code=3, **NOWHERE)

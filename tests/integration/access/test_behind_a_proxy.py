"""The demo under another name, called as a proxy does that drops the port from the Host."""

import re

import pytest

import wire
from cluster import ROOT, until
from launched import launcher

NAME = "ops.example"
ORIGIN = f"https://{NAME}:8443"
COOKIES = "; ".join(f"sso_{part}={'x' * 6_000}" for part in range(3))


@pytest.fixture
def launch(tmp_path):
    yield from launcher(tmp_path, "demo", nodes=3)


def ask(demo, host, origin=ORIGIN):
    """Returns the answers of both daemons to a page."""
    headers = {"Host": host, "Cookie": COOKIES}
    return {
        "exporter": wire.call(demo.url + "/ws", headers=headers | {"X-Faultline-Origin": origin}),
        "chaosd": wire.call(
            demo.url + "/api/chaos/v1/heal",
            "POST",
            headers=headers | {"Origin": origin, "X-Faultline": "page"},
        ),
    }


def test_a_refusal_names_the_flag_that_lets_the_page_in(launch):
    demo = launch().start()
    assert b"<title>Faultline</title>" in wire.call(demo.url + "/", headers={"Host": NAME}).body
    program = wire.call(demo.url + "/api/v1/state", headers={"Host": NAME})
    assert f"--web.allow-host={NAME}" in wire.problem(program, 403)["detail"]
    advised = set()
    for host in (NAME, f"{NAME}:8443", "127.0.0.1:8088"):
        for daemon, answer in ask(demo, host).items():
            detail = wire.problem(answer, 403)["detail"]
            advised.update(re.findall(r"--\S+", detail))
            log = demo.state_folder() / f"{daemon}.log"
            until(lambda log=log, said=detail: said in log.read_text(), 30, "the log has it")
            assert log.read_text().count(detail) == 1
    assert advised == {f"--web.allow-origin={ORIGIN}"}
    demo.stop()

    demo = launch(*advised, "--web.allow-host=other.example").start()
    for host in (NAME, f"{NAME}:8443", "127.0.0.1:8088", "other.example"):
        assert all(answer.status < 300 for answer in ask(demo, host).values()), host
        assert all(answer.status == 403 for answer in ask(demo, host, "http://x.example").values())


def test_under_make_demo_a_refusal_names_the_variable_that_lets_the_page_in(launch):
    [variable] = re.findall(r"ORIGIN_SETTING=(\w+)", (ROOT / "tools/demo").read_text())
    demo = launch(FAULTLINE_ORIGIN_SETTING=variable).start()
    for answer in ask(demo, NAME).values():
        assert wire.problem(answer, 403)["detail"].endswith(f"address into {variable}")
    demo.stop()
    demo = launch(**{variable: ORIGIN}).start()
    assert all(answer.status < 300 for answer in ask(demo, NAME).values())


def test_a_wrong_origin_is_a_usage_error(launch):
    demo = launch(f"--web.allow-origin={ORIGIN}/faultline")
    done = demo.run(*demo.argv)
    assert done.returncode == 2
    assert "without a path" in done.stderr

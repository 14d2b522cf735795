"""`faultline proxy --each-commit` with the clients of examples/payments."""

import os
import re
import subprocess
import sys
from xml.etree import ElementTree

import pytest

from support.cluster import BIN, ROOT
from support.postgres import PASSWORD

AROUND = "--before", "./shop.py prepare", "--check", "./shop.py audit 2"
ADD = "psql -c 'INSERT INTO t (a) VALUES (1)'"
HOPEFUL = """
import psycopg2, shop
def pay(order):
    try:
        with shop.transaction() as cursor:
            cursor.execute(shop.PAY, (order, order))
    except psycopg2.Error:
        shop.reconnect()
shop.run(pay)
"""


def run(url, *command):
    variables = {**os.environ, "DATABASE_URL": url, "PATH": f"{BIN}:{os.environ['PATH']}"}
    how = {"cwd": ROOT / "examples/payments", "capture_output": True, "text": True, "timeout": 600}
    return subprocess.run(command, env=variables, check=False, **how)


@pytest.fixture
def sweep(postgres, tmp_path):
    """Returns the exit code, the output, and the result of each case in the JUnit file."""

    def swept(*words, url=postgres.urls["password"]):
        junit = tmp_path / "results.xml"
        done = run(url, "faultline", "proxy", "--each-commit", f"--junit={junit}", *words)
        assert PASSWORD not in done.stdout + done.stderr + junit.read_text()
        cases = ElementTree.parse(junit).iter("testcase")
        return done.returncode, done.stdout, [case[0].tag if len(case) else "" for case in cases]

    return swept


def test_a_blind_retry_fails_and_the_printed_command_repeats_it(sweep, postgres):
    code, said, cases = sweep(*AROUND, "--", "./blind.py", "2")
    assert (code, cases) == (1, ["", "failure", "", "failure", ""]), said
    assert "[3/4] commit 2 (INSERT example_payments) takes effect" in said
    again = run(postgres.urls["password"], "sh", "-c", re.findall("To repeat it: (.*)", said)[-1])
    assert again.returncode == 1 and "made twice" in again.stderr
    assert postgres.ask("SELECT paid FROM example_payments ORDER BY 1") == [1, 2, 2]


def test_a_client_that_takes_the_error_for_success_fails(sweep):
    code, said, cases = sweep(*AROUND, "--", sys.executable, "-c", HOPEFUL, "2")
    assert (code, cases) == (1, ["", "", "failure", "", "failure"]), said


def test_the_careful_client_passes_on_both_servers(sweep, postgres, simulated):
    for url in (postgres.urls["certificate"], simulated):
        code, said, cases = sweep(*AROUND, "--", "./careful.py", "2", url=url)
        assert (code, cases) == (0, [""] * 5), said


def test_the_check_decides_and_learns_the_exit_code(sweep, tmp_path):
    assert sweep("--", "sh", "-c", ADD)[0] == 1
    check = f"echo $FAULTLINE_COMMAND_EXIT_CODE >>{tmp_path}/codes"
    assert sweep("--check", check, "--", "sh", "-c", f"{ADD} || exit 9")[0] == 0
    assert (tmp_path / "codes").read_text().split() == ["0", "9", "9"]


@pytest.mark.parametrize(
    ("flags", "script", "why"),
    [
        ([], "true", "committed no write"),
        ([], "exit 5", "must pass, but the command ended with exit code 5"),
        (["--before=false"], ADD, "--before ended"),
        (["--timeout=1s"], "sleep 600", "did not end within"),
        (["--max-tries=1"], f"{ADD}; true", "only 1 of 2 tries"),
        ([], f"! mkdir $0/once || {ADD}", "did not reach that commit"),
    ],
)
def test_what_was_not_tried_is_no_pass(sweep, tmp_path, flags, script, why):
    code, said, cases = sweep(*flags, "--", "sh", "-c", script, tmp_path)
    assert (code, cases[-1]) == (3, "error") and why in said, said

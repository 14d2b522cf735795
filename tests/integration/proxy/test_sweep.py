"""`faultline proxy --each-commit` with the clients of examples/payments and of seats.py."""

import http.server
import os
import pathlib
import re
import subprocess
import sys
import threading
from xml.etree import ElementTree

import psycopg
import pytest

from support.cluster import BIN, ROOT, free_ports
from support.postgres import PASSWORD

AROUND = "--before", "./shop.py prepare", "--check", "./shop.py audit 2"
ADD = "psql -c 'INSERT INTO t (a) VALUES (1)'"
EMPTY = "psql -c 'DELETE FROM t'"
SEATS = f"{sys.executable} {pathlib.Path(__file__).parent}/seats.py"
RIVAL = "--rival", "psql -c 'INSERT INTO t (a) SELECT count(*) + 1 FROM t'"
F = "failure"
# That is enough for the two first runs and the six tries of one statement.
RUNS_AT_MOST_8 = "echo >> $0/runs; test $(wc -l < $0/runs) -le 8"


def run(url, *command):
    variables = {**os.environ, "DATABASE_URL": url, "PATH": f"{BIN}:{os.environ['PATH']}"}
    how = {"cwd": ROOT / "examples/payments", "capture_output": True, "text": True, "timeout": 600}
    return subprocess.run(command, env=variables, check=False, **how)


@pytest.fixture
def sweep(postgres, tmp_path):
    """Returns the exit code, the output, and the result of each case in the JUnit file."""

    def swept(*words, url=postgres.urls["password"]):
        junit = tmp_path / "results.xml"
        done = run(
            url, "faultline", "proxy", "--each-commit", "--each-try", f"--junit={junit}", *words
        )
        assert PASSWORD not in done.stdout + done.stderr + junit.read_text()
        cases = ElementTree.parse(junit).iter("testcase")
        return done.returncode, done.stdout, [case[0].tag if len(case) else "" for case in cases]

    return swept


@pytest.fixture
def book(sweep, tmp_path, monkeypatch):
    """Sweeps an application of seats.py."""
    monkeypatch.setenv("BOOKED", str(tmp_path / "booked"))
    around = "--before", f"{EMPTY} && : >$BOOKED", "--check", f"{SEATS} check"
    return lambda name, *flags: sweep(*around, *flags, "--", *SEATS.split(), name)


def test_a_blind_retry_fails_and_the_printed_command_repeats_it(sweep, postgres):
    code, said, cases = sweep(*AROUND, "--", "./blind.py", "2")
    assert (code, cases) == (1, [""] + [F, F] + [""] * 5 + [F, F] + [""] * 4), said
    assert "[8/13] commit 2 (INSERT example_payments) takes effect" in said
    again = run(postgres.urls["password"], "sh", "-c", re.findall("To repeat it: (.*)", said)[-1])
    assert again.returncode == 1 and "made twice" in again.stderr
    assert postgres.ask("SELECT paid FROM example_payments ORDER BY 1") == [1, 2, 2]


def test_the_line_that_repeats_a_try_names_no_other_database_and_no_password(postgres):
    flags = "--each-commit", "--set=reply=close", "--url", postgres.urls["password"]
    command = "sh", "-c", ADD, PASSWORD
    other = postgres.urls["plain"]
    said = run(other, "faultline", "proxy", *flags, f"--before=: {PASSWORD}", "--", *command).stdout
    assert "To repeat it" in said and "$DATABASE_URL" not in said and PASSWORD not in said


def test_the_careful_client_passes_on_both_servers(sweep, postgres, simulated):
    for url in (postgres.urls["certificate"], simulated):
        code, said, cases = sweep(*AROUND, "--require-retry", "--", "./careful.py", "2", url=url)
        assert (code, cases) == (0, [""] * 14), said


@pytest.mark.parametrize(
    ("name", "flags", "expected"),
    [
        ("class_40", [], ["", F] + [""] * 5),
        ("function", [], [""] * 6 + [F, F, "", "", "", ""]),
        ("hopeful", [], ["", "", F, "", "", ""]),
        ("no_retry_at_commit", ["--require-retry"], [""] * 5 + [F, ""]),
        ("stale", [], [""] * 8),
        ("stale", RIVAL, [""] * 5 + [F, F, ""]),
        ("fresh", [*RIVAL, "--require-retry"], [""] * 8),
    ],
)
def test_each_flaw_fails_its_own_tries(book, name, flags, expected):
    code, said, cases = book(name, *flags)
    assert (code, cases[1:]) == (int(F in expected), expected), said


def test_a_try_says_what_the_application_did(book):
    code, said, _ = book("no_retry_at_commit")
    assert code == 0 and "at statement 1 (INSERT t): passed (the application retried)" in said
    assert "at COMMIT: passed (the application gave up)" in said
    assert "In test case 6, the application did not retry after error 40001" in said
    assert "closes: FAILED (the application continued without its write)" in book("hopeful")[1]


@pytest.mark.parametrize("sweeps", [1, pytest.param(20, marks=pytest.mark.soak)])
def test_threads_get_the_same_verdict_each_time(book, sweeps):
    for _ in range(sweeps):
        code, said, cases = book("threads")
        assert (code, len(cases)) == (0, 12) and "only the first 2 occurrences" in said, said
        code, said, cases = book("flawed_threads")
        assert (code, cases.count(F), cases.count("error")) == (1, 2, 0), said


@pytest.mark.parametrize(
    ("statement", "label"),
    [
        ("TRUNCATE t", "TRUNCATE t"),
        ("CREATE TABLE IF NOT EXISTS made AS SELECT 1", "CREATE"),
        ("NOTIFY paid", "NOTIFY"),
        ("UPDATE t SET a = 1 WHERE false", "UPDATE t"),
        ("EXPLAIN ANALYZE INSERT INTO t (a) VALUES (1)", "EXPLAIN"),
        ("BEGIN; SELECT count(*) FROM t; VALUES (public.pay(1)); COMMIT", "VALUES pay"),
    ],
)
def test_whatever_may_write_is_tried_and_what_only_reads_is_not(sweep, statement, label):
    script = f"psql -c 'SELECT count(*), max(a) FROM t' -c '{statement}'"
    code, said, _ = sweep("--check=true", "--", "sh", "-c", script)
    assert code == 0 and "with 1 commit." in said and f"commit 1 ({label})" in said, said


def test_the_check_decides_and_learns_the_exit_code(sweep, tmp_path):
    code, said, _ = sweep("--", "sh", "-c", ADD)
    assert code == 1 and "result is ambiguous" in said, "the command's output is shown"
    check = f"echo $FAULTLINE_COMMAND_EXIT_CODE $FAULTLINE_RIVAL_RUNS >>{tmp_path}/codes"
    assert sweep("--check", check, "--rival=true", "--", "sh", "-c", f"{ADD} || exit 9")[0] == 0
    assert (tmp_path / "codes").read_text().splitlines() == ["0 0"] * 2 + ["9 0"] * 4 + [
        "9 1",
        "9 0",
    ]


def test_without_a_check_a_double_write_is_no_pass(sweep):
    code, said, cases = sweep("--before", "./shop.py prepare", "--", "./blind.py", "1")
    assert (code, cases[1:3]) == (3, ["error", "error"]) and "Passed" not in said, said
    assert "Cannot tell: INSERT example_payments took effect twice, and once without" in said


def test_without_a_check_a_client_that_writes_once_passes(sweep):
    code, said, _ = sweep("--before", "./shop.py prepare", "--", "./careful.py", "1")
    assert code == 0 and "Nothing checked the data" in said, said


def test_without_a_check_a_lost_write_is_no_pass(sweep):
    code, said, _ = sweep("--", "sh", "-c", f"{ADD}; true")
    assert code == 3 and "INSERT t took effect 0 times, and once without faults" in said, said


def test_a_double_write_shows_although_another_is_lost(sweep):
    other = ADD.replace("(1)", "(2)")
    script = f"if {ADD}; then {other}; else {ADD}; fi"
    _, said, cases = sweep("--set=reply=close", "--", "sh", "-c", script)
    assert cases[1] == "error" and "INSERT t with the same values took effect twice" in said, said


def test_a_double_write_is_no_pass_if_the_check_could_not_count(sweep):
    """The command starts again from its beginning, and gives up after the second attempt."""
    work = f"{ADD} && psql -c 'UPDATE t SET a = 2'"
    check = "--check=test $(psql -Atc 'SELECT count(*) FROM t WHERE a = 2') -gt 0"
    flags = f"--before={EMPTY}", check, "--set=match=UPDATE"
    code, said, _ = sweep(*flags, "--", "sh", "-c", f"{work} || {{ {work}; }}")
    assert code == 3 and "INSERT t took effect twice" in said and "let --check read" in said, said


@pytest.mark.parametrize(
    ("statement", "label"),
    [
        ("UPDATE t SET a = 2 WHERE false", "UPDATE t"),
        ("CREATE TABLE IF NOT EXISTS once (a INT)", "CREATE"),
        ("BEGIN; TABLE t; INSERT INTO t (a) VALUES (1); COMMIT", "INSERT t"),
    ],
)
def test_a_harmless_commit_of_the_first_run_is_named_and_passes(sweep, tmp_path, statement, label):
    script = f"! mkdir $0/once || psql -c '{statement}'; {ADD}"
    code, said, _ = sweep("--check=true", "--", "sh", "-c", script, tmp_path)
    assert code == 0 and f"only the first run made them: {label}" in said, said


@pytest.mark.parametrize(
    ("advice", "expected", "words"),
    [
        ([], 3, "only the first run made these writes, so they were not tested: UPDATE t. Reset"),
        (["--before=rm -f $DONE"], 0, "with 2 commits"),
        (["--before=touch $DONE"], 0, "with 1 commit"),
        (["--set=exclude=UPDATE t"], 0, "with 1 commit"),
    ],
)
def test_rows_that_only_the_first_run_changes_need_a_decision(
    sweep, tmp_path, monkeypatch, advice, expected, words
):
    monkeypatch.setenv("DONE", str(tmp_path / "done"))
    script = f"{ADD}; test -e $DONE || psql -c 'UPDATE t SET a = 2'; touch $DONE"
    code, said, _ = sweep("--check=true", *advice, "--", "sh", "-c", script)
    assert code == expected and words in said, said


def test_each_case_has_a_name_of_its_own_whatever_the_order_of_commits(sweep, tmp_path):
    block = "psql -c BEGIN -c 'TABLE t' -c 'TABLE t' -c 'UPDATE t SET a = 2' -c COMMIT"
    names = []
    for script in (f"{ADD}; {ADD}; {block}", f"{ADD}; {block}; {ADD}"):
        assert sweep("--check=true", "--", "sh", "-c", script)[0] == 0
        cases = ElementTree.parse(tmp_path / "results.xml").iter("testcase")
        names.append(sorted(case.get("name") for case in cases))
    assert names[0] == names[1] == sorted(set(names[0]))


def test_a_rival_that_fails_is_no_pass(sweep):
    code, said, cases = sweep("--rival=false", "--", "sh", "-c", f"{ADD}; true")
    assert (code, cases[5]) == (3, "error") and "--rival ended" in said, said


def test_a_hang_after_a_hit_is_a_failure(sweep):
    flags = "--timeout=10s", "--max-tries=1", "--check=true"
    code, said, cases = sweep(*flags, "--", "sh", "-c", f"{ADD} || sleep 600")
    assert (code, cases[1]) == (1, F) and "after the fault had hit" in said, said


def test_a_server_outside_the_command_keeps_its_connection(sweep, postgres):
    [port, web_port], links = free_ports(2), []

    class Shop(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            if not links:
                url = f"postgresql://root@127.0.0.1:{port}/postgres"
                links.append(psycopg.connect(url, autocommit=True))
            try:
                links[0].execute("INSERT INTO t (a) VALUES (1)")
                self.send_response(200)
            except psycopg.Error:
                links.pop().close()
                self.send_response(503)
            self.end_headers()

    post = f"curl -sf --noproxy '*' -X POST http://127.0.0.1:{web_port}"
    around = "--before", EMPTY, "--check", "test $(psql -Atc 'SELECT count(*) FROM t') = 1"
    with http.server.HTTPServer(("127.0.0.1", web_port), Shop) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        command = "sh", "-c", f"{post} || {post}"
        code, said, cases = sweep(
            f"--port={port}", *around, "--", *command, url=postgres.urls["plain"]
        )
        server.shutdown()
    assert (code, cases[1:]) == (1, [F, F, "", "", "", ""]), said
    assert "rightly gave up, but --check allows no failure" in said


@pytest.mark.parametrize(
    ("flags", "script", "why"),
    [
        ([], "true", "committed no write: it did not connect"),
        ([], "psql -c 'SELECT * FROM t'", "connected to the proxy, but only read"),
        ([], "exit 5", "must pass, but the command ended with exit code 5"),
        (["--before=false"], ADD, "--before ended"),
        (["--timeout=1s"], "sleep 600", "did not end within"),
        (
            ["--max-tries=1"],
            f"{ADD}; true",
            "needs 6 test cases, so it cannot pass with a limit of 1",
        ),
        ([], f"mkdir $0/once && {ADD}", "State may outlive a run"),
        ([], f"! mkdir $0/once || {ADD}", "only the first of two runs changed any row"),
        ([], f"! {{ mkdir $0/1 || mkdir $0/2; }} || {ADD}", "did not reach that commit"),
        ([], f"{ADD}; mkdir $0/1 || mkdir $0/2 || {EMPTY}; true", "were not tested: DELETE t"),
        ([], f"{RUNS_AT_MOST_8} || exit 4; {ADD} || {EMPTY}", "may not need a fault: DELETE t"),
    ],
)
def test_what_was_not_tried_is_no_pass(sweep, tmp_path, flags, script, why):
    code, said, cases = sweep(*flags, "--", "sh", "-c", script, tmp_path)
    assert (code, cases[-1]) == (3, "error") and why in said, said

"""What a sweep says of retry helpers, workers and test runners."""

import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Callable

import pytest

from postgres_container import BINARIES
from support.cluster import BIN, free_ports
from support.postgres import Postgres

HABITS = "--", sys.executable, str(pathlib.Path(__file__).with_name("habits.py"))
EMPTY = "--before=psql -c 'DELETE FROM t'"
# The seat is booked once, or the command has said that it may not be.
CHECK = (
    "--check=n=$(psql -Atc 'SELECT count(*) FROM t WHERE a = 1');"
    " test $n = 1 || test $n = 0 -a $FAULTLINE_COMMAND_EXIT_CODE != 0"
)
ADD = "psql -c 'INSERT INTO t VALUES (1, 1)'"
Sweep = Callable[..., tuple[int, str]]


def run(url: str, *command: str) -> tuple[int, str]:
    variables = {
        **os.environ,
        "DATABASE_URL": url,
        "PATH": f"{BIN}:{BINARIES}:{os.environ['PATH']}",
    }
    done = subprocess.run(
        command, env=variables, capture_output=True, text=True, timeout=600, check=False
    )
    return done.returncode, done.stdout + done.stderr


@pytest.fixture
def sweep(postgres: Postgres) -> Sweep:
    """Also checks that the result fits one screen, and that a failure can be repeated."""

    def swept(*words: str, url: str = postgres.urls["plain"]) -> tuple[int, str]:
        code, said = run(url, "faultline", "proxy", "--each-commit", *words)
        assert said.count("\n") <= 24, said
        if code == 1:
            [line] = re.findall("To repeat it: (.*)", said)
            again = run(url, "sh", "-c", line)
            assert again[0] == 1, again
        return code, said

    return swept


def test_the_retry_protocol_gets_one_verdict_on_both_servers(
    sweep: Sweep, postgres: Postgres, simulated: str
) -> None:
    for url in (postgres.urls["plain"], simulated):
        code, said = sweep(EMPTY, CHECK, *HABITS, "blind_helper", url=url)
        assert code == 1 and "INSERT t: FAILED 2 of 7 test cases" in said, said
        assert ("counted as the commit" in said) == (url != simulated)
        code, said = sweep(EMPTY, CHECK, "--require-retry", *HABITS, "helper", "SAVEPOINT", url=url)
        assert code == 0, said


@pytest.mark.parametrize(
    ("poll", "commit", "cases"), [("update", 4, 6), ("with", 1, 2), ("function", 1, 2)]
)
def test_the_poll_that_finds_a_job_is_tried(
    sweep: Sweep, postgres: Postgres, poll: str, commit: int, cases: int
) -> None:
    postgres.ask(
        "CREATE TABLE IF NOT EXISTS jobs (id INT, taken BOOL);"
        "CREATE OR REPLACE FUNCTION take_job() RETURNS INT LANGUAGE SQL"
        " AS 'UPDATE jobs SET taken = true WHERE NOT taken RETURNING id'"
    )
    flags = "--set=reply=close", "--set=exclude=INSERT jobs", "--set=exclude=into t"
    code, said = sweep(f"{EMPTY} -c 'DELETE FROM jobs'", CHECK, *flags, *HABITS, "worker", poll)
    assert (
        code == 1 and f"FAILED 1 of {cases} test cases" in said and f"commit {commit} " in said
    ), said
    assert "because exclude leaves them out: INSERT jobs; INSERT t." in said


@pytest.mark.parametrize("number", ["1", "3", "4"])
def test_error_40001_reaches_reads_and_repeated_writes(sweep: Sweep, number: str) -> None:
    code, said = sweep(EMPTY, CHECK, "--max-tries=6", *HABITS, "swallows", number)
    assert code == 1 and "FAILED 1 of 10" in said and f"at statement {number} " in said, said


@pytest.mark.parametrize(
    ("name", "failed"), [("reads_again", 3), ("notes_failure", 2), ("skips_one", 4)]
)
def test_only_sending_the_writes_again_is_a_retry(sweep: Sweep, name: str, failed: int) -> None:
    code, said = sweep(EMPTY, CHECK, "--require-retry", *HABITS, name)
    assert code == 1 and f"FAILED {failed} of" in said and "gave up" in said, said


def test_a_retry_may_find_that_the_rival_has_left_nothing_to_write(sweep: Sweep) -> None:
    code, said = sweep(EMPTY, CHECK, "--require-retry", f"--rival={ADD}", *HABITS, "unless_sold")
    assert code == 0, said


def test_a_loop_that_runs_out_must_say_so(sweep: Sweep) -> None:
    code, said = sweep(EMPTY, f"{CHECK} || exit 7", *HABITS, "bounded", "0")
    assert code == 1 and "continued without its write after 3 errors" in said, said
    code, said = sweep(EMPTY, CHECK, "--require-retry", *HABITS, "bounded", "1")
    assert code == 0, said


@pytest.mark.parametrize("prefix", ["test_", "tmp"])
def test_a_generated_name_makes_no_new_transaction(sweep: Sweep, prefix: str) -> None:
    code, said = sweep(EMPTY, CHECK, "--require-retry", *HABITS, "names", prefix)
    assert code == 0 and "*, INSERT t: passed 8 of 8" in said and "Not tested" not in said, said


def test_a_commit_after_the_end_of_the_command_prevents_a_pass(sweep: Sweep) -> None:
    [port] = free_ports(1)
    worker = f"--check=psql -h 127.0.0.1 -p {port} -c 'DELETE FROM t WHERE false' -c 'UPDATE t SET a = 2'"
    code, said = sweep(EMPTY, worker, f"--port={port}", "--set=reply=close", "--", "sh", "-c", ADD)
    assert code == 3 and "had ended, and were not tested: UPDATE t. Wait" in said, said


def test_the_sweep_stops_once_runs_fail_without_a_hit(sweep: Sweep, tmp_path: pathlib.Path) -> None:
    script = f"test ! -e $0/dead && {{ {ADD} || touch $0/dead; }}"
    code, said = sweep(EMPTY, "--", "sh", "-c", script, str(tmp_path))
    assert code == 3 and "only 2 of 6 test cases ran, because runs now fail" in said, said


@pytest.mark.parametrize(
    ("statement", "is_said"),
    [
        ("SET enable_experimental_alter_column_type_general = true", True),
        ("SELECT VERSION()", False),
        ("SELECT version(); SELECT count(*) FROM pg_class", False),
        ("SELECT * FROM crdb_internal.tables", True),
        ("SELECT version(); SELECT * FROM t", False),
        ("SELECT version(); SELECT * FROM missing", False),
    ],
)
def test_an_adapter_that_needs_cockroachdb_is_told(
    sweep: Sweep, statement: str, is_said: bool
) -> None:
    code, said = sweep("--", "sh", "-c", f"psql -c '{statement}'; false")
    assert code == 3 and ("needs CockroachDB" in said) == is_said, said


def test_cockroachdb_retries_a_single_statement_itself(sweep: Sweep, simulated: str) -> None:
    code, said = sweep(EMPTY, CHECK, "--require-retry", "--", "sh", "-c", ADD, url=simulated)
    assert code == 0 and "retries implicit transactions itself: INSERT t" in said, said

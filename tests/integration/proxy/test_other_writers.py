"""A test run does not pass if the server shows writes that did not go through the proxy."""

import sys

import pytest

from test_accounting import sweep
from test_urls import serving

ADD = "INSERT INTO t (a) VALUES (1)"
FLAGS = "--check=true", "--set=reply=close"


def script(postgres, through, beside, database="postgres"):
    direct = f"psql -h {postgres.folder} -p {postgres.port} -U root {database}"
    return "--", "sh", "-c", f"{direct} -c '{beside}' && psql -c '{through}'"


@pytest.mark.parametrize("through", [ADD, "UPDATE t SET a = 1 WHERE false"])
@pytest.mark.parametrize("beside", [ADD, "SELECT pay(1)"])
def test_a_write_past_the_proxy_is_no_pass(postgres, through, beside):
    code, said = sweep(postgres, *FLAGS, *script(postgres, through, beside))
    assert code == 3 and "Cannot tell: others wrote to the database" in said, said


def test_a_write_of_a_session_that_was_open_before_is_no_pass(postgres):
    """The session of the test pays whenever the command asks for that."""

    def pay(link):
        postgres.ask(ADD)
        link.sendall(b"paid")

    with serving(pay) as port:
        ask = f"import socket; socket.create_connection(('127.0.0.1', {port})).recv(1)"
        command = "sh", "-c", f"$0 -c \"{ask}\" && psql -c '{ADD}'", sys.executable
        code, said = sweep(postgres, *FLAGS, "--", *command)
    assert code == 3 and "others wrote to the database" in said, said


@pytest.mark.parametrize(
    ("through", "beside", "database"),
    [
        (ADD, "SELECT count(*) FROM t", "postgres"),
        (ADD, "CREATE TEMP TABLE elsewhere AS SELECT 1", "template1"),
    ],
)
def test_a_reader_or_a_writer_of_another_database_is_no_doubt(postgres, through, beside, database):
    around = f"--before=psql -c '{ADD}'", f"--check=psql -c '{ADD}'", "--set=reply=close"
    code, said = sweep(postgres, *around, *script(postgres, through, beside, database))
    assert code == 0 and "others wrote" not in said, said


def test_savepoints_beside_a_reader_still_pass(postgres):
    through = f"BEGIN; SAVEPOINT a; {ADD}; RELEASE a; COMMIT"
    code, said = sweep(postgres, *FLAGS, *script(postgres, through, "SELECT 1"))
    assert code == 0 and "Others may have written" in said, said

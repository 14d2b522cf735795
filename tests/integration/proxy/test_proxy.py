"""`faultline proxy`: its command, its faults on open connections, its logins, and who may use it."""

import contextlib
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import threading

import psycopg
import psycopg2
import pytest

from support import certs, wire
from support.cluster import BIN, ROOT, free_ports, until
from support.postgres import PASSWORD, Proxy

ADD = "INSERT INTO t (a) VALUES (1)"


def run(url, *words, **how):
    command = [BIN / "faultline", "proxy", "--url", url, *words]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False, **how)
    assert PASSWORD not in done.stdout + done.stderr
    return done


@pytest.fixture
def proxy(postgres):
    postgres.ask("DELETE FROM t")
    with Proxy(postgres.urls["password"]) as running:
        yield running


def connect(proxy, **more):
    return contextlib.closing(psycopg.connect(proxy.url, autocommit=True, **more))


@pytest.mark.parametrize("login", ["plain", "password", "certificate"])
def test_the_command_has_the_login_our_input_and_its_own_exit_code(postgres, login):
    script = 'psql -At && psql "$DATABASE_URL" -Atc "SHOW application_name"; env; exit 7'
    asked = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    url = postgres.urls[login] + "&application_name=a%20shop"
    done = run(url, "--", "sh", "-c", script, input=asked)
    assert done.returncode == 7, done
    assert done.stdout.startswith("f\na shop\n" if login == "plain" else "t\na shop\n")


def test_a_success_without_a_hit_gives_3(postgres):
    fault = postgres.urls["plain"], "--fault=client.ambiguous", "--"
    done = run(*fault, "psql", "-c", "SELECT 1")
    assert done.returncode == 3 and "hit nothing" in done.stderr
    done = run(*fault, "sh", "-c", f"psql -c '{ADD}'; true")
    assert (
        done.returncode == 0
        and "1 commit and 1 connection of psql, first at INSERT t" in done.stderr
    )


@pytest.mark.parametrize(
    ("statements", "is_said"),
    [
        (["SET enable_experimental_alter_column_type_general = true"], True),
        (
            ["BEGIN", "SET sql_safe_updates = false", "SELECT * FROM t", "END", "DELETE FROM t"],
            True,
        ),
        (["SELECT set_config('vectorize', 'off', false)"], True),
        (["SELECT crdb_internal.cluster_id()"], True),
        (["SHOW RANGES FROM TABLE t"], True),
        (["BEGIN; UPSERT INTO t VALUES (1, 1); COMMIT", "SELECT * FROM t"], True),
        (["SELECT * FROM t AS OF SYSTEM TIME '-1s'"], True),
        (["SELECT unique_rowid()"], True),
        (["CREATE TABLE made (a STRING)"], True),
        (["CREATE TABLE made (a INT, INDEX by_a (a))"], True),
        (["CREATE TABLE made (a INT) WITH (ttl_expire_after = '1 day')"], True),
        (["SHOW crdb_version", "SELECT * FROM t"], False),
        (["SET statement_timeout = 'soon'"], False),
        (["SET statement_timeot = 1"], False),
        (["SELECT current_setting('shop.tenant')"], False),
        (["DELETE FROM t LIMIT 1"], False),
        (["SHOW TABLES"], False),
        (["SELECT ifnull(1, 2)"], False),
        (["SELEC 'upsert into'"], False),
        (["SELECT * FROM missing WHERE a = 'crdb_internal'"], False),
    ],
)
def test_a_command_that_needs_cockroachdb_is_told_in_both_protocols(postgres, statements, is_said):
    client = f"""
import contextlib, os, psycopg, sys
link = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
for sql in {statements}:
    with contextlib.suppress(psycopg.Error):
        link.execute(sql, prepare=True)
sys.exit(1)"""
    psql = ["sh", "-c", 'psql "$@"; false', "psql", *(f"-c{sql}" for sql in statements)]
    for words in (
        ["--", *psql],
        ["--fault=client.retry", "--set=match=none", "--", sys.executable, "-c", client],
    ):
        if sys.executable in words and ";" in statements[0]:
            continue  # The extended protocol takes one statement at a time.
        done = run(postgres.urls["plain"], *words)
        assert done.returncode == 1 and ("needs CockroachDB" in done.stderr) == is_said, done


def test_a_setting_of_cockroachdb_in_a_login_is_told_unless_the_command_succeeds(postgres):
    script = "PGOPTIONS='-c serial_normalization=rowid' psql -c ''"
    for ending, is_said in (("", True), ("; true", False)):
        done = run(postgres.urls["plain"], "--", "sh", "-c", script + ending)
        assert ("needs CockroachDB" in done.stderr) == is_said, done


@pytest.mark.parametrize("committed", [True, False])
def test_one_commit_of_a_pipeline_is_hit_and_the_connection_goes_on(postgres, proxy, committed):
    with connect(proxy) as link:
        proxy.arm(skip=1, count=1, reply="error", committed=committed)
        raw = link.pgconn
        raw.enter_pipeline_mode()
        for number in (b"1", b"-1", b"2", b"3"):
            raw.send_query_params(b"INSERT INTO t (a) VALUES ($1)", [number])
            raw.pipeline_sync()
        states = [[raw.get_result() for _ in range(3)][0].error_field(ord("C")) for _ in range(4)]
    assert states == [None, b"23514", b"40003", None]
    assert postgres.ask("SELECT a FROM t ORDER BY a") == ([1, 2, 3] if committed else [1, 3])


@pytest.mark.parametrize("committed", [True, False])
def test_the_release_of_the_retry_savepoint_is_the_commit(simulated, committed):
    with Proxy(simulated) as proxy, contextlib.closing(psycopg2.connect(proxy.url)) as link:
        proxy.arm(reply="error", committed=committed)
        cursor = link.cursor()
        cursor.execute("SAVEPOINT cockroach_restart; INSERT INTO t VALUES (1, 1)")
        with pytest.raises(psycopg2.errors.StatementCompletionUnknown):
            cursor.execute("RELEASE SAVEPOINT cockroach_restart")
        link.rollback()
        cursor.execute("SELECT count(*) FROM t")
        assert cursor.fetchone() == (int(committed),) and proxy.disarm()["commits"] == 1


def test_a_reset_hits_open_connections_or_one_statement(postgres, proxy):
    with connect(proxy, application_name="shop") as link:
        proxy.arm("client.reset")
        with pytest.raises(psycopg.OperationalError):
            link.execute("SELECT 1")
        assert proxy.disarm() == {"connections": 1, "commits": 0, "applications": ["shop"]}
    with connect(proxy) as link, connect(proxy) as other:
        proxy.arm("client.reset", match="insert", skip=1)
        link.execute(ADD)
        with pytest.raises(psycopg.OperationalError):
            link.execute(ADD)
        other.execute(ADD)
    assert postgres.ask("SELECT count(*) FROM t") == [2]


@pytest.mark.parametrize("choice", [{}, {"match": "insert"}])
def test_a_silent_connection_goes_on_afterwards(postgres, proxy, choice):
    with connect(proxy) as link:
        proxy.arm("client.silence", **choice)
        waiting = threading.Thread(target=link.execute, args=[ADD])
        waiting.start()
        until(lambda: wire.call(proxy.control).json["hits"]["connections"], 60, "it is hit")
        waiting.join(0.5)
        with connect(proxy) as new:
            assert new.execute("SELECT count(*) FROM t").fetchone() == (0,)
        proxy.disarm()
        waiting.join(60)
    assert postgres.ask("SELECT count(*) FROM t") == [1]


def test_a_silence_lets_the_timeouts_of_tcp_fire(postgres, proxy):
    with connect(proxy, tcp_user_timeout=2000) as link:
        pid = link.info.backend_pid
        proxy.arm("client.silence")
        with pytest.raises(psycopg.OperationalError, match="timed out"):
            link.execute(ADD)
    proxy.disarm()
    session = f"SELECT 1 FROM pg_stat_activity WHERE pid = {pid}"
    until(lambda: not postgres.ask(session), 60, "its session has ended")
    assert postgres.ask("SELECT count(*) FROM t") == [0]


def test_a_query_that_hung_needs_no_further_retransmission(proxy):
    def retransmissions():
        with socket.socket(fileno=os.dup(link.fileno())) as copy:
            info = copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104)
        return int.from_bytes(info[100:], sys.byteorder)

    with connect(proxy) as link:
        proxy.arm("client.silence")
        waiting = threading.Thread(target=link.execute, args=["SELECT 1"])
        waiting.start()
        until(lambda: retransmissions() >= 6, 120, "TCP pauses for many seconds")
        before = retransmissions()
        proxy.disarm()
        waiting.join(60)
        assert link.execute("SELECT 2").fetchone() == (2,) and retransmissions() == before


def test_running_out_of_descriptors_is_named(postgres):
    client = """
import os, psycopg
links = [psycopg.connect(os.environ["DATABASE_URL"]) for _ in range(30)]"""
    command = [BIN / "faultline", "proxy", "--url", postgres.urls["password"], "--"]
    limited = [
        "sh",
        "-c",
        'ulimit -n 64 && exec "$@"',
        "sh",
        *command,
        sys.executable,
        "-c",
        client,
    ]
    done = subprocess.run(limited, capture_output=True, text=True, timeout=300, check=False)
    assert "run out of file descriptors" in done.stderr, done


@pytest.mark.parametrize("at", ["commit", "statement"])
def test_the_last_transaction_of_a_long_script_is_hit(postgres, proxy, at):
    count = 30_000
    with connect(proxy) as link:
        proxy.arm("client.retry", skip=count - 1, at=at)
        with pytest.raises(psycopg.errors.SerializationFailure):
            link.execute(f"BEGIN; {ADD}; COMMIT;" * count)
    assert postgres.ask("SELECT count(*) FROM t") == [count - 1]


def test_cancel_requests_settings_errors_and_large_values_pass_tls(postgres, proxy):
    def cancel():
        sleepers = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
        until(lambda: postgres.ask(sleepers), 60, "the statement runs")
        link.cancel()

    with connect(proxy, options="-c search_path=a,b") as link:
        threading.Thread(target=cancel).start()
        with pytest.raises(psycopg.errors.QueryCanceled):
            link.execute("SELECT pg_sleep(120)")
        assert link.execute("SHOW search_path").fetchone() == ("a,b",)
        large = os.urandom(20_000_000)
        assert link.execute("SELECT %b", [large], binary=True).fetchone() == (large,)
    with pytest.raises(psycopg.OperationalError, match='database "none" does not exist'):
        connect(proxy, dbname="none")


def test_neither_a_stranger_nor_a_web_page_gets_in(proxy):
    with pytest.raises(psycopg.OperationalError, match="wrong password"):
        connect(proxy, password="guessed")
    order = {"method": "POST", "json_body": {"kind": "client.reset"}}
    assert wire.call(proxy.control[:-1], **order).status == 403
    for header in ({"Origin": "http://example.test"}, {"Host": "example.test"}):
        assert wire.call(proxy.control, headers=header, **order).status == 403
    assert not wire.call(proxy.control).json["armed"]


@pytest.mark.skipif(os.geteuid() != 0, reason="acting as another user needs root")
def test_another_user_is_turned_away_even_with_the_secrets(proxy):
    how = {"user": "nobody", "cwd": "/", "capture_output": True, "text": True}
    done = subprocess.run(["psql", proxy.url, "-c", ""], check=False, **how)
    assert "only the user who started it" in done.stderr
    assert "403" in subprocess.run(["curl", "-fsS", proxy.control], check=False, **how).stderr


def test_what_is_wrong_gets_one_sentence(postgres, tmp_path):
    good, [closed] = postgres.urls["password"], free_ports(1)
    other_ca = good.replace(str(postgres.folder), str(certs.make_authority(tmp_path)))
    with socket.create_server(("127.0.0.1", 0)) as silent:
        for words, code, cause in (
            ([good.replace("postgresql", "mysql")], 2, "use postgresql://"),
            ([good, "--", "./none"], 2, "there is no program"),
            ([good, "--each-commit"], 2, "the command is missing"),
            ([good, "--fault=kill"], 2, "must be client.ambiguous"),
            ([good, "--fault=client.reset", "--set=committed=false"], 2, "is not a parameter"),
            ([good, "--fault=client.ambiguous", "--set=count=0"], 2, "from 1 to"),
            ([good.replace(PASSWORD, PASSWORD + "x")], 3, "password authentication failed"),
            ([other_ca], 3, "certificate verify failed"),
            ([f"postgresql://127.0.0.1:{closed}"], 3, "Connection refused"),
            ([f"postgresql://127.0.0.1:{silent.getsockname()[1]}"], 3, "did not respond"),
        ):
            done = run(*words)
            assert (done.returncode, done.stderr.count("\n")) == (
                code,
                1,
            ) and cause in done.stderr, done


@pytest.mark.parametrize("end", [signal.SIGTERM, signal.SIGKILL])
def test_no_process_is_left_behind(postgres, end):
    command = [BIN / "faultline", "proxy", "--url", postgres.urls["plain"], "--"]
    script = "setsid sleep 600 & echo $! $$; wait"
    with subprocess.Popen(
        [*command, "sh", "-c", script], stdout=subprocess.PIPE, text=True
    ) as ours:
        left = [pathlib.Path("/proc", pid) for pid in ours.stdout.readline().split()]
        ours.send_signal(end)
    until(lambda: left and not any(one.exists() for one in left), 60, "both have ended")


def test_the_fixture_of_the_manual_works(postgres, tmp_path):
    [code] = re.findall(r"```python\n(.*?)```", (ROOT / "docs/PROXY.md").read_text(), re.DOTALL)
    (tmp_path / "test_manual.py").write_text(code)
    postgres.ask("CREATE TABLE payments (id INT8)")
    done = run(postgres.urls["password"], "--", sys.executable, "-m", "pytest", cwd=tmp_path)
    assert done.returncode == 0 and "1 passed" in done.stdout, done

"""Zone configurations: what is shown to whom, what is inherited, and where the replicas go."""

import contextlib
from collections.abc import Iterator

import psycopg2
import pytest

import truth
from cluster import Cluster, until
from local.parts import Node

FULL = """ALTER {} CONFIGURE ZONE USING
\trange_min_bytes = 134217728,
\trange_max_bytes = 536870912,
\tgc.ttlseconds = {},
\tnum_replicas = {},
\tconstraints = {},
\tlease_preferences = '[]'"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    localities = [f"region={'eu' if n < 3 else 'us'},zone=z{n}" for n in range(5)]
    directory = tmp_path_factory.mktemp("zones")
    with contextlib.closing(Cluster(directory, 5, time_scale=4, localities=localities)) as cluster:
        yield cluster.start().node(1)


def create(node: Node, database: str, *tables: str) -> None:
    truth.ask(node, f"CREATE DATABASE {database}", 60)
    for table in tables:
        truth.ask(node, f"CREATE TABLE {database}.{table} (k INT PRIMARY KEY)", 60)


def configure(node: Node, target: str, how: str) -> None:
    truth.ask(node, f"ALTER {target} CONFIGURE ZONE {how}", 60)


def test_each_field_is_inherited_on_its_own(node: Node) -> None:
    def shown() -> tuple[str, str]:
        [row] = truth.ask(node, "SHOW ZONE CONFIGURATION FROM TABLE shop.orders")
        return row

    create(node, "shop", "orders")
    table = "TABLE shop.public.orders"
    assert shown() == ("RANGE default", FULL.format("RANGE default", 14400, 3, "'[]'"))
    configure(node, table, "USING constraints = '[+region=eu, -zone=z4]'")
    configure(node, "DATABASE shop", "USING gc.ttlseconds = 600")
    full = FULL.format(table, 600, 3, "'[+region=eu, -zone=z4]'")
    assert shown() == (table, full)
    assert truth.ask(
        node,
        "SELECT raw_config_sql, full_config_sql FROM crdb_internal.zones WHERE table_name = 'orders'",
    ) == [(f"ALTER {table} CONFIGURE ZONE USING\n\tconstraints = '[+region=eu, -zone=z4]'", full)]

    configure(node, table, """USING num_replicas = 3, constraints = '{"+region=eu,+zone=z1": 1}'""")
    assert shown()[1] == FULL.format(table, 600, 3, r"e'{\'+region=eu,+zone=z1\': 1}'")
    configure(node, table, "DISCARD")
    assert shown() == ("DATABASE shop", FULL.format("DATABASE shop", 600, 3, "'[]'"))


def test_the_zone_of_a_database_moves_only_its_own_tables(node: Node) -> None:
    def sizes() -> list[int]:
        tables = ("first.a", "big.a", "big.b", "last.a", "big.later")
        return [len(truth.replicas_of(node, table)[0]) for table in tables]

    create(node, "first", "a")
    create(node, "big", "a", "b")
    create(node, "last", "a")
    configure(node, "DATABASE big", "USING num_replicas = 5")
    truth.ask(node, "CREATE TABLE big.later (k INT PRIMARY KEY)", 60)
    until(lambda: sizes() == [3, 5, 5, 3, 5], 120, "only the tables of big have five replicas")
    configure(node, "DATABASE big", "DISCARD")
    until(lambda: sizes() == [3] * 5, 120, "all tables have three replicas")


def test_a_user_sees_the_zone_of_a_table_only_with_a_privilege_on_it(node: Node) -> None:
    create(node, "crm", "people")
    configure(node, "DATABASE crm", "USING num_replicas = 3")
    configure(node, "TABLE crm.people", "USING num_replicas = 3")
    truth.ask(node, "CREATE USER watcher")
    url = f"postgresql://watcher@{node.address}/crm?sslmode=disable"
    with contextlib.closing(psycopg2.connect(url)) as connection, connection.cursor() as cursor:
        connection.autocommit = True

        def column(statement: str) -> set[str]:
            cursor.execute(statement)
            return {row[0] for row in cursor.fetchall()}

        granted = (
            'SELECT table_name FROM "".information_schema.table_privileges '
            "JOIN information_schema.enabled_roles ON grantee = role_name "
            "WHERE table_catalog = 'crm'"
        )
        seen = column("SHOW ALL ZONE CONFIGURATIONS")
        assert {"RANGE default", "RANGE liveness", "DATABASE crm"} <= seen
        assert not {"DATABASE system", "TABLE crm.public.people"} & seen and not column(granted)
        with pytest.raises(psycopg2.errors.InsufficientPrivilege):
            column("SHOW ZONE CONFIGURATION FOR TABLE people")

        truth.ask(node, "GRANT SELECT ON TABLE crm.people TO watcher")
        assert column("SHOW ALL ZONE CONFIGURATIONS") - seen == {"TABLE crm.public.people"}
        assert column(granted) == {"people"}


@pytest.mark.parametrize(
    ("how", "reason"),
    [
        ("USING num_replicas = 2", "at least 3 replicas"),
        ("USING num_replicas = 0", "at least one replica"),
        ("USING constraints = '{+region=eu: 2}'", "num_replicas must be set as well"),
        ("USING num_replicas = 3, constraints = '{+region=eu: 4}'", "cannot be greater"),
        ("USING constraints = '+region=eu'", "invalid constraints format"),
        ("USING constraints = '{+region=eu}'", "invalid constraints format"),
    ],
)
def test_what_the_server_refuses_is_refused(node: Node, how: str, reason: str) -> None:
    with pytest.raises(psycopg2.Error, match=reason):
        configure(node, "DATABASE postgres", how)

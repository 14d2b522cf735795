"""The programs read the zone configurations, as root and as the user that the manual recommends."""

import contextlib
import pathlib

import truth
from cluster import Cluster, exporter, until
from faultline_cli import faultline

# mypy: allow-untyped-calls

SETUP = (
    "CREATE USER watcher",
    "GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO watcher",
    "CREATE DATABASE shop",
    "CREATE TABLE shop.orders (k INT PRIMARY KEY)",
    "ALTER TABLE shop.orders CONFIGURE ZONE USING num_replicas = 3,"
    """ constraints = '{"+region=eu,+zone=a": 1, "-region=eu": 2}'""",
    "CREATE DATABASE bank",
    "CREATE TABLE bank.cards (k INT PRIMARY KEY)",
)


def await_words(words: str, *command: str) -> str:
    def output() -> str:
        text = " ".join(faultline(*command, code=None).split())
        print(text)
        return text if words in text else ""

    return str(until(output, 120, f"{command} says {words!r}", every=2))


def test_each_user_gets_what_it_can_know(tmp_path: pathlib.Path) -> None:
    places = ["region=eu,zone=a", "region=eu,zone=b", "region=us,zone=a", "region=ap,zone=a"]
    cluster = Cluster(tmp_path, len(places), localities=places)
    with contextlib.closing(cluster), contextlib.ExitStack() as stack:
        cluster.start()
        first = cluster.node(1)
        for statement in SETUP:
            truth.ask(first, statement, seconds=60)
        watching = exporter(tmp_path, cluster.nodes)
        stack.callback(watching.stop)
        watching.start(ready="/-/ready", seconds=60)
        root, watcher = (
            f"--url=postgresql://{user}@{first.address}?sslmode=disable"
            for user in ("root", "watcher")
        )
        through_exporter = f"--exporter={watching.url}"
        question = ["can-i", "decommission", first.address]
        refusal = "No: shop.orders needs a node in region eu, zone a, and none would be left"
        for source in (root, through_exporter):
            await_words(refusal, *question, source)
        assert "--dry-run" in await_words("SQL user may not see", *question, watcher)
        for source in (root, watcher):
            await_words("passed the zone configurations can be read", "doctor", source)

        # The exporter reads them for the question, and not only once a minute.
        truth.ask(first, "ALTER TABLE shop.orders CONFIGURE ZONE DISCARD", seconds=60)
        assert "shop.orders needs" not in faultline(*question, through_exporter, code=None)

        truth.ask(first, "ALTER DATABASE bank CONFIGURE ZONE USING num_replicas = 5", seconds=60)
        difference = "bank wants 5 replicas and has 3, because there are only 4 nodes"
        await_words(difference, "survival", watcher)
        for command in ("survival", "status"):
            await_words(difference, command, through_exporter)

"""The commands work for each cluster of --targets.file, and `status` also without an exporter."""

import json
import pathlib
import re
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest

import wire
from cluster import HOST, Cluster, exporter, free_ports, until
from faultline_cli import faultline


@dataclass
class Watched:
    """An exporter whose main cluster has one node, and whose target `shop` has three."""

    main: Any
    shop: Any
    daemon: Any
    folder: pathlib.Path

    def run(self, *words: str, code: int | None = 0, **variables: str) -> str:
        flag = f"--exporter={self.daemon.url}"
        return str(faultline(*words, flag, code=code, XDG_STATE_HOME=self.folder, **variables))

    def state(self, query: str = "") -> Any:
        return wire.call(f"{self.daemon.url}/api/v1/state{query}").json


def url_of(cluster: Any) -> str:
    return f"postgresql://root@{cluster.node(1).address}?sslmode=disable"


@pytest.fixture(scope="module")
def watched(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Watched]:
    folder = tmp_path_factory.mktemp("targets")
    main, shop = Cluster(folder / "main", nodes=1), Cluster(folder / "shop")
    targets = {"shop": {"url": url_of(shop)}, "dark": {"cockroach.sql": f"{HOST}:1"}}
    (folder / "targets.yml").write_text(json.dumps({"targets": targets}))
    daemon = exporter(folder, main.nodes, extra=[f"--targets.file={folder}/targets.yml"])
    with ExitStack() as cleanup:
        for part, end in ((main, main.close), (shop, shop.close), (daemon, daemon.kill)):
            cleanup.callback(end)
            part.start()
        made = Watched(main, shop, daemon, folder)
        made.run("survival", "--target=shop", "--require=zone", "--wait=150s")
        yield made


def test_status_shows_the_target_whatever_the_variable_names(watched: Watched) -> None:
    shown = watched.run("status", "--target=shop", "--json", COCKROACH_URL=url_of(watched.main))
    cluster_id = json.loads(shown)["cluster"]["cluster_id"]
    assert cluster_id == watched.state("?target=shop")["cluster"]["cluster_id"]
    assert cluster_id != watched.state()["cluster"]["cluster_id"]


@pytest.mark.parametrize("words", [["status"], ["survival"], ["can-i", "stop", "n1"]], ids=str)
def test_an_unknown_target_is_refused(watched: Watched, words: list[str]) -> None:
    assert "use dark, shop" in watched.run(*words, "--target=shp", code=2)


def test_a_url_of_another_cluster_is_refused(watched: Watched) -> None:
    for words in (["status"], ["can-i", "stop", "n1"]):
        watched.run(*words, "--target=shop", f"--url={url_of(watched.main)}", code=2)


def test_a_reservation_is_made_and_ended_in_the_target_alone(watched: Watched) -> None:
    def reserved(query: str) -> list[list[int]]:
        listed = wire.call(f"{watched.daemon.url}/api/v1/reservations{query}").json
        return [one["nodes"] for one in listed["reservations"]]

    watched.run("can-i", "stop", "n1", "--target=shop", "--reserve=10m", "--wait=60s")
    assert (reserved("?target=shop"), reserved("")) == ([[1]], [])
    until(lambda: watched.state("?target=shop")["reservations"], 20, "the state has it")
    document = watched.run("survival", "--target=shop", "--require=zone", "--format=md", code=1)
    assert "n1 is reserved for maintenance and counts as lost already" in document
    watched.run("release", "n1", "--target=shop")
    assert reserved("?target=shop") == []


def test_the_main_clusters_reports_are_not_passed_off_as_a_targets(watched: Watched) -> None:
    answer = wire.call(f"{watched.daemon.url}/api/v1/reports?target=shop")
    assert answer.status == 404 and "only for the main cluster" in answer.json["detail"]


def test_survival_writes_a_dated_document_with_its_places_and_limits(watched: Watched) -> None:
    words = ["survival", "--target=shop", "--require=zone", "--wait=60s"]
    markdown = watched.run(*words, "--format=md")
    assert markdown.startswith("# Does the cluster survive the loss of any one zone?\n\n**Yes: ")
    assert re.search(r"\b20\d\d\b.* UTC\. Cluster [0-9a-f-]{36}", markdown)
    assert re.findall(r"^\| eu \| (eu-.) \| n\d \|$", markdown, re.M) == ["eu-a", "eu-b", "eu-c"]
    assert "| Load |" in markdown.partition("## What was not checked")[2]
    page = watched.run("survival", "--target=shop", "--require=region", "--format=html", code=1)
    assert page.startswith("<!DOCTYPE html>") and '<p class="result failed">No: ' in page
    assert "does not survive region=eu" in page and "<script" not in page


def test_status_reads_the_url_if_the_exporter_has_failed(watched: Watched) -> None:
    url = f"--url={url_of(watched.shop)}"
    assert f"by the exporter at {watched.daemon.url}" in " ".join(
        watched.run("status", "--target=shop", url).split()
    )
    gone = f"--exporter=http://{HOST}:{free_ports(1)[0]}"
    shown = faultline("status", url, gone, "--timeout=60s", XDG_STATE_HOME=watched.folder)
    assert "3 of 3 nodes" in shown and "without an exporter" in " ".join(shown.split())

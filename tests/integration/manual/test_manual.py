"""The manual says what the programs and schema/ say, and its links lead somewhere."""

import json
import os
import re
import subprocess

import pytest

from cluster import BUILD, ROOT
from manual_pages import (
    broken_links,
    examples,
    indexed_pages,
    leads_somewhere,
    links,
    rows,
    tracked,
)

DOCS = ROOT / "docs"
PAGE = re.compile(r"\bdocs/[\w/-]+\.md(?:#[\w-]+)?")
NO_GUIDES = ("README", "CONCEPTS", "CONFIGURATION", "LIMITS")
OF_COMMANDS = "alert-drills can-i faults maintenance proxy reports scenarios status up".split()


def manual(*arguments):
    return subprocess.run(
        [ROOT / "tools/manual", *arguments],
        env={**os.environ, "FAULTLINE_BUILD": str(BUILD)},
        capture_output=True,
        text=True,
        timeout=300,
    )


def test_no_generated_part_is_stale():
    done = manual("--check")
    assert done.returncode == 0, done.stderr


def test_a_stale_page_is_named_with_the_command_that_writes_it(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("Ours.\n<!-- tools/manual: exporter flags -->\nold\n<!-- end -->\nOurs, too.\n")
    done = manual("--check", page)
    assert done.returncode == 1
    assert done.stderr == f"{page} is stale; run: FAULTLINE_BUILD={BUILD} tools/manual\n"

    assert manual(page).returncode == 0
    text = page.read_text()
    assert text.startswith("Ours.\n") and text.endswith("Ours, too.\n") and "\nold\n" not in text
    assert re.search(r"^\| `--probe.rate` \| `4` \| [^|`]+ \|$", text, re.M)
    assert re.search(r"^\| `--url` \| .* \(`COCKROACH_URL`\) \|$", text, re.M)
    assert manual("--check", page).returncode == 0


def test_no_link_is_broken():
    broken = {str(page): found for page in tracked("*.md") if (found := broken_links(page))}
    assert broken == {}


def test_a_missing_file_and_a_missing_heading_are_broken_links(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("# A `b`?\n[ok](#a-b) [ok](page.md#a-b) [no](#c) [no](other.md) `[a](code)`\n")
    assert broken_links(page) == [f"{page}#c", f"{tmp_path}/other.md#"]


def test_the_index_links_to_every_page():
    assert indexed_pages() - {target for target, _ in links(DOCS / "README.md")} == set()


def test_guides_and_the_pages_of_commands_begin_with_an_example_and_its_output():
    """test_manual_commands.py runs them, or names the test that does in OTHER_TESTS."""
    guides = set(tracked(":(glob)docs/*.md")) - {DOCS / f"{name}.md" for name in NO_GUIDES}
    for page in guides | {DOCS / f"reference/{name}.md" for name in OF_COMMANDS}:
        before, found, _ = page.read_text().partition("```console")
        assert found and before.count("\n") < 25, f"{page} does not begin with a console block"
        assert any(shown.strip("…\n") for _, shown in examples(page, ["console"])), page


def test_the_contributors_index_links_to_every_page_beside_it():
    index = DOCS / "development/README.md"
    pages = set(tracked(":(glob)docs/development/*.md")) - {index}
    assert pages and pages - {target for target, _ in links(index)} == set()


def test_runbooks_link_only_to_each_other_because_they_are_served_alone():
    folders = {target.parent for page in DOCS.glob("runbooks/*.md") for target, _ in links(page)}
    assert folders == {DOCS / "runbooks"}


def text_of(*patterns):
    return "\n".join(path.read_text(errors="replace") for path in tracked(*patterns))


def broken(named):
    parts = [link.partition("#") for link in named]
    return {path + mark + to for path, mark, to in parts if not leads_somewhere(ROOT / path, to)}


def test_code_and_configuration_name_only_pages_that_exist():
    named = PAGE.findall(text_of(":!*.webp", ":!tests/promises/fixtures"))
    assert named and broken(named) == set()


def test_every_link_that_the_product_prints_works():
    programs = text_of("*.cpp", "*.hpp", "*.def", "dashboard/src", ":!tests")
    files = text_of("packaging/helm/templates", "prometheus/rules", "grafana/dashboards")
    text = re.sub(r"^\s*(//|#).*", "", f"{programs}\n{files}", flags=re.M)
    text = text.replace('"http://localhost:8088/runbooks" }}', "docs/runbooks")
    printed = set(PAGE.findall(text))
    assert {"docs/KUBERNETES.md", "docs/runbooks/CockroachDiskFull.md"} <= printed
    assert broken(printed) == set()


def test_a_flag_that_commands_share_is_described_once():
    described = [tuple(filter(None, row)) for row in rows(DOCS / "reference/command-line.md")]
    assert len(described) == len(set(described))
    assert sum(row[0] == "`--cockroach.user`" for row in described) == 1


def test_only_variables_that_do_not_follow_from_the_rule_are_named():
    page = DOCS / "reference/command-line.md"
    meanings = {row[0].strip("`"): row[-1] for row in rows(page)}
    assert meanings["--nodes N"].endswith("(`FAULTLINE_DEMO_NODES`)")
    assert meanings["--json"].endswith("(no variable)")
    for flag in ("--token-file FILE", "--cockroach.user", "--explain"):
        assert not re.search(r"\((`[A-Z_]+`|no variable)\)", meanings[flag])


def test_aliases_and_the_kinds_of_fault_are_listed_once():
    text = (DOCS / "reference/command-line.md").read_text()
    assert text.count("faultline can-i drain") == 1 and "## faultline can-i drain" not in text
    assert "## faultline can-i decommission" in text and text.count("\nKinds:") == 1


def test_every_kind_of_fault_has_its_row():
    schema = json.loads((ROOT / "schema/scenario.schema.json").read_text())
    named = {row[0].strip("`") for row in rows(DOCS / "FAULTS.md")}
    assert set(schema["$defs"]["FaultKind"]["enum"]) - named == set()


def test_every_route_and_parameter_of_the_exporter_is_named():
    """tests/promises holds this list to the exporter."""
    lists = (ROOT / "tests/promises/surface.txt").read_text()
    names = " ".join(re.findall(r"^(?:route|parameter) exporter: (.*)$", lists, re.M)).split()
    text = (DOCS / "API.md").read_text()
    assert "/ws" in names and "since" in names
    assert [name for name in names if not re.search(f"`{re.escape(name)}[`=]", text)] == []


@pytest.fixture(scope="module")
def sources():
    """For each file its strings, those that follow each other as one."""
    files = tracked("*.cpp", "*.hpp", "*.def", ":!tests", ":!bench")
    return [re.sub(r'"\s*\n\s*"', "", path.read_text()) for path in files]


def is_said(message, sources):
    parts = [part.strip() for part in message.split("…")]
    return any(all(part in source for part in parts) for source in sources)


def test_every_message_in_the_troubleshooting_page_is_in_the_source(sources):
    cells = [row[0].strip("`") for row in rows(DOCS / "TROUBLESHOOTING.md")]
    messages = [message for cell in cells for message in cell.split("`, `")]
    assert len(messages) > 20
    assert [message for message in messages if not is_said(message, sources)] == []
    assert not is_said("cannot listen on … a windy day", sources)

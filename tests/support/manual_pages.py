"""Reads the repository's Markdown: its links, headings, tables, commands and their output."""

import difflib
import os
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
FENCED = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)
MASKS = [
    (r"bank\.\w+(?:(?:, | and )bank\.\w+)*", "TABLES"),
    (r", including system ranges( that every table needs)?", ""),
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|(?<=\b[efir]-)[0-9a-f]{6,}", "ID"),
    (r"\b(?:eu|us|ap)-[ab]\b", "ZONE"),
    (r"\d+(?:\.\d+)?", "#"),
    (r"(?:up to |# to |(?:# min )?# (?:s|min) to )?(?:# min )?# (?:s|min)\b", "TIME"),
]


def tracked(*patterns):
    listed = subprocess.check_output(["git", "ls-files", "-z", *patterns], cwd=ROOT, text=True)
    return [ROOT / name for name in listed.split("\0") if (ROOT / name).is_file()]


def indexed_pages():
    """Returns the guides and reference pages."""
    pages = tracked(":(glob)docs/*.md", "docs/reference/*.md")
    return set(pages) - {ROOT / "docs/README.md"}


def anchors(page):
    """Returns the anchors that GitHub makes of the page's headings."""
    headings = re.findall(r"^#+ (.*)$", FENCED.sub("", page.read_text()), re.M)
    return {re.sub(r"[^\w -]", "", one.lower()).replace(" ", "-") for one in headings}


def links(page):
    """Yields the page's links within the repository, as (file or folder, anchor)."""
    text = re.sub(r"`[^`]*`", "", FENCED.sub("", page.read_text()))
    for link in re.findall(r"\]\(([^)\s]+)\)", text):
        if not re.match(r"\w+:", link):
            path, _, anchor = link.partition("#")
            yield (page.parent / path).resolve() if path else page, anchor


def leads_somewhere(target, anchor):
    return target.exists() and (not anchor or target.suffix != ".md" or anchor in anchors(target))


def broken_links(page):
    return [f"{to}#{anchor}" for to, anchor in links(page) if not leads_somewhere(to, anchor)]


def rows(page):
    """Returns the cells of each table row that begins with inline code."""
    lines = re.findall(r"^\| (`.*) \|$", page.read_text(), re.M)
    return [[cell.strip() for cell in line.split("|")] for line in lines]


def examples(page, languages=("sh", "console")):
    """Returns the page's commands in order, each with the output that is shown below it."""
    found = []
    for language, text in FENCED.findall(page.read_text()):
        text = re.sub(r"\s*\\\n\s*", " ", text)
        if language not in languages:
            continue
        if language == "sh":
            lines = (re.sub(r"(^|\s)#.*", "", line).strip() for line in text.splitlines())
            found += [(line, "") for line in lines if line]
        else:
            found += re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", text, re.M)
    return found


def wording(text):
    """Returns the text on one line, without what differs between runs of the demo."""
    text = " ".join(text.split())
    for pattern, mask in MASKS:
        text = re.sub(pattern, mask, text)
    return text


def is_printed_as_shown(shown, printed):
    """Compares a page's sample with all that a command printed. In the sample, … is any text."""
    pattern = ".*".join(re.escape(wording(part)) for part in shown.split("…"))
    return bool(re.fullmatch(pattern, wording(printed)))


def updated(shown, printed):
    """Returns the sample with the nearest printed line in place of each that is gone, and with … in
    place of new lines."""
    sample = ""
    for line in shown.splitlines():
        nearest = difflib.get_close_matches(line, printed.splitlines(), 1, cutoff=0)
        choices = [f"{gap}{one}\n" for one in (line, *nearest) for gap in ("", "…\n")]
        sample += next(
            (one for one in choices if is_printed_as_shown(f"{sample}{one}…", printed)), ""
        )
    return sample if is_printed_as_shown(sample, printed) else sample + "…\n"


def assert_printed_as_shown(shown, printed, page=None):
    """With FAULTLINE_REWRITE, it updates the sample in the page instead of failing."""
    if is_printed_as_shown(shown, printed):
        return
    if page and os.environ.get("FAULTLINE_REWRITE"):
        sample = re.compile(rf"(^\$ (?:.*\\\n)*.*\n){re.escape(shown)}(?=\$ |```)", re.M)
        text, count = sample.subn(lambda at: at[1] + updated(shown, printed), page.read_text(), 1)
        if count:
            page.write_text(text)
            return
    difference = "\n".join(difflib.ndiff(shown.splitlines(), printed.splitlines()))
    raise AssertionError(
        f"the page (-) and the program (+) differ; FAULTLINE_REWRITE=1 updates it:\n{difference}"
    )

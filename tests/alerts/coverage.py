"""Every alert has a test in which it fires, one in which it does not although its metrics are there, a runbook, and useful texts."""

import pathlib
import re
import sys

import yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
RULES = [ROOT / "prometheus/rules" / name for name in ("faultline.rules.yml", "cockroachdb.rules.yml", "survival.rules.yml")]
ALL_ALERTS = re.compile(r'ALERTS\{alertstate="firing"[,}]')


def rules():
    for path in RULES:
        for group in yaml.safe_load(path.read_text())["groups"]:
            yield from (rule for rule in group["rules"] if "alert" in rule)


def cases():
    """(names that fire, whether it looks at all alerts, names that it asks for, metrics that it has) of every test."""
    for file in sorted((ROOT / "tests/alerts").glob("*.test.yml")):
        for case in yaml.safe_load(file.read_text())["tests"]:
            texts, samples = case.get("alert_rule_test", []), case.get("promql_expr_test", [])
            fires = {check["alertname"] for check in texts if check.get("exp_alerts")}
            for check in samples:
                fires |= {name for one in check["exp_samples"] for name in re.findall(r'alertname="(\w+)"', one["labels"])}
            metrics = {re.match(r"\w+", one["series"]).group() for one in case["input_series"]}
            yield fires, any(ALL_ALERTS.search(check["expr"]) for check in samples), {check["alertname"] for check in texts}, metrics


def main_metric(expr, known):
    """The first metric of an expression that a test has. A name that ends with _ stands for a group."""
    for word in re.findall(r"[a-zA-Z_]+", expr):
        found = {name for name in known if name == word or (word.endswith("_") and name.startswith(word))}
        if found:
            return found
    return set()


def text_problems(rule):
    name, annotations = rule["alert"], rule.get("annotations", {})
    summary = annotations.get("summary", "")
    if not summary.endswith(".") or not annotations.get("description", "").strip():
        yield f"{name}: needs a summary that ends with a full stop, and a description"
    if "$labels.cluster" not in summary and "$labels.job" not in summary:
        yield f"{name}: the summary must name the cluster"
    if "node_id" in rule["expr"] and "$labels.node_id" not in summary and "node_id" in rule["expr"].split(")")[0]:
        yield f"{name}: the summary must name the node"
    if annotations.get("runbook_url") != f"{{{{ $externalLabels.runbooks }}}}/{name}.md":
        yield f"{name}: runbook_url must be {{{{ $externalLabels.runbooks }}}}/{name}.md"
    if not (ROOT / f"docs/runbooks/{name}.md").is_file():
        yield f"{name}: docs/runbooks/{name}.md is missing"


def jobs_without_cluster():
    """Scrape jobs in the documentation and the examples that do not set the label that all rules need."""
    for path in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("prometheus/*.yml"), *ROOT.glob("compose/**/*.yml")]:
        for job in path.read_text().split("job_name:")[1:]:
            if not re.search(r"\bcluster: \S|target_label: cluster", job.split("```")[0]):
                yield f"{path.relative_to(ROOT)}: the scrape job {job.split()[0]} does not set the label cluster"


def problems():
    yield from jobs_without_cluster()
    tested, alerts = list(cases()), list(rules())
    names, known = {rule["alert"] for rule in alerts}, set().union(*(metrics for *_, metrics in tested))
    for rule in alerts:
        name = rule["alert"]
        if not re.match(r"Faultline|Cockroach", name):
            yield f"{name}: the name must begin with Faultline or Cockroach"
        if re.search(r"\bjob=", rule["expr"]):
            yield f"{name}: must not depend on the name of a scrape job"
        if rule["labels"].get("severity") not in ("critical", "warning", "info"):
            yield f"{name}: severity must be critical, warning or info"
        if rule["labels"].get("chaos_expected") not in (None, "node", "cluster"):
            yield f"{name}: chaos_expected must be node or cluster"
        if not any(name in fires for fires, *_ in tested):
            yield f"{name}: no test in which it fires"
        wanted = main_metric(rule["expr"], known)
        if not any(name not in fires and (all_alerts or name in asked) and wanted & metrics for fires, all_alerts, asked, metrics in tested):
            yield f"{name}: no test in which it does not fire although {' or '.join(sorted(wanted)) or 'its metric'} is there"
        yield from text_problems(rule)
    for orphan in sorted(set().union(*(fires | asked for fires, _, asked, _ in tested)) - names):
        yield f"{orphan}: tested, but there is no such alert"
    for page in sorted((ROOT / "docs/runbooks").glob("[A-Z]*.md")):
        if page.stem not in names | {"README"}:
            yield f"{page.name}: a runbook without an alert"


def main():
    found = list(problems())
    for line in found:
        print(f"coverage: {line}", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())

"""Every alert has a test in which it fires, one in which it does not although its metrics are there, a runbook, and useful texts."""

import pathlib
import re
import sys

import yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
RULES = [ROOT / "prometheus/rules" / name for name in ("faultline.rules.yml", "cockroachdb.rules.yml", "survival.rules.yml")]
RUNBOOKS = '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}'
KEYWORDS = {"and", "or", "unless", "bool", "offset"}
NOT_OF_EVERY_NODE = r".*:|faultline_|apiserver_|ALERTS$|up$|security_certificate_|seconds_until_|jobs_changefeed_"
INTERVAL_MAX, RETENTION = 120, 15 * 86400
ALL_ALERTS = re.compile(r'ALERTS\{alertstate="firing"[,}]')
# Alerts and recording rules, in the order in which Prometheus evaluates them.
ALL_RULES = [rule for path in RULES for group in yaml.safe_load(path.read_text())["groups"] for rule in group["rules"]]


def metrics_in(expr):
    bare = re.sub(r'"[^"]*"|\{[^}]*\}|\[[^]]*\]|\b(by|without|on|ignoring|group_left) \([^)]*\)', " ", expr)
    return [name for name in re.findall(r"\b[a-zA-Z_][\w:]*\b(?![\w:]| *\()", bare) if name not in KEYWORDS]


def scraped_metrics_in(expr, seen=()):
    """Patterns of the metrics that an expression reads, also through recording rules."""
    yield from re.findall(r'__name__=~"([^"]*)"', expr)
    definitions = {rule["record"]: rule["expr"] for rule in ALL_RULES if "record" in rule}
    for name in metrics_in(expr):
        if name not in definitions:
            yield name
        elif name not in seen:
            yield from scraped_metrics_in(definitions[name], (*seen, name))


def seconds(duration):
    return int(duration[:-1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[duration[-1]]


def silent_failures():
    """Ways in which a rule never fires, or fires wrongly. prometheus/README.md relates them to the checks of pint."""
    recorded = set()
    for rule in ALL_RULES:
        name, expr = rule.get("alert") or rule["record"], rule["expr"]
        recorded.add(name)
        for metric in metrics_in(expr):
            if ":" in metric and metric not in recorded:
                yield f"{name}: {metric} must be recorded above it"
        for window in re.findall(r"\[(\d+[smhd])[]:]", expr):
            if not 2 * INTERVAL_MAX < seconds(window) <= RETENTION:
                yield f"{name}: the window {window} must hold two scrapes, and lie within the default retention"
        if seconds(rule.get("for", "1d")) <= INTERVAL_MAX:
            yield f"{name}: one sample can last for its `for`"
        if "absent" in expr and "for" not in rule:
            yield f"{name}: fires before the first scrape without a `for`"
        if "$externalLabels" in str(rule).replace(RUNBOOKS, ""):
            yield f"{name}: must not need an external label"
        if set(rule.get("labels", ())) - {"severity", "chaos_expected"}:
            yield f"{name}: must set no label but severity and chaos_expected"


def incomplete_lists():
    """The two alerts about missing metrics count what their texts name, and the nodes' list is what the rules read."""
    by_name = {rule.get("alert") or rule["record"]: rule for rule in ALL_RULES}
    for alert, counter in (("FaultlineMetricsMissing",) * 2, ("CockroachMetricsIncomplete", "instance:cockroachdb_metrics:count")):
        named = set(re.findall(r'"(\w+)"', re.search(r"range args (.*?)}}", by_name[alert]["annotations"]["description"])[1]))
        prefix, names = re.search(r'__name__=~"(\w+\()?([\w|]+)', by_name[counter]["expr"]).groups("")
        if named != {prefix.rstrip("(") + one for one in names.split("|")} or f"< {len(named)}" not in by_name[alert]["expr"]:
            yield f"{alert}: its text, its expression and its number must have the same metrics"
    read = {name for rule in ALL_RULES for name in metrics_in(rule["expr"]) if not re.match(NOT_OF_EVERY_NODE, name)}
    for name in sorted(read ^ named):
        yield f"CockroachMetricsIncomplete: must list {name} exactly if a rule reads it"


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
    """The first metric behind an expression that a test has."""
    matches = ({name for name in known if re.fullmatch(pattern, name)} for pattern in scraped_metrics_in(expr))
    return next(filter(None, matches), set())


def text_problems(rule):
    name, annotations = rule["alert"], rule.get("annotations", {})
    summary = annotations.get("summary", "")
    if not summary.endswith(".") or not annotations.get("description", "").strip():
        yield f"{name}: needs a summary that ends with a full stop, and a description"
    if "$labels.cluster" not in summary and "$labels.job" not in summary:
        yield f"{name}: the summary must name the cluster"
    if "node_id" in rule["expr"] and "$labels.node_id" not in summary and "node_id" in rule["expr"].split(")")[0]:
        yield f"{name}: the summary must name the node"
    if annotations.get("runbook_url") != f"{RUNBOOKS}/{name}.md":
        yield f"{name}: runbook_url must be {RUNBOOKS}/{name}.md"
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
    yield from silent_failures()
    yield from incomplete_lists()
    tested, alerts = list(cases()), [rule for rule in ALL_RULES if "alert" in rule]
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

"""What the chart renders for the gate. tests/pods shows what Kubernetes does with it."""

import base64
import subprocess

import pytest
import yaml

from chart import HELM, helm, rendered

pytestmark = pytest.mark.skipif(
    not HELM.exists(), reason="Helm is missing; run tools/testing/conda_tools"
)

ENFORCE = "gate.mode=enforce"
WEBHOOKS = "ValidatingWebhookConfiguration", "faultline-gate.tools"
HOST = "faultline-gate.tools.svc"


def exporter_pod(chart):
    return chart["Deployment", "faultline-exporter"]["spec"]["template"]["spec"]


def flags(chart):
    return exporter_pod(chart)["containers"][0]["args"]


def mounted_secrets(chart):
    [volume] = [one for one in exporter_pod(chart)["volumes"] if one["name"] == "faultline-gate"]
    names = [source["secret"]["name"] for source in volume["projected"]["sources"]]
    names.remove("faultline-gate-token")
    return names


def trusted(chart):
    [bundle] = {hook["clientConfig"].get("caBundle") for hook in chart[WEBHOOKS]["webhooks"]}
    return bundle and base64.b64decode(bundle).decode()


@pytest.mark.parametrize("text", ["{}", "gate: {mode: off}", "gate: {mode: 'off'}", "gate: null"])
def test_a_gate_that_is_off_leaves_no_trace_and_needs_no_new_kubernetes(tmp_path, text):
    (tmp_path / "values").write_text(text)
    done = helm("template", "faultline", f"--values={tmp_path}/values", "--kube-version=1.25.0")
    assert done.returncode == 0, done.stderr
    assert "gate" not in str(list(yaml.safe_load_all(done.stdout)))


@pytest.mark.parametrize(("mode", "policy"), [("warn", "Ignore"), ("enforce", "Fail")])
def test_only_enforcing_holds_pods_without_an_exporter(mode, policy):
    chart = rendered(f"gate.mode={mode}")
    policies = {hook["name"]: hook["failurePolicy"] for hook in chart[WEBHOOKS]["webhooks"]}
    for kind in ("evictions", "deletions"):
        assert policies.pop(f"{kind}.gate.faultline.io") == policy
    assert list(policies.values()) == ["Ignore"] * 4
    assert f"--gate.mode={mode}" in flags(chart)


def test_each_replica_has_webhooks_of_its_own_and_only_the_exporter_records_or_writes():
    volume = "exporter.extraVolumes[0]"
    values = [f"{volume}.name=own", f"{volume}.persistentVolumeClaim.claimName=own"]
    chart = rendered(ENFORCE, "chaosd.enabled=true", "exporter.args={--collector.probe}", *values)
    pods = {
        name: chart["Deployment", f"faultline-{name}"]["spec"]["template"]
        for name in ("exporter", "gate")
    }

    def selected(labels):
        return {
            name
            for name, pod in pods.items()
            if labels.items() <= pod["metadata"]["labels"].items()
        }

    def answering(hook):
        [port] = [
            one
            for one in service["ports"]
            if one["port"] == hook["clientConfig"]["service"]["port"]
        ]
        return [
            name
            for name in sorted(selected(service["selector"]))
            for one in pods[name]["spec"]["containers"][0]["ports"]
            if port["targetPort"] in one.values()
        ]

    service = chart["Service", "faultline-gate"]["spec"]
    for hook in chart[WEBHOOKS]["webhooks"]:
        own = {"exporter": ["exporter"], "second": ["gate"]}.get(hook["name"].split(".")[0])
        assert answering(hook) == (own or ["exporter", "gate"])
    assert selected(
        chart["PodDisruptionBudget", "faultline-gate"]["spec"]["selector"]["matchLabels"]
    ) == set(pods)
    assert selected(chart["Service", "faultline-exporter"]["spec"]["selector"]) == {"exporter"}
    assert "persistentVolumeClaim" not in str(pods["gate"]) and "own" in str(pods["exporter"])
    assert pods["gate"]["spec"]["containers"][0]["args"][-1] == "--no-collector.probe"


def test_only_the_webhooks_whose_url_no_caller_sees_have_the_token():
    chart = rendered(ENFORCE)
    token = base64.b64decode(chart["Secret", "faultline-gate-token"]["data"]["token"]).decode()
    assert len(token) == 40 and token not in str(exporter_pod(chart))
    for hook in chart[WEBHOOKS]["webhooks"]:
        path = {"Fail": "/review", "Ignore": f"/review/{token}"}[hook["failurePolicy"]]
        assert hook["clientConfig"]["service"]["path"] == path


@pytest.mark.parametrize(
    ("value", "names"),
    [
        ("cockroachdb.sql={shop-db-public.crdb:26257}", ["shop-db"]),
        ("cockroachdb.sql={10.0.0.1:26257}", ["cockroachdb"]),
        ("cockroachdb.podNames={east,west}", ["east", "west"]),
    ],
)
def test_the_webhooks_and_the_exporter_know_the_pods_by_the_same_names(value, names):
    chart = rendered(ENFORCE, value)
    named = [flag.split("=")[1] for flag in flags(chart) if flag.startswith("--gate.pod-name")]
    assert named == names
    for hook in chart[WEBHOOKS]["webhooks"]:
        if hook["failurePolicy"] == "Fail":
            assert f"^({'|'.join(names)})-" in str(hook["matchConditions"])


def test_aks_is_told_to_leave_the_webhook_alone():
    annotations = rendered(ENFORCE)[WEBHOOKS]["metadata"]["annotations"]
    assert annotations["admissions.enforcer/disabled"] == "true"


def test_helms_certificate_is_trusted_for_the_service(tmp_path):
    chart = rendered(ENFORCE)
    [secret] = mounted_secrets(chart)
    (tmp_path / "ca").write_text(trusted(chart))
    certificate = base64.b64decode(chart["Secret", secret]["data"]["tls.crt"])
    verify = ["openssl", "verify", "-CAfile", tmp_path / "ca", "-verify_hostname", HOST]
    subprocess.run(verify, input=certificate, timeout=60, check=True)


def test_cert_manager_issues_the_mounted_secret_and_injects_its_ca():
    chart = rendered(ENFORCE, "gate.certManager=true")
    source = chart[WEBHOOKS]["metadata"]["annotations"]["cert-manager.io/inject-ca-from"]
    certificate = chart["Certificate", source.removeprefix("tools/")]["spec"]
    assert certificate["dnsNames"] == [HOST]
    assert mounted_secrets(chart) == [certificate["secretName"]]
    ca = chart["Certificate", "faultline-gate-ca"]["spec"]["secretName"]
    assert chart["Issuer", certificate["issuerRef"]["name"]]["spec"] == {"ca": {"secretName": ca}}
    assert trusted(chart) is None and ("Secret", "faultline-gate") not in chart


def test_with_secrets_of_ones_own_each_rendering_is_the_same():
    ca = "-----BEGIN CERTIFICATE-----"
    values = [ENFORCE, "gate.tlsSecret=own", f"gate.caBundle={ca}", "exporter.tokensSecret=tokens"]
    values.append(f"gate.token={'t' * 32}")
    chart = rendered(*values)
    assert mounted_secrets(chart) == ["own"] and trusted(chart) == ca
    assert chart == rendered(*values)


def test_callers_can_be_limited():
    chart = rendered(ENFORCE, "gate.clientCaSecret=ca", "gate.allowFrom[0].ipBlock.cidr=10.0.0.0/8")
    assert "ca" in mounted_secrets(chart)
    assert any(flag.startswith("--gate.client-ca-file=") for flag in flags(chart))
    limited = {"ports": [{"port": 10250}], "from": [{"ipBlock": {"cidr": "10.0.0.0/8"}}]}
    assert limited in chart["NetworkPolicy", "faultline-gate"]["spec"]["ingress"]


def test_the_nodes_may_have_another_namespace_and_other_labels():
    values = [ENFORCE, "cockroachdb.namespace=crdb", "cockroachdb.podLabels.app=db"]
    chart = rendered(*values)
    hooks = chart[WEBHOOKS]["webhooks"]
    spaces = [hook["namespaceSelector"]["matchExpressions"][0]["values"] for hook in hooks]
    assert spaces == [["crdb"]] * 6
    assert 'labels["app"] == "db"' in hooks[1]["matchConditions"][1]["expression"]
    assert {"--gate.namespace=crdb", "--gate.pod-label=app=db"} <= set(flags(chart))

    only = "--show-only=templates/gate-access.yaml"
    text = helm("template", "faultline", "--namespace=tools", only, values=values).stdout
    access = {(one["kind"], one["metadata"]["namespace"]): one for one in yaml.safe_load_all(text)}
    assert access["Role", "crdb"]["rules"][0]["verbs"] == ["get", "list"]
    assert access["Role", "tools"]["rules"][0]["resourceNames"] == ["faultline-gate"]
    assert access["RoleBinding", "crdb"]["subjects"][0]["namespace"] == "tools"


@pytest.mark.parametrize(
    ("flag", "sentence"),
    [
        ("--set=gate.mode=true", "enforce"),
        ("--kube-version=v1.27.9-eks-1", "needs Kubernetes 1.28"),
        ("--set=gate.token=Short", "token"),
        ("--set=gate.tlsSecret=own", "gate.caBundle"),
        ("--set=gate.tlsSecret=own,gate.certManager=true", "set only one"),
        ("--set=exporter.args={--reservations.dir=/mine}", "remove your own --reservations.dir"),
    ],
)
def test_a_gate_that_could_not_work_is_refused(flag, sentence):
    done = helm("template", "faultline", f"--set={ENFORCE}", flag)
    assert done.returncode != 0 and sentence in done.stderr

"""The chart beside CockroachDB's secure defaults, with the values that every chart has."""

import shutil

import pytest
import yaml

import api_server
import kube
from chart import CHART, HELM, helm, rendered
from manual_pages import assert_printed_as_shown, examples
from server import ROOT

pytestmark = pytest.mark.skipif(
    not HELM.exists(), reason=f"{HELM} does not exist; run tools/testing/conda_tools"
)

WORKLOADS = {"exporter": "Deployment", "chaosd": "StatefulSet", "page": "Deployment"}
MONITORING = ["serviceMonitor.enabled=true", "prometheusRule.enabled=true"]
USUAL = [
    "chaosd.enabled=true",
    "chaosd.readNodes=true",
    "fullnameOverride=fl",
    "commonLabels.team=db",
    "imagePullSecrets[0].name=registry",
    "global.imagePullSecrets[0]=mirror",
    "imagePullPolicy=Always",
    "nodeSelector.pool=tools",
    "chaosd.nodeSelector.pool=safe",
    "tolerations[0].key=dedicated",
    "tolerations[0].operator=Exists",
    "priorityClassName=system-cluster-critical",
    "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=zone",
    "podAnnotations.a=b",
    "podLabels.c=d",
    "podSecurityContext.runAsUser=null",
    "exporter.extraEnv[0].name=A",
    "exporter.extraEnv[0].value=b",
    "exporter.extraVolumes[0].name=more",
    "exporter.extraVolumes[0].configMap.name=more",
    "exporter.extraVolumeMounts[0].name=more",
    "exporter.extraVolumeMounts[0].mountPath=/more",
    "page.service.type=NodePort",
    "page.service.annotations.e=f",
    "serviceAccount.annotations.g=h",
    "cockroachdb.certsSecret=client",
    "cockroachdb.caConfigMap=ca",
]


def template_of(objects, part, prefix="faultline"):
    return objects[WORKLOADS[part], f"{prefix}-{part}"]["spec"]["template"]


def exporter_of(*values):
    spec = template_of(rendered(*values), "exporter")["spec"]
    return spec["containers"][0], {volume["name"]: volume for volume in spec["volumes"]}


def test_the_exporter_gets_the_address_and_the_login_of_prometheus():
    plain, _ = exporter_of()
    assert not [flag for flag in plain["args"] if flag.startswith("--prometheus.")]
    container, volumes = exporter_of(
        "prometheus.address=https://prometheus/p",
        "prometheus.match=cluster=db",
        *(f"prometheus.{part}Secret={part}" for part in ("login", "ca", "cert")),
    )
    flags = dict(flag.split("=", 1) for flag in container["args"] if "prometheus." in flag)
    assert flags["--prometheus.address"] == "https://prometheus/p"
    assert flags["--prometheus.match"] == "cluster=db"
    assert "FAULTLINE_PROMETHEUS_USER" in [variable["name"] for variable in container["env"]]
    mounts = {mount["mountPath"]: mount["name"] for mount in container["volumeMounts"]}
    for file, secret in {"password": "login", "ca": "ca", "cert": "cert", "key": "cert"}.items():
        folder = flags[f"--prometheus.{file}-file"].rpartition("/")[0]
        assert volumes[mounts[folder]]["secret"]["secretName"] == secret


def test_the_usual_values_reach_every_pod_and_a_part_may_have_its_own():
    objects = rendered(*USUAL)
    for part in WORKLOADS:
        template = template_of(objects, part, "fl")
        spec = template["spec"]
        assert spec["imagePullSecrets"] == [{"name": "mirror"}, {"name": "registry"}]
        assert spec["nodeSelector"] == {"pool": "safe" if part == "chaosd" else "tools"}
        assert spec["tolerations"] == [{"key": "dedicated", "operator": "Exists"}]
        assert (
            spec["affinity"]
            and spec["priorityClassName"]
            and spec["containers"][0]["imagePullPolicy"] == "Always"
        )
        assert (
            "runAsUser" not in spec["securityContext"] and spec["securityContext"]["runAsNonRoot"]
        ), "as OpenShift needs it"
        scratch = [volume["name"] for volume in spec["volumes"] if "emptyDir" in volume]
        annotations = template["metadata"]["annotations"]
        evictable = annotations.pop("cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes")
        assert set(scratch) <= set(evictable.split(","))
        assert annotations == {"a": "b"}
        assert template["metadata"]["labels"].items() >= {"c": "d", "team": "db"}.items()
    [exporter] = template_of(objects, "exporter", "fl")["spec"]["containers"]
    assert {"name": "A", "value": "b"} in exporter["env"] and {
        "name": "more",
        "mountPath": "/more",
    } in exporter["volumeMounts"]
    assert "--chaosd.address=fl-chaosd:8096" in exporter["args"]
    assert objects["Service", "fl-page"]["spec"]["type"] == "NodePort"
    assert objects["ClusterRole", "tools-fl-chaosd"]["rules"] == [
        {"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}
    ]
    assert all(one["metadata"]["labels"]["team"] == "db" for one in objects.values())


@pytest.mark.skipif(bool(api_server.missing()), reason=api_server.missing() or "")
def test_the_api_server_accepts_every_object(objects):
    for (kind, _), one in rendered(*USUAL, namespace=kube.SPACE).items():
        group = "api/v1" if one["apiVersion"] == "v1" else f"apis/{one['apiVersion']}"
        space = "" if kind.startswith("Cluster") else f"namespaces/{kube.SPACE}/"
        status, answer = objects.handle(
            "POST", f"/{group}/{space}{kind.lower()}s?dryRun=All&fieldValidation=Strict", one
        )
        assert status == 201, answer


@pytest.mark.parametrize("value, source", [("caConfigMap", "configMap"), ("caSecret", "secret")])
def test_the_certificate_of_the_ca_may_be_elsewhere(value, source):
    container, volumes = exporter_of(
        "cockroachdb.certsSecret=client", f"cockroachdb.{value}=ca", "cockroachdb.caKey=bundle.pem"
    )
    only_the_certificate = {
        source: {"name": "ca", "items": [{"key": "bundle.pem", "path": "ca.crt"}]}
    }
    assert volumes["certs"]["projected"]["sources"] == [
        {"secret": {"name": "client"}},
        only_the_certificate,
    ]
    assert "--cockroach.certs-dir=/run/cockroachdb/certs" in container["args"]
    container, volumes = exporter_of(
        "cockroachdb.passwordSecret=password",
        f"cockroachdb.{value}=ca",
        "cockroachdb.caKey=bundle.pem",
    )
    assert volumes["certs"]["projected"]["sources"] == [only_the_certificate]
    assert "--cockroach.certs-dir=/run/cockroachdb/certs" in container["args"]


def test_two_places_for_the_ca_are_refused():
    done = helm(
        "template", "faultline", values=["cockroachdb.caSecret=a", "cockroachdb.caConfigMap=b"]
    )
    assert done.returncode != 0 and "set only one of" in done.stderr


def test_the_default_address_is_in_the_namespace_of_the_nodes():
    assert (
        "--cockroach.sql=cockroachdb-public.crdb:26257"
        in exporter_of("cockroachdb.namespace=crdb")[0]["args"]
    )
    assert (
        "--cockroach.sql=proxy:26257"
        in exporter_of("cockroachdb.namespace=crdb", "cockroachdb.sql={proxy:26257}")[0]["args"]
    )


def test_a_url_comes_from_a_secret_and_no_flag_contradicts_it():
    container, _ = exporter_of("cockroachdb.urlSecret=db")
    assert container["env"][2:] == [
        {"name": "COCKROACH_URL", "valueFrom": {"secretKeyRef": {"name": "db", "key": "url"}}}
    ]
    assert not [flag for flag in container["args"] if flag.startswith("--cockroach.")]


def test_the_token_and_headers_for_prometheus_are_mounted():
    values = ["address=http://mimir", "tokenSecret=a", "headersSecret=b", "evaluationDelay=1m"]
    pod = template_of(rendered(*[f"prometheus.{one}" for one in values]), "exporter")["spec"]
    [container] = pod["containers"]
    assert "--prometheus.evaluation-delay=1m" in container["args"]
    mounts = {one["mountPath"]: one["name"] for one in container["volumeMounts"]}
    for part in ["token", "headers"]:
        assert f"--prometheus.{part}-file=/run/prometheus/{part}/{part}" in container["args"]
        assert mounts[f"/run/prometheus/{part}"] in [one["name"] for one in pod["volumes"]]


def test_with_secrets_of_ones_own_every_rendering_is_the_same():
    own = ["exporter.tokensSecret=a", "chaosd.tokensSecret=b", "page.loginSecret=c"]
    objects = rendered(*USUAL, *MONITORING, *own)
    assert objects == rendered(*USUAL, *MONITORING, *own)
    assert "fl-tokens" not in str(objects) and "fl-login" not in str(objects)
    for (kind, _), one in objects.items():
        assert one["metadata"].get("namespace") == (None if kind.startswith("Cluster") else "tools")


@pytest.mark.parametrize("digest, kept", [("0a1b", "0a1b"), ("a" * 46 + ".b", "a" * 46)])
def test_a_version_with_a_digest_makes_a_valid_label(tmp_path, digest, kept):
    copy = shutil.copytree(CHART, tmp_path / "chart")
    about = yaml.safe_load((copy / "Chart.yaml").read_text())
    (copy / "Chart.yaml").write_text(yaml.safe_dump({**about, "version": f"1.2.3+{digest}"}))
    labels = {one["metadata"]["labels"]["helm.sh/chart"] for one in rendered(chart=copy).values()}
    assert labels == {f"faultline-1.2.3_{kept}"}


def test_a_folder_of_reservations_stays_in_use_by_one_exporter_at_a_time():
    assert "data" not in rendered()["ConfigMap", "faultline-reservations"]
    objects = rendered("exporter.args={--reservations.dir,/mine}")
    assert "faultline-reservations" not in str(objects)
    strategy = objects["Deployment", "faultline-exporter"]["spec"]["strategy"]
    assert strategy["type"] == "Recreate" or strategy["rollingUpdate"]["maxSurge"] == 0


def test_the_exporters_token_is_not_chaosds_and_a_file_of_ones_own_stays():
    objects = rendered("exporter.tokens=true", "chaosd.enabled=true")
    token = objects["Secret", "faultline-exporter-tokens"]["stringData"]["operator"]
    assert token not in objects["Secret", "faultline-tokens"]["stringData"]["tokens"]
    own = "exporter.extraEnv[0].name=FAULTLINE_WEB_TOKEN_FILE,exporter.extraEnv[0].value=/mine"
    assert rendered(own, "exporter.tokens=true") == rendered(own)


def test_only_readiness_depends_on_the_database_and_the_service_does_not():
    container, _ = exporter_of()
    assert container["livenessProbe"]["httpGet"]["path"] == "/-/healthy"
    assert container["readinessProbe"]["httpGet"]["path"] == "/-/ready"
    assert rendered()["Service", "faultline-exporter"]["spec"]["publishNotReadyAddresses"]


@pytest.mark.parametrize(
    "value",
    [
        "exporter.webConfigSecret=web",
        "exporter.args={--web.config.file=/mine}",
        "exporter.extraEnv[0].name=FAULTLINE_WEB_CONFIG_FILE",
    ],
)
def test_probes_and_prometheus_follow_a_web_config(value):
    clients = ["exporter.loginSecret=login", "exporter.tlsSecret=tls"]
    assert "protect nothing" in helm("template", "faultline", values=clients).stderr
    objects = rendered(value, *clients, *MONITORING)
    [container] = template_of(objects, "exporter")["spec"]["containers"]
    assert "tcpSocket" in container["livenessProbe"] and "tcpSocket" in container["readinessProbe"]
    [endpoint] = objects["ServiceMonitor", "faultline-exporter"]["spec"]["endpoints"]
    assert endpoint["basicAuth"]["password"] == {"name": "login", "key": "password"}
    assert endpoint["tlsConfig"]["serverName"] == "faultline-exporter.tools.svc"


def alerts_in(groups):
    return {rule["alert"]: rule for group in groups for rule in group["rules"] if "alert" in rule}


def test_all_alerts_are_there_and_link_to_runbooks_that_the_page_serves():
    objects = rendered(*MONITORING)
    alerts = alerts_in(objects["PrometheusRule", "faultline-alerts"]["spec"]["groups"])
    files = [ROOT / f"prometheus/rules/{name}.rules.yml" for name in ("faultline", "cockroachdb")]
    originals = alerts_in(
        group for file in files for group in yaml.safe_load(file.read_text())["groups"]
    )
    assert {name: rule["expr"] for name, rule in alerts.items()} == {
        name: rule["expr"] for name, rule in originals.items()
    }
    for name, rule in alerts.items():
        assert (
            rule["annotations"]["runbook_url"]
            == '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}' + f"/{name}.md"
        )
    [caddy] = template_of(objects, "page")["spec"]["containers"]
    [folder] = [one["value"] for one in caddy["env"] if one["name"] == "FAULTLINE_RUNBOOKS"]
    assert f"docs/runbooks {folder}\n" in (ROOT / "compose/images/page.Dockerfile").read_text()
    elsewhere = rendered(
        *MONITORING, "prometheusRule.runbooksUrl=https://wiki/db/", "prometheusRule.nodes=false"
    )
    alerts = alerts_in(elsewhere["PrometheusRule", "faultline-alerts"]["spec"]["groups"])
    assert (
        alerts["FaultlineNodeDown"]["annotations"]["runbook_url"]
        == "https://wiki/db/FaultlineNodeDown.md"
    )
    assert "CockroachDiskFull" not in alerts


def test_roots_certificate_on_the_http_port_is_verified_or_the_user_has_said_otherwise():
    operator = [*MONITORING, "cockroachdb.caConfigMap=ca", "cockroachdb.httpCertName=root"]
    assert "nodesInsecureSkipVerify=true" in helm("template", "faultline", values=operator).stderr
    assert ("PodMonitor", "faultline-nodes") not in rendered(
        *operator, "serviceMonitor.nodes=false"
    )
    objects = rendered(*operator, "serviceMonitor.nodesInsecureSkipVerify=true")
    [container] = template_of(objects, "exporter")["spec"]["containers"]
    assert "--cockroach.http-cert-name=root" in container["args"]
    [nodes] = objects["PodMonitor", "faultline-nodes"]["spec"]["podMetricsEndpoints"]
    assert (nodes["scheme"], nodes["tlsConfig"]) == ("https", {"insecureSkipVerify": True})


def test_the_nodes_are_scraped_for_their_alerts():
    def monitor(*values):
        return rendered(*MONITORING, "cockroachdb.namespace=crdb", *values)[
            "PodMonitor", "faultline-nodes"
        ]["spec"]

    assert monitor()["namespaceSelector"] == {"matchNames": ["crdb"]}
    [plain] = monitor()["podMetricsEndpoints"]
    assert (plain["path"], plain["port"], plain.get("scheme")) == ("/_status/vars", "http", None)
    assert plain["params"] == {"cluster": ["system"], "visibility": ["all"]}
    assert {"targetLabel": "cluster", "replacement": "tools/faultline"} in plain["relabelings"]
    [secure] = monitor("cockroachdb.certsSecret=client")["podMetricsEndpoints"]
    assert secure["scheme"] == "https"
    assert secure["tlsConfig"] == {
        "ca": {"secret": {"name": "client", "key": "ca.crt"}},
        "serverName": "localhost",
    }
    [secure] = monitor("cockroachdb.certsSecret=client", "cockroachdb.caConfigMap=ca")[
        "podMetricsEndpoints"
    ]
    assert secure["tlsConfig"]["ca"] == {"configMap": {"name": "ca", "key": "ca.crt"}}


def test_each_release_has_its_own_cluster_label_on_all_that_it_scrapes():
    def labels(release, namespace, *values):
        values = [*MONITORING, "chaosd.enabled=true", *values]
        done = helm("template", release, f"--namespace={namespace}", values=values)
        specs = [one["spec"] for one in yaml.safe_load_all(done.stdout) if "Monitor" in one["kind"]]
        assert len(specs) == 3
        return {
            rule["replacement"]
            for spec in specs
            for endpoint in spec.get("endpoints") or spec["podMetricsEndpoints"]
            for rule in endpoint["relabelings"]
            if rule["targetLabel"] == "cluster"
        }

    assert labels("faultline", "prod") == {"prod/faultline"}
    assert labels("faultline", "staging") == {"staging/faultline"}
    assert labels("second", "prod") == {"prod/second"}
    assert labels("faultline", "prod", "cockroachdb.cluster=shop") == {"shop"}


def test_the_installation_prints_what_the_guide_shows():
    page = ROOT / "docs/KUBERNETES.md"
    shown = dict(examples(page))['helm install faultline "$CHART" --namespace crdb']
    done = helm("install", "faultline", "--namespace=crdb", "--dry-run=client")
    assert done.returncode == 0, done.stderr
    assert_printed_as_shown(shown, done.stdout, page)

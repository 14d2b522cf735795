"""The gate's table in docs/reference/kubernetes.md, asked through the API server.
The tests share a database and run in this order; the last ones ruin it."""

import concurrent.futures
import contextlib
import http.client
import json
import re
import ssl
import time

import pytest

import gate
from cluster import until
from gate import evict, reservations, token, until_answer
from namespace import PODS, api
from tls_peer import Certificates

BUDGET = "/apis/policy/v1/namespaces/{}/poddisruptionbudgets/cockroachdb-budget"
CONTROLLER = "system:serviceaccount:kube-system:statefulset-controller"
EXEMPT = [
    "system:kube-scheduler",
    "system:serviceaccount:kube-system:node-controller",
    "system:serviceaccount:kube-system:generic-garbage-collector",
    "system:serviceaccount:chaos-mesh:chaos-controller-manager",
]
NEVER_STARTS = ["sh", "-c", "trap exit TERM; sleep infinity & wait"]
NEVER_READY = {"readinessProbe": {"tcpSocket": {"port": 1}}}


def patch(path, change):
    status, answer = api("PATCH", path, change)
    assert status == 200, answer


@contextlib.contextmanager
def overridden(path):
    patch(path, {"metadata": {"labels": {"io.faultline.gate": "off"}}})
    try:
        yield
    finally:
        patch(path, {"metadata": {"labels": {"io.faultline.gate": None}}})


def issue_certificate(space, authority):
    authority.sign("tls", f"DNS:faultline-gate.{space.name}.svc,DNS:{space.host('faultline-gate')}")
    names = ("ca.crt", "tls.crt", "tls.key")
    return {name: (authority.directory / name).read_text() for name in names}


def connection(space, authority):
    trust = ssl.create_default_context(cafile=authority.directory / "ca.crt")
    peer = http.client.HTTPSConnection(space.host("faultline-gate"), timeout=60, context=trust)
    peer.connect()
    return contextlib.closing(peer)


def review(space, peer, path, pod):
    """Sends the gate a review of an eviction, as the API server would, and returns the response."""
    request = {"uid": "1", "operation": "CREATE", "namespace": space.name, "name": pod}
    request |= {"resource": {"resource": "pods"}, "subResource": "eviction"}
    kind = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview"}
    peer.request("POST", path, json.dumps({**kind, "request": request}))
    return json.load(peer.getresponse())["response"]


def may_delete(space, pod, user=CONTROLLER):
    flags = [f"--as={user}", "--as-group=system:masters", "--dry-run=server"]
    done = space.kubectl("delete", "pod", pod, *flags, code=None)
    assert done.returncode == 0 or "deletions.gate.faultline.io" in done.stderr, done
    return done.returncode == 0


def create_pod(space, name, labels, **container):
    container = {"name": "db", "image": "faultline-pause:pods", **container}
    spec = {"containers": [container], "restartPolicy": "Never", "terminationGracePeriodSeconds": 1}
    pod = {"metadata": {"name": name, "labels": labels}, "spec": spec}
    until(lambda: api("POST", f"{space.path}/pods", pod)[0] == 201, 60, f"{name} is created")


def until_pod(space, name, holds):
    until(lambda: holds(space.pods()[name]), 180, f"{name} is in the expected state", every=0.5)


@pytest.fixture(scope="module", autouse=True)
def authority(space):
    """The gate knows the database by a label that neither its Services nor its budget select."""
    made = Certificates(space.folder / "gate")
    space.create_secret("own", issue_certificate(space, made))
    labels = {"test": space.name}
    create_pod(space, "other", {})
    create_pod(space, "without-node", labels)
    create_pod(space, "never-joined", labels, **NEVER_READY)
    create_pod(space, "finished", labels, command=["true"])
    create_pod(space, "pending", labels, image="missing", imagePullPolicy="Never")
    space.start_database()
    gate.install(space, "enforce", "gate.tlsSecret=own", f"cockroachdb.podLabels.test={space.name}")
    until_pod(space, "without-node", gate.is_ready)
    space.until_caught_up()
    return made


@pytest.fixture(scope="class")
def first_is_reserved(space):
    space.until_it_passes("can-i", "stop", PODS[0], "--reserve=1h", token(space))
    yield reservations(space)
    gate.release_all(space, token(space))


def test_doctor_reports_an_override_that_was_left_behind(space):
    def doctor_says(words):
        done = space.faultline("doctor", code=None)
        return words in done.stdout and done

    until(lambda: doctor_says("the gate is in the mode enforce"), 120, "all is well", every=1)
    with overridden(f"{space.path}/pods/{PODS[1]}"):
        done = until(lambda: doctor_says("the gate does not check"), 120, "it is seen", every=1)
        assert done.returncode == 1
        assert gate.metrics(space)['problems{kind="unseen_pods"}'] == 1


def test_a_dry_run_gets_a_yes_and_changes_nothing(space):
    def counts():
        return {
            name: value for name, value in gate.metrics(space).items() if "problems" not in name
        }

    before = counts(), gate.uids(space)
    until_answer(space, PODS[0], "^201", dry_run=True)
    until_answer(space, PODS[1], "^201", query="?dryRun=All", dry_run=True)
    selector = f"--pod-selector=test={space.name},statefulset.kubernetes.io/pod-name={PODS[2]}"
    machine = space.pods()[PODS[2]]["spec"]["nodeName"]
    assert PODS[2] in space.kubectl("drain", machine, selector, "--dry-run=server").stdout
    space.kubectl("delete", "pod", PODS[0], f"--as={CONTROLLER}", "--dry-run=server")
    assert (counts(), gate.uids(space)) == before
    assert not reservations(space)


def test_a_review_without_the_token_reserves_nothing(space, authority):
    with connection(space, authority) as peer:
        assert not review(space, peer, "/review/wrong", PODS[0])["allowed"]
    assert not reservations(space)
    assert "waiting_seconds" not in str(gate.metrics(space))


@pytest.mark.usefixtures("first_is_reserved")
class TestWhileANodeIsReserved:
    def test_a_denial_names_the_reason_and_an_override_that_works(self, space):
        denial = until_answer(space, PODS[1], r"^429 .* n\d is reserved")
        assert f'waiting_seconds{{waiting_pod="{space.name}/{PODS[1]}"}}' in gate.metrics(space)
        space.kubectl(*re.search("`kubectl (.*)`", denial)[1].split())
        warnings = gate.warnings_of_eviction(space, PODS[1], dry_run=True)
        space.kubectl("label", "pod", PODS[1], "io.faultline.gate-")
        assert "Warning: Faultline has not checked" in warnings

    @pytest.mark.parametrize("words", [["delete"], ["set", "image"]])
    def test_a_deletion_by_hand_and_a_new_image_are_denied(self, space, words):
        image = ["db=other"] if "image" in words else []
        done = space.kubectl(*words, f"pod/{PODS[1]}", *image, "--dry-run=server", code=1)
        assert f"Faultline delays pod {PODS[1]}" in done.stderr

    @pytest.mark.parametrize("user", EXEMPT)
    def test_a_stop_that_is_not_voluntary_passes(self, space, user):
        assert may_delete(space, PODS[1], user)

    def test_either_replica_denies_alone_and_their_budget_keeps_the_last(self, space):
        def is_last_one_kept():
            [last] = gate.replicas(space)
            return "disruption budget" in evict(space, last, dry_run=True)

        exporter, second = gate.replicas(space).values()
        assert exporter["spec"]["nodeName"] != second["spec"]["nodeName"]
        for name in ("gate", "exporter"):
            space.kubectl("scale", f"deployment/faultline-{name}", "--replicas=0")
            space.kubectl("delete", "pod", *space.pods(f"faultline-{name}"), "--grace-period=1")
            until_answer(space, PODS[1], r"^429 .* n\d is reserved", dry_run=True)
            until(is_last_one_kept, 60, "the budget refuses", every=1)
            space.kubectl("scale", f"deployment/faultline-{name}", "--replicas=1")
            space.kubectl("rollout", "status", f"deployment/faultline-{name}", "--timeout=3m")
        gate.until_called(space)

    @pytest.mark.parametrize(
        ("pod", "phase"),
        [
            ("other", "Running"),
            ("without-node", "Running"),
            ("never-joined", "Running"),
            ("finished", "Succeeded"),
            ("pending", "Pending"),
        ],
    )
    def test_a_pod_without_a_running_node_passes(self, space, pod, phase):
        until_pod(space, pod, lambda found: found["status"]["phase"] == phase)
        before = gate.reviews(space, "eviction", "passed")
        until_answer(space, pod, "^201")
        assert gate.reviews(space, "eviction", "passed") == before + 1

    def test_releasing_needs_a_token(self, space, first_is_reserved):
        done = space.faultline("release", next(iter(first_is_reserved)), code=None)
        assert done.returncode != 0 and "token" in done.stderr
        assert reservations(space).keys() == first_is_reserved.keys()

    def test_a_deleted_config_map_is_restored(self, space, first_is_reserved):
        assert api("DELETE", f"{space.path}/configmaps/faultline-reservations")[0] == 200
        until_answer(space, PODS[1], r"^429 .* n\d is reserved")
        until(lambda: reservations(space).keys() == first_is_reserved.keys(), 60, "it is back")

    @pytest.mark.parametrize(
        ("body", "status"),
        [("", 400), ("{", 400), ('{"request": 1}', 400), ("[" * 60_000, 400), (" " * 2**21, 413)],
        ids=["empty", "cut off", "no review", "nested", "oversized"],
    )
    def test_a_bad_review_is_refused(self, space, authority, body, status):
        with connection(space, authority) as peer:
            peer.request("POST", "/review", body)
            assert peer.getresponse().status == status

    def test_a_slow_caller_gets_an_answer(self, space, authority):
        with connection(space, authority) as peer:
            time.sleep(4)
            assert review(space, peer, "/review", PODS[1])["status"]["code"] == 429

    def test_a_renewed_certificate_is_served_without_a_restart(self, space, authority):
        [exporter], files = space.pods("faultline-exporter"), issue_certificate(space, authority)
        patch(f"{space.path}/secrets/own", {"stringData": files})

        def is_served():
            # A change to the pod has the kubelet renew its volumes now, and not in a minute.
            version = space.pods()[exporter]["metadata"]["resourceVersion"]
            patch(f"{space.path}/pods/{exporter}", {"metadata": {"annotations": {"seen": version}}})
            address = space.host("faultline-gate"), 443
            return ssl.get_server_certificate(address, timeout=30) == files["tls.crt"]

        until(is_served, 180, "the new certificate is served", every=2)
        until_answer(space, PODS[1], r"^429 .* n\d is reserved")
        assert space.pods()[exporter]["status"]["containerStatuses"][0]["restartCount"] == 0


class TestWhileTheBudgetRefusesAfterTheGate:
    @pytest.fixture(autouse=True)
    def budget(self, space):
        patch(BUDGET.format(space.name), {"spec": {"maxUnavailable": 0}})
        yield
        gate.release_all(space, token(space))

    @pytest.mark.parametrize(
        ("role", "verb", "reason"),
        [
            ("gate", "get", "cannot be read.* label namespace"),
            ("exporter", "get", "cannot be stored"),
        ],
    )
    def test_a_pod_waits_if_it_is_not_read_or_its_yes_is_not_stored(
        self, space, role, verb, reason
    ):
        path = f"/apis/rbac.authorization.k8s.io/v1/namespaces/{space.name}/roles/faultline-{role}"
        rules = api("GET", path)[1]["rules"]
        patch(path, {"rules": [{**rules[0], "verbs": [verb]}, *rules[1:]]})
        try:
            until_answer(space, PODS[0], f"^429 .*{reason}")
        finally:
            patch(path, {"rules": rules})

    def test_retries_share_a_reservation_which_makes_way_for_another_pod(self, space):
        by_the_budget = "^429 Cannot evict pod as it would violate"
        for _ in range(2):
            until_answer(space, PODS[0], by_the_budget)
            assert len(reservations(space)) == 1
        until_answer(
            space, PODS[1], f"^429 .*{PODS[0]} has not used its approval.*disruption budget"
        )
        until_answer(space, PODS[0], f"^429 .* pod {PODS[1]} goes first")

        def gets_its_turn():
            evict(space, PODS[0])  # As a drain would, which must not keep its yes by that.
            return re.search(by_the_budget, evict(space, PODS[1]))

        until(gets_its_turn, 300, "the second pod gets a yes", every=1)


def test_a_rollout_whose_pod_runs_without_a_node_can_be_rolled_back(space):
    def runs(command):
        pod = space.pods().get(PODS[2])
        is_running = pod and pod["status"]["phase"] == "Running"
        return is_running and pod["spec"]["containers"][0]["command"] == command

    working = space.pods()[PODS[2]]["spec"]["containers"][0]["command"]
    others = gate.uids(space) - gate.uids(space, PODS[2])
    broken = {"template": {"spec": {"containers": [{"name": "db", "command": NEVER_STARTS}]}}}
    space.kubectl("patch", "statefulset/cockroachdb", "--patch", json.dumps({"spec": broken}))
    until(lambda: runs(NEVER_STARTS), 300, "the broken pod runs", every=1)

    space.kubectl("rollout", "undo", "statefulset/cockroachdb")

    until(lambda: runs(working), 240, "the broken pod is replaced", every=1)
    assert others < gate.uids(space)


def test_a_pod_that_has_just_become_ready_is_not_relied_on(space):
    """An eviction that passed while it was down could still stop it."""
    gate.until_ready(space)
    until_answer(space, PODS[0], f"^429 .*pod {PODS[2]} must first be seen", dry_run=True)


def test_of_three_evictions_at_once_without_a_budget_one_passes(space):
    gate.until_ready(space)
    space.until_caught_up()
    assert api("DELETE", BUDGET.format(space.name))[0] == 200

    def evict_all():
        with concurrent.futures.ThreadPoolExecutor() as pool:
            statuses = sorted(pool.map(lambda pod: evict(space, pod)[:3], PODS))
        return statuses != ["429"] * 3 and statuses

    assert until(evict_all, 180, "a pod may go", every=1) == ["201", "429", "429"]
    assert len(reservations(space)) == 1


def test_in_an_outage_only_the_pod_that_runs_waits(space):
    def has_ended(pod):
        return "running" not in pod["status"]["containerStatuses"][0]["state"]

    gate.until_ready(space)
    for pod in PODS[:2]:
        with overridden(f"{space.path}/pods/{pod}"):
            space.kubectl("set", "image", f"pod/{pod}", "db=faultline-pause:pods")
    for pod in PODS[:2]:
        until_pod(space, pod, has_ended)
        until_answer(space, pod, "^201", dry_run=True)
    until_answer(space, PODS[2], "^429", dry_run=True)


def test_without_any_replica_only_the_database_waits_and_each_way_out_works(space):
    create_pod(space, "cockroachdb-client", {"test": space.name})
    until_pod(space, "cockroachdb-client", gate.is_ready)
    replicas = gate.replicas(space)
    space.kubectl("scale", "deployment", "faultline-exporter", "faultline-gate", "--replicas=0")
    space.kubectl("delete", "pod", *replicas, "--grace-period=1", "--ignore-not-found")

    refusal = evict(space, PODS[2], dry_run=True)
    assert refusal.startswith("500") and "evictions.gate.faultline.io" in refusal
    assert space.secret_file("faultline-gate-token", "token").read_text() not in refusal
    counted = (
        'rejection_count{error_type="calling_webhook_error",name="evictions.gate.faultline.io"'
    )
    assert counted in space.kubectl("get", "--raw=/metrics").stdout
    assert not may_delete(space, PODS[2]) and not may_delete(space, PODS[2], "somebody")
    until(lambda: may_delete(space, PODS[0]), 60, "a crashing pod may go", every=1)
    assert evict(space, "cockroachdb-client", dry_run=True) == "201"
    assert may_delete(space, "cockroachdb-client", "somebody")
    for path in (f"{space.path}/pods/{PODS[2]}", space.path):
        with overridden(path):
            until(lambda: may_delete(space, PODS[2]), 60, f"{path} overrides", every=1)
    until(lambda: not may_delete(space, PODS[2]), 60, "the overrides have ended", every=1)
    space.helm("uninstall", "faultline")
    until(lambda: may_delete(space, PODS[2]), 60, "the webhook is gone", every=1)
    restored = f"{space.path}/configmaps/faultline-reservations"
    assert api("GET", restored)[0] == 404, "it would be in the way of the next installation"

"""An enforcing gate goes with its namespace, and does not hold up the database's pods."""

import gate
from cluster import until
from namespace import api

WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def test_the_namespace_can_be_deleted(space):
    space.start_database()
    gate.install(space, "enforce")

    assert api("DELETE", space.path)[0] == 200

    for path in (space.path, f"{WEBHOOKS}/faultline-gate.{space.name}"):
        until(lambda path=path: api("GET", path)[0] == 404, 240, f"{path} is gone", every=1)

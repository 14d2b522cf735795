"""Acts as a second user of the machine."""

import os
import subprocess

import pytest

NOBODY = 65534
STOP = "/api/chaos/node/stop?name="
RELEASE = "/api/v1/reservations/r-1"

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")


def status(method, url, *flags, user=NOBODY):
    """Returns the status of a request that this user makes with curl."""
    quiet = ("-sgk", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}")
    argv = ["curl", *quiet, "-X", method, *flags, url]
    return int(subprocess.check_output(argv, user=user, group=user, extra_groups=[], timeout=60))

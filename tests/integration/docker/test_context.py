"""`faultline` reaches an Engine over TLS through a context that `docker` itself has stored."""

import os
import subprocess

from support.cluster import BIN
from test_several_hosts import other  # noqa: F401  the fixture


def test_the_helper_is_built_with_the_certificates_of_the_context(other, tmp_path):  # noqa: F811
    def run(*command):
        variables = {"PATH": os.environ["PATH"], "DOCKER_CONFIG": str(tmp_path)}
        return subprocess.check_output(command, env=variables, text=True, timeout=300).strip()

    files = ",".join(f"{name}={other.certificates}/{name}.pem" for name in ("ca", "cert", "key"))
    run("docker", "context", "create", "far", f"--docker=host={other.address},{files}")
    run("docker", "context", "use", "far")
    image = run(BIN / "faultline", "helper-image")
    assert other.docker("images", "-q", image)

"""The images of compose/images, made of programs that are built already: this machine and the base are one Debian."""

import os
import subprocess

from support.cluster import BUILD, ROOT

NAMES = {
    "crdbsim": "faultline-crdbsim:test",
    "exporter": "faultline-exporter:test",
    "chaosd": "faultline-chaosd:test",
    "nethold": "faultline-nethold:test",
    "caddy": "faultline-caddy:test",
    "page": "faultline-page:test",
}


def run(*command, cwd=ROOT, **environment):
    done = subprocess.run([str(part) for part in command], cwd=cwd, capture_output=True, text=True,
                          env={**os.environ, **environment})
    assert done.returncode == 0, f"{' '.join(map(str, command))}\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}"
    return done.stdout


def build():
    if not (ROOT / "dashboard/dist/index.html").exists():
        run("tools/build", "page")
    run("tools/engine/images", "--quick", "test", FAULTLINE_BUILD=str(BUILD))
    return NAMES

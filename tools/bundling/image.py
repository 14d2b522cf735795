"""Makes the image with all of Faultline.

It has no starter and no distribution, so it can be made on any architecture, without a registry and
without a Docker Engine."""

import hashlib
import json
import os
import pathlib
import tempfile
import time

from bundling import contents, licences
from bundling.commands import architecture, pack, run, source_time

PREFIX = "opt/faultline"
HOME = "var/lib/faultline"


def fill(root: pathlib.Path, build: pathlib.Path, quick: bool) -> None:
    prefix = root / PREFIX
    parts = contents.add_cas(root) | contents.install(build, prefix, quick)
    parts |= contents.add_libraries(root, [*prefix.glob("bin/*"), *prefix.glob("libexec/*/*")])
    licences.write(prefix / licences.FOLDER, parts)
    contents.finish(root, [HOME, "tmp"])


def describe(layer: pathlib.Path, version: str) -> dict[str, object]:
    """Returns the config.json of an image that has this one layer."""
    with layer.open("rb") as content:
        digest = hashlib.file_digest(content, "sha256").hexdigest()
    return {
        "architecture": architecture(),
        "os": "linux",
        "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(source_time())),
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
        "config": {
            "Entrypoint": ["faultline"],
            "Cmd": ["demo"],
            "User": "10001:10001",
            "WorkingDir": f"/{HOME}",
            # A published port does not reach the container's loopback.
            "Env": [f"PATH=/{PREFIX}/bin", f"HOME=/{HOME}", "FAULTLINE_DEMO_BIND=0.0.0.0"],
            "ExposedPorts": {"8088/tcp": {}},
            "Labels": {
                "org.opencontainers.image.title": "faultline",
                "org.opencontainers.image.version": version,
                "io.faultline.role": "faultline",
            },
        },
    }


def make(build: pathlib.Path, file: pathlib.Path, tag: str | None, quick: bool) -> None:
    """Writes the image faultline:VERSION to FILE, for `docker load`."""
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        fill(work / "root", build, quick)
        version = run(work / "root" / PREFIX / "bin/faultline", "--version").split()[-1]
        pack(work / "root", sorted(os.listdir(work / "root")), work / "layer.tar", "cat")
        (work / "config.json").write_text(json.dumps(describe(work / "layer.tar", version)))
        tags = [tag or f"faultline:{version}"]
        manifest = {"Config": "config.json", "RepoTags": tags, "Layers": ["layer.tar"]}
        (work / "manifest.json").write_text(json.dumps([manifest]))
        names = ["manifest.json", "config.json", "layer.tar"]
        pack(work, names, file, "cat" if quick else "gzip -9n")

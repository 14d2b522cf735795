"""Puts images and the Helm chart into a registry, with skopeo and Helm."""

import gzip
import hashlib
import json
import pathlib
import re
import shutil
import tempfile

from bundling.commands import ROOT, Failed, run

# The list has Docker's format, because the OCI format has no health checks.
LIST = "application/vnd.docker.distribution.manifest.list.v2+json"
ADDRESS = re.compile(
    r"(localhost|[a-z0-9-]+(\.[a-z0-9-]+)+)(:\d+)?(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)*"
)


def join_architectures(files: list[pathlib.Path], layout: pathlib.Path) -> None:
    """Joins files of `docker save` into one multi-architecture image, in skopeo's dir: format."""
    images = {}
    for file in files:
        with tempfile.TemporaryDirectory() as work, tempfile.NamedTemporaryFile() as tar:
            # Debian 12's skopeo cannot read some gzip files.
            tar.write(gzip.decompress(file.read_bytes()))
            tar.flush()
            run("skopeo", "copy", "--dest-compress", f"docker-archive:{tar.name}", f"dir:{work}")
            config = json.loads(run("skopeo", "inspect", "--config", f"dir:{work}"))
            shutil.copytree(work, layout, dirs_exist_ok=True)
        manifest = (layout / "manifest.json").read_bytes()
        digest = hashlib.sha256(manifest).hexdigest()
        (layout / f"{digest}.manifest.json").write_bytes(manifest)
        images[config["architecture"]] = {
            "mediaType": json.loads(manifest)["mediaType"],
            "digest": f"sha256:{digest}",
            "size": len(manifest),
            "platform": {key: config[key] for key in ("architecture", "os")},
        }
    if len(images) != len(files):
        raise Failed(f"two folders have {layout.name} for the same architecture; give only one")
    joined = {"schemaVersion": 2, "mediaType": LIST, "manifests": list(images.values())}
    (layout / "manifest.json").write_text(json.dumps(joined))


class Registry:
    """Pushes to a path in a registry. skopeo and Helm use the caller's earlier `docker login`."""

    def __init__(self, address: str, plain_http: bool) -> None:
        # GitHub allows capital letters in the name of a repository, and registries do not.
        self.address = address.lower().rstrip("/")
        self._plain_http = plain_http
        if not ADDRESS.fullmatch(self.address):
            raise Failed(f"'{address}' is not the address of a registry; write it as HOST/PATH")

    def pack_chart(self, to: pathlib.Path) -> None:
        """Packs the Helm chart into `to`, with image names that point to this registry."""
        with tempfile.TemporaryDirectory() as work:
            values = pathlib.Path(work, "chart/values.yaml")
            shutil.copytree(ROOT / "packaging/helm", values.parent)
            named = f"image: {self.address}/faultline-"
            values.write_text(values.read_text().replace("image: faultline-", named))
            run("helm", "package", values.parent, "--destination", to)

    def push_image(self, layout: pathlib.Path, name: str) -> None:
        flags = ["--all", "--retry-times=3", *["--dest-tls-verify=false"] * self._plain_http]
        run("skopeo", "copy", *flags, f"dir:{layout}", f"docker://{self.address}/{name}")

    def push_chart(self, chart: pathlib.Path) -> None:
        flags = ["--plain-http"] * self._plain_http
        run("helm", "push", *flags, chart, f"oci://{self.address}/charts")

"""Publishes a release. It needs skopeo and Helm, and no Docker Engine."""

import pathlib
import shutil
import tempfile

from bundling import release_files
from bundling.commands import Failed, version
from bundling.registry import Registry, join_architectures

WHERE = """
### Images and the Helm chart

```sh
docker run --rm --name faultline -p 127.0.0.1:8088:8088 {address}/faultline:{version} demo
helm install faultline oci://{address}/charts/faultline --version {version} --namespace crdb
```

The files `faultline-{version}-sources-*.tar` have the source of the other software in the archive
and the images.
"""


def gather(folders: list[pathlib.Path], to: pathlib.Path) -> None:
    """Copies the folders' files to `to`. A file that is in every folder comes from the first."""
    for folder in reversed(folders):
        shutil.copytree(folder, to, dirs_exist_ok=True)


def publish(address: str, folders: list[pathlib.Path], to: pathlib.Path, plain_http: bool) -> None:
    """Pushes the images and the Helm chart to a registry, and gathers the release's files. Each
    architecture has one FOLDER of `make release`. Nothing is pushed unless all are complete."""
    for program in ("skopeo", "helm"):
        if not shutil.which(program):
            raise Failed(f"{program} is not installed")
    registry = Registry(address, plain_http)
    number = version()
    if to.exists() and any(to.iterdir()):
        raise Failed(f"{to} is not empty; remove it, or choose another --to")
    for folder in folders:
        release_files.check_complete(folder, number)
    with tempfile.TemporaryDirectory() as work:
        for name in release_files.IMAGES:
            files = [release_files.image_file(folder, name, number) for folder in folders]
            join_architectures(files, pathlib.Path(work, name))
        gather(folders, to)
        registry.pack_chart(to)
        for name in release_files.IMAGES:
            registry.push_image(pathlib.Path(work, name), f"{name}:{number}")
            print(f"Pushed {registry.address}/{name}:{number}", flush=True)
    registry.push_chart(to / f"faultline-{number}.tgz")  # Last, so the chart's images exist.
    with (to / release_files.NOTES).open("a") as notes:
        notes.write(WHERE.format(address=registry.address, version=number))
    release_files.write_sums(to)
    print(f"Pushed the chart. The files of the release are in {to}.")

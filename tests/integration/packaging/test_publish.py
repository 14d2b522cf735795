"""Publishing to a real registry on loopback. The images are tiny, and have no programs."""

import hashlib
import io
import json
import os
import subprocess
import tarfile

import pytest
import yaml

import api_server
from bundling import release_files, sources
from bundling.commands import Failed, version
from bundling.registry import Registry
from cluster import ROOT, free_ports, until
from local.processes import Process, http_status

VERSION = version()
LIST = "usr/share/faultline/licences/SOURCES"
needs_helm = pytest.mark.skipif(
    not (api_server.TOOLS / "helm").exists(),
    reason="Helm is missing; run tools/testing/conda_tools",
)


def tar_of(files, mode="w"):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode=mode) as tar:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def write_image(path, architecture, *layers):
    files = {f"{number}.tar": tar_of(layer) for number, layer in enumerate(layers)}
    manifest = [{"Config": "config.json", "Layers": list(files)}]
    digests = [f"sha256:{hashlib.sha256(layer).hexdigest()}" for layer in files.values()]
    config = {
        "architecture": architecture,
        "os": "linux",
        "rootfs": {"type": "layers", "diff_ids": digests},
        "config": {"Labels": {"file": path.name}, "Healthcheck": {"Test": ["CMD", "probe"]}},
    }
    files["manifest.json"] = json.dumps(manifest).encode()
    files["config.json"] = json.dumps(config).encode()
    path.write_bytes(tar_of(files, "w:gz"))
    return path


@pytest.fixture
def run(tmp_path):
    """Runs commands beside the folders amd64 and arm64, which are named as tools/release does."""
    for architecture, ending in (("amd64", ""), ("arm64", "-arm64")):
        folder = tmp_path / architecture
        folder.mkdir()
        for name in release_files.IMAGES:
            write_image(folder / f"{name}-{VERSION}-image{ending}.tar.gz", architecture, {"a": b""})
        tars = [f"faultline-{VERSION}-{of}-{architecture}.tar" for of in ("sources", "debian-13")]
        for name in (*tars, "RELEASE_NOTES.md"):
            (folder / name).write_text(architecture)
        release_files.write_sums(folder)
    env = {"HOME": str(tmp_path), "PATH": f"{api_server.TOOLS}:{os.environ['PATH']}"}

    def run(*command, code=0):
        done = subprocess.run(
            command, cwd=tmp_path, env=env, capture_output=True, text=True, timeout=300
        )
        assert done.returncode == code, done.stderr
        return done.stderr if code else done.stdout

    return run


@pytest.fixture
def registry(tmp_path):
    address = f"127.0.0.1:{free_ports(1)[0]}"
    storage = {"filesystem": {"rootdirectory": str(tmp_path / "stored")}}
    config = tmp_path / "registry.yml"
    config.write_text(json.dumps({"version": "0.1", "storage": storage, "http": {"addr": address}}))
    server = Process("registry", ["docker-registry", "serve", config], tmp_path / "registry.log")
    try:
        until(lambda: http_status(f"http://{address}/v2/") == 200, 60, "the registry answers")
        yield address
    finally:
        server.stop()


PUBLISH = (ROOT / "tools/bundle", "publish", "--plain-http", "--to=out")


@needs_helm
def test_the_published_chart_names_images_that_exist_for_both_architectures(
    run, registry, tmp_path
):
    run(*PUBLISH, f"{registry}/Some-Owner/Faultline", "amd64", "arm64")
    address = f"{registry}/some-owner/faultline"
    chart = f"oci://{address}/charts/faultline"
    run("helm", "pull", "--plain-http", "--untar", chart, f"--version={VERSION}")
    assert (tmp_path / "faultline/LICENSE").read_text() == (ROOT / "LICENSE").read_text()
    objects = yaml.safe_load_all(run("helm", "template", "faultline", "--set=chaosd.enabled=true"))
    pods = [one["spec"]["template"] for one in objects if one and "template" in one.get("spec", {})]
    named = sorted(container["image"] for pod in pods for container in pod["spec"]["containers"])
    assert named == [
        f"{address}/faultline-{one}:{VERSION}" for one in ("chaosd", "exporter", "page")
    ]
    for name in release_files.IMAGES:
        for architecture, ending in (("amd64", ""), ("arm64", "-arm64")):
            flags = ["--raw", "--config", "--tls-verify=false", f"--override-arch={architecture}"]
            image = json.loads(
                run("skopeo", "inspect", *flags, f"docker://{address}/{name}:{VERSION}")
            )
            assert image["config"]["Labels"]["file"] == f"{name}-{VERSION}-image{ending}.tar.gz"
            assert image["config"]["Healthcheck"] == {"Test": ["CMD", "probe"]}
    checked = run("env", "-C", "out", "sha256sum", "--check", "SHA256SUMS")
    for ending in (".tgz", "-sources-amd64.tar", "-sources-arm64.tar"):
        assert f"faultline-{VERSION}{ending}: OK" in checked
    assert chart in (tmp_path / "out/RELEASE_NOTES.md").read_text()


@needs_helm
@pytest.mark.parametrize(
    ("damage", "said"),
    [
        ("rm arm64/*-sources-*", "run tools/bundle sources"),
        ("rm arm64/*-debian-13-*", "tools/engine/debian_13 packages"),
        ("rm arm64/faultline-page-*", f"arm64 must have one file faultline-page-{VERSION}-image"),
        ("truncate -s 9 arm64/faultline-page-*", "did NOT match"),
        ("rm -r arm64; cp -r amd64 arm64", "for the same architecture"),
        ("mkdir -p out/old", "out is not empty"),
    ],
)
def test_nothing_of_an_incomplete_release_is_pushed(run, registry, tmp_path, damage, said):
    run("sh", "-ec", damage)
    assert said in run(*PUBLISH, registry, "amd64", "arm64", code=1)
    assert not (tmp_path / "stored").exists()


@pytest.mark.parametrize("address", ["", "owner/faultline", "https://localhost", "localhost/a b"])
def test_an_address_needs_a_host_because_skopeo_would_choose_one(address):
    with pytest.raises(Failed, match="write it as HOST/PATH"):
        Registry(address, plain_http=False)


def test_a_tag_must_be_the_version(run):
    run(ROOT / "tools/version", "--tag", f"v{VERSION}")
    for tag in ("v0.0.9", VERSION, f"v{VERSION}-rc1"):
        said = run(ROOT / "tools/version", "--tag", tag, code=1)
        assert f"the tag is {tag}, but the version is {VERSION}" in said


def test_an_image_needs_the_source_of_its_list_and_of_its_installed_packages(tmp_path):
    installed = b"Status: install ok installed\n"
    packages = [
        installed + b"Package: sed\nVersion: 4.9-1\n",
        installed + b"Package: libc6\nSource: glibc\nVersion: 2.36-9\n",
        installed + b"Package: bash\nSource: bash (5.2-2)\nVersion: 5.2-2+b7\n",
        b"Status: deinstall ok config-files\nPackage: gone\nVersion: 1\n",
    ]
    base = {"./var/lib/dpkg/status": packages[0]}
    ours = {"var/lib/dpkg/status": b"\n".join(packages), LIST: b"go example.com/a@v1\n"}
    assert sources.needed_by(write_image(tmp_path / "a-image.tar.gz", "amd64", base, ours)) == {
        "debian sed=4.9-1",
        "debian glibc=2.36-9",
        "debian bash=5.2-2",
        "go example.com/a@v1",
    }
    with pytest.raises(Failed, match="has no licences"):
        sources.needed_by(write_image(tmp_path / "b-image.tar.gz", "amd64", base))

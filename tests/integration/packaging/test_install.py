"""`make install`, and `cmake --install`, which it calls."""

import os
import pathlib
import shutil
import subprocess
import tempfile

import pytest

from cluster import BUILD, ROOT
from licence_checks import COMPILED_IN, IN_THE_PAGE, NOTICES, check_copyright_file
from manual_pages import broken_links, indexed_pages, links
from other_machine import OtherMachine, needs_root, try_the_demo


def test_only_our_files_are_written_and_in_the_usual_folders(tmp_path):
    theirs = tmp_path / "bin/theirs"
    theirs.parent.mkdir()
    theirs.touch()
    os.utime(theirs, (1000, 1000))
    subprocess.run(
        ["cmake", "--install", BUILD, "--prefix", tmp_path], check=True, stdout=subprocess.DEVNULL
    )
    assert theirs.stat().st_mtime == 1000
    assert sorted(os.listdir(tmp_path)) == ["bin", "lib", "libexec", "share"]
    assert sorted(os.listdir(tmp_path / "bin")) == [
        "crdbsim",
        "faultline",
        "faultline-chaosd",
        "faultline-exporter",
        "theirs",
    ]
    for path in (
        "man/man1/faultline.1.gz",
        "man/man1/faultline-chaosd.1.gz",
        "bash-completion/completions/faultline",
        "faultline/page/index.html",
        "faultline/scenarios/lose-one-node.yaml",
        "faultline/compose/tutorial.yml",
        "faultline/schema/scenario.schema.json",
        "faultline/licences/LICENSE",
        "doc/faultline/INSTALL.md",
        "../libexec/faultline/faultline-nethold",
    ):
        assert (tmp_path / "share" / path).stat().st_size > 0
    notices = (tmp_path / "share/faultline/licences/copyright").read_text()
    check_copyright_file(notices, [*COMPILED_IN, *IN_THE_PAGE])
    [script] = tmp_path.glob("share/faultline/page/assets/*.js")
    assert NOTICES["npm-uplot"] in script.read_text(), "a report has the script, and no other file"
    written = {str(path) for path in tmp_path.rglob("*") if path.is_file()} - {str(theirs)}
    assert written == set((BUILD / "install_manifest.txt").read_text().splitlines())


def test_the_installed_manual_has_an_index_and_no_dead_link(tmp_path):
    install = ["cmake", "--install", BUILD, "--prefix", "/my programs", "--component", "cli"]
    staged = {**os.environ, "DESTDIR": str(tmp_path)}
    done = subprocess.run(install, env=staged, capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")
    share = tmp_path / "my programs/share"
    index = share / "doc/faultline/README.md"
    pages = {index.parent / page.relative_to(ROOT / "docs") for page in indexed_pages()}
    assert pages - {target for target, _ in links(index)} == set()
    assert [link for page in share.rglob("*.md") for link in broken_links(page)] == []
    assert (share / "faultline/compose/tutorial.yml", "") in links(index.with_name("TUTORIAL.md"))
    assert (index.parent / "details/judge.md").exists()
    assert "(`Caddyfile` in the source)" in index.with_name("CONFIGURATION.md").read_text()


def test_a_prefix_that_cannot_be_is_refused_before_building(tmp_path):
    (tmp_path / "a file").touch()
    command = ["make", "-s", "install", f"DESTDIR={tmp_path}", "PREFIX=/a file/x"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode != 0
    assert f"install: {tmp_path}/a file is not a folder; choose another PREFIX\n" in done.stderr


@needs_root
@pytest.mark.installation
def test_what_a_clone_installed_works_without_the_clone(tmp_path):
    # Not in /tmp, of which the other machine has its own.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        os.chmod(folder, 0o755)
        clone, prefix = tmp_path / "clone", pathlib.Path(folder, "my programs")
        subprocess.run(["git", "clone", "-q", f"file://{ROOT}", clone], check=True)
        subprocess.run(["make", "install", f"PREFIX={prefix}"], cwd=clone, check=True)
        staged = ["make", "install", f"DESTDIR={tmp_path}/staged", "PREFIX=/usr"]
        subprocess.run(staged, cwd=clone, check=True)
        subprocess.run(["diff", "-r", prefix, tmp_path / "staged/usr"], check=True)
        shutil.rmtree(clone)
        with OtherMachine("/", tmp_path, ["PATH=/usr/bin"]) as machine:
            done = try_the_demo(machine, prefix / "bin/faultline")
    assert done.returncode == 0, done.stdout

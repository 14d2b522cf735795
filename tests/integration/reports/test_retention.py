"""Recordings expire by the calendar, also if the exporter did not run in the meantime."""

import gzip
import time

from cluster import ROOT, Stand, until

DAY_MS = 86_400_000


def test_a_file_older_than_the_retention_time_goes_and_a_younger_one_stays(tmp_path):
    folder = tmp_path / "recording"
    folder.mkdir()
    now_ms = int(1000 * time.time())
    old, young = (folder / f"{now_ms - days * DAY_MS}.ndjson.gz" for days in (8, 6))
    for path in (old, young):
        path.write_bytes(gzip.compress((ROOT / "schema/fixtures/recording.ndjson").read_bytes()))
    with Stand(tmp_path, nodes=1, with_chaosd=False, exporter_extra=[f"--recorder.dir={folder}"]):
        until(lambda: not old.exists(), 120, "the old file is removed")
    assert young.exists()

"""chaosd freezes with a fault open: the exporter reports the fault as overdue by itself, and no longer as expected."""

import os
import signal

import picture
import wire
from cluster import OPERATOR, Stand, until


def test_a_fault_is_overdue_after_its_deadline_although_chaosd_is_silent(tmp_path):
    with Stand(tmp_path) as stand:
        picture.await_settled(stand)
        api = wire.Chaos(stand.chaosd.url, OPERATOR)
        api.inject("pause", stand.cluster.node(2).name, 10)
        picture.state_when(stand.exporter, lambda s: any(f["state"] == "active" for f in s["faults"]), 20, "the fault is active")
        os.kill(stand.chaosd.process.pid, signal.SIGSTOP)
        try:
            assert wire.metrics(stand.exporter).series("faultline_fault_active")
            until(lambda: wire.metrics(stand.exporter).series("faultline_fault_overdue"), 40, "the fault is overdue")
            m = wire.metrics(stand.exporter)
            assert not m.series("faultline_fault_active"), "it mutes no alert any more"
            assert m.value("faultline_scrape_collector_success", collector="containers") == 0
            assert m.value("faultline_faults", state="active") == 1, "so that FaultlineChaosdSilent fires"
        finally:
            os.kill(stand.chaosd.process.pid, signal.SIGCONT)
        until(lambda: not wire.metrics(stand.exporter).series("faultline_fault_overdue"), 40, "chaosd is back and undoes it")

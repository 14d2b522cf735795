"""Runs Helm on the chart."""

import subprocess

import api_server
from server import ROOT

CHART = ROOT / "packaging/helm"
HELM = api_server.TOOLS / "helm"


def helm(*words, values=()):
    settings = [word for value in values for word in ("--set", value)]
    return subprocess.run([HELM, *words, CHART, *settings], capture_output=True, text=True, timeout=60)

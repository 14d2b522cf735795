import json

import pytest

from check_metrics import BOARDS, panel_faults


@pytest.mark.parametrize(
    ("title", "setting", "value", "complaint"),
    [
        ("Liveness", "color", {"mode": "thresholds"}, "fixed, neutral colour"),
        ("Liveness", "color", None, "fixed, neutral colour"),
        ("Liveness", "mappings", None, "colour for the state 4"),
        ("Cluster state", "mappings", None, "missing value to a neutral colour"),
        ("Cluster state", "color", None, "green below 80"),
        ("Firing alerts", "mappings", None, "each empty cell"),
        ("Firing alerts", "color", None, "without a mapping is green"),
        ("Under-replicated", "custom", {"spanNulls": True}, "leave a gap"),
        ("Under-replicated", "noValue", "0", "leave a gap"),
    ],
)
def test_a_panel_that_would_mislead_is_refused(title, setting, value, complaint):
    panels = json.loads((BOARDS / "faultline.json").read_text())["panels"]
    assert list(panel_faults(panels)) == []
    [defaults] = [
        one["fieldConfig"]["defaults"] for one in panels if one["title"].startswith(title)
    ]
    defaults[setting] = value
    if value is None:
        del defaults[setting]
    assert complaint in "\n".join(panel_faults(panels))

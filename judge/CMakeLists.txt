add_compile_options($<$<CONFIG:Release>:-O2>)  # As exporter/.

faultline_library(faultline_judge
  SOURCES
    alerts/alert_expectations.cpp alerts/alert_story.cpp alerts/alert_track.cpp alerts/alert_words.cpp incidents/downtime.cpp incidents/outage_times.cpp
    clients/all_clients.cpp clients/clients.cpp incidents/consistency.cpp incidents/coverage.cpp incidents/effect.cpp
    incidents/expectations.cpp headline/expected_next.cpp headline/headline.cpp incidents/incident.cpp incidents/incident_tracker.cpp
    judge.cpp nodes/maintenance.cpp advice/next_action.cpp clients/node_clients.cpp incidents/other_causes.cpp
    nodes/partition.cpp incidents/phases.cpp headline/rebuild.cpp incidents/rebuild_story.cpp
    headline/situation.cpp headline/headline_words.cpp upgrade.cpp recorded.cpp recorded_index.cpp sample.cpp incidents/series.cpp incidents/story.cpp incidents/titles.cpp
    incidents/absences.cpp incidents/incidents.cpp incidents/window.cpp incidents/reason_words.cpp words.cpp nodes/routine.cpp advice/steps.cpp
  LINKS faultline_common)

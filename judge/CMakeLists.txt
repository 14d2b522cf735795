add_compile_options($<$<CONFIG:Release>:-O2>)  # As exporter/.

faultline_library(faultline_judge
  SOURCES
    alert_expectations.cpp alert_story.cpp alert_track.cpp
    downtime.cpp outage_times.cpp
    all_clients.cpp clients.cpp consistency.cpp coverage.cpp effect.cpp expectations.cpp expected_next.cpp headline.cpp incident.cpp
    incident_tracker.cpp judge.cpp maintenance.cpp next_action.cpp node_clients.cpp node_status.cpp other_causes.cpp partition.cpp phases.cpp
    links.cpp
    rebuild.cpp rebuild_headline.cpp rebuild_story.cpp reconnection.cpp recovery.cpp recorded.cpp sample.cpp series.cpp story.cpp titles.cpp window.cpp words.cpp
    routine.cpp steps.cpp
  LINKS faultline_common)

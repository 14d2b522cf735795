faultline_test(unit_judge LABEL unit ONE_THREAD
  SOURCES
    alerts/alerts_test.cpp incidents/judge_clocks_test.cpp incidents/judge_figures_test.cpp headline/judge_held_test.cpp
    incidents/judge_hidden_test.cpp headline/judge_live_test.cpp nodes/judge_maintenance_test.cpp nodes/judge_partition_test.cpp
    nodes/links_test.cpp incidents/judge_recovery_test.cpp nodes/judge_returned_test.cpp incidents/judge_run_test.cpp
    incidents/judge_untouched_test.cpp clients/judge_writes_test.cpp incidents/downtime_test.cpp advice/next_action_test.cpp
    headline/rebuild_test.cpp recorded_index_test.cpp incidents/coverage_test.cpp incidents/incidents_test.cpp
  LINKS faultline_judge)

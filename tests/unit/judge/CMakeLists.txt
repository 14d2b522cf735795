faultline_test(unit_judge LABEL unit ONE_THREAD
  SOURCES
    alerts_test.cpp judge_clocks_test.cpp
    judge_figures_test.cpp judge_held_test.cpp judge_hidden_test.cpp judge_live_test.cpp judge_maintenance_test.cpp judge_partition_test.cpp
    links_test.cpp
    judge_recovery_test.cpp judge_returned_test.cpp judge_run_test.cpp judge_untouched_test.cpp judge_writes_test.cpp
    downtime_test.cpp
    next_action_test.cpp rebuild_test.cpp
  LINKS faultline_judge)

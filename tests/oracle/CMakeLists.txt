faultline_test(oracle LABEL oracle ONE_THREAD STEPS_MUCH
  SOURCES
    answers.cpp answers_agree.cpp asking.cpp blinding.cpp blinding_test.cpp exporter.cpp history.cpp oracle_test.cpp probed_table.cpp recorded.cpp
    run_checks.cpp stage.cpp truth.cpp way.cpp world.cpp operator.cpp
    past.cpp past_test.cpp play.cpp random_test.cpp tally.cpp headline_check.cpp true_numbers.cpp
    on_call.cpp blame_check.cpp situation.cpp situation_test.cpp zone_rows.cpp zones_test.cpp unplanned_test.cpp
    restart_history.cpp restart_machines.cpp restart_operator.cpp restart_test.cpp
    gate_replicas.cpp gate_scenario.cpp gate_kubernetes.cpp gate_test.cpp
  # The optimised library first: the linker takes the first copy of each template.
  LINKS faultline_sim_cluster faultline_exporter_observe faultline_cli)

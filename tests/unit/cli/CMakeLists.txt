faultline_test(unit_cli LABEL unit
  SOURCES
    client/direct_source_test.cpp containers/discovery_test.cpp containers/helper_image_test.cpp doctor/checks_test.cpp
    doctor/from_here_test.cpp faults/fault_order_test.cpp faults/manifests_test.cpp faults/node_ids_test.cpp launch/demo_advice_test.cpp
    launch/launch_test.cpp maintenance/joining_nodes_test.cpp maintenance/steady_yes_test.cpp maintenance/stop_answer_test.cpp
    own_documents_test.cpp proxy/name_patterns_test.cpp program/guide_test.cpp program/settings_test.cpp restart/finalization_test.cpp restart/placeholders_test.cpp
    restart/restart_commands_test.cpp restart/rolling_restart_test.cpp scenario/scenario_file_test.cpp scenario/scenario_library_test.cpp
    scenario/stored_scenario_test.cpp view/live_text_test.cpp view/plan_text_test.cpp view/report_text_test.cpp view/status_text_test.cpp
    view/words_test.cpp workload/application_test.cpp workload/secret_forms_test.cpp workload/sql_check_test.cpp
    client/cluster_identity_test.cpp client/evidence_wait_test.cpp restart/batch_choice_test.cpp view/advice_text_test.cpp
  LINKS faultline_cli)

add_test(NAME scenario_schema COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${PROJECT_SOURCE_DIR}/tools/checks/scenario_schema --check)
set_tests_properties(scenario_schema PROPERTIES LABELS unit)

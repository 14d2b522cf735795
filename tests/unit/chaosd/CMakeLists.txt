faultline_test(unit_chaosd LABEL unit
  SOURCES
    access_test.cpp api_test.cpp chaos_service_test.cpp event_feed_test.cpp experiment_api_test.cpp exporter_client_test.cpp fault_point_throw.cpp
    fault_worker_test.cpp http_server_test.cpp metrics_test.cpp request_reader_test.cpp sanitizer_options.cpp
    router_test.cpp
  LINKS faultline_chaosd)

# Lives of chaosd stepped by hand, and what is computed.
faultline_test(unit_chaosd_life LABEL unit ONE_THREAD
  COMPUTES "RandomLife.*:Cells/*:Orders/*"
  SOURCES
    abort_condition_test.cpp experiment_book_test.cpp experiment_request_test.cpp
    experiment_runner_test.cpp experiment_schedule_test.cpp experiment_steps_test.cpp metric_query_test.cpp schedule_test.cpp
    audit_test.cpp config_test.cpp crash_test.cpp fault_check_test.cpp fault_point_throw.cpp
    fault_request_test.cpp fault_test.cpp guard_test.cpp idempotency_test.cpp journal_test.cpp
    lever_test.cpp limits_fault_test.cpp lost_journal_test.cpp mark_folder_test.cpp marked_fault_test.cpp net_follow_test.cpp openapi_test.cpp outcome_test.cpp
    overlap_test.cpp plan_test.cpp pod_fault_test.cpp steady_state_test.cpp
    fault_ending_test.cpp node_return_test.cpp rehearsal_test.cpp random_life_test.cpp
    selection_test.cpp several_hosts_test.cpp target_board_test.cpp vigil_test.cpp
    documents_schema_test.cpp documents_test.cpp
  LINKS faultline_chaosd)

faultline_test(unit_chaosd_runtime LABEL unit
  SOURCES
    docker_holds_test.cpp docker_limits_test.cpp docker_marks_test.cpp holder_json_test.cpp nethold_test.cpp relay_test.cpp docker_json_test.cpp docker_runtime_test.cpp
    docker_gone_test.cpp docker_stream_test.cpp process_entry_test.cpp process_file_test.cpp process_runtime_test.cpp process_unknown_test.cpp disk_held_test.cpp
    disk_throttle_test.cpp io_trial_test.cpp throttle_held_test.cpp
    closed_list_test.cpp docker_host_test.cpp docker_hosts_test.cpp docker_tls_test.cpp host_gate_test.cpp
    kubernetes_login_test.cpp kubernetes_pods_test.cpp docker_engine_test.cpp node_description_test.cpp
  LINKS faultline_chaosd chaosd_nethold chaosd_fault_points_none)

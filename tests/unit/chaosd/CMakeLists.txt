faultline_test(unit_chaosd LABEL unit
  SOURCES
    fault_point_throw.cpp http/access_test.cpp http/api_test.cpp http/experiment_api_test.cpp http/http_server_test.cpp
    http/lesson_store_test.cpp http/request_reader_test.cpp http/router_test.cpp
    lifecycle/chaos_service_test.cpp lifecycle/fault_worker_test.cpp
    metrics/metrics_test.cpp planning/exporter_client_test.cpp sanitizer_options.cpp store/event_feed_test.cpp
  LINKS faultline_chaosd)

# Lives of chaosd stepped by hand, and what is computed.
faultline_test(unit_chaosd_life LABEL unit
  SOURCES
    config_test.cpp watchdog_test.cpp experiments/abort_condition_test.cpp experiments/experiment_book_test.cpp experiments/experiment_runner_test.cpp
    experiments/experiment_schedule_test.cpp experiments/experiment_steps_test.cpp experiments/expected_alerts_test.cpp
    experiments/rebuilding_test.cpp
    experiments/schedule_test.cpp experiments/steady_state_test.cpp fault_point_throw.cpp faults/fault_test.cpp faults/limits_fault_test.cpp
    faults/fault_params_test.cpp faults/marked_fault_test.cpp faults/net_follow_test.cpp faults/overlap_test.cpp http/documents_schema_test.cpp http/documents_test.cpp
    http/experiment_request_test.cpp http/fault_request_test.cpp http/idempotency_test.cpp http/openapi_test.cpp
    kubernetes/pod_fault_test.cpp lifecycle/crash_test.cpp lifecycle/fault_ending_test.cpp lifecycle/guard_test.cpp
    lifecycle/journal_test.cpp lifecycle/lever_test.cpp lifecycle/lost_journal_test.cpp lifecycle/mark_folder_test.cpp
    lifecycle/node_return_test.cpp lifecycle/outcome_test.cpp lifecycle/random_life_test.cpp lifecycle/vigil_test.cpp
    planning/blinded_plans_test.cpp
    planning/fault_check_test.cpp planning/plan_test.cpp planning/rehearsal_test.cpp runtime/several_hosts_test.cpp store/audit_test.cpp
    targets/selection_test.cpp targets/target_board_test.cpp
  LINKS faultline_chaosd)

faultline_test(unit_chaosd_runtime LABEL unit
  SOURCES
    docker/closed_list_test.cpp docker/docker_engine_test.cpp docker/docker_gone_test.cpp docker/docker_holds_test.cpp
    docker/docker_host_test.cpp docker/docker_hosts_test.cpp docker/docker_json_test.cpp docker/docker_limits_test.cpp
    docker/docker_marks_test.cpp docker/docker_runtime_test.cpp docker/docker_stream_test.cpp docker/docker_tls_test.cpp
    docker/holder_json_test.cpp docker/host_gate_test.cpp docker/node_description_test.cpp kubernetes/kubernetes_login_test.cpp
    kubernetes/kubernetes_pods_test.cpp nethold/disk_held_test.cpp nethold/io_trial_test.cpp nethold/nethold_test.cpp
    nethold/sockets_test.cpp nethold/standby_test.cpp nethold/throttle_held_test.cpp process/process_entry_test.cpp process/process_file_test.cpp process/process_runtime_test.cpp
    process/process_unknown_test.cpp runtime/disk_throttle_test.cpp
    systemd/shell_test.cpp systemd/unit_address_test.cpp systemd/unit_change_test.cpp systemd/unit_state_test.cpp
  LINKS faultline_chaosd chaosd_nethold chaosd_fault_points_none)

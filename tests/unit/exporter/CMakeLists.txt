faultline_test(unit_exporter_stream LABEL unit
  SOURCES
    http/question_queue_test.cpp http/stream_http_test.cpp http/stream_server_test.cpp http/stream_targets_test.cpp http/web_config_test.cpp recorder/recorder_test.cpp
    reports/reports_test.cpp reports/shelf_test.cpp websocket/stream_outbox_test.cpp
    websocket/stream_peer.cpp websocket/stream_ranges_test.cpp websocket/stream_wire_test.cpp
  LINKS faultline_exporter)

# A scripted cluster that writes what the sources would; the scenarios use it too.
faultline_library(faultline_toy_cluster SOURCES toy_cluster.cpp LINKS faultline_exporter_observe)

faultline_test(unit_exporter LABEL unit ONE_THREAD
  SOURCES
    config/options_test.cpp metrics/metrics_test.cpp observe/assemble_test.cpp observe/evidence/catch_up_test.cpp
    observe/client_load_test.cpp observe/nodes/lost_peers_test.cpp observe/observer_clock_test.cpp observe/nodes/connectivity_test.cpp
    observe/quorum/departures_test.cpp observe/events/diff_test.cpp observe/nodes/directory_test.cpp observe/quorum/doubt_test.cpp
    observe/healing/healing_test.cpp observe/nodes/liveness_test.cpp observe/quorum/lost_stores_test.cpp observe/nodes/node_gauges_test.cpp
    observer_test.cpp observe/quorum/old_descriptors_test.cpp observe/quorum/quorum_test.cpp observe/events/range_events_test.cpp
    observe/basis/ranges_test.cpp observe/nodes/replica_counts_test.cpp observe/nodes/standing_test.cpp
    observe/evidence/stuck_writes_test.cpp observe/events/timeline_test.cpp observe/verdict/verdict_test.cpp
    observe/quorum/availability_test.cpp observe/nodes/node_state_test.cpp observe/nodes/witness_test.cpp
    probe/probe_ledger_test.cpp safety/conditions_test.cpp observe/problems/problems_test.cpp observe/nodes/membership_test.cpp
    observe/evidence/records_test.cpp observe/healing/replacement_test.cpp observe/healing/places_test.cpp safety/cut_off_answer_test.cpp
    safety/remedy_test.cpp safety/overview_test.cpp safety/decommission_test.cpp safety/impact_answer_test.cpp safety/impact_test.cpp
    safety/restart_plan_test.cpp safety/shared_ranges_test.cpp safety/survival_test.cpp sources/balancers_test.cpp
    sources/cluster_log_test.cpp sources/followed_range_test.cpp sources/kv_status_test.cpp sources/kv_tier_test.cpp
    sources/leaseholders_test.cpp sources/placement_cost_test.cpp sources/vars_text_test.cpp sql/access_test.cpp sql/cells_test.cpp
    sql/connection_url_test.cpp sources/alerts_test.cpp sql/keys_test.cpp tables/table_checker_test.cpp tables/table_keys_test.cpp
    observe/healing/intent_test.cpp sources/zones_test.cpp probe/counter_test.cpp safety/proofs_test.cpp safety/replica_moves_test.cpp
  LINKS faultline_toy_cluster faultline_exporter)

# What waits for peers, with threads and deadlines.
faultline_test(unit_exporter_sources LABEL unit
  SOURCES
    admission/eviction_gate_test.cpp probe/probe_proof_test.cpp probe/probe_stale_test.cpp probe/probe_test.cpp questions/ask_test.cpp
    reservations/reservations_test.cpp sources/dialling_test.cpp sources/drains_test.cpp sources/gateway_session_test.cpp
    sources/many_nodes_test.cpp sources/node_pages_test.cpp sources/process_test.cpp sources/source_reads_test.cpp sql/new_login_test.cpp
    sql/sql_answers_test.cpp sql/sql_test.cpp targets_test.cpp
  LINKS faultline_toy_cluster faultline_exporter)

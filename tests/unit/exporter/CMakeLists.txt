faultline_test(unit_exporter_stream LABEL unit
  SOURCES
    recorder_test.cpp reports_test.cpp stream_frame_test.cpp stream_http_test.cpp stream_outbox_test.cpp stream_peer.cpp stream_ranges_test.cpp
    stream_server_test.cpp stream_targets_test.cpp stream_wire_test.cpp web_config_test.cpp
    shelf_test.cpp
  LINKS faultline_exporter)

# A scripted cluster that writes what the sources would; the scenarios use it too.
faultline_library(faultline_toy_cluster SOURCES toy_cluster.cpp LINKS faultline_exporter_observe)

faultline_test(unit_exporter LABEL unit ONE_THREAD
  COMPUTES "CatchingUp.*:TrippedBreaker.*:*/CatchUpAfter.*:OldDescriptors.*:TwoLeave.*:Assemble.*:Impact.*:Doubt.*:OneAddress.*"
  SOURCES
    access_test.cpp assemble_test.cpp cells_test.cpp client_load_test.cpp cluster_log_test.cpp connectivity_test.cpp diff_test.cpp
    connection_url_test.cpp replica_counts_test.cpp
    doubt_test.cpp impact_answer_test.cpp impact_test.cpp kv_status_test.cpp kv_tier_test.cpp leaseholders_test.cpp liveness_test.cpp
    departures_test.cpp directory_test.cpp healing_test.cpp lost_stores_test.cpp metrics_test.cpp observer_test.cpp old_descriptors_test.cpp
    options_test.cpp probe_ledger_test.cpp quorum_test.cpp range_events_test.cpp ranges_test.cpp standing_test.cpp timeline_test.cpp verdict_test.cpp witness_test.cpp
    vars_text_test.cpp decommission_test.cpp restart_plan_test.cpp survival_test.cpp
    keys_test.cpp shared_ranges_test.cpp placement_cost_test.cpp
    catch_up_test.cpp stuck_writes_test.cpp node_gauges_test.cpp balancers_test.cpp cut_off_answer_test.cpp followed_range_test.cpp
  LINKS faultline_toy_cluster faultline_exporter)

# What waits for peers, with threads and deadlines.
faultline_test(unit_exporter_sources LABEL unit
  SOURCES
    gateway_session_test.cpp log_test.cpp many_nodes_test.cpp node_pages_test.cpp poller_test.cpp probe_proof_test.cpp probe_stale_test.cpp probe_test.cpp process_test.cpp
    source_reads_test.cpp sql_test.cpp targets_test.cpp drains_test.cpp new_login_test.cpp
    dialling_test.cpp sql_answers_test.cpp reservations_test.cpp eviction_gate_test.cpp
  LINKS faultline_toy_cluster faultline_exporter)

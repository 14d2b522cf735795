# The exporter runs all the time, beside the database; for everything else -O1 is fast enough, and compiles in four fifths of the time.
add_compile_options($<$<CONFIG:Release>:-O2>)

# What reads and judges a cluster.
faultline_library(faultline_exporter_observe
  SOURCES
    observe/assemble.cpp observe/client_load.cpp observe/basis/impact_basis.cpp observer.cpp
    observe/basis/ranges.cpp observe/alerts.cpp observe/snapshot_board.cpp observe/nodes/explaining_faults.cpp
    observe/problems/network.cpp observe/problems/problems.cpp safety/proofs.cpp
    observe/events/diff.cpp observe/events/log_events.cpp observe/evidence/catch_up.cpp
    observe/evidence/node_health.cpp
    observe/evidence/node_record.cpp observe/evidence/raft_backlog.cpp observe/evidence/range_service.cpp observe/evidence/records.cpp
    observe/nodes/store_gauges.cpp observe/evidence/gauge_times.cpp
    observe/evidence/stuck_writes.cpp observe/healing/places.cpp observe/healing/healing.cpp
    observe/healing/allocation.cpp observe/healing/intent.cpp observe/healing/zone_rules.cpp sources/zone_config.cpp sources/zones.cpp
    observe/healing/replacement.cpp observe/nodes/connectivity.cpp observe/nodes/inventory.cpp observe/nodes/liveness.cpp
    observe/nodes/lost_peers.cpp observe/nodes/membership.cpp observe/nodes/node_fields.cpp observe/nodes/nodes.cpp
    observe/facts/fact_words.cpp observe/nodes/link_counts.cpp observe/nodes/node_signs.cpp observe/nodes/node_state.cpp
    observe/problems/addresses.cpp observe/problems/closed_ports.cpp observe/quorum/availability.cpp observe/quorum/quorum_view.cpp
    observe/nodes/standing.cpp observe/quorum/lost_stores.cpp observe/quorum/opinions.cpp
    observe/quorum/quorum.cpp observe/basis/outage.cpp observe/verdict/verdict.cpp observe/verdict/measured_tables.cpp probe/counter.cpp
    probe/probe.cpp probe/probe_ledger.cpp probe/probe_table.cpp questions/ask.cpp reservations/reservation_store.cpp
    reservations/reservation_table.cpp reservations/reservations.cpp safety/conditions.cpp safety/decommission.cpp safety/evidence.cpp
    safety/impact.cpp safety/restart_plan.cpp safety/survival.cpp safety/overview.cpp safety/rebuild_forecast.cpp safety/remedy.cpp
    safety/lost_goals.cpp safety/replica_moves.cpp
    sources/cluster_log.cpp sources/containers.cpp sources/drains.cpp sources/gateway_session.cpp sources/gossip.cpp sources/kv_status.cpp
    sources/lease_watch.cpp sources/leaseholder_desk.cpp sources/leaseholders.cpp sources/node_http.cpp sources/node_metrics.cpp
    sources/node_pages.cpp sources/placement.cpp sources/process.cpp sources/roster.cpp sources/statement_counts.cpp sources/table_names.cpp
    sources/promql.cpp sources/rule_sight.cpp sources/alerts.cpp sources/label_matcher.cpp sources/vars_text.cpp sources/voter_groups.cpp
    sql/access.cpp sql/cells.cpp sql/connection_url.cpp sql/dialect.cpp sql/keys.cpp sql/login.cpp sql/open_connections.cpp
    sql/pqxx_connection.cpp sql/pqxx_session.cpp sql/session_options.cpp sql/session_pool.cpp sql/system_cluster.cpp
    sql/certificates.cpp tables/check_gateways.cpp tables/table_checker.cpp tables/table_keys.cpp
  LINKS faultline_judge faultline_http PkgConfig::PQXX)
target_compile_options(faultline_exporter_observe PRIVATE -Wno-cpp)  # libpqxx 6 includes <ciso646>, which has a #warning.

faultline_library(faultline_exporter
  SOURCES
    targets.cpp watched_cluster.cpp admission/eviction_gate.cpp admission/gate_history.cpp admission/gate_server.cpp admission/pods.cpp
    admission/pod_watch.cpp admission/replica_notes.cpp admission/review.cpp config/cluster_config.cpp config/config.cpp config/targets_file.cpp http/confined.cpp http/gate.cpp
    http/http_session.cpp http/pages.cpp http/query.cpp http/question_pages.cpp http/question_queue.cpp
    http/reservation_access.cpp http/routes.cpp http/stream_server.cpp http/web.cpp http/web_config.cpp metrics/page.cpp
    metrics/certificates.cpp
    metrics/self_stats.cpp recorder/recorder.cpp recorder/segment_files.cpp reports/reports.cpp reports/shelf.cpp
    reservations/reservation_config_map.cpp reservations/reservation_files.cpp websocket/hub.cpp websocket/outbox.cpp
    websocket/publication.cpp websocket/ranges_news.cpp websocket/ws_client.cpp websocket/ws_upgrade.cpp
  LINKS faultline_exporter_observe faultline_metrics faultline_kubernetes faultline_server crypt)

faultline_program(exporter OUTPUT faultline-exporter SOURCES main.cpp LINKS faultline_exporter)

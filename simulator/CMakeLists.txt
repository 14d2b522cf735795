faultline_library(faultline_sim_cluster STEPS_MUCH
  SOURCES
    cluster/allocator.cpp cluster/engine.cpp cluster/gauges.cpp cluster/gossip.cpp cluster/heartbeat.cpp cluster/layout.cpp
    cluster/message.cpp cluster/node.cpp cluster/node_messages.cpp cluster/node_stores.cpp cluster/node_work.cpp cluster/profile.cpp
    cluster/replica.cpp cluster/replica_load.cpp cluster/replica_split.cpp cluster/report.cpp cluster/router.cpp
    cluster/rpc_link.cpp cluster/spans.cpp cluster/zone.cpp
  LINKS faultline_common)

faultline_library(faultline_sim_sql
  SOURCES
    pgwire/binary.cpp pgwire/connection.cpp pgwire/message.cpp pgwire/prepared.cpp pgwire/scram_server.cpp pgwire/server.cpp
    pgwire/startup.cpp pgwire/tls.cpp
    sql/arithmetic.cpp sql/datum.cpp sql/expression.cpp sql/failure.cpp sql/functions.cpp sql/lexer.cpp sql/parser.cpp sql/pending.cpp
    sql/real_server.cpp sql/scram.cpp sql/select.cpp sql/session.cpp sql/settings.cpp sql/show.cpp sql/source.cpp sql/types.cpp
    sql/write.cpp
    tables/access.cpp tables/catalog.cpp tables/gossip_tables.cpp tables/kv_tables.cpp tables/local_tables.cpp tables/range_tables.cpp
    tables/roles.cpp tables/schemas.cpp tables/settings.cpp tables/splits.cpp tables/user_table.cpp tables/virtual_table.cpp
    tables/constraints.cpp tables/zones.cpp
  LINKS faultline_sim_cluster)

faultline_library(faultline_sim
  SOURCES
    client/cert.cpp client/sql_shell.cpp
    fleet/catalog.cpp fleet/fleet.cpp fleet/options.cpp fleet/plan.cpp
    host/control.cpp host/disks.cpp host/fault_control.cpp host/file_store.cpp host/impairments.cpp host/node_commands.cpp host/options.cpp
    host/peer_net.cpp host/shutdown.cpp host/store_spec.cpp
    http/gzip_body.cpp http/pages.cpp http/server.cpp http/vars_page.cpp
  LINKS faultline_sim_sql faultline_server)

# The optimised library first: the linker takes the first copy of each template, such as the JSON parser for a string_view.
faultline_program(crdbsim OUTPUT crdbsim SOURCES main.cpp LINKS faultline_sim_cluster faultline_sim)

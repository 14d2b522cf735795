faultline_test(unit_simulator_cluster LABEL unit ONE_THREAD STEPS_MUCH
  SOURCES
    cluster/cluster_test.cpp cluster/decommission_test.cpp cluster/diversity_test.cpp cluster/gossip_test.cpp cluster/hurry_test.cpp
    cluster/partition_test.cpp cluster/release_test.cpp cluster/rpc_link_test.cpp cluster/spread_test.cpp cluster/stores_test.cpp
    cluster/zone_test.cpp edges_test.cpp fleet/fleet_test.cpp host/impairments_test.cpp tables/access_test.cpp
    cluster/spans_test.cpp cluster/suspect_test.cpp
  # The optimised library first: the linker takes the first copy of each template.
  LINKS faultline_sim_cluster faultline_sim)
faultline_test(unit_simulator_sql LABEL unit ONE_THREAD
  SOURCES
    sql/sql_fake_catalog.cpp sql/sql_gaps_test.cpp sql/sql_query_test.cpp sql/sql_role_test.cpp sql/sql_statement_test.cpp
    sql/sql_zone_test.cpp
  LINKS faultline_sim_sql)
faultline_test(unit_simulator_pgwire LABEL unit
  SOURCES
    client/cert_test.cpp client/sql_shell_test.cpp pgwire/pgwire_connection_test.cpp pgwire/pgwire_login_test.cpp
    pgwire/pgwire_server_test.cpp sql/sql_fake_catalog.cpp
  LINKS faultline_sim)

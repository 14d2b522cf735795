faultline_test(unit_simulator_cluster LABEL unit ONE_THREAD STEPS_MUCH
  SOURCES access_test.cpp cluster_test.cpp hurry_test.cpp decommission_test.cpp edges_test.cpp fleet_test.cpp gossip_test.cpp
    impairments_test.cpp partition_test.cpp release_test.cpp rpc_link_test.cpp spread_test.cpp stores_test.cpp zone_test.cpp
    diversity_test.cpp
  # The optimised library first: the linker takes the first copy of each template.
  LINKS faultline_sim_cluster faultline_sim)
faultline_test(unit_simulator_sql LABEL unit ONE_THREAD
  SOURCES sql_fake_catalog.cpp sql_query_test.cpp sql_role_test.cpp
    sql_statement_test.cpp sql_zone_test.cpp sql_gaps_test.cpp
  LINKS faultline_sim_sql)
faultline_test(unit_simulator_pgwire LABEL unit
  SOURCES cert_test.cpp pgwire_connection_test.cpp pgwire_login_test.cpp pgwire_server_test.cpp sql_fake_catalog.cpp sql_shell_test.cpp
  LINKS faultline_sim)

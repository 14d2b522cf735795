faultline_test(contract_simulator LABEL contract
  SOURCES columns_test.cpp releases_test.cpp
  LINKS faultline_sim_sql)

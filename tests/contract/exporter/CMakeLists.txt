# The stream against its schema: a live server, read by another implementation.
faultline_program(contract_stream_server OUTPUT contract_stream_server
  SOURCES stream_server_main.cpp LINKS faultline_exporter)
faultline_program_under_test(contract_stream_server)
# Not among the programs that users run.
set_target_properties(contract_stream_server PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME contract_exporter_stream
  COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${CMAKE_CURRENT_SOURCE_DIR}/stream_check.py
    $<TARGET_FILE:contract_stream_server> ${PROJECT_SOURCE_DIR}/schema/stream.schema.json)
set_tests_properties(contract_exporter_stream PROPERTIES LABELS contract TIMEOUT 60)

# The parsers on what a real server said, and the files that others read.
faultline_test(contract_exporter LABEL contract
  SOURCES fixtures_test.cpp partition_test.cpp recorded_test.cpp replay_test.cpp
  LINKS faultline_toy_cluster faultline_exporter)
add_test(NAME contract_exporter_fixtures
  COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${CMAKE_CURRENT_SOURCE_DIR}/snapshot_check.py ${PROJECT_SOURCE_DIR})
set_tests_properties(contract_exporter_fixtures PROPERTIES LABELS contract TIMEOUT 60)
add_test(NAME contract_units
  COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${PROJECT_SOURCE_DIR}/tests/contract/packaging/units_check.py ${PROJECT_SOURCE_DIR})
set_tests_properties(contract_units PROPERTIES LABELS contract TIMEOUT 200)

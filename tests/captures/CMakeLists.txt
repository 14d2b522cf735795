faultline_test(captures LABEL contract
  SOURCES capture_file.cpp captures_test.cpp recorded_nodes.cpp redaction_test.cpp replay.cpp
  LINKS faultline_cli)

# It captures a simulated cluster in real time, and replays that with the program above.
if("simulator" IN_LIST FAULTLINE_PARTS AND NOT FAULTLINE_SANITIZE)
  faultline_program(stepped_capture OUTPUT stepped-capture SOURCES stepped_capture.cpp LINKS faultline_cli)
  faultline_program_under_test(stepped_capture)
  add_test(NAME captures_live
    COMMAND ${PROJECT_SOURCE_DIR}/tools/python -m pytest -q -p no:cacheprovider ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(captures_live PROPERTIES LABELS contract TIMEOUT 600
    ENVIRONMENT "FAULTLINE_BUILD=${PROJECT_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1;FAULTLINE_TEST_PORTS=12600-13000")
  faultline_program_under_test(cli)
  faultline_program_under_test(crdbsim)
endif()

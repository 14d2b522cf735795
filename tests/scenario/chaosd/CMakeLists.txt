add_test(NAME openapi_chaosd
  COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${CMAKE_CURRENT_SOURCE_DIR}/openapi_check.py $<TARGET_FILE:chaosd>)
set_tests_properties(openapi_chaosd PROPERTIES LABELS contract TIMEOUT 120)
faultline_program_under_test(chaosd)

# Each has ports of its own, as other tests run beside these.
set(promises_environment "FAULTLINE_BUILD=${PROJECT_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1")
add_test(NAME promises_surface COMMAND ${PROJECT_SOURCE_DIR}/tools/python ${CMAKE_CURRENT_SOURCE_DIR}/surface.py)
set_tests_properties(promises_surface PROPERTIES LABELS contract TIMEOUT 300
  ENVIRONMENT "${promises_environment};FAULTLINE_TEST_PORTS=13000-13400")
add_test(NAME promises_kept
  COMMAND ${PROJECT_SOURCE_DIR}/tools/python -m pytest -q -p no:cacheprovider ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(promises_kept PROPERTIES LABELS contract TIMEOUT 600
  ENVIRONMENT "${promises_environment};FAULTLINE_TEST_PORTS=13400-14000")
foreach(program exporter chaosd cli)
  faultline_program_under_test(${program})
endforeach()

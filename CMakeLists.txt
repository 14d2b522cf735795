cmake_minimum_required(VERSION 4.4)
include(cmake/defaults.cmake)
project(faultline VERSION 0.10.0 LANGUAGES CXX)

include(cmake/compiler.cmake)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers for everything of ours, as address,undefined")
# Ninja compiles in this order. The largest libraries come first, so that no core is idle at the end.
set(FAULTLINE_PARTS "exporter;cli;chaosd;simulator;bench" CACHE STRING "Which parts to build beside common and judge")
option(FAULTLINE_TESTS "Build the tests" ON)
# Off for users: a newer compiler's new warning must not stop their build.
option(FAULTLINE_WERROR "Fail on warnings" OFF)
option(FAULTLINE_WARN_ONLY_IN_TESTS "Compile the programs without warnings, which is quicker" OFF)

# Released programs do not name the folder in which they were built.
add_compile_options("$<$<CONFIG:Release>:-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=>")
# Each library is one object file, so without this a program would keep all of its functions in memory.
add_compile_options($<$<CONFIG:Release>:-ffunction-sections>)
add_link_options($<$<CONFIG:Release>:LINKER:--gc-sections>)

include(cmake/cache.cmake)
include(cmake/libraries.cmake)
include(cmake/hardening.cmake)
include(cmake/targets.cmake)

enable_testing()
if(FAULTLINE_TESTS)
  add_test(NAME include_rules
    COMMAND ${CMAKE_COMMAND} -E env python3 ${PROJECT_SOURCE_DIR}/tools/check_includes.py)
  set_tests_properties(include_rules PROPERTIES LABELS unit)
endif()

add_subdirectory(common)
add_subdirectory(judge)
foreach(part IN LISTS FAULTLINE_PARTS)
  if(EXISTS ${PROJECT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
if(FAULTLINE_TESTS)
  add_subdirectory(tests)
endif()
if(TARGET exporter AND TARGET chaosd AND TARGET cli AND NOT FAULTLINE_SANITIZE)
  add_subdirectory(packaging)
endif()

# Reports carry the page, which programs find as when they are installed.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/faultline)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/dashboard/dist ${PROJECT_BINARY_DIR}/share/faultline/page SYMBOLIC)

# The functions that define all targets, so that each gets the same warnings and labels.

function(_faultline_rules target)
  target_compile_options(${target} PRIVATE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Werror=switch)  # So that a new kind of fault fails to compile wherever it is forgotten.
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(FAULTLINE_WARN_ONLY_IN_TESTS AND NOT folder MATCHES "^tests")
    target_compile_options(${target} PRIVATE -w)
  elseif(FAULTLINE_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
  # Tests name only the fields that matter to them.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND folder MATCHES "^tests")
    target_compile_options(${target} PRIVATE -Wno-missing-designated-field-initializers)
  endif()
  # GCC takes the files of a unity build for headers.
  if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${target} PRIVATE -Wno-subobject-linkage)
  endif()
  target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR})
  if(FAULTLINE_SANITIZE)
    # By default, undefined behaviour is only printed, and the test passes.
    target_compile_options(${target} PRIVATE -fsanitize=${FAULTLINE_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
    target_link_options(${target} PUBLIC -fsanitize=${FAULTLINE_SANITIZE})
    # Asio uses fences, which the thread sanitizer does not support.
    if(FAULTLINE_SANITIZE MATCHES "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      target_compile_options(${target} PRIVATE -Wno-tsan)
    endif()
    # These checks take a fifth of the time to compile, and the address sanitizer reports most of what they find.
    if(FAULTLINE_SANITIZE MATCHES "undefined" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      target_compile_options(${target} PRIVATE -fno-sanitize=null,alignment,vptr)
    endif()
  endif()
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/compile_time.cmake)

# faultline_library(name [STEPS_MUCH] SOURCES ... LINKS ...)
function(faultline_library name)
  cmake_parse_arguments(ARG "STEPS_MUCH" "" "SOURCES;LINKS" ${ARGN})
  add_library(${name} STATIC EXCLUDE_FROM_ALL ${ARG_SOURCES})
  _faultline_rules(${name})
  _faultline_speed(${name} ${ARG_STEPS_MUCH})
  target_link_libraries(${name} PUBLIC ${ARG_LINKS})
endfunction()

# What ctest runs, without the programs that no test starts. `quick_tests` also leaves out the oracle, and `unit_tests`, which
# `make test` builds, the contract tests too.
add_custom_target(unit_tests)
add_custom_target(quick_tests)
add_custom_target(tests)
add_dependencies(tests quick_tests)

# Adds a program to `quick_tests`, and to the tests of its folder's part, such as `tests_of_judge`, which `make check` builds.
function(_faultline_quick_test name)
  get_filename_component(part ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  if(NOT TARGET tests_of_${part})
    add_custom_target(tests_of_${part})
  endif()
  add_dependencies(tests_of_${part} ${name})
  add_dependencies(quick_tests ${name})
endfunction()

# faultline_program(target OUTPUT file-name SOURCES ... LINKS ...)
function(faultline_program name)
  cmake_parse_arguments(ARG "" "OUTPUT" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  _faultline_rules(${name})
  _faultline_speed(${name} FALSE)
  target_link_libraries(${name} PRIVATE ${ARG_LINKS})
  set_target_properties(${name} PROPERTIES OUTPUT_NAME ${ARG_OUTPUT}
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endfunction()

# faultline_test(name LABEL unit|scenario|contract|oracle [ONE_THREAD] [STEPS_MUCH] SOURCES ... LINKS ...): one GoogleTest binary.
# Each source NAME_test.cpp becomes one test of CTest, which is named after its path and also has the binary's name and its
# folder's part, such as `judge`, as labels.
# ONE_THREAD: none of its tests starts a thread. The thread sanitizer leaves it out, and contract tests.
function(faultline_test name)
  cmake_parse_arguments(ARG "ONE_THREAD;STEPS_MUCH" "LABEL" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  _faultline_rules(${name})
  _faultline_speed(${name} ${ARG_STEPS_MUCH} TEST)
  # The tests' main function changes to the checkout's folder. Naming that folder here would keep checkouts from sharing objects.
  target_compile_definitions(${name} PRIVATE FAULTLINE_SOURCE_DIR=".")
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} $<TARGET_NAME_IF_EXISTS:faultline_test_main> GTest::gmock)
  if(FAULTLINE_SANITIZE MATCHES "thread" AND (ARG_ONE_THREAD OR ARG_LABEL STREQUAL "contract"))
    return()
  elseif(ARG_LABEL STREQUAL "oracle")
    add_dependencies(tests ${name})
  else()
    _faultline_quick_test(${name})
  endif()
  if(ARG_LABEL MATCHES "^(unit|scenario)$")
    add_dependencies(unit_tests ${name})
  endif()
  get_filename_component(part ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  list(FILTER ARG_SOURCES INCLUDE REGEX "_test\\.cpp$")
  set(command ${name})
  set(seconds 2400)
  # The oracle never waits and runs at the lowest priority, so only its CPU time counts.
  if(ARG_LABEL STREQUAL "oracle")
    set(command prlimit --cpu=${seconds} $<TARGET_FILE:${name}>)
    set(seconds 0)
  endif()
  foreach(source IN LISTS ARG_SOURCES)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${source})
    add_test(NAME ${path} COMMAND ${command} ${path} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    # Recording whole stacks of each allocation takes a seventh of the time. For more in an error, run the test by hand.
    set_tests_properties(${path} PROPERTIES LABELS "${ARG_LABEL};${name};${part}" TIMEOUT ${seconds}
      ENVIRONMENT "ASAN_OPTIONS=malloc_context_size=4")
  endforeach()
endfunction()

# A program that a contract test starts.
function(faultline_program_under_test name)
  if(NOT FAULTLINE_SANITIZE MATCHES "thread")
    _faultline_quick_test(${name})
  endif()
endfunction()

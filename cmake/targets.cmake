# The functions that define all targets, so that each gets the same standard, warnings and labels.

function(_faultline_rules target)
  target_compile_features(${target} PUBLIC cxx_std_20)
  target_compile_options(${target} PRIVATE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Werror=switch)  # So that a new kind of fault fails to compile wherever it is forgotten.
  if(FAULTLINE_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
  # GCC 12 reports false overlaps in "text" + std::string with -O2 (GCC bug 105651).
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-restrict)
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
    # With sanitizers GCC 12 reports members of std::stop_token as uninitialised.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
      target_compile_options(${target} PRIVATE -Wno-maybe-uninitialized)
    endif()
    # Asio uses fences, which the thread sanitizer does not support.
    if(FAULTLINE_SANITIZE MATCHES "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      target_compile_options(${target} PRIVATE -Wno-tsan)
    endif()
    # Clang 14 cannot compile Asio's coroutines with the check of function types. The other three take a fifth of the time to
    # compile, and the address sanitizer reports most of what they find.
    if(FAULTLINE_SANITIZE MATCHES "undefined" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      target_compile_options(${target} PRIVATE -fno-sanitize=function,null,alignment,vptr)
    endif()
    # This check is off at run time in Clang 14, but its code would still be compiled into every function.
    if(FAULTLINE_SANITIZE MATCHES "address" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 15)
      target_compile_options(${target} PRIVATE -fsanitize-address-use-after-return=never)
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

# What ctest runs, without the programs that no test starts.
add_custom_target(tests)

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

# faultline_test(name LABEL unit|scenario|contract [ONE_THREAD] [STEPS_MUCH] SOURCES ... LINKS ...): one GoogleTest binary.
# ONE_THREAD: none of its tests starts a thread. The thread sanitizer leaves it out, and contract tests.
# COMPUTES FILTER: its slow tests that have no deadline. They get the label `computes`, as does a whole binary with ONE_THREAD and
# STEPS_MUCH. Under sanitizers, tools/test gives those only what tests in real time leave of the processor.
function(faultline_test name)
  cmake_parse_arguments(ARG "ONE_THREAD;STEPS_MUCH" "LABEL;COMPUTES" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  _faultline_rules(${name})
  _faultline_speed(${name} ${ARG_STEPS_MUCH} TEST)
  target_compile_definitions(${name} PRIVATE FAULTLINE_SOURCE_DIR="${FAULTLINE_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} GTest::gmock_main)
  add_test(NAME ${name} COMMAND ${name} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  # Recording whole stacks of each allocation takes a seventh of the time. For more in an error, run the test by hand.
  set_tests_properties(${name} PROPERTIES LABELS ${ARG_LABEL} TIMEOUT 1200 ENVIRONMENT "ASAN_OPTIONS=malloc_context_size=4")
  if(ARG_ONE_THREAD)
    set_tests_properties(${name} PROPERTIES COST 100)  # Long computations start first.
  endif()
  set(computes LABELS "${ARG_LABEL}\;computes" TIMEOUT 2400)
  if(ARG_ONE_THREAD AND ARG_STEPS_MUCH)
    set_tests_properties(${name} PROPERTIES ${computes})
  elseif(ARG_COMPUTES AND FAULTLINE_SANITIZE MATCHES "address")
    add_test(NAME ${name}_computes COMMAND ${name} --gtest_filter=${ARG_COMPUTES} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(${name}_computes PROPERTIES ${computes} ENVIRONMENT "ASAN_OPTIONS=malloc_context_size=4")
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT GTEST_FILTER=-${ARG_COMPUTES})
  endif()
  if(FAULTLINE_SANITIZE MATCHES "thread" AND (ARG_ONE_THREAD OR ARG_LABEL STREQUAL "contract"))
    set_tests_properties(${name} PROPERTIES DISABLED TRUE)
  else()
    add_dependencies(tests ${name})
  endif()
endfunction()

# A program that a contract test starts.
function(faultline_program_under_test name)
  if(NOT FAULTLINE_SANITIZE MATCHES "thread")
    add_dependencies(tests ${name})
  endif()
endfunction()

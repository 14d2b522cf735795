# The functions with which CMakeLists.txt describes steps. CTest schedules them, and `run_step` runs each.

set(pytest ${root}/tools/python -m pytest -q -rsfE --durations=10 -p no:cacheprovider)
execute_process(COMMAND nproc OUTPUT_VARIABLE cores OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${root}/tools/compilers OUTPUT_VARIABLE compilers OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
# The options with which a step configures a preset. FAULTLINE_WERROR=ON makes warnings errors.
set(with_tests "-DFAULTLINE_TESTS=ON \${FAULTLINE_WERROR:+-DFAULTLINE_WERROR=$FAULTLINE_WERROR}")

# step(name [options] COMMAND ...) adds a step to the tier that the variable `tier` names.
#
#   TIER name       another tier than that
#   GROUP name      another name by which `tools/test --only` selects it
#   NEEDS step...   these steps run first, in any tier, and must pass
#   AFTER step...   if these steps run too, they end first
#   LOAD number     its share of the machine, which has 13; the default is 1
#   COMPUTES        it can fill every core, so only one such step runs at a time
#   IDLE            it has no deadlines, so it gets only what the other steps leave of the processor
#   STARTS preset   it starts the programs of that preset, or those of FAULTLINE_BUILD, on ports of its own
#   ENGINE          it needs a Docker Engine
#   IF command      it is skipped if this command fails, whose output is the reason
#
# Of the steps that can begin, those that others wait for begin first, and then those that are defined first. A step whose load does not
# fit is passed over, so it can wait for as long as smaller steps are left.
function(step name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "COMPUTES;IDLE;ENGINE" "TIER;GROUP;LOAD;STARTS;IF" "NEEDS;AFTER;COMMAND")
  if(ARG_TIER)
    set(tier ${ARG_TIER})
  endif()
  add_test(NAME ${name} WORKING_DIRECTORY ${root}
    COMMAND ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/run_step ${name} ${ARG_IDLE} ${ARG_ENGINE} "${ARG_IF}" ${ARG_COMMAND})
  if(ARG_STARTS)
    set_tests_properties(${name} PROPERTIES RESOURCE_GROUPS ports:1)
    list(APPEND ARG_NEEDS npm)
    if("$ENV{FAULTLINE_BUILD}" STREQUAL "")
      set_tests_properties(${name} PROPERTIES ENVIRONMENT FAULTLINE_BUILD=${root}/build/${ARG_STARTS})
      list(APPEND ARG_NEEDS ${ARG_STARTS}-build)
    else()
      list(APPEND ARG_AFTER demo-build release-build)
    endif()
  endif()
  if(ARG_COMPUTES)
    set_tests_properties(${name} PROPERTIES RESOURCE_LOCK processor)
  endif()
  if(ARG_LOAD)
    set_tests_properties(${name} PROPERTIES PROCESSORS ${ARG_LOAD})
  endif()
  get_directory_property(earlier TESTS)
  list(LENGTH earlier count)
  math(EXPR cost "10000 - ${count}")
  set_tests_properties(${name} PROPERTIES LABELS "${tier};${name};${ARG_GROUP}" FIXTURES_SETUP ${name} FIXTURES_REQUIRED "${ARG_NEEDS}"
    DEPENDS "${ARG_AFTER}" COST ${cost} SKIP_RETURN_CODE 77 TIMEOUT 7200)
endfunction()

# pytest_steps(FILES path... OPTIONS options of step) adds a step for each file or folder below tests/ that has none yet.
# A path may have wildcards, and must match something.
function(pytest_steps)
  cmake_parse_arguments(ARG "" "" "FILES;OPTIONS" ${ARGN})
  foreach(pattern IN LISTS ARG_FILES)
    file(GLOB paths RELATIVE ${root} ${root}/tests/${pattern})
    if(NOT paths)
      message(FATAL_ERROR "tests/${pattern} does not exist")
    endif()
    foreach(path IN LISTS paths)
      if(NOT TEST ${path})
        step(${path} ${ARG_OPTIONS} COMMAND ${pytest} ${path})
      endif()
    endforeach()
  endforeach()
endfunction()

# area_step(area path... OPTIONS options of step [ONLY expression]) adds the journey of an area: some files below tests/, or those of
# their tests that pytest's -k selects.
function(area_step area)
  cmake_parse_arguments(ARG "" "ONLY" "OPTIONS" ${ARGN})
  list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND tests/)
  step(${area}-journey ${ARG_OPTIONS} COMMAND ${pytest} ${ARG_UNPARSED_ARGUMENTS} "-k=${ARG_ONLY}")
endfunction()

# compile_step(name preset "target..." [options of step]) compiles tests of a preset.
function(compile_step name preset targets)
  step(${name} COMPUTES IDLE ${ARGN} COMMAND sh -c
    "cmake --preset ${preset} ${with_tests} && cmake --build build/${preset} --parallel ${compilers} --target ${targets}")
endfunction()

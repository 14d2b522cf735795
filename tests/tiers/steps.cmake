# The functions with which CMakeLists.txt describes steps. CTest schedules them, and `run_step` runs each.

set(pytest ${root}/tools/python -m pytest -q -rsfE --durations=10 -p no:cacheprovider)
execute_process(COMMAND nproc OUTPUT_VARIABLE cores OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${root}/tools/compilers OUTPUT_VARIABLE compilers OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
# The options with which a step configures a preset. FAULTLINE_WERROR=ON makes warnings errors.
set(with_tests "-DFAULTLINE_TESTS=ON \${FAULTLINE_WERROR:+-DFAULTLINE_WERROR=$FAULTLINE_WERROR}")

# What the steps share: the processor in percent of a core, and ranges of ports. tools/test hands this file to CTest.
math(EXPR capacity "100 * ${cores}")
set(port_ranges)
foreach(first RANGE 15000 29000 2000)
  math(EXPR end "${first} + 2000")
  list(APPEND port_ranges "{\"id\": \"${first}_${end}\"}")
endforeach()
list(JOIN port_ranges ", " port_ranges)
file(WRITE ${PROJECT_BINARY_DIR}/resources.json "{\"version\": {\"major\": 1, \"minor\": 0},
  \"local\": [{\"processor\": [{\"id\": \"0\", \"slots\": ${capacity}}], \"ports\": [${port_ranges}]}]}\n")

# step(name [options] COMMAND ...) adds a step to the tier that the variable `tier` names.
#
#   GROUP name       another name by which `tools/test --only` selects it
#   NEEDS step...    these steps run first, in any tier, and must pass
#   AFTER step...    if these steps run too, they end first
#   REPEATED_IN tier a step of that tier finds all that this one finds, so this one is left out when that tier runs too
#   STARTS preset    it starts the programs of that preset, or those of FAULTLINE_BUILD, on ports of its own
#   ENGINE           it needs a Docker Engine
#   IF command       it is skipped if this command fails, whose output is the reason
#
# One of these says what it needs of the processor. A step with none of them only installs something.
#
#   LOAD percent     it has deadlines, and needs this much of one core. Such steps run together as far as the cores suffice.
#   ALONE            it compiles, or can fill every core. It runs beside no other such step, and beside no step with a LOAD.
#   IDLE             it has no deadlines and compiles nothing, so it runs at the lowest priority beside any step
#
# The steps of the tier `preparation` test nothing, and a continued run repeats them, because later steps need what they leave behind.
#
# Of the steps that can begin, those that others wait for begin first, and then those that are defined first. A step whose load does not
# fit is passed over, so it can wait for as long as smaller steps are left.
function(step name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "ALONE;IDLE;ENGINE" "GROUP;LOAD;REPEATED_IN;STARTS;IF" "NEEDS;AFTER;COMMAND")
  add_test(NAME ${name} WORKING_DIRECTORY ${root}
    COMMAND ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/run_step ${name} "${tier}" ${ARG_IDLE} ${ARG_ENGINE} "${ARG_IF}" ${ARG_COMMAND})
  set(resources)
  if(ARG_ALONE OR ARG_LOAD GREATER capacity)
    list(APPEND resources processor:${capacity})
  elseif(ARG_LOAD)
    list(APPEND resources processor:${ARG_LOAD})
  endif()
  if(ARG_STARTS)
    list(APPEND resources ports:1)
    list(APPEND ARG_NEEDS npm)
    if("$ENV{FAULTLINE_BUILD}" STREQUAL "")
      set_tests_properties(${name} PROPERTIES ENVIRONMENT FAULTLINE_BUILD=${root}/build/${ARG_STARTS})
      list(APPEND ARG_NEEDS ${ARG_STARTS}-build)
    else()
      list(APPEND ARG_AFTER demo-build release-build)
    endif()
  endif()
  if(resources)
    list(JOIN resources "," resources)
    set_tests_properties(${name} PROPERTIES RESOURCE_GROUPS ${resources})
  endif()
  set(labels ${tier} ${name} ${ARG_GROUP})
  if(ARG_REPEATED_IN)
    list(APPEND labels repeated-in-${ARG_REPEATED_IN})
  endif()
  get_directory_property(earlier TESTS)
  list(LENGTH earlier count)
  math(EXPR cost "10000 - ${count}")
  set_tests_properties(${name} PROPERTIES LABELS "${labels}" FIXTURES_SETUP ${name} FIXTURES_REQUIRED "${ARG_NEEDS}"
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
  step(${name} ALONE ${ARGN} COMMAND sh -c
    "cmake --preset ${preset} ${with_tests} && cmake --build build/${preset} --parallel ${compilers} --target ${targets}")
endfunction()

# What makes builds by Clang quicker (docs/development/decisions/0012-compile-less.md). GCC gets no precompiled header, because it gains little.

option(FAULTLINE_SHARED_CODE "Compile cmake/shared_code.hpp once for all targets (Clang)" OFF)

# An upgraded package gives its headers the time of its own build, so Ninja misses the change, and Clang then refuses the
# precompiled header. This file changes with the versions of those packages.
set(header_versions ${PROJECT_BINARY_DIR}/header_versions.txt)
execute_process(COMMAND dpkg-query --show libc6-dev linux-libc-dev libstdc++-*-dev libspdlog-dev libfmt-dev nlohmann-json3-dev
  COMMAND grep "\t." OUTPUT_VARIABLE versions ERROR_QUIET)
file(CONFIGURE OUTPUT ${header_versions} CONTENT "Versions:\n${versions}")
if(EXISTS /var/lib/dpkg/status)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS /var/lib/dpkg/status)
endif()

function(_faultline_precompile name header)
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/precompiled.cpp)
  _faultline_rules(${name})
  set_source_files_properties(${PROJECT_BINARY_DIR}/CMakeFiles/${name}.dir/cmake_pch.hxx.cxx PROPERTIES OBJECT_DEPENDS ${header_versions})
  target_compile_options(${name} PRIVATE ${ARGN})
  target_precompile_headers(${name} PRIVATE "\"cmake/${header}\"")
  faultline_keep_out_of_cache(${name} "${header} ${ARGN}")
  target_link_libraries(${name} PRIVATE nlohmann_json::nlohmann_json spdlog::spdlog Threads::Threads)
  if(header STREQUAL "precompiled.hpp")
    target_link_libraries(${name} PRIVATE $<TARGET_NAME_IF_EXISTS:GTest::gmock>)
  endif()
endfunction()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/precompiled.cpp CONTENT "// Carries the precompiled header.\n")
  if(FAULTLINE_SHARED_CODE)
    # The functions of this header go into the target's object file, and no other file compiles them.
    _faultline_precompile(faultline_shared_code shared_code.hpp -fpch-codegen "SHELL:-Xclang -building-pch-with-obj")
    # Some that nothing calls refer to symbols that libstdc++ does not export.
    add_link_options(LINKER:--gc-sections)
    # GoogleTest is a second header on top of it, so that turning the tests on compiles nothing of the product again.
    set(shared_header ${PROJECT_BINARY_DIR}/CMakeFiles/faultline_shared_code.dir/cmake_pch.hxx.pch)
    _faultline_precompile(faultline_precompiled precompiled.hpp "SHELL:-Xclang -include-pch -Xclang \"${shared_header}\"")
    set_source_files_properties(${PROJECT_BINARY_DIR}/CMakeFiles/faultline_precompiled.dir/cmake_pch.hxx.cxx
      PROPERTIES OBJECT_DEPENDS ${shared_header})
    add_dependencies(faultline_precompiled faultline_shared_code)  # Make has no dependencies between the files of two targets.
    add_library(faultline_optimised OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/cmake/optimised_templates.cpp)
    _faultline_rules(faultline_optimised)
    target_compile_options(faultline_optimised PRIVATE -O2)
  elseif(FAULTLINE_TESTS)
    _faultline_precompile(faultline_precompiled precompiled.hpp)
    _faultline_precompile(faultline_precompiled_O1 precompiled.hpp -O1)
  endif()

  find_program(LLD ld.lld-22)
  if(LLD)
    set(CMAKE_LINKER_TYPE LLD)
  endif()
endif()

# _faultline_speed(target steps_much [TEST])
# STEPS_MUCH: its tests simulate hours, which takes minutes with -O0, and it does most of the demo's work.
function(_faultline_speed target steps_much)
  set(precompiled faultline_precompiled)
  if(steps_much AND CMAKE_BUILD_TYPE STREQUAL "Debug")
    target_compile_options(${target} PRIVATE -O1)
    set(precompiled faultline_precompiled_O1)
  elseif(TARGET faultline_shared_code AND NOT "TEST" IN_LIST ARGN)
    set(precompiled faultline_shared_code)
  endif()
  if(TARGET ${precompiled})
    target_precompile_headers(${target} REUSE_FROM ${precompiled})
  endif()
  if(TARGET faultline_shared_code AND target STREQUAL "faultline_common")  # Every program links it.
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:faultline_shared_code>)
  endif()
  get_target_property(type ${target} TYPE)
  if(TARGET faultline_optimised AND type STREQUAL "EXECUTABLE")
    # As an option, the object comes before the program's own.
    target_link_options(${target} PRIVATE $<TARGET_OBJECTS:faultline_optimised>)
    set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS $<TARGET_OBJECTS:faultline_optimised>)
    add_dependencies(${target} faultline_optimised)
  endif()
endfunction()

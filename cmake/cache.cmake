# Lets all checkouts on a machine share their object files through ccache, if it is installed.
# That works only while no command and no generated source names the checkout's folder. tests/tools/test_compiler_cache.py checks it.

set(CMAKE_UNITY_BUILD_RELOCATABLE ON)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # CMake would also name the header's source, by an absolute path that ccache does not rewrite.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# Huge pages for the compiler's heap make it faster.
set(launcher_without_cache env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864)
set(CMAKE_CXX_COMPILER_LAUNCHER ${launcher_without_cache})

find_program(CCACHE ccache)
if(CCACHE)
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER
    CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
    # The compiler's own list of included files is used, so a miss costs no second run of the preprocessor.
    CCACHE_DEPEND=1
    CCACHE_PCH_EXTSUM=1 CCACHE_SLOPPINESS=pch_defines,time_macros
    ${CCACHE})
endif()

# faultline_keep_out_of_cache(target "description") is for a target that makes a precompiled header.
#
# A precompiled header names the folder of its checkout, so each checkout must make its own. For the files that use it, ccache compares
# the description in its place. The headers inside it need not be described, because Clang lists them among each file's includes.
function(faultline_keep_out_of_cache target description)
  set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher_without_cache}")
  string(REPLACE ${PROJECT_SOURCE_DIR} "" description "${description}")
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.pch.sum CONTENT "${description}\n")
endfunction()

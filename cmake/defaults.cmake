# What a plain `cmake -B build` gets. Whatever a preset, a -D option or CMake's own variables choose is left alone.

# File by file, a build takes many times as long (docs/development/decisions/0012-compile-less.md).
set(CMAKE_UNITY_BUILD ON CACHE BOOL "Compile the files of a target together")
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0 CACHE STRING "How many files to compile together; 0 means all")
if(CMAKE_BUILD_TYPE OR DEFINED ENV{CMAKE_BUILD_TYPE})
  return()
endif()

message(STATUS "This build is for running the tests. For programs to install, add -DCMAKE_BUILD_TYPE=Release in a new folder.")
set(CMAKE_BUILD_TYPE Debug CACHE STRING "Debug or Release" FORCE)
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -D_GLIBCXX_ASSERTIONS" CACHE STRING "Flags of a Debug build")

find_program(clang clang++-22 NO_CACHE)
if(clang AND NOT (CMAKE_CXX_COMPILER OR DEFINED ENV{CXX} OR CMAKE_TOOLCHAIN_FILE OR DEFINED ENV{CMAKE_TOOLCHAIN_FILE}))
  set(CMAKE_CXX_COMPILER ${clang} CACHE FILEPATH "The C++ compiler")
  set(FAULTLINE_SHARED_CODE ON CACHE BOOL "")
endif()

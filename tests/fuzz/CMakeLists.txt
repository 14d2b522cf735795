# The readers of what others write. The corpus is replayed as a unit test by any compiler; the fuzzers
# themselves need Clang (the preset fuzz).
option(FAULTLINE_FUZZ "Build the libFuzzer programs (Clang only)" OFF)

faultline_library(fuzz_targets SOURCES targets.cpp LINKS faultline_chaosd chaosd_fault_points_none)
faultline_test(unit_fuzz_corpus LABEL unit ONE_THREAD SOURCES corpus_test.cpp LINKS fuzz_targets)

if(FAULTLINE_FUZZ)
  add_custom_target(fuzzers)
  foreach(name IN ITEMS journal docker kubernetes body selector input relay)
    faultline_program(fuzz_${name} OUTPUT fuzz_${name} SOURCES fuzz_main.cpp LINKS fuzz_targets)
    target_compile_definitions(fuzz_${name} PRIVATE FAULTLINE_FUZZ_TARGET="${name}")
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers fuzz_${name})
  endforeach()
endif()

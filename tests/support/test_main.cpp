// The main function of every GoogleTest binary. With a path as its argument, the binary runs only
// the tests of that source file, for which GoogleTest has no flag.

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>

#include <gmock/gmock.h>

#include "common/metrics/registry.hpp"

namespace {

std::string full_name(const testing::TestInfo& test) {
  return std::string{test.test_suite_name()} + "." + test.name();
}

/// Adds each skipped test to the list that tools/test prints at its end, and fails on in CI.
class SkipLog : public testing::EmptyTestEventListener {
  void OnTestPartResult(const testing::TestPartResult& part) override {
    const char* path = std::getenv("FAULTLINE_SKIP_LOG");
    if (path == nullptr || !part.skipped()) return;
    std::ofstream{path, std::ios::app} << "NOT RUN  " << part.file_name() << ": " << part.message()
                                       << '\n';
  }
};

/// Lets each test count from 0, as a program does.
class FreshCounters : public testing::EmptyTestEventListener {
  void OnTestStart(const testing::TestInfo& /*test*/) override {
    auto* registry = &faultline::metrics::registry();
    std::destroy_at(registry);
    std::construct_at(registry);
  }
};

/// Selects the tests of one file. Returns what is wrong, or an empty string.
std::string select_tests_of(const std::string& path) {
  const auto& all = *testing::UnitTest::GetInstance();
  std::string filter;
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const auto& suite = *all.GetTestSuite(i);
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const auto& test = *suite.GetTestInfo(j);
      const std::string_view file = test.file();
      if (!file.ends_with("_test.cpp"))
        return full_name(test) + " must be in a file NAME_test.cpp, because CTest runs no others";
      if (file.ends_with(path)) filter += full_name(test) + ":";
    }
  }
  GTEST_FLAG_SET(filter, filter);
  return filter.empty() ? "this binary has no test of " + path : "";
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  std::filesystem::current_path(FAULTLINE_CHECKOUT);  // Tests name their files relative to it.
  const bool names_file = argc > 1 && argv[1][0] != '-';
  if (const auto problem = names_file ? select_tests_of(argv[1]) : ""; !problem.empty()) {
    std::fprintf(stderr, "%s\n", problem.c_str());
    return 2;
  }
  auto& listeners = testing::UnitTest::GetInstance()->listeners();  // It owns what it is given.
  listeners.Append(new SkipLog);
  listeners.Append(new FreshCounters);
  return RUN_ALL_TESTS();
}

#pragma once

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>

#include "chaosd/process/process_runtime.hpp"
#include "tests/unit/chaosd/deadline_in.hpp"

namespace faultline::chaos {

using namespace std::chrono_literals;

/// Looks again and again until it is so; false when it never was.
template <class Condition>
bool becomes(Condition condition) {
  const auto deadline = in(10s);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    ::poll(nullptr, 0, 1);
  }
  return true;
}

/// A folder of its own and real processes in it, all gone at the end.
class ProcessRuntimeTest : public ::testing::Test {
 protected:
  ProcessRuntimeTest() {
    char pattern[] = "/tmp/faultline-process-XXXXXX";
    folder_ = ::mkdtemp(pattern);
    specs_.reserve(8);  // add() hands out references.
  }
  ~ProcessRuntimeTest() override {
    ProcessRuntime cleaner{specs_};
    for (const auto& spec : specs_) EXPECT_TRUE(cleaner.kill("process:" + spec.name, in(10s)));
    std::filesystem::remove_all(folder_);
  }

  ProcessSpec& add(const std::string& name, std::vector<std::string> argv) {
    const auto path = [&](const char* end) { return folder_ + "/" + name + end; };
    specs_.push_back(
        {name, std::move(argv), path(".pid"), path(".log"), folder_, {name + ":1"}, {}});
    return specs_.back();
  }
  ProcessSpec& add_sleeper(const std::string& name) { return add(name, {"sleep", "86401"}); }

  [[nodiscard]] std::string log(const ProcessSpec& spec) const {
    std::ifstream file{spec.log_file};
    std::ostringstream text;
    text << file.rdbuf();
    return text.str();
  }
  [[nodiscard]] static ContainerState state(Runtime& runtime, const std::string& name) {
    const auto target = runtime.inspect("process:" + name, in(1s));
    return target ? target->state : ContainerState::unknown;
  }

  std::string folder_;
  std::vector<ProcessSpec> specs_;
};

}  // namespace faultline::chaos

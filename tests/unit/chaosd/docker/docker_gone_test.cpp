// When a container is gone, and when it could only not be checked.
#include <gtest/gtest.h>

#include "chaosd/docker/docker_runtime.hpp"
#include "tests/unit/chaosd/deadline_in.hpp"
#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"
#include "tests/unit/chaosd/few_descriptors.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;

const std::string kGoneId(64, 'a');

TEST(DockerGone, OnlyAnEngineCanSayThatAContainerIsGone) {
  net::AddressBook book;
  std::string body;
  FakeEngine engine{[&](const std::string&) { return FakeEngine::Answer{404, body}; }};
  const auto runtime = make_docker_runtime({.host = engine.host()}, book).value();
  for (const char* said : {"", "<html>404 Not Found</html>", "{}", R"({"message":"No such cont)"}) {
    body = said;
    EXPECT_EQ(runtime->inspect(kGoneId, in(2s)).error().code, ErrorCode::upstream) << said;
    EXPECT_EQ(runtime->start(kGoneId, in(2s)).error().code, ErrorCode::upstream) << said;
    EXPECT_EQ(runtime->marks()->take_mark({"f-1a-1"}, kGoneId, in(2s)).error().code,
              ErrorCode::upstream)
        << said;
  }
}

TEST(DockerGone, WithoutADescriptorForASocketNothingIsGone) {
  net::AddressBook book;
  FakeEngine engine{[](const std::string&) {
    return FakeEngine::Answer{404, R"({"message":"No such container"})"};
  }};
  const auto runtime = make_docker_runtime({.host = engine.host()}, book).value();
  EXPECT_EQ(runtime->inspect(kGoneId, in(2s)).error().code, ErrorCode::not_found);
  const FewDescriptors none{0};
  EXPECT_EQ(runtime->inspect(kGoneId, in(2s)).error().code, ErrorCode::unavailable);
  EXPECT_EQ(runtime->holds()->release({{"f-1a-1"}, kGoneId}, in(2s)).error().code,
            ErrorCode::unavailable);
}

}  // namespace
}  // namespace faultline::chaos

#include "chaosd/http/router.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace faultline::chaos {
namespace {

struct Routing : testing::Test {
  Routing() {
    router.add("GET", "/faults");
    router.add("GET", "/faults/{id}/plan");
    router.add("DELETE", "/faults/{id}");
    router.add("POST", "/faults");
  }
  Router router;
};

TEST_F(Routing, TheIdComesAsItWasSent) {
  for (const auto& id : std::vector<std::string>{"f-1", "a%2Fb", "*", ":id", "..", "#", "\xff",
                                                 std::string(16'000, 'x')}) {
    const auto match = router.find("GET", "/faults/" + id + "/plan");
    ASSERT_TRUE(match) << id;
    EXPECT_EQ(match->route, 1U);
    EXPECT_EQ(match->id, id);
  }
}

TEST_F(Routing, ARouteHasOneSpelling) {
  for (const char* path : {"", "/", "faults", "//faults", "/faults/", "/faults//plan", "/Faults",
                           "/faults?", "/faults x", "/faults/a/plan/b"}) {
    EXPECT_EQ(router.allowed_methods(path), "") << path;
  }
}

TEST_F(Routing, AnotherMethodFindsNothing) {
  for (const char* method : {"DELETE", "PATCH", "QUERY", "get"}) {
    EXPECT_FALSE(router.find(method, "/faults")) << method;
  }
  EXPECT_EQ(router.allowed_methods("/faults"), "GET, POST");
}

}  // namespace
}  // namespace faultline::chaos

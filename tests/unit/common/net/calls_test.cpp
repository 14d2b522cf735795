#include "common/net/calls.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/common/net/loopback_socket.hpp"

namespace faultline::net {
namespace {

using std::chrono::hours;
using testing::ElementsAre;

/// Calls to a peer that accepts and never answers, and to an address that fails at once.
struct CallsInOrder : testing::Test {
  void add(Calls& calls, const std::string& endpoint) {
    calls.add({{.endpoint = endpoint}, [this](const Result<HttpResponse>& answer) {
                 answers.push_back(answer.error().code);
               }});
  }
  static Deadline after(milliseconds time) { return std::chrono::steady_clock::now() + time; }

  AddressBook book;
  HttpClient client{book};
  test::LoopbackSocket socket{256};
  std::string silent = "127.0.0.1:" + socket.port();
  std::vector<ErrorCode> answers;
};

TEST_F(CallsInOrder, TheSilentLeaveTheirPlaceToTheNextAndGoOn) {
  Calls calls{client, {16, milliseconds{1}, hours{1}, hours{1}}};
  for (int i = 0; i < 199; ++i) add(calls, silent);
  add(calls, "nonsense");
  calls.run(after(hours{1}), [&] { return !answers.empty(); });
  EXPECT_THAT(answers, ElementsAre(ErrorCode::invalid)) << "the last one did not wait for them";
  calls.give_up();
  EXPECT_EQ(answers.size(), 200U) << "each is answered once";
  EXPECT_TRUE(calls.empty());
}

TEST_F(CallsInOrder, NoMoreRunAtOnceThanThereArePlaces) {
  Calls calls{client, {1, hours{1}, hours{1}, hours{1}}};
  add(calls, silent);
  add(calls, "nonsense");
  calls.run(after(milliseconds{20}));
  EXPECT_THAT(answers, testing::IsEmpty());
  EXPECT_FALSE(calls.empty());
}

TEST_F(CallsInOrder, EachHasItsOwnTimeFromWhenItIsItsTurn) {
  Calls calls{client, {1, hours{1}, hours{1}, milliseconds{30}}};
  const auto earliest = after(milliseconds{60});
  add(calls, silent);
  add(calls, silent);
  calls.run(after(hours{1}));
  EXPECT_EQ(answers.size(), 2U);
  EXPECT_GE(std::chrono::steady_clock::now(), earliest);
}

}  // namespace
}  // namespace faultline::net

#include "common/base/io_queue.hpp"

#include <latch>
#include <vector>

#include <gmock/gmock.h>

namespace faultline {
namespace {

using namespace std::chrono_literals;

/// A queue of ten bytes whose first write hangs until `resume`.
class HungIoQueue : public testing::Test {
 protected:
  HungIoQueue() {
    first = queue.post([this] {
      disk.wait();
      return kDone;
    });
  }
  IoQueue::Work write(int number) {
    return [this, number] {
      written.push_back(number);
      return kDone;
    };
  }
  void resume() {
    disk.count_down();
    ASSERT_TRUE(queue.drain(1h));
  }

  std::latch disk{1};
  std::vector<int> written;
  IoQueue queue{10};
  IoQueue::Pending first;
};

TEST_F(HungIoQueue, LateWritesAreDoneInOrder) {
  EXPECT_EQ(queue.post(write(1)).await(1ms).error().code, ErrorCode::timeout);
  EXPECT_EQ(queue.post(write(2)).await(1ms).error().code, ErrorCode::timeout);
  EXPECT_FALSE(queue.drain(1ms));
  resume();
  EXPECT_THAT(written, testing::ElementsAre(1, 2));
}

TEST_F(HungIoQueue, NewWritesDoNotProlongTheWaitForAHungOne) {
  std::jthread logging{[this](const std::stop_token& stop) {
    for (int i = 0; i < 10'000 && !stop.stop_requested(); ++i)
      (void)queue.post(write(i)).result.wait_for(2ms);
  }};
  EXPECT_FALSE(queue.drain(50ms));
  logging = {};
  resume();
  EXPECT_LT(written.size(), 10'000);
}

TEST_F(HungIoQueue, PatienceCountsFromTheOldestWrite) {
  EXPECT_EQ(queue.post(write(1)).since, first.since);
  resume();
}

TEST_F(HungIoQueue, OnlyWritesWithASizeAreRefusedWhenItIsFull) {
  queue.post(write(1), 10);
  EXPECT_EQ(queue.post(write(2), 1).await(1h).error().code, ErrorCode::unavailable);
  queue.post(write(3));
  resume();
  EXPECT_TRUE(queue.post(write(4), 1).await(1h));
  EXPECT_THAT(written, testing::ElementsAre(1, 3, 4));
}

TEST_F(HungIoQueue, RunLeavesOutItsWriteWhileTheQueueIsLate) {
  EXPECT_FALSE(first.await(2ms));
  EXPECT_EQ(queue.run(write(1), 1ms).error().code, ErrorCode::unavailable);
  resume();
  EXPECT_THAT(written, testing::IsEmpty());
}

TEST(IoQueue, ReturnsTheErrorOfAWrite) {
  const auto fail = [] { return Error{ErrorCode::invalid, "no space"}; };
  EXPECT_EQ(IoQueue{}.run(fail, 1h).error().message, "no space");
}

}  // namespace
}  // namespace faultline

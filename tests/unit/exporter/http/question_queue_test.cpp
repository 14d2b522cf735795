#include "exporter/http/question_queue.hpp"

#include <future>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/executor_work_guard.hpp>

namespace faultline::stream {
namespace {

using testing::Each;
using testing::ElementsAre;

/// An evaluation waits until the test lets it go on, and answers with the time of its question.
class QuestionQueueTest : public testing::Test {
 protected:
  bool ask(std::string_view query, int at_ms, bool has_left = false) {
    const auto number = replies_.size();
    const bool is_taken = queue_.add({.method = "GET",
                                      .path = "/api/v1/impact",
                                      .query = query,
                                      .waiting = {SteadyTime{milliseconds{at_ms}}},
                                      .is_abandoned = [has_left] { return has_left; }},
                                     [this, number](const Reply& reply) {
                                       replies_[number] = reply.status == 200 ? reply.body : "left";
                                       ++answered_;
                                     });
    if (is_taken) replies_.emplace_back();
    return is_taken;
  }

  const std::vector<std::string>& replies() {
    go_on_.set_value();
    const auto busy = boost::asio::make_work_guard(io_);
    while (answered_ < replies_.size() && io_.run_one_for(std::chrono::seconds{60}) > 0) continue;
    return replies_;
  }

  Reply evaluate(const Request& page) {
    may_go_on_.wait();
    began_.push_back(std::chrono::steady_clock::now());
    std::this_thread::sleep_until(began_.back() + takes_);
    const auto asked = std::chrono::floor<milliseconds>(page.waiting.since.time_since_epoch());
    return {.body = std::string{page.query} + "@" + std::to_string(asked.count()),
            .is_pending = ++evaluations_ <= pending_,
            .waits_until = SteadyTime::max()};
  }

  milliseconds takes_{0};
  std::vector<SteadyTime> began_;
  int pending_ = 0;
  int evaluations_ = 0;
  std::size_t answered_ = 0;
  std::vector<std::string> replies_;
  std::promise<void> go_on_;
  std::future<void> may_go_on_ = go_on_.get_future();
  boost::asio::io_context io_;
  QuestionQueue queue_{io_, [this](const Request& page) { return evaluate(page); }};
};

TEST_F(QuestionQueueTest, EqualQuestionsShareTheEvaluationsOfTheLatest) {
  pending_ = 2;
  for (int at = 0; at < 400; ++at) ASSERT_TRUE(ask("nodes=1", at));
  EXPECT_THAT(replies(), Each("nodes=1@399"));
  EXPECT_EQ(evaluations_, 3);
}

TEST_F(QuestionQueueTest, ACostlyQuestionIsEvaluatedAgainLessOften) {
  pending_ = 1;
  takes_ = milliseconds{100};
  ASSERT_TRUE(ask("nodes=1", 0));
  EXPECT_THAT(replies(), ElementsAre("nodes=1@0"));
  EXPECT_GE(began_.at(1) - began_.at(0), 5 * takes_);
}

TEST_F(QuestionQueueTest, NobodyGetsAnAnswerThatWasMadeForAnEarlierQuestion) {
  for (const int at : {0, 20, 10}) ASSERT_TRUE(ask("nodes=1", at));
  EXPECT_THAT(replies(), ElementsAre("nodes=1@0", "nodes=1@20", "nodes=1@10"));
}

TEST_F(QuestionQueueTest, OtherAndLaterQuestionsDelayNoAnswer) {
  pending_ = 3;
  ASSERT_TRUE(ask("nodes=1", 0) && ask("nodes=2", 1) && ask("nodes=1", 500));
  EXPECT_THAT(replies(), ElementsAre("nodes=1@0", "nodes=2@1", "nodes=1@500"));
}

TEST_F(QuestionQueueTest, AQuestionIsEvaluatedOnlyWhileOneOfItsClientsWaits) {
  pending_ = 1;
  ASSERT_TRUE(ask("nodes=1", 0, true) && ask("nodes=2", 0) && ask("nodes=2", 1, true));
  EXPECT_THAT(replies(), ElementsAre("left", "nodes=2@1", "nodes=2@1"));
  EXPECT_EQ(evaluations_, 2);
}

TEST_F(QuestionQueueTest, TooManyDifferentQuestionsAreRefusedButEqualOnesAreNot) {
  int at = 0;
  while (at < 1'000'000 && ask("nodes=1", at)) at += 1000;
  EXPECT_EQ(replies_.size(), QuestionQueue::kGroupsMax);
  EXPECT_TRUE(ask("nodes=1", 1));
  EXPECT_EQ(replies().back(), "nodes=1@1");
}

}  // namespace
}  // namespace faultline::stream

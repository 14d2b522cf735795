#include "exporter/http/question_queue.hpp"

#include <algorithm>
#include <memory>
#include <tuple>

namespace faultline::stream {

namespace {

auto wording_of(const Request& page) {
  return std::tie(page.method, page.path, page.query, page.accept_encoding);
}

}  // namespace

bool QuestionQueue::add(const Request& page, std::function<void(Reply)> then) {
  const auto asked = page.waiting.since;
  auto group = std::ranges::find_if(groups_, [&](const Group& one) {
    const auto& last = one.pages.back();
    return last.waiting.since <= asked && asked < one.began + kOpenFor &&
           wording_of(last) == wording_of(page);
  });
  const bool is_new = group == groups_.end();
  if (is_new && groups_.size() == kGroupsMax) return false;
  if (is_new) group = groups_.insert(group, {asked, boost::asio::steady_timer{io_}});
  group->pages.push_back(page);
  group->answers.push_back(std::move(then));
  if (is_new) attempt(group);
  return true;
}

void QuestionQueue::attempt(Groups::iterator group) {
  const auto reply = std::make_shared<Reply>();
  const auto work = [this, reply, pages = group->pages, &took = group->took] {
    const auto began = std::chrono::steady_clock::now();
    const auto has_left = [](const Request& page) { return page.is_abandoned(); };
    *reply = std::ranges::all_of(pages, has_left) ? abandoned() : evaluate_(pages.back());
    took = std::chrono::steady_clock::now() - began;
  };
  const auto then = [this, reply, group, count = std::ssize(group->pages)] {
    deliver(group, count, *reply);
  };
  const bool is_taken = aside_.run(work, then);
  FAULTLINE_ENSURE(is_taken, "a group has one attempt at a time");
}

void QuestionQueue::deliver(Groups::iterator group, std::ptrdiff_t count, const Reply& reply) {
  auto& [began, timer, pages, answers, took] = *group;
  if (reply.is_pending) {
    const auto rest = std::min<SteadyTime::duration>(4 * took * std::ssize(groups_), kPauseMax);
    const auto now = std::chrono::steady_clock::now();
    timer.expires_at(
        std::max(now + pages.back().waiting.pause(), std::min(now + rest, reply.waits_until)));
    return timer.async_wait([this, group](boost::system::error_code error) {
      if (!error) attempt(group);
    });
  }
  const std::vector done(answers.begin(), answers.begin() + count);
  answers.erase(answers.begin(), answers.begin() + count);
  pages.erase(pages.begin(), pages.begin() + count);
  if (pages.empty()) {
    groups_.erase(group);
  } else {
    attempt(group);
  }
  for (const auto& answer : done) answer(reply);
}

}  // namespace faultline::stream

#include "cli/client/event_poll.hpp"

namespace faultline::cli {

std::vector<api::Event> EventPoll::next(milliseconds longest) {
  const auto news = chaosd_.events(boot_, seq_, longest);
  if (!news) {
    interrupt_.wait(longest);
    return {};
  }
  boot_ = news->boot;
  seq_ = news->seq;
  return news->events;
}

}  // namespace faultline::cli

#include "common/net/http_call.hpp"

#include <algorithm>

#include "common/base/descriptor.hpp"
#include "common/net/calls.hpp"
#include "common/net/exchange.hpp"

#include <sys/eventfd.h>

namespace faultline::net {

HttpClient::HttpClient(AddressBook& book, int stop) : book_(book), stop_(stop) {
  idle_pools_.push_back(
      std::make_unique<ConnectionPool>());  // No deadline pays for starting libcurl.
}

HttpClient::~HttpClient() = default;

Result<HttpResponse> HttpClient::call(const HttpRequest& request, Deadline deadline) {
  return std::move(call_all({request}, deadline).front());
}

std::vector<Result<HttpResponse>> HttpClient::call_all(const std::vector<HttpRequest>& requests,
                                                       Deadline deadline) {
  if (requests.empty()) return {};
  std::vector<Result<HttpResponse>> answers(requests.size(), Error{});
  const milliseconds left = std::min<milliseconds>(
      std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now()),
      std::chrono::hours{24});
  Calls calls{*this, {requests.size(), left, left, left}};
  for (std::size_t i = 0; i < requests.size(); ++i) {
    calls.add({requests[i],
               [&answers, i](Result<HttpResponse> answer) { answers[i] = std::move(answer); }});
  }
  calls.run(deadline);
  calls.give_up();
  return answers;
}

std::vector<int> HttpClient::idle_sockets() const {
  const std::lock_guard lock(mutex_);
  std::vector<int> sockets;
  for (const auto& pool : idle_pools_) {
    for (const auto& [socket, opener] : pool->sockets()) sockets.push_back(socket);
  }
  return sockets;
}

HttpLineStream::HttpLineStream(AddressBook& book, HttpRequest request)
    : line_limit_(request.response_limit), pool_(std::make_unique<ConnectionPool>()) {
  request.response_limit = static_cast<std::size_t>(-1);  // The limit is for one line.
  exchange_ = std::make_unique<Exchange>(book, *pool_, std::move(request));
}

HttpLineStream::~HttpLineStream() = default;

Result<std::unique_ptr<HttpLineStream>> HttpLineStream::open(AddressBook& book,
                                                             const HttpRequest& request,
                                                             Deadline deadline,
                                                             const std::stop_token& stop) {
  std::unique_ptr<HttpLineStream> stream{new HttpLineStream{book, request}};
  auto& exchange = *stream->exchange_;
  stream->wait_for([&] { return exchange.has_head(); }, deadline, stop);
  if (!exchange.is_over() && !exchange.has_head()) exchange.give_up();
  if (!exchange.has_head()) return *exchange.error();
  if (const int status = exchange.response().status; status != 200) {
    return Error{ErrorCode::upstream, request.endpoint + " returned " + std::to_string(status)};
  }
  return stream;
}

void HttpLineStream::wait_for(const std::function<bool()>& is_done, Deadline deadline,
                              const std::stop_token& stop) {
  const Descriptor wakeup{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  const std::stop_callback on_stop{stop, [&] { (void)!::eventfd_write(wakeup.get(), 1); }};
  exchange_->advance();
  do {
    pool_->wait(std::min(deadline, exchange_->advance_at()), wakeup.get());
    exchange_->advance();
  } while (!is_done() && !exchange_->is_over() && !stop.stop_requested() &&
           std::chrono::steady_clock::now() < deadline);
}

Result<std::optional<std::string>> HttpLineStream::next(Deadline deadline,
                                                        const std::stop_token& stop) {
  const auto& endpoint = exchange_->request().endpoint;
  auto& body = exchange_->response().body;
  const auto has_line = [&] { return body.find('\n') != std::string::npos; };
  const auto is_enough = [&] { return has_line() || body.size() > line_limit_; };
  if (!is_enough()) wait_for(is_enough, deadline, stop);
  if (const auto end = body.find('\n'); end != std::string::npos) {
    std::string line = body.substr(0, end);
    body.erase(0, end + 1);
    if (line.ends_with('\r')) line.pop_back();
    return std::optional{std::move(line)};
  }
  if (body.size() > line_limit_) {
    return Error{ErrorCode::too_large,
                 "a line from " + endpoint + " is over " + std::to_string(line_limit_) + " bytes"};
  }
  if (exchange_->error()) return *exchange_->error();
  if (exchange_->is_over()) return Error{ErrorCode::unavailable, endpoint + " ended the stream"};
  return std::optional<std::string>{};
}

}  // namespace faultline::net

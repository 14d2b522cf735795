#include "common/net/http_call.hpp"

#include <algorithm>
#include <array>

#include "common/net/calls.hpp"
#include "common/net/exchange.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

namespace faultline::net {

namespace {

using Clock = std::chrono::steady_clock;

/// Until `done`, an error, the deadline, or a stop. One connection.
template <class Done>
void drive(Exchange& exchange, Deadline deadline, const std::stop_token& stop, const Done& done) {
  const Descriptor wakeup{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  const std::stop_callback on_stop{stop, [&] { (void)!::eventfd_write(wakeup.get(), 1); }};
  for (;;) {
    exchange.advance();
    if (done() || exchange.is_over() || stop.stop_requested() || Clock::now() >= deadline) return;
    std::array events{exchange.event(), pollfd{wakeup.get(), POLLIN, 0}};
    ::poll(events.data(), events.size(), poll_ms(std::min(deadline, exchange.advance_at())));
  }
}

}  // namespace

HttpClient::HttpClient(AddressBook& book, int stop) : book_(book), stop_(stop) {}

HttpClient::~HttpClient() = default;

Result<HttpResponse> HttpClient::call(const HttpRequest& request, Deadline deadline) {
  return std::move(call_all({request}, deadline).front());
}

std::vector<Result<HttpResponse>> HttpClient::call_all(const std::vector<HttpRequest>& requests,
                                                       Deadline deadline) {
  if (requests.empty()) return {};
  std::vector<Result<HttpResponse>> answers(requests.size(), Error{});
  const milliseconds left = std::min<milliseconds>(
      std::chrono::ceil<milliseconds>(deadline - Clock::now()), std::chrono::hours{24});
  Calls calls{*this, {requests.size(), left, left, left}};
  for (std::size_t i = 0; i < requests.size(); ++i) {
    calls.add({requests[i],
               [&answers, i](Result<HttpResponse> answer) { answers[i] = std::move(answer); }});
  }
  calls.run(deadline);
  calls.give_up();
  return answers;
}

std::unique_ptr<Exchange> HttpClient::begin(const HttpRequest& request) {
  if (request.keep_open) {
    const std::lock_guard lock(mutex_);
    if (auto kept = kept_.extract(request.endpoint);
        !kept.empty() && !kept.mapped()->request().tls == !request.tls) {
      kept.mapped()->reuse(request);
      return std::move(kept.mapped());
    }
  }
  return std::make_unique<Exchange>(book_, request);
}

void HttpClient::keep(std::unique_ptr<Exchange> exchange) {
  const auto endpoint = exchange->request().endpoint;
  const std::lock_guard lock(mutex_);
  kept_.insert_or_assign(endpoint, std::move(exchange));
}

std::vector<int> HttpClient::idle_sockets() const {
  const std::lock_guard lock(mutex_);
  std::vector<int> sockets;
  sockets.reserve(kept_.size());
  for (const auto& [endpoint, exchange] : kept_) sockets.push_back(exchange->event().fd);
  return sockets;
}

HttpLineStream::HttpLineStream(std::unique_ptr<Exchange> exchange, std::size_t line_limit)
    : exchange_(std::move(exchange)), line_limit_(line_limit) {}

HttpLineStream::~HttpLineStream() = default;

Result<std::unique_ptr<HttpLineStream>> HttpLineStream::open(AddressBook& book,
                                                             const HttpRequest& request,
                                                             Deadline deadline,
                                                             const std::stop_token& stop) {
  auto unlimited = request;  // The limit is for one line.
  unlimited.response_limit = static_cast<std::size_t>(-1);
  auto exchange = std::make_unique<Exchange>(book, std::move(unlimited));
  auto& parser = exchange->parser();
  drive(*exchange, deadline, stop, [&] { return parser.has_head(); });
  if (!exchange->is_over() && !parser.has_head()) exchange->give_up();
  if (exchange->error() && !parser.has_head()) return *exchange->error();
  if (const int status = parser.response().status; status != 200) {
    return Error{ErrorCode::upstream, request.endpoint + " answered " + std::to_string(status)};
  }
  return std::unique_ptr<HttpLineStream>{
      new HttpLineStream{std::move(exchange), request.response_limit}};
}

Result<std::optional<std::string>> HttpLineStream::next(Deadline deadline,
                                                        const std::stop_token& stop) {
  const auto& endpoint = exchange_->request().endpoint;
  auto& body = exchange_->parser().response().body;
  const auto has_line = [&] { return body.find('\n') != std::string::npos; };
  if (!has_line()) {
    drive(*exchange_, deadline, stop, [&] { return has_line() || body.size() > line_limit_; });
  }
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

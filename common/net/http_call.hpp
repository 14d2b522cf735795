#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/net/address_book.hpp"
#include "common/net/tls_trust.hpp"

namespace faultline::net {

struct HttpRequest {
  std::string endpoint;  ///< "host:port" or "unix:/path"; see parse_endpoint.
  std::string method = "GET";
  std::string target = "/";
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
  std::size_t response_limit = 16U << 20U;  ///< Bytes of body, or of one line of a stream.
  /// Null: plain HTTP. Else HTTPS: the peer's certificate must be signed by one of these CAs and
  /// be for the host of `endpoint`. Not for unix sockets.
  std::shared_ptr<const TlsTrust> tls = {};
  /// Reuse the client's open connection to this endpoint, and leave it open. If the peer has closed
  /// it, or does not answer on it in half of the time, the request is sent again on a new one: only
  /// for requests that change nothing.
  bool keep_open = false;
  milliseconds held{0};  ///< How long the peer may hold its answer back: a long poll.
  /// Instead of HTTP: sends this, and any reaction of the peer, even closing the connection, is a
  /// response with status 0. Shows whether a process answers that does not speak HTTP.
  std::string greeting = {};
  /// Gets errno if there is no connection, as ECONNREFUSED, ETIMEDOUT or EMFILE. Outlives the call.
  int* connect_error = nullptr;
};

struct HttpResponse {
  int status = 0;
  std::string body = {};
  std::map<std::string, std::string> headers = {};  ///< Names in lower case.
};

/// Takes the next piece of a text. An error ends the reading.
using TextSink = std::function<Status(std::string_view)>;

class ConnectionPool;
class Exchange;

/// HTTP/1.1 requests that end by their deadline, even against a peer that accepts connections and
/// never answers. A response of any status is a value. Errors: `invalid` (endpoint), `unavailable`
/// (no connection, or it was closed), `timeout` (connected, but no complete answer), `too_large`,
/// `upstream` (not HTTP, no TLS, an untrusted certificate: something does answer). Any thread.
class HttpClient {
 public:
  /// `book` outlives this. As soon as the descriptor `stop` is readable, all calls end.
  explicit HttpClient(AddressBook& book, int stop = -1);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  [[nodiscard]] Result<HttpResponse> call(const HttpRequest& request, Deadline deadline);
  /// All at the same time; answers in the order of the requests.
  [[nodiscard]] std::vector<Result<HttpResponse>> call_all(const std::vector<HttpRequest>& requests,
                                                           Deadline deadline);

  /// The connections that are kept open and idle. One that becomes readable was closed by the peer.
  [[nodiscard]] std::vector<int> idle_sockets() const;
  [[nodiscard]] AddressBook& book() const { return book_; }

 private:
  friend class Calls;  // It borrows a pool, because libcurl shares none between threads.

  AddressBook& book_;
  const int stop_;
  mutable std::mutex mutex_;  // Guards idle_pools_.
  std::vector<std::unique_ptr<ConnectionPool>> idle_pools_;
};

/// A response that does not end, such as an event feed, read line by line. Every wait ends at its
/// deadline or when `stop` is requested. One thread.
class HttpLineStream {
 public:
  /// Connects, sends, and reads the headers. A status other than 200 is `upstream`.
  [[nodiscard]] static Result<std::unique_ptr<HttpLineStream>> open(AddressBook& book,
                                                                    const HttpRequest& request,
                                                                    Deadline deadline,
                                                                    const std::stop_token& stop);
  ~HttpLineStream();
  HttpLineStream(const HttpLineStream&) = delete;
  HttpLineStream& operator=(const HttpLineStream&) = delete;

  /// The next line without its end; nothing at the deadline or after `stop`. With a deadline in the
  /// past it still returns a line that has already arrived. `unavailable` when the response ended,
  /// `too_large` for a line over the limit.
  [[nodiscard]] Result<std::optional<std::string>> next(Deadline deadline,
                                                        const std::stop_token& stop);

 private:
  HttpLineStream(AddressBook& book, HttpRequest request);
  void wait_for(const std::function<bool()>& is_done, Deadline deadline,
                const std::stop_token& stop);

  const std::size_t line_limit_;
  const std::unique_ptr<ConnectionPool> pool_;
  std::unique_ptr<Exchange> exchange_;
};

}  // namespace faultline::net

#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <curl/curl.h>

#include "common/base/gzip.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_call.hpp"

#include <poll.h>

namespace faultline::net {

/// A multi handle of libcurl, which runs requests side by side and keeps their connections open for
/// later ones. One thread at a time.
class ConnectionPool {
 public:
  ConnectionPool();
  ~ConnectionPool();
  ConnectionPool(const ConnectionPool&) = delete;
  ConnectionPool& operator=(const ConnectionPool&) = delete;

  /// Waits for the network until `until` at most, and lets the exchanges work on what has arrived.
  /// Returns false if the descriptor `stop` is readable, which also ends the wait.
  bool wait(SteadyTime until, int stop);
  /// Returns the open sockets, each with the exchange that opened it, which may be gone.
  [[nodiscard]] const std::map<int, const Exchange*>& sockets() const { return sockets_; }

 private:
  friend class Exchange;

  CURLM* multi_ = nullptr;
  std::map<int, const Exchange*> sockets_;
  std::map<int, short> awaited_;      ///< The events for which libcurl waits, by socket.
  std::map<int, Exchange*> greeted_;  ///< The greetings that await a reaction, by socket.
};

/// One request and its response. libcurl speaks HTTP and TLS. This class chooses the address,
/// applies the limits and explains failures. It never waits: the caller alternates between
/// `advance` and the pool's `wait`, which must end by `advance_at`. One thread.
class Exchange {
 public:
  /// `book` and `pool` outlive this. A `sink` gets the text of the body, as Call::on_text says.
  Exchange(AddressBook& book, ConnectionPool& pool, HttpRequest request, TextSink sink = {},
           bool may_reuse = true);
  ~Exchange();
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;

  /// Starts the request once the host's addresses are known, and leaves an address that is silent.
  void advance();
  [[nodiscard]] SteadyTime advance_at() const;
  /// Ends the request at its deadline: with `unavailable` while it connects, else with `timeout`.
  void give_up();

  [[nodiscard]] bool is_over() const { return error_.has_value() || is_done_; }
  [[nodiscard]] bool has_head() const { return has_head_; }
  /// Returns when it began to connect, or nothing if it is not connecting now.
  [[nodiscard]] std::optional<SteadyTime> connecting_since() const;
  /// Whether it was sent on a connection of an earlier request, which has not answered yet.
  [[nodiscard]] bool is_reused() const { return may_reuse_ && easy_ && !dialled_ && !has_head_; }
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }
  [[nodiscard]] const HttpRequest& request() const { return request_; }
  [[nodiscard]] HttpResponse& response() { return response_; }

 private:
  friend class ConnectionPool;

  template <class Value>
  void set(CURLoption option, Value value) {
    curl_easy_setopt(easy_.get(), option, value);
  }
  [[nodiscard]] Status start();
  void set_request();
  void set_callbacks();
  void dial();
  [[nodiscard]] int open_socket(const curl_sockaddr& address);
  // These four return false once the answer has been rejected.
  bool take_header(std::string_view line);
  bool take_body(std::string_view bytes);
  bool is_within_limit(std::size_t bytes);
  bool reject(ErrorCode code, const std::string& what);
  void finish(CURLcode result);
  void fail(CURLcode result, int code);
  [[nodiscard]] Error not_connected(int code) const;
  [[nodiscard]] long info(CURLINFO what) const;

  AddressBook& book_;
  ConnectionPool& pool_;
  const HttpRequest request_;
  const TextSink sink_;
  const bool may_reuse_;
  Endpoint to_;
  const SteadyTime began_ = std::chrono::steady_clock::now();
  std::optional<AddressFallback> addresses_;  ///< Empty for a unix socket.
  std::optional<SteadyTime> dialled_;         ///< When it opened its first socket.
  int socket_ = -1;                           ///< The last one that it opened. libcurl owns it.
  int socket_error_ = 0;                      ///< Why that could not be opened.
  bool is_connecting_ = false;
  std::shared_ptr<ssl_ctx_st> tls_;
  HttpResponse response_;
  std::size_t head_bytes_ = 0;
  std::size_t body_bytes_ = 0;  ///< This and the next count only what goes to the sink.
  std::size_t text_bytes_ = 0;
  std::optional<GzipReader> gzip_;
  bool has_head_ = false;
  bool is_done_ = false;
  std::optional<Error> error_;
  std::array<char, CURL_ERROR_SIZE> reason_{};
  using List = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;
  List headers_{nullptr, &curl_slist_free_all};
  List connect_to_{nullptr, &curl_slist_free_all};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy_{nullptr, &curl_easy_cleanup};
};

}  // namespace faultline::net

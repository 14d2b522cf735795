#include "common/net/exchange.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "common/base/text.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace faultline::net {

namespace {

constexpr std::size_t kHeadMax = 64U << 10U;
constexpr auto kHeadTooLarge = "over 64 KiB in its headers";
constexpr long kConnectionsKeptMax = 10'000;

/// Returns the error for a connection that has failed with this errno.
Error broken(const std::string& endpoint, int code) {
  if (code == ECONNREFUSED) {
    return {ErrorCode::unavailable, "connection to " + endpoint + " refused"};
  }
  if (code == 0 || code == EPIPE || code == ECONNRESET) {
    return {ErrorCode::unavailable, endpoint + " closed the connection"};
  }
  return {.code = ErrorCode::unavailable,
          .message = endpoint + ": " + std::strerror(code),
          .cause = code == EACCES ? ErrorCause::socket_denied : ErrorCause::other};
}

bool is_connected(int socket) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  return ::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0;
}

}  // namespace

ConnectionPool::ConnectionPool() {
  static const bool is_ready = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  multi_ = is_ready ? curl_multi_init() : nullptr;
  FAULTLINE_ENSURE(multi_ != nullptr, "libcurl fails here only without memory");
  const curl_socket_callback await = [](CURL*, int socket, int what, void* pool, void*) {
    auto& awaited = static_cast<ConnectionPool*>(pool)->awaited_;
    awaited[socket] = static_cast<short>(((what & CURL_POLL_IN) != 0 ? POLLIN : 0) |
                                         ((what & CURL_POLL_OUT) != 0 ? POLLOUT : 0));
    if (what == CURL_POLL_REMOVE) awaited.erase(socket);
    return 0;
  };
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, await);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, kConnectionsKeptMax);
}

ConnectionPool::~ConnectionPool() { curl_multi_cleanup(multi_); }

bool ConnectionPool::wait(SteadyTime until, int stop) {
  std::vector<pollfd> events{{stop, POLLIN, 0}};
  for (const auto& [socket, what] : awaited_) events.push_back({socket, what, 0});
  for (const auto& [socket, exchange] : greeted_) events.push_back({socket, POLLIN, 0});
  long due_ms = -1;
  curl_multi_timeout(multi_, &due_ms);
  if (due_ms >= 0) until = std::min(until, std::chrono::steady_clock::now() + milliseconds{due_ms});
  ::poll(events.data(), events.size(), poll_ms(until));
  int count = 0;
  for (const auto& event : events) {
    if (event.revents == 0 || event.fd == stop) continue;
    if (auto greeted = greeted_.extract(event.fd)) greeted.mapped()->is_done_ = true;
    // Without a direction, as after an error, libcurl looks at the socket itself.
    curl_multi_socket_action(multi_, event.fd, event.revents == POLLIN ? CURL_CSELECT_IN : 0,
                             &count);
  }
  curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &count);
  while (const CURLMsg* const ended = curl_multi_info_read(multi_, &count)) {
    void* exchange = nullptr;
    curl_easy_getinfo(ended->easy_handle, CURLINFO_PRIVATE, &exchange);
    static_cast<Exchange*>(exchange)->finish(ended->data.result);
  }
  return events.front().revents == 0;
}

Exchange::Exchange(AddressBook& book, ConnectionPool& pool, HttpRequest request, TextSink sink,
                   bool may_reuse)
    : book_(book),
      pool_(pool),
      request_(std::move(request)),
      sink_(std::move(sink)),
      may_reuse_(may_reuse && request_.keep_open) {}

Exchange::~Exchange() {
  std::erase_if(pool_.greeted_, [this](const auto& one) { return one.second == this; });
  if (easy_) curl_multi_remove_handle(pool_.multi_, easy_.get());
}

void Exchange::advance() {
  if (is_over()) return;
  if (!easy_) {
    if (const auto started = start(); !started) error_ = started.error();
  }
  is_connecting_ = is_connecting_ && !is_connected(socket_);
  if (is_connecting_ && std::chrono::steady_clock::now() >= advance_at()) {
    addresses_->mark_silent();
    if (addresses_->next()) dial();
  }
}

SteadyTime Exchange::advance_at() const {
  const auto now = std::chrono::steady_clock::now();
  if (is_over()) return began_;
  // The first lookup of a name is awaited by asking, with pauses that grow.
  if (!easy_) return now + std::min<SteadyTime::duration>((now - began_) / 4, milliseconds{20});
  return is_connecting_ && addresses_ ? addresses_->leave_at() : SteadyTime::max();
}

std::optional<SteadyTime> Exchange::connecting_since() const {
  return is_connecting_ ? dialled_ : std::nullopt;
}

void Exchange::give_up() {
  if (is_connecting_) {
    if (addresses_) addresses_->mark_silent();
    error_ = not_connected(ETIMEDOUT);
  } else if (!easy_ && !to_.host.empty()) {
    error_ = Error{ErrorCode::timeout, "looking up " + to_.host + " takes too long"};
  } else {
    error_ =
        Error{ErrorCode::timeout, "no response from " + request_.endpoint + " before the deadline"};
  }
}

/// Does nothing yet while the host is being looked up.
Status Exchange::start() {
  const auto to = parse_endpoint(request_.endpoint);
  if (!to) return to.error();
  to_ = *to;
  if (to_.path.size() >= sizeof sockaddr_un::sun_path) {
    return Error{ErrorCode::invalid, "the path of the unix socket is too long: " + to_.path};
  }
  if (!to_.is_unix()) {
    auto numeric = book_.resolve(to_.host, began_);
    if (!numeric)
      return numeric.error().code == ErrorCode::timeout ? Status{kDone} : numeric.error();
    addresses_.emplace(book_, to_.host, std::move(numeric).value());
  }
  easy_.reset(curl_easy_init());
  FAULTLINE_ENSURE(easy_ != nullptr, "libcurl fails here only without memory");
  set_request();
  set_callbacks();
  dial();
  return kDone;
}

void Exchange::set_request() {
  const std::string host = to_.is_unix() ? "localhost" : request_.endpoint;
  set(CURLOPT_URL, ((request_.tls ? "https://" : "http://") + host).c_str());
  if (to_.is_unix()) set(CURLOPT_UNIX_SOCKET_PATH, to_.path.c_str());
  set(CURLOPT_PROXY, "");  // Ignores the variables that name a proxy.
  set(CURLOPT_NOSIGNAL, 1L);
  // libcurl gets one address. Its timer for a second one would still wake us after 200 ms.
  set(CURLOPT_HAPPY_EYEBALLS_TIMEOUT_MS, 0L);
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_CONNECT_ONLY, long{!request_.greeting.empty()});
  set(CURLOPT_FRESH_CONNECT, long{!may_reuse_});
  set(CURLOPT_FORBID_REUSE, long{!request_.keep_open && request_.greeting.empty()});
  set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  set(CURLOPT_REQUEST_TARGET, request_.target.c_str());
  if (!request_.body.empty() || request_.method == "POST") {
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
    set(CURLOPT_POSTFIELDS, request_.body.data());
  }
  // A header without a value keeps libcurl from sending its own.
  std::vector<std::string> lines{"Host: " + host, "User-Agent: faultline",
                                 "Accept:", "Expect:", "Content-Type:"};
  if (!request_.keep_open) lines.emplace_back("Connection: close");
  if (sink_) lines.emplace_back("Accept-Encoding: gzip");
  for (const auto& [name, value] : request_.headers)
    lines.emplace_back(name).append(": ").append(value);
  for (const auto& line : lines)
    headers_.reset(curl_slist_append(headers_.release(), line.c_str()));
  set(CURLOPT_HTTPHEADER, headers_.get());
  // libcurl trusts no CA of its own. TlsTrust::configure adds ours, and has OpenSSL check the name.
  set(CURLOPT_CAINFO, nullptr);
  set(CURLOPT_CAPATH, nullptr);
  set(CURLOPT_SSL_VERIFYHOST, 0L);
  set(CURLOPT_SSL_SESSIONID_CACHE, 0L);  // A resumed session would not use renewed files.
}

void Exchange::set_callbacks() {
  const curl_opensocket_callback on_open = [](void* self, curlsocktype, curl_sockaddr* address) {
    return static_cast<Exchange*>(self)->open_socket(*address);
  };
  const curl_closesocket_callback on_close = [](void* pool, int socket) {
    auto& self = *static_cast<ConnectionPool*>(pool);
    self.sockets_.erase(socket);
    // libcurl closes a connection on which something has arrived that it did not ask for.
    if (auto greeted = self.greeted_.extract(socket)) greeted.mapped()->is_done_ = true;
    return ::close(socket);
  };
  const curl_ssl_ctx_callback on_tls = [](CURL*, void* context, void* exchange) {
    auto& self = *static_cast<Exchange*>(exchange);
    self.tls_ = self.request_.tls->configure(static_cast<ssl_ctx_st*>(context), self.to_.host);
    return self.tls_ ? CURLE_OK : CURLE_URL_MALFORMAT;
  };
  const curl_write_callback on_header = [](char* line, std::size_t, std::size_t size, void* self) {
    return static_cast<Exchange*>(self)->take_header({line, size}) ? size : 0;
  };
  const curl_write_callback on_body = [](char* bytes, std::size_t, std::size_t size, void* self) {
    return static_cast<Exchange*>(self)->take_body({bytes, size}) ? size : 0;
  };
  set(CURLOPT_OPENSOCKETFUNCTION, on_open);
  set(CURLOPT_CLOSESOCKETFUNCTION, on_close);
  set(CURLOPT_SSL_CTX_FUNCTION, on_tls);
  set(CURLOPT_HEADERFUNCTION, on_header);
  set(CURLOPT_WRITEFUNCTION, on_body);
  for (const auto data : {CURLOPT_OPENSOCKETDATA, CURLOPT_SSL_CTX_DATA, CURLOPT_HEADERDATA,
                          CURLOPT_WRITEDATA, CURLOPT_PRIVATE}) {
    set(data, this);
  }
  set(CURLOPT_CLOSESOCKETDATA, &pool_);  // A connection may outlive this exchange.
  set(CURLOPT_ERRORBUFFER, reason_.data());
}

/// Hands the request to libcurl, for the current address of the host.
void Exchange::dial() {
  curl_multi_remove_handle(pool_.multi_, easy_.get());
  is_connecting_ = false;
  if (addresses_) {
    const auto& address = addresses_->address();
    const auto route = "::" + (address.contains(":") ? "[" + address + "]" : address) + ":";
    connect_to_.reset(curl_slist_append(nullptr, route.c_str()));
    set(CURLOPT_CONNECT_TO, connect_to_.get());
  }
  curl_multi_add_handle(pool_.multi_, easy_.get());
}

int Exchange::open_socket(const curl_sockaddr& address) {
  dialled_ = dialled_.value_or(std::chrono::steady_clock::now());
  socket_ = ::socket(address.family, address.socktype | SOCK_CLOEXEC, 0);
  socket_error_ = socket_ < 0 ? errno : 0;
  if (socket_ < 0) return CURL_SOCKET_BAD;
  pool_.sockets_[socket_] = this;
  is_connecting_ = true;
  // Both sides may be silent for long, so the kernel asks whether the other machine still exists.
  const auto enable = [&](int level, int name, int value) {
    (void)::setsockopt(socket_, level, name, &value, sizeof value);
  };
  enable(SOL_SOCKET, SO_KEEPALIVE, 1);
  enable(IPPROTO_TCP, TCP_KEEPIDLE, 10);
  enable(IPPROTO_TCP, TCP_KEEPINTVL, 5);
  enable(IPPROTO_TCP, TCP_KEEPCNT, 3);
  return socket_;
}

bool Exchange::take_header(std::string_view line) {
  head_bytes_ += line.size();
  if (head_bytes_ > kHeadMax) return reject(ErrorCode::too_large, kHeadTooLarge);
  if (has_head_) return true;  // Trailers are not used.
  line = line.substr(0, line.find_first_of("\r\n"));
  if (line.starts_with("HTTP/")) {
    response_ = {static_cast<int>(info(CURLINFO_RESPONSE_CODE))};
  } else if (const auto colon = line.find(':'); colon != std::string_view::npos) {
    const auto value = trimmed(line.substr(colon + 1));
    const auto& [name, first] =
        *response_.headers.emplace(lower(line.substr(0, colon)), value).first;
    // libcurl would accept these, and guess where the body ends or how it is encoded.
    if ((name == "content-length" && value != first) ||
        (name == "transfer-encoding" && lower(value) != "chunked")) {
      return reject(ErrorCode::upstream, "not HTTP: its " + name + " cannot be used");
    }
    if (name == "content-length")
      return is_within_limit(parse_integer<std::size_t>(value).value_or(0));
  }
  has_head_ = line.empty() && response_.status >= 200;  // The real response follows a 1xx.
  return true;
}

/// libcurl could unpack gzip, but it takes a stream that is cut off for a whole one.
bool Exchange::take_body(std::string_view bytes) {
  if (!sink_) {
    if (!is_within_limit(response_.body.size() + bytes.size())) return false;
    response_.body += bytes;
    return true;
  }
  body_bytes_ += bytes.size();
  if (!is_within_limit(body_bytes_)) return false;
  if (response_.status != 200) return true;
  const auto pass_on = [this](std::string_view text) {
    text_bytes_ += text.size();
    if (!is_within_limit(text_bytes_)) return false;
    const auto taken = sink_(text);
    return taken || reject(taken.error().code, taken.error().message);
  };
  const auto header = response_.headers.find("content-encoding");
  const auto encoding = header == response_.headers.end() ? "" : lower(header->second);
  if (encoding.empty() || encoding == "identity") return pass_on(bytes);
  if (encoding != "gzip" && encoding != "x-gzip") {
    return reject(ErrorCode::upstream, "in an encoding that was not asked for");
  }
  if (!gzip_) gzip_.emplace();
  if (!gzip_->add(bytes, pass_on)) return false;
  return !gzip_->is_damaged() || reject(ErrorCode::upstream, "damaged gzip: " + gzip_->damage());
}

bool Exchange::is_within_limit(std::size_t bytes) {
  const auto limit = request_.response_limit;
  return bytes <= limit || reject(ErrorCode::too_large, "over " + std::to_string(limit) + " bytes");
}

/// Fails the request because of its answer, and returns false.
bool Exchange::reject(ErrorCode code, const std::string& what) {
  error_ = Error{code, "the response from " + request_.endpoint + " is " + what};
  return false;
}

/// Takes the result of a transfer that libcurl has ended.
void Exchange::finish(CURLcode result) {
  is_connecting_ = false;
  const auto& greeting = request_.greeting;
  const auto code = socket_error_ != 0 ? socket_error_ : static_cast<int>(info(CURLINFO_OS_ERRNO));
  if (error_) return;
  if (result == CURLE_COULDNT_CONNECT) {
    if (addresses_ && addresses_->next()) return dial();
    error_ = not_connected(code);
  } else if (result != CURLE_OK) {
    fail(result, code);
  } else if (!greeting.empty()) {
    // If the peer has reacted already, libcurl may have closed the socket, and its number is free.
    const auto opened = pool_.sockets_.find(socket_);
    is_done_ = opened == pool_.sockets_.end() || opened->second != this;
    if (is_done_) return;
    (void)::send(socket_, greeting.data(), greeting.size(), MSG_NOSIGNAL);
    pool_.greeted_[socket_] = this;
  } else if (!has_head_) {
    error_ = broken(request_.endpoint, 0);
  } else if (gzip_ && !gzip_->is_whole()) {
    reject(ErrorCode::upstream, "damaged gzip: it ends early");
  } else {
    is_done_ = true;
  }
}

/// Sets the error for a transfer that had a connection, or could not even begin. `code` is errno.
void Exchange::fail(CURLcode result, int code) {
  const std::string reason = reason_[0] == '\0' ? curl_easy_strerror(result) : reason_.data();
  if (tls_) error_ = request_.tls->explain(*tls_, request_.endpoint, reason);
  if (error_) return;
  if (result == CURLE_URL_MALFORMAT) {
    error_ = Error{ErrorCode::invalid, to_.host + " cannot be the name of a host"};
  } else if (result == CURLE_OUT_OF_MEMORY ||
             reason.contains("too large")) {  // A line of over 100 KB.
    reject(ErrorCode::too_large, kHeadTooLarge);
  } else if (result == CURLE_UNSUPPORTED_PROTOCOL) {
    reject(ErrorCode::upstream, "not HTTP: it does not begin with HTTP/1 and a status");
  } else if (result == CURLE_WEIRD_SERVER_REPLY || result == CURLE_BAD_CONTENT_ENCODING ||
             reason.contains("chunk")) {
    reject(ErrorCode::upstream, "not HTTP: " + reason);
  } else {
    // The errno of an address that was tried before says nothing about this connection.
    error_ = broken(request_.endpoint, reason.contains(std::strerror(code)) ? code : 0);
  }
}

Error Exchange::not_connected(int code) const {
  if (request_.connect_error != nullptr) *request_.connect_error = code;
  if (code != ETIMEDOUT) return broken(request_.endpoint, code);
  return {ErrorCode::unavailable, "cannot connect to " + request_.endpoint + " in time"};
}

long Exchange::info(CURLINFO what) const {
  long value = 0;
  curl_easy_getinfo(easy_.get(), what, &value);
  return value;
}

}  // namespace faultline::net

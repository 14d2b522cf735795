#pragma once

#include <memory>
#include <string>
#include <thread>

#include "common/net/http_server.hpp"

namespace faultline::cli::proxy {

class Proxy;

/// Answers the HTTP requests on the proxy's port, on a thread of its own. PUT or POST arms a fault,
/// GET reads its hits, and DELETE ends it. Another user and a web page get 403.
class Control {
 public:
  /// `proxy` outlives this.
  explicit Control(Proxy& proxy);
  ~Control() { io_.stop(); }
  Control(const Control&) = delete;
  Control& operator=(const Control&) = delete;

  /// Takes over a connection that began with `received`. Any thread may call it.
  void adopt(Descriptor socket, std::string received) {
    server_.adopt(std::move(socket), std::move(received));
  }

 private:
  boost::asio::io_context io_{1};
  net::HttpServer server_;
  std::jthread thread_;
};

}  // namespace faultline::cli::proxy

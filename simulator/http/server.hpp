#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/net/http_server.hpp"
#include "simulator/http/pages.hpp"

namespace faultline::sim::http {

using Answer = std::function<Page(std::string_view target)>;

/// Opens a node's HTTP port, on the one thread of `io`, which outlives it. Fails if the address is
/// not available, or if `certs_dir` (empty: plain HTTP) has no valid node.crt and node.key. With
/// certificates, plain HTTP is redirected to HTTPS, except /health, as recorded.
Result<std::unique_ptr<net::HttpServer>> open_port(boost::asio::io_context& io,
                                                   const std::string& host, std::uint16_t port,
                                                   Answer answer,
                                                   const std::string& certs_dir = "");

}  // namespace faultline::sim::http

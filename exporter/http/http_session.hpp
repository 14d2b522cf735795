#pragma once

#include <memory>

#include <boost/asio/io_context.hpp>

#include "common/net/http_server.hpp"
#include "common/net/source_refusal.hpp"
#include "exporter/http/aside.hpp"
#include "exporter/http/question_queue.hpp"
#include "exporter/http/routes.hpp"
#include "exporter/http/web.hpp"
#include "exporter/websocket/hub.hpp"
#include "exporter/websocket/hub_options.hpp"

namespace faultline::stream {

/// What every request works with; outlives them all.
struct HttpContext {
  boost::asio::io_context& io;
  const StreamOptions& options;
  Routes& routes;
  Hub& hub;
  const Renewed<Web>& web;
  Logger log;
  // Apart, because a report may take seconds, and a login of Prometheus must not wait for it.
  Aside logins;        ///< Some 50 ms each.
  Aside history;       ///< Recordings, also those that are uploaded.
  Aside reservations;  ///< Their changes, which wait for the disk.
  Aside overviews;     ///< Half a second each for 200 nodes.
  QuestionQueue questions{io, [this](const Request& page) { return routes.answer(page); }};
  /// Each recording that is being sent or judged holds a copy.
  std::shared_ptr<const int> uploads = std::make_shared<const int>();
  /// The one recording that may be in memory holds a copy, until its reply has been sent.
  std::shared_ptr<const int> judged = std::make_shared<const int>();
  Aside reports{io};  ///< They do not wait for a day of recording.
  net::LoggedRefusals refusals = {};
};

/// Returns the limits and the handler of the exporter's main port.
[[nodiscard]] net::HttpServer::Options main_port_options(HttpContext& context);

}  // namespace faultline::stream

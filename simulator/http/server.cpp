#include "simulator/http/server.hpp"

#include <filesystem>

#include "common/base/text.hpp"

namespace faultline::sim::http {

namespace {
constexpr std::size_t kSessionsMax = 256;
constexpr std::size_t kBodyMax = 64U << 10U;
constexpr std::chrono::seconds kIdle{60};

Result<net::TlsContext> tls_in(const std::string& certs_dir) {
  if (certs_dir.empty()) return net::TlsContext{};
  // A node serves ui.crt if it has one, whatever that is for.
  std::error_code ignored;
  const bool has_ui = std::filesystem::exists(certs_dir + "/ui.crt", ignored);
  const auto stem = certs_dir + (has_ui ? "/ui" : "/node");
  return net::make_tls_context(
      {.cert_file = stem + ".crt", .key_file = stem + ".key", .flag = "--certs-dir"});
}

net::ServerReply reply_to(const net::ServerRequest& request, const Answer& answer, bool is_secure) {
  const std::string target{request.target()};
  const Page page = answer(target);
  if (is_secure && !request.peer().uses_tls && !target.starts_with("/health")) {
    const std::string where = "https://" + std::string{request.header("Host")} + target;
    return {307,
            {{"Location", where}, {"Content-Type", "text/html; charset=utf-8"}},
            "<a href=\"" + where + "\">Temporary Redirect</a>.\n\n"};
  }
  if (!page.fixed || !request.header("Accept-Encoding").contains("gzip"))
    return {page.status, {{"Content-Type", page.content_type}}, page.text()};
  return {page.status,
          {{"Content-Encoding", "gzip"}, {"Content-Type", page.content_type}},
          gzip_of(*page.fixed, page.body)};
}
}  // namespace

Result<std::unique_ptr<net::HttpServer>> open_port(boost::asio::io_context& io,
                                                   const std::string& host, std::uint16_t port,
                                                   Answer answer, const std::string& certs_dir) {
  const auto tls = tls_in(certs_dir);
  if (!tls) return tls.error();
  // All requests share it, because it remembers what it has compressed.
  const auto shared = std::make_shared<const Answer>(std::move(answer));
  const auto handle =
      [shared, is_secure = *tls != nullptr](const std::shared_ptr<net::ServerRequest>& request) {
        request->read_body({kBodyMax, kIdle, {413}},
                           [=] { request->respond(reply_to(*request, *shared, is_secure)); });
      };
  const net::HttpServer::Options options{.handle = handle,
                                         .tls = [context = *tls] { return context; },
                                         .allows_plain = true,
                                         .connections_max = kSessionsMax,
                                         .header_max = kIdle,
                                         .idle_max = kIdle,
                                         .write_max = kIdle};
  auto server = std::make_unique<net::HttpServer>(io, options, make_logger("crdbsim.http"));
  const auto address = (host.empty() ? "0.0.0.0" : host) + ":" + std::to_string(port);
  if (const auto open = server->open("--http-addr", {address}); !open)
    return Error{open.error().code, open.error().message};  // The message names the flag.
  return server;
}

}  // namespace faultline::sim::http

#include "chaosd/http/router.hpp"

#include <algorithm>
#include <ostream>
#include <string_view>
#include <utility>
#include <vector>

#include <pistache/router.h>

#include "common/base/result.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

namespace Http = Pistache::Http;
namespace Rest = Pistache::Rest;

/// Brings the match back from a handler, which gets a copy of the request that shares its headers.
class MatchHeader final : public Http::Header::Header {
 public:
  NAME("Faultline-Match")

  explicit MatchHeader(std::optional<Router::Match>& result) : match(result) {}
  void write(std::ostream& /*out*/) const override {}  // This header is never sent.

  std::optional<Router::Match>& match;
};

/// Builds a request with Pistache's parser, the only way. The client's headers and body stay out.
std::optional<Http::Request> request_for(const std::string& method, const std::string& path) {
  if (path.find_first_of(" ?\r\n") != std::string::npos) return std::nullopt;
  const std::string line = method + " " + path + " HTTP/1.1\r\n\r\n";
  Http::RequestParser parser{line.size()};
  if (!parser.feed(line.data(), line.size())) return std::nullopt;
  parser.parse();
  if (parser.request.resource() != path) return std::nullopt;
  return std::move(parser.request);
}

}  // namespace

struct Router::State {
  std::shared_ptr<Rest::Router> router = std::make_shared<Rest::Router>();
  std::shared_ptr<Http::Handler> handler = Rest::Router::handler(router);
  std::vector<std::string> methods;  ///< The HTTP methods that have a route.
  std::size_t routes_count = 0;
};

Router::Router() : state_(std::make_unique<State>()) {
  // Without this handler, Pistache would write 404 and 405 itself, as plain text.
  state_->router->addCustomHandler(
      [](const Rest::Request&, const Http::ResponseWriter&) { return Rest::Route::Result::Ok; });
}

Router::~Router() = default;

void Router::add(const std::string& method, std::string path) {
  constexpr std::string_view kId = "{id}";
  if (const auto at = path.find(kId); at != std::string::npos) path.replace(at, kId.size(), ":id");
  const auto example = request_for(method, path);
  FAULTLINE_ENSURE(example.has_value(), "a route has a method and a path");
  if (std::ranges::count(state_->methods, method) == 0) state_->methods.push_back(method);
  const auto on_match = [route = state_->routes_count++](const Rest::Request& request,
                                                         const Http::ResponseWriter&) {
    request.headers().get<MatchHeader>()->match =
        Match{route, request.hasParam(":id") ? request.param(":id").as<std::string>() : ""};
    return Rest::Route::Result::Ok;
  };
  state_->router->addRoute(example->method(), path, on_match);
}

std::optional<Router::Match> Router::find(const std::string& method,
                                          const std::string& path) const {
  // For a method that has no route, Pistache would add to its table without a lock.
  if (std::ranges::count(state_->methods, method) == 0) return std::nullopt;
  // Pistache drops empty segments, so such a path could get past a proxy's rule for the route.
  if (!path.starts_with('/') || path.ends_with('/') || path.contains("//")) return std::nullopt;
  auto request = request_for(method, path);
  if (!request) return std::nullopt;
  std::optional<Match> match;
  request->headers().add<MatchHeader>(match);
  state_->router->route(*request, {Http::Version::Http11, nullptr, state_->handler.get(), {}});
  return match;
}

std::string Router::allowed_methods(const std::string& path) const {
  std::string allowed;
  for (const auto& method : state_->methods) {
    if (find(method, path)) add_item(allowed, ", ", method);
  }
  return allowed;
}

}  // namespace faultline::chaos

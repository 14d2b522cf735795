#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

namespace faultline::chaos {

/// Finds the route of a request that RequestReader has accepted, with Pistache::Rest::Router.
/// Any thread may call it once all routes are added.
class Router {
 public:
  struct Match {
    std::size_t route = 0;  ///< The index of the route, in the order of the calls to `add`.
    std::string id;         ///< The path segment in place of "{id}", not percent-decoded.
  };

  Router();
  ~Router();

  /// Adds a route. `path` may hold one "{id}" segment.
  void add(const std::string& method, std::string path);
  [[nodiscard]] std::optional<Match> find(const std::string& method, const std::string& path) const;
  /// Returns the methods that have a route at `path`, formatted for the Allow header.
  [[nodiscard]] std::string allowed_methods(const std::string& path) const;

 private:
  struct State;  // Hides Pistache.
  std::unique_ptr<State> state_;
};

}  // namespace faultline::chaos

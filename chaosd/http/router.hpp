#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

namespace faultline::chaos {

/// Finds the route of a request that RequestReader has accepted, with Pistache::Rest::Router.
/// Any thread, once all routes are added.
class Router {
 public:
  struct Match {
    std::size_t route = 0;  ///< Counted in the order of `add`.
    std::string id;         ///< What stands for "{id}", not percent-decoded.
  };

  Router();
  ~Router();

  /// `path` may hold one "{id}" segment.
  void add(const std::string& method, std::string path);
  [[nodiscard]] std::optional<Match> find(const std::string& method, const std::string& path) const;
  /// The methods that have a route at `path`, as in the header Allow.
  [[nodiscard]] std::string allowed_methods(const std::string& path) const;

 private:
  struct State;  // Hides Pistache.
  std::unique_ptr<State> state_;
};

}  // namespace faultline::chaos

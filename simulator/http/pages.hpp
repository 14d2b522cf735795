#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "simulator/cluster/engine.hpp"
#include "simulator/http/vars_page.hpp"

namespace faultline::sim::http {

struct Page {
  int status = 200;
  std::string content_type = "application/json";
  std::string body;
  /// Comes before `body`. A page that has it is compressed for a client that asks.
  std::shared_ptr<const FixedText> fixed = {};

  [[nodiscard]] std::string text() const { return fixed ? fixed->text + body : body; }
};

/// The answers of /health, and to a path that does not exist.
[[nodiscard]] inline Page healthy() { return {200, "application/json", "{\n\n}"}; }
[[nodiscard]] Page unavailable(const std::string& message);
[[nodiscard]] inline Page not_found() {
  return {404, "text/plain; charset=utf-8", "404 page not found\n"};
}

inline constexpr const char* kVarsType = "text/plain; version=0.0.4; charset=utf-8";

/// A node's pages: /health, /health?ready=1, /_admin/v1/health, /_status/vars; anything else is
/// 404. One thread.
class Pages {
 public:
  /// `engine` outlives this.
  explicit Pages(cluster::Engine& engine) : engine_(engine) {}

  /// The response to GET `target`.
  [[nodiscard]] Page operator()(std::string_view target);

 private:
  cluster::Engine& engine_;
  std::map<VarsOwner, std::shared_ptr<const FixedText>> fixed_;
};

}  // namespace faultline::sim::http

#pragma once

#include <memory>
#include <string>
#include <utility>

namespace faultline::stream {

/// The text of one message, which all clients that are sent it share.
using Frame = std::shared_ptr<const std::string>;

[[nodiscard]] inline Frame frame_of(std::string text) {
  return std::make_shared<const std::string>(std::move(text));
}

}  // namespace faultline::stream

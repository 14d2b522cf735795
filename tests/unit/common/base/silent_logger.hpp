#pragma once

#include <memory>

#include <spdlog/logger.h>

#include "common/base/log.hpp"

namespace faultline {

inline Logger silent_logger() {
  auto output = std::make_shared<spdlog::logger>("silent");
  output->set_level(spdlog::level::off);
  return Logger{output};
}

}  // namespace faultline

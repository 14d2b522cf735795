#include "common/base/result.hpp"

#include <cstdio>
#include <cstdlib>

namespace faultline {

std::string_view to_string(ErrorCode code) {
  switch (code) {
    case ErrorCode::malformed: return "malformed";
    case ErrorCode::invalid: return "invalid";
    case ErrorCode::unauthorized: return "unauthorized";
    case ErrorCode::forbidden: return "forbidden";
    case ErrorCode::not_found: return "not_found";
    case ErrorCode::conflict: return "conflict";
    case ErrorCode::too_large: return "too_large";
    case ErrorCode::unsupported: return "unsupported";
    case ErrorCode::unavailable: return "unavailable";
    case ErrorCode::timeout: return "timeout";
    case ErrorCode::upstream: return "upstream";
    case ErrorCode::internal: return "internal";
  }
  FAULTLINE_ENSURE(false, "every error code has a name");
}

void ensure_failed(const char* condition, const char* why, const char* file, int line) {
  // Not through spdlog: the logger may be what is broken.
  std::fprintf(stderr, "%s:%d: assertion failed: %s (%s)\n", file, line, why, condition);
  std::abort();
}

}  // namespace faultline

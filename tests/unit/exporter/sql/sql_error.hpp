#pragma once

#include <string>

#include "common/base/result.hpp"

namespace faultline::test {

/// Returns the error that a session gives when the server refuses with "SQLSTATE: message".
inline Error sql_error(const std::string& text) {
  return {.code = ErrorCode::upstream, .message = text, .sqlstate = SqlState{text.substr(0, 5)}};
}

}  // namespace faultline::test

#pragma once

#include <string>

#include "common/base/result.hpp"

namespace faultline::test {

/// What a session returns when the server refuses a statement with "SQLSTATE: message".
inline Error sql_error(const std::string& text) {
  return {.code = ErrorCode::upstream, .message = text, .sqlstate = SqlState{text.substr(0, 5)}};
}

}  // namespace faultline::test

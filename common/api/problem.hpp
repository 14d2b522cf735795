#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/cluster/names.hpp"

namespace faultline::api {

struct FieldError {
  std::string pointer;  ///< A JSON pointer into the request.
  std::string detail;
  FAULTLINE_FIELDS(pointer, detail);
};

/// The error response that says why a daemon refused a request (RFC 9457).
struct Problem {
  std::string type;
  std::string title;
  std::int64_t status = 0;
  std::string detail;
  std::string code;
  std::vector<FieldError> errors = {};
  std::string request_id = {};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(type, title, status, detail, code, kOnlyIfSet, errors, request_id);
};

/// The code of a problem that comes with plans: see PlanNotAccepted.
inline constexpr const char* kPlanNotAccepted = "plan_not_accepted";

}  // namespace faultline::api

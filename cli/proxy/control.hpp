#pragma once

#include <string>

#include "cli/proxy/proxy.hpp"

namespace faultline::cli::proxy {

/// Reads one HTTP request, which began with `received`, and answers it. PUT or POST arms a fault,
/// GET reads its hits, and DELETE ends it. Another user and a web page get 403.
void answer_control(Proxy& proxy, const Caller& caller, std::string received, bool is_stranger);

}  // namespace faultline::cli::proxy

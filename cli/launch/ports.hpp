#pragma once

#include <string>
#include <vector>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::launch {

inline constexpr const char* kLoopback = "127.0.0.1";

/// A request for consecutive ports on which a program will listen.
struct PortRequest {
  int first = 0;
  std::string user;       ///< Who needs the ports, such as "the web UI".
  std::string setting;    ///< How to choose another port: "--port or FAULTLINE_DEMO_PORT".
  bool is_fixed = false;  ///< If false, the next free ports will do.
  int count = 1;
  std::string host = kLoopback;
};

/// Finds and reserves free ports. While this object lives, no other Faultline takes them, not even
/// before a program first listens, or while a fault has killed a node.
class Ports {
 public:
  /// Reserves the ports and sets `first` in each wish. The error names the port that is in use.
  [[nodiscard]] Status take(const std::vector<PortRequest*>& wishes);

 private:
  [[nodiscard]] Status take_row(const PortRequest& wish);

  std::vector<Descriptor> claims_;
};

}  // namespace faultline::cli::launch

#pragma once

#include <optional>
#include <string>

#include "cli/capture/capture.hpp"
#include "cli/client/direct_source.hpp"
#include "cli/client/interrupt.hpp"
#include "cli/program/session.hpp"

namespace faultline::capture {

/// Holds the values of --capture and --for.
struct Options {
  std::string path;
  std::optional<milliseconds> duration;  ///< If empty, until each node's metrics were read twice.
};

/// Reads the two flags, and checks that the capture can be saved, without touching a file of that
/// name. Fails with `invalid`.
[[nodiscard]] Result<Options> order_of(const std::string& path,
                                       const std::optional<std::string>& duration);

/// Watches the cluster through `source`, whose transport is `capture`, until the time is up, the
/// capture is full or a signal comes. Meanwhile it shows the headline. Then it saves the capture,
/// and returns a sentence that says so. If no node answers, it fails and leaves the file as it is.
[[nodiscard]] Result<std::string> watch_and_save(cli::DirectSource& source, Capture& capture,
                                                 const Options& order,
                                                 const cli::Interrupt& interrupt,
                                                 const cli::Session& session);

}  // namespace faultline::capture

#include "cli/capture/capture_run.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include <unistd.h>

#include "cli/view/words.hpp"
#include "common/base/files.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"
#include "common/config/options.hpp"
#include "exporter/cadences.hpp"

namespace faultline::capture {

namespace {

constexpr milliseconds kConcludeEvery{1'000};
/// The time to read each node's metrics twice. A node whose address must be asked for comes later.
constexpr milliseconds kTimeForTwoPages = exporter::kMetrics.rest + milliseconds{3'000};

bool is_each_source_read(const ClusterSnapshot& state) {
  return std::ranges::all_of(state.sources,
                             [](const auto& one) { return one.took_ms.has_value(); });
}

Status check_path(const std::string& path) {
  const auto wrong = [&](const std::string& why) {
    return Error{ErrorCode::invalid, "cannot write " + path + ": " + why};
  };
  if (path.empty() || path == "-")
    return Error{ErrorCode::invalid, "--capture needs the name of a file, such as capture.gz"};
  if (auto writable = cli::check_writable(path); !writable) return writable;
  // The capture is renamed to that name, which would replace a device, a pipe or a link.
  std::error_code ignored;
  const auto status = std::filesystem::symlink_status(path, ignored);
  if (exists(status) && !is_regular_file(status)) return wrong("it is not a regular file");
  auto draft = path + ".new-XXXXXX";
  if (!Descriptor{::mkstemp(draft.data())}) return wrong(std::strerror(errno));
  ::unlink(draft.c_str());
  return kDone;
}

}  // namespace

Result<Options> order_of(const std::string& path, const std::optional<std::string>& duration) {
  if (const auto usable = check_path(path); !usable) return usable.error();
  if (!duration) return Options{path, {}};
  const auto read = config::parse_duration(*duration);
  if (read && read->count() > 0 && *read <= std::chrono::hours{24}) return Options{path, *read};
  return Error{ErrorCode::invalid, "--for is \"" + printable(without_secrets(*duration)) +
                                       "\"; use a duration of up to 24h, such as 30s or 10m"};
}

Result<std::string> watch_and_save(cli::DirectSource& source, Capture& capture,
                                   const Options& order, const cli::Interrupt& interrupt,
                                   const cli::Session& session) {
  auto& cluster = source.cluster();
  const auto& clock = cluster.clock();
  const auto began = clock.steady();
  capture.begin(cluster.config());
  // A capture is also useful if the server refuses our statements.
  const auto read = source.state();
  if (!read && !(capture.has_answers() && cluster.board().latest()))
    return Error{read.error().code, "nothing was captured: " + read.error().message};
  session.say("Capturing for " + cli::duration_text(order.duration.value_or(kTimeForTwoPages)) +
              ". Ctrl-C saves the capture sooner.");
  auto all_read_at = clock.steady();
  for (std::string shown;;) {
    cluster.look();  // Otherwise the nodes' metrics would be read in turns, not all at once.
    capture.conclude(cluster);
    const auto now = clock.steady();
    const auto state = cluster.board().latest();
    const auto& title = state->judgement.headline.title;
    if (std::exchange(shown, title) != title) session.say("  " + printable(title));
    if (!is_each_source_read(*state)) all_read_at = now;
    const auto end = order.duration ? began + *order.duration : all_read_at + kTimeForTwoPages;
    if (now >= end || capture.is_full() || interrupt.seen()) break;
    interrupt.wait(std::min(kConcludeEvery, std::chrono::ceil<milliseconds>(end - now)));
  }
  const auto took = std::chrono::round<std::chrono::seconds>(clock.steady() - began);
  const auto saved =
      replace_file(order.path, capture.finish(),
                   {.is_private = true, .is_flushed = true, .has_other_writers = true});
  if (!saved) return saved.error();
  return "a capture of " + cli::duration_text(took) + " is in " + order.path +
         (capture.is_full() ? " (it ended at its limit of " + std::to_string(kTextBytesMax >> 20U) +
                                  " MiB of text)"
                            : "") +
         "; you can read it with zless before you send it";
}

}  // namespace faultline::capture

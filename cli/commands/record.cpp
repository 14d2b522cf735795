#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <memory>
#include <optional>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/program/output_file.hpp"
#include "cli/program/program.hpp"
#include "common/base/files.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "common/wire/frame_json.hpp"

namespace faultline::cli {

namespace {

using namespace std::chrono_literals;

struct RecordWish {
  std::string path;
  milliseconds last = 15min;
  std::optional<std::string> from = {};
  std::optional<std::string> to = {};
};

/// Reads a time, which is local unless it has a zone. A time of day is the last such time until
/// `near`, or with `is_after` the first one after it.
std::optional<WallTime> parse_time(std::string text, WallTime near, bool is_after) {
  std::ranges::replace(text, 'T', ' ');
  const std::time_t seconds = to_ms(near) / 1000;
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  parts.tm_sec = 0;
  const bool has_date = text.find('-') < text.find(':');
  const char* rest = ::strptime(text.c_str(), has_date ? "%Y-%m-%d %H:%M" : "%H:%M", &parts);
  if (rest != nullptr && *rest == ':') rest = ::strptime(rest, ":%S", &parts);
  if (rest != nullptr && *rest == '.') rest += 1 + std::strspn(rest + 1, "0123456789");
  const bool has_zone = rest != nullptr && has_date && *rest != '\0';
  if (has_zone) rest = ::strptime(rest, "%z", &parts);
  const std::chrono::year_month_day date{std::chrono::year{1900 + parts.tm_year} /
                                         (parts.tm_mon + 1) / parts.tm_mday};
  if (rest == nullptr || *rest != '\0' || !date.ok() || parts.tm_year < 70) return std::nullopt;
  const auto days_later = [&](int days) {
    std::tm day = parts;
    day.tm_mday += days;
    day.tm_isdst = -1;
    return from_ms(1000 * (has_zone ? ::timegm(&day) - parts.tm_gmtoff : std::mktime(&day)));
  };
  if (has_date || (days_later(0) > near) == is_after) return days_later(0);
  return days_later(is_after ? 1 : -1);
}

/// Writes a recording so that it looks whole only after `finish`. Until then the last line lacks
/// its end, which every reader reports.
class RecordingOutput {
 public:
  explicit RecordingOutput(const std::string& path) {
    if (path != "-") file_.emplace(path);
  }

  Status open() { return file_ ? file_->open() : kDone; }

  Status add(std::string_view lines) {
    const auto kept = lines.size() - std::min<std::size_t>(lines.size(), 2);
    return write(std::exchange(end_, lines.substr(kept)).append(lines.substr(0, kept)));
  }

  Status finish() {
    const auto written = write(end_);
    return written && file_ ? file_->finish() : written;
  }

 private:
  Status write(std::string_view bytes) {
    if (file_) return file_->write(bytes);
    print_out(bytes);
    await_output();
    return kDone;
  }

  std::optional<OutputFile> file_;  ///< Empty for the standard output.
  std::string end_;
};

std::string_view first_line(std::string_view lines) { return lines.substr(0, lines.find('\n')); }

/// Removes the snapshot and the ranges with which a part begins, if they are those of `last`.
std::string_view without_repetition(std::string_view lines, const wire::FrameHead& last) {
  for (const auto type : {wire::FrameType::snapshot, wire::FrameType::ranges}) {
    const auto frame = wire::read_frame(first_line(lines));
    if (!frame || frame->type != type || frame->head != last) break;
    lines.remove_prefix(std::min(lines.size(), first_line(lines).size() + 1));
  }
  return lines;
}

/// Copies the period in parts of a few MiB, and returns the time of its first snapshot. `now` is
/// the exporter's time.
Result<WallTime> copy_period(client::ExporterClient& exporter,
                             const client::RecordingRequest& period, WallTime now,
                             RecordingOutput& output) {
  constexpr std::size_t kPartBytes = 8U << 20U;
  std::optional<WallTime> first;
  wire::FrameHead last;
  milliseconds span = 15min;
  WallTime from = period.from;
  for (bool is_last = false; !is_last && !has_output_failed();) {
    is_last = from + span >= std::min(now, period.to.value_or(now));
    const auto part = exporter.recording({from, is_last ? period.to : from + span}, 60s);
    if (!part && exporter.connection().last_failure().problem.code == "too_large" && span > 1s) {
      span /= 4;
      is_last = false;
      continue;
    }
    if (!part) return part.error();
    from += span;
    // Time without a recording is passed in ever larger steps.
    if (part->size() < kPartBytes / 2) span *= 2;
    if (part->size() > kPartBytes * 2) span = std::max<milliseconds>(span / 2, 1s);
    const auto lines = without_repetition(*part, last);
    if (lines.empty()) continue;
    const auto end = wire::read_frame(lines.substr(lines.rfind('\n', lines.size() - 2) + 1));
    if (!first) {
      const auto start = wire::read_frame(first_line(lines));
      const auto at = start ? start->at.value_or(period.from) : period.from;
      // While the exporter did not run, a part has only the last snapshot before that time.
      if (start && end && start->head == end->head && at < period.from - 1min) continue;
      first = std::max(period.from, at);
    }
    span = std::min<milliseconds>(span, 4h);
    last = end ? end->head : wire::FrameHead{};
    if (auto written = output.add(lines); !written) return written.error();
  }
  if (!first) return Error{ErrorCode::unavailable, "nothing was recorded in that time"};
  return *first;
}

int save_recording(Session& session, const RecordWish& wish) {
  const WallTime now = SystemClock{}.wall();
  const auto not_a_time = [](const std::string& flag) {
    return fail(kUsage,
                flag + " is not a time; use 02:00, '2027-01-04 02:00' or 2027-01-04T02:00:00Z");
  };
  const auto from = wish.from ? parse_time(*wish.from, now, false) : now;
  if (!from) return not_a_time("--from");
  const auto to = wish.to ? parse_time(*wish.to, *from, wish.from.has_value()) : now;
  if (!to) return not_a_time("--to");
  if (wish.from && *from >= *to)
    return fail(kUsage, wish.to ? "--from must be before --to" : "--from is in the future");
  // A long recording takes its time; an exporter that does not answer is noticed before.
  const auto state = session.exporter().state();
  if (!state) return fail(kCouldNotRun, state.error().message);
  RecordingOutput output{wish.path};
  if (auto opened = output.open(); !opened) return fail(opened.error());
  const auto start = wish.from ? *from : (wish.to ? *to : state->at) - wish.last;
  const client::RecordingRequest period{std::max(WallTime{}, start), wish.to ? to : std::nullopt};
  const auto first = copy_period(session.exporter(), period, state->at, output);
  if (!first && first.error().code == ErrorCode::invalid) return fail(first.error());
  if (!first) return fail(kCouldNotRun, first.error().message);
  if (auto finished = output.finish(); !finished) return fail(finished.error());
  if (wish.path == "-") return kOk;
  session.print("Saved " + wish.path + ", which begins on " + report::date_and_time(*first) +
                    "; `faultline report " + wish.path + "` shows it\n",
                {{"file", wish.path}});
  return kOk;
}

}  // namespace

void add_record(Program& program) {
  const auto wish = std::make_shared<RecordWish>();
  auto& command = program.add("record", "Save what the exporter has recorded",
                              [wish](Session& session) { return save_recording(session, *wish); });
  program.set_needs(command, Needs::exporter);
  command.add_option("FILE", wish->path, "Where to write it, as NDJSON; - for standard output")
      ->required();
  auto* last = add_duration(command, "--last", wish->last, "How far to go back (15m)");
  command.add_option("--from", wish->from, "The start, instead of --last")
      ->type_name("TIME")
      ->excludes(last);
  command.add_option("--to", wish->to, "The end (now)")->type_name("TIME");
  command.footer(
      "TIME is 02:00 or '2027-01-04 02:00' in local time, or 2027-01-04T02:00:00Z.\n"
      "The exporter keeps 15 minutes, and more with --recorder.dir.\n"
      "A line is a frame as in schema/stream.schema.json.\n"
      "--output json: {file: FILE}.");
}

}  // namespace faultline::cli

#pragma once

#include <cstddef>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/io_queue.hpp"
#include "common/base/log.hpp"
#include "common/report/formats.hpp"

namespace faultline::reports {

/// Keeps finished reports as compressed JSON, each with the part of the recording that it replays.
/// With a folder each has two files, and those of earlier starts are there; without one they are in
/// memory. Those that came first go when there are too many. Tests and unplanned incidents each
/// have the limits to themselves, and a replay goes only with its
/// report. A file of a newer version is never overwritten or removed. Any thread.
class Shelf {
 public:
  static constexpr std::size_t kFilesMax = 1'000;
  static constexpr std::size_t kDiskMax = 256U << 20U;  ///< Of the replays.
  static constexpr std::size_t kMemoryMax = 8U << 20U;  ///< Some dozen reports without a file.

  /// An empty `folder`: in memory. It is made when there is something to write.
  Shelf(std::string folder, Logger log) : folder_(std::move(folder)), log_(std::move(log)) {}
  ~Shelf();
  Shelf(const Shelf&) = delete;
  Shelf& operator=(const Shelf&) = delete;

  /// A report that cannot be stored now waits in memory, and is found like the others.
  void add(const report::Report& report, std::string_view replay = {});
  /// Returns whether the report of `entry` tells more than the shelf has. What an earlier exporter
  /// has finished is never made again from less, but an unplanned incident that has recurred
  /// replaces its report. A judge that begins in the middle of an incident takes the rest for an
  /// unplanned one, which tells nothing new.
  [[nodiscard]] bool lacks(const report::Entry& entry);
  /// Tries again to store the reports that wait. True: none is left.
  bool flush();
  /// By the id of any of its faults, or of its run.
  [[nodiscard]] std::optional<report::Report> find(std::string_view id);
  [[nodiscard]] std::vector<report::Entry> entries();
  /// Returns the window and the id of each report whose replay has some of that time, ordered by
  /// time.
  [[nodiscard]] std::vector<std::pair<recording::Window, std::string>> replays_in(WallTime from,
                                                                                  WallTime to);
  /// Returns the whole replay of the report with this id, or else an empty string.
  [[nodiscard]] std::string replay(std::string_view id);

 private:
  struct Kept {
    report::Entry entry;
    std::vector<std::string> ids;
    recording::Window window;
    WallTime to;
    std::string bytes = {};  ///< Empty: it is in its file, as is the replay.
    std::string replay = {};
    std::size_t replay_size = 0;
    bool waits = false;  ///< To be stored.
  };

  [[nodiscard]] static Kept kept(const report::Report& report);
  [[nodiscard]] std::string path_of(const report::Entry& entry, std::string_view ending) const;
  bool store_waiting();
  [[nodiscard]] Status store(Kept& item);
  /// Reads what earlier starts have left; once.
  void load();
  void remove_old(bool unplanned);

  const std::string folder_;
  const Logger log_;
  std::mutex mutex_;  // Guards all below; held while files are read, and writes awaited.
  bool loaded_ = false;
  bool failing_ = false;   ///< Logged once.
  std::deque<Kept> kept_;  ///< In the order in which they came, as a clock may jump back.
  IoQueue disk_;
};

}  // namespace faultline::reports

#include "exporter/metrics/self_stats.hpp"

#include <filesystem>
#include <fstream>
#include <string_view>

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::metrics {

namespace {

/// A field of /proc/self/stat, numbered as in proc(5). The second, the program's name, may hold
/// blanks.
double stat_field(std::string_view line, int number) {
  line.remove_prefix(line.rfind(')') + 1);
  for (int i = 2; i < number; ++i) line.remove_prefix(line.find(' ') + 1);
  return static_cast<double>(parse_integer(line.substr(0, line.find(' '))).value_or(0));
}

double count_open_files() {
  // From Linux 6.2 on, the size of the folder is their number.
  struct stat folder {};
  if (::stat("/proc/self/fd", &folder) == 0 && folder.st_size > 0)
    return static_cast<double>(folder.st_size);
  double count = 0;
  std::error_code ignored;
  for (std::filesystem::directory_iterator fd{"/proc/self/fd", ignored}, end; fd != end;
       fd.increment(ignored)) {
    count += 1;
  }
  return count;
}

double boot_time() {
  std::ifstream file{"/proc/stat"};
  for (std::string key; file >> key; std::getline(file, key)) {
    double value = 0;
    if (key == "btime" && file >> value) return value;
  }
  return 0;
}

}  // namespace

ProcessStats read_process_stats() {
  ProcessStats stats;
  const auto ticks = static_cast<double>(::sysconf(_SC_CLK_TCK));
  const auto file = read_file("/proc/self/stat");
  const std::string_view line = file ? std::string_view{*file} : "";
  stats.cpu_seconds = (stat_field(line, 14) + stat_field(line, 15)) / ticks;  // User and system.
  static const double kBootTime = boot_time();
  stats.start_time_seconds = kBootTime + stat_field(line, 22) / ticks;
  stats.virtual_bytes = stat_field(line, 23);
  stats.resident_bytes = stat_field(line, 24) * static_cast<double>(::sysconf(_SC_PAGESIZE));
  stats.open_fds = count_open_files();
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    stats.max_fds = static_cast<double>(limit.rlim_cur);
  }
  return stats;
}

}  // namespace faultline::metrics

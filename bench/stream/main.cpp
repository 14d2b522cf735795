// What a message to a client costs: the stream against a bare loop of sends, in
// turns in one run, each side in a process of its own. Prints one JSON object.

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <new>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "bench/stream/shared.hpp"
#include "common/base/result.hpp"

namespace {

using namespace faultline;
using bench::Kind;

/// Runs `work` in a child and gives what it returned. Forked, so that each side has
/// its own CPU time and memory.
template <class Figures>
class Child {
 public:
  explicit Child(const std::function<Figures()>& work) {
    FAULTLINE_ENSURE(::pipe(pipe_) == 0, "two file descriptors are free");
    pid_ = ::fork();
    FAULTLINE_ENSURE(pid_ >= 0, "one more process may run");
    if (pid_ != 0) return;
    const Figures figures = work();
    ::_exit(::write(pipe_[1], &figures, sizeof figures) == sizeof figures ? 0 : 1);
  }
  Figures wait() {
    ::close(pipe_[1]);
    Figures figures;
    const bool whole = ::read(pipe_[0], &figures, sizeof figures) == sizeof figures;
    ::close(pipe_[0]);
    ::waitpid(pid_, nullptr, 0);
    FAULTLINE_ENSURE(whole, "a side of the bench ended early");
    return figures;
  }

 private:
  int pipe_[2] = {-1, -1};
  pid_t pid_ = 0;
};

/// Returns the CPU time for each client and message, in microseconds.
double run_once(Kind kind, const bench::Load& load) {
  void* memory = ::mmap(nullptr, sizeof(bench::Shared), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  FAULTLINE_ENSURE(memory != MAP_FAILED, "some pages are free");
  auto* shared = new (memory) bench::Shared;
  Child<double> sender{[&] { return bench::send_all(kind, load, *shared); }};
  Child<std::int64_t> reader{[&] { return bench::read_all(kind, load, *shared); }};
  const double cpu_s = sender.wait();
  const std::int64_t messages = reader.wait();
  ::munmap(memory, sizeof(bench::Shared));
  return cpu_s * 1e6 / static_cast<double>(messages);
}

/// The run in the middle by cost: one disturbed by the machine does not count.
double median(std::vector<double> runs) {
  std::ranges::sort(runs);
  return runs[runs.size() / 2];
}

}  // namespace

int main(int argc, char** argv) {
  bench::Load load;
  int rounds = 3;
  CLI::App app{"The cost of a message to a client, against a bare loop of sends"};
  app.add_option("--clients", load.clients)->check(CLI::Range(1, 9000));
  app.add_option("--messages", load.messages)->check(CLI::PositiveNumber);
  app.add_option("--period-ms", load.period_ms)->check(CLI::Range(1, 10'000));
  app.add_option("--rounds", rounds)->check(CLI::Range(1, 99));
  CLI11_PARSE(app, argc, argv);

  std::vector<double> loop;
  std::vector<double> bare;
  std::vector<double> v1;
  for (int round = 0; round < rounds; ++round) {
    loop.push_back(run_once(Kind::loop, load));
    bare.push_back(run_once(Kind::bare, load));
    v1.push_back(run_once(Kind::v1, load));
  }
  const nlohmann::json out{{"loop", median(loop)}, {"bare", median(bare)}, {"v1", median(v1)}};
  std::printf("%s\n", out.dump().c_str());
  return 0;
}

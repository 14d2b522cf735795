#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/http/request_bodies.hpp"
#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/lifecycle/container_watch.hpp"
#include "chaosd/lifecycle/fault_worker.hpp"
#include "chaosd/lifecycle/guard.hpp"
#include "chaosd/lifecycle/reconcile.hpp"
#include "chaosd/planning/plan_desk.hpp"
#include "tests/unit/chaosd/fake_world.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"
#include "tests/unit/common/base/silent_logger.hpp"

namespace faultline::chaos {

/// A request for a fault of any kind, with the parameters that it must have.
inline FaultRequest request_for(FaultKind kind, const std::string& target,
                                std::int64_t duration_s = 60) {
  FaultRequest request{kind, target, std::nullopt, duration_s, std::nullopt};
  const FaultRow& shape = row_of(kind);
  for (const auto& number : shape.numbers) {
    // In the middle of what is usual; the least of a CPU or of a loss would do as well.
    if (number.required) request.params.numbers[std::string{number.name}] = number.least + 29;
  }
  if (!shape.numbers.empty()) {
    const auto& first = shape.numbers.front();
    request.params.numbers[std::string{first.name}] = first.least + 29;
  }
  if (shape.peers == PeerRule::required) {
    request.params.peers.emplace_back(std::string{target == "n3" ? "n1" : "n3"});
  }
  return request;
}

/// chaosd without threads and without HTTP, over a fake world: one life of it, from
/// its journal to its end. Destroying it is a kill: nothing is healed on the way out.
class ChaosdLife {
 public:
  ChaosdLife(const std::string& folder, FakeWorld& world, FakeChaosClock& clock,
             const std::string& run)
      : clock_(clock),
        world_(world),
        run_(run),
        feed(run),
        ledger_(start(folder)),
        lever(folder, clock),
        book(ExperimentBook::open(folder, read_experiment, clock.now().wall).value(), clock, feed,
             silent_logger(), kIoWaitMax) {
    watch.step();
  }

  /// Lets the worker do all that is due now.
  void work() {
    while (worker.step()) {
    }
  }
  /// Moves the time in small steps, with the watch and the worker running.
  void pass(milliseconds time, milliseconds step = milliseconds{100}) {
    for (; time > milliseconds{0}; time -= step) {
      clock_.advance(std::min(step, time));
      watch.step();
      work();
    }
  }
  /// Returns the number of the newest event, as a client learns it.
  std::int64_t newest_seq() {
    std::int64_t seq = 0;
    EXPECT_TRUE(feed.poll({}, {}, [&](const FeedBatch& batch) { seq = batch.seq; }));
    return seq;
  }
  /// n1 to n3 are the nodes 1 to 3 of a cluster.
  void meet_nodes() {
    board.put_nodes(
        std::vector<NodeAddress>{
            {NodeId{1}, "n1:26257"}, {NodeId{2}, "n2:26257"}, {NodeId{3}, "n3:26257"}},
        clock_.now().wall);
  }
  FaultView inject(FaultKind kind, const std::string& target, std::int64_t duration_s = 60) {
    FaultRequest request = request_for(kind, target, duration_s);
    if (world_.kind == RuntimeKind::kubernetes) {  // What Chaos Mesh can do of them.
      if (kind == FaultKind::disk_fill) request.params.numbers = {{"leave_mb", 0}};
      if (kind == FaultKind::disk_slow) request.params.numbers = {{"iops", 100}};
    }
    return inject(request);
  }
  /// Opens it without the guard, so that only the worker asks the runtime.
  Result<FaultView> open(const FaultRequest& request) {
    const auto drafts = service.resolve({{request}});
    const auto opened = drafts ? service.open(*drafts, {}, {}) : drafts.error();
    return opened ? Result{opened->front()} : opened.error();
  }
  FaultView inject(const FaultRequest& request) {
    const auto fault = open(request);
    EXPECT_TRUE(fault) << (fault ? "" : fault.error().message);
    return fault ? *fault : FaultView{};
  }
  [[nodiscard]] FaultView fault(const FaultId& id) const {
    const auto found = service.fault(id);
    EXPECT_TRUE(found);
    return found ? found->view : FaultView{};
  }

 private:
  Ledger& start(const std::string& folder) {
    // Few, for a test that dies a thousand times reads them as often.
    auto opened = Journal::open(folder, 20);
    if (!opened) throw std::runtime_error(opened.error().message);
    contents = opened->contents;
    own_ledger_ = std::make_unique<Ledger>(std::move(opened->journal), clock_, feed,
                                           silent_logger(), kIoWaitMax);
    own_ledger_->adopt(reconcile(std::move(opened->contents.records), clock_.now()));
    return *own_ledger_;
  }

  FakeChaosClock& clock_;
  FakeWorld& world_;
  const std::string run_;
  std::unique_ptr<Ledger> own_ledger_;

 public:
  JournalContents contents;  ///< What the journal held at the start.
  EventFeed feed;

 private:
  Ledger& ledger_;

 public:
  TargetBoard board{world_.kind, feed};
  ContainerWatch watch{std::make_unique<FakeRuntime>(world_), board, ledger_, clock_,
                       silent_logger()};
  FaultWorker worker{Lane::any, only_host(world_), ledger_, feed, clock_, silent_logger()};
  FaultWorker healer{Lane::undo_only, only_host(world_), ledger_, feed, clock_, silent_logger()};
  Lever lever;
  ChaosService service{run_, {}, ledger_, board, clock_, lever};
  Guard guard{GuardMode::off, service, board, ledger_, only_host(world_), nullptr, clock_};
  PlanDesk desk{clock_, silent_logger()};
  ExperimentBook book;
  ExperimentService experiments{book, service, guard, ledger_, {}};
  [[nodiscard]] Ledger& ledger() { return ledger_; }
};

/// Tests that die at every step of every fault pass the time faster.
constexpr milliseconds kCrashStep{500};

/// The usual setting: three running targets, and one life after another.
class ChaosdTest : public ::testing::Test {
 protected:
  ChaosdTest() {
    for (const char* name : {"n1", "n2", "n3"}) world.add(name);
    begin();
  }
  /// Ends the life there is as SIGKILL would, and begins the next over the same journal.
  ChaosdLife& begin() {
    life.reset();
    life =
        std::make_unique<ChaosdLife>(folder.path(), world, clock, "run" + std::to_string(++lives));
    return *life;
  }
  /// Whether chaosd died at this fault point while a fault of ten seconds on n2 came and went.
  bool dies_at(const std::string& point, FaultKind kind) {
    crash_at() = point;
    try {
      life->inject(kind, "n2", 10);
      life->pass(std::chrono::seconds{12}, kCrashStep);
    } catch (const Crash&) {
      return true;
    }
    return false;
  }

  TemporaryFolder folder;
  FakeWorld world;
  FakeChaosClock clock;
  int lives = 0;
  std::unique_ptr<ChaosdLife> life;
};

}  // namespace faultline::chaos

#include "tests/oracle/gate_replicas.hpp"

#include <chrono>
#include <utility>

#include "tests/unit/common/base/silent_logger.hpp"

namespace faultline::oracle {

namespace {

using std::chrono::seconds;

constexpr seconds kWebhookTimeout{15};
constexpr seconds kLostPodStaysReadyFor{40};
constexpr milliseconds kSlowCallTakes{2500};

observe::Seeds seeds_of(const History& history) {
  observe::Seeds seeds;
  for (int host = 1; host <= history.hosts; ++host) seeds.sql.push_back(World::sql_address(host));
  if (history.one_address) seeds.sql = {Way::kBalancer};
  return seeds;
}

exporter::GateOptions options_of(int boot) {
  exporter::GateOptions options;
  options.mode = "enforce";
  options.space = "crdb";
  options.own_pod = "crdb/replica-" + std::to_string(boot);
  options.config_map = "gate";
  return options;
}

}  // namespace

/// One run of one replica. Its calls to the API server end in a later step.
class GateReplicas::Replica final : public exporter::KubernetesView {
 public:
  explicit Replica(GateReplicas& all) : all_(all) {}

  void step(bool is_cut_off) {
    const auto& scenario = all_.scenario_;
    way_.cut_off = is_cut_off;
    way_.is_reset = scenario.spell(Trouble::connections_reset, all_.now_) != nullptr;
    exporter_.step();
    if (all_.now_ >= call_ends_) call_api_server();
    if (all_.now_ % seconds{1} == milliseconds{0}) gate.tidy_up();
  }

  [[nodiscard]] poll::Reading<exporter::PodList> pods() const override { return pods_; }
  void read_pods_soon() override { pods_due_ = all_.now_; }
  std::vector<exporter::ReplicaNote> exchange(const exporter::ReplicaNote& own) override {
    own_ = own;
    return others_;
  }

 private:
  void call_api_server() {
    const auto now = all_.now_;
    const bool is_absent = all_.scenario_.spell(Trouble::api_absent, now) != nullptr;
    const bool is_slow = is_absent || all_.scenario_.spell(Trouble::api_slow, now) != nullptr;
    call_ends_ = now + (is_slow ? kSlowCallTakes : milliseconds{0});
    pods_ = next_pods_;
    if (now >= pods_due_) {
      pods_due_ = now + seconds{10};
      ++next_pods_.reads;
      next_pods_.health.ok = !is_absent;
      if (!is_absent) {
        next_pods_.part = std::make_shared<const exporter::PodList>(all_.list_pods_());
        next_pods_.health.began = all_.clock_.steady();
      }
    }
    exporter_.reservations().synchronize();
    if (is_absent || now < notes_due_) return;
    notes_due_ = now + seconds{2};
    all_.notes_[own_.replica] = own_;
    others_.clear();
    for (const auto& [name, note] : all_.notes_) {
      if (name != own_.replica) others_.push_back(note);
    }
  }

  GateReplicas& all_;
  poll::Reading<exporter::PodList> pods_;
  poll::Reading<exporter::PodList> next_pods_;  // The answer that is on its way.
  milliseconds call_ends_{0};
  milliseconds pods_due_{0};
  milliseconds notes_due_{0};
  exporter::ReplicaNote own_;
  std::vector<exporter::ReplicaNote> others_;
  Way way_{all_.world_, all_.scenario_.cluster.one_address};
  Exporter exporter_{"b-" + std::to_string(++all_.boots_),
                     {way_, all_.clock_, seeds_of(all_.scenario_.cluster), nullptr, nullptr,
                      [](const auto&, const auto&) {},
                      std::make_shared<test::SharedStore>(all_.reservations_), 2}};
  exporter::GateHistory history_{all_.clock_, "crdb", [](const auto&) {}, silent_logger()};

 public:
  const int boot = all_.boots_;
  exporter::EvictionGate gate{options_of(boot), exporter_, *this, history_};
};

GateReplicas::GateReplicas(const GateScenario& scenario, World& world,
                           std::function<exporter::PodList()> list_pods)
    : scenario_(scenario), world_(world), list_pods_(std::move(list_pods)) {}

GateReplicas::~GateReplicas() = default;

void GateReplicas::step(milliseconds now) {
  now_ = now;
  reservations_.refuses_reads = reservations_.refuses_writes =
      scenario_.spell(Trouble::api_absent, now) != nullptr;
  reservations_.loses_replies =
      scenario_.spell(Trouble::api_slow, now) != nullptr && now % seconds{7} < seconds{2};
  for (std::size_t i = 0; i < replicas_.size(); ++i) {
    const auto suffers = [&](Trouble what) {
      const auto* spell = scenario_.spell(what, now);
      return spell != nullptr &&
             (spell->which == GateScenario::kBoth || std::cmp_equal(spell->which, i));
    };
    auto& replica = replicas_.at(i);
    if (suffers(Trouble::replica_lost)) {
      replica.reset();
      continue;
    }
    if (!replica) replica = std::make_unique<Replica>(*this);
    replica->step(suffers(Trouble::replica_cut_off));
  }
}

GateReplicas::Admission GateReplicas::admit(const exporter::Review& review, bool fails_closed) {
  Admission admission{.began = now_, .lacks_answer = fails_closed};
  const auto* lost = scenario_.spell(Trouble::replica_lost, now_);
  for (std::size_t i = 0; i < replicas_.size(); ++i) {
    const auto& replica = replicas_.at(i);
    if (replica ? !replica->gate.is_ready() : now_ >= lost->at + kLostPodStaysReadyFor) continue;
    const auto arrived = clock_.steady();
    admission.open.push_back({i,
                              replica ? replica->boot : 0,
                              {review, arrived, arrived + exporter::EvictionGate::kAnswersWithin}});
  }
  if (fails_closed && !admission.open.empty()) {
    auto call = dice_.one_in(2) ? admission.open.front() : admission.open.back();
    call.one.review.has_token = false;
    admission.open.push_back(std::move(call));
  }
  return admission;
}

bool GateReplicas::follow(Admission& admission) {
  for (auto call = admission.open.begin(); call != admission.open.end();) {
    const auto& replica = replicas_.at(call->replica);
    const bool runs = replica && replica->boot == call->boot;
    auto found = runs ? replica->gate.look(call->one) : std::nullopt;
    if (runs && !found) found = replica->gate.ask(call->one);
    if (found) {
      const auto answer = replica->gate.conclude(call->one, *found);
      if (!call->one.review.has_token) admission.lacks_answer = false;
      if (answer.result == exporter::GateResult::denied) admission.denial = answer.sentence;
    }
    call = found ? admission.open.erase(call) : std::next(call);
  }
  return admission.open.empty() || now_ >= admission.began + kWebhookTimeout;
}

}  // namespace faultline::oracle

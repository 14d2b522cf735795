#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/faults/fault_params.hpp"
#include "chaosd/runtime/hosts.hpp"

namespace faultline::chaos {

/// What a fault needs to know to act on one target.
struct FaultOrder {
  std::string target_id;
  std::chrono::seconds grace{0};  ///< Between SIGTERM and SIGKILL, for stop and restart.
  FaultId fault{};                ///< Part of the names and labels of everything it creates.
  FaultParams params{};
  std::string saved{};        ///< The answer of save().
  milliseconds time_left{0};  ///< Until its deadline.
  /// Its target was restarted, and the new run is not affected (on_restart: ignore).
  bool left_behind = false;
  const Hosts* hosts = nullptr;  ///< To find the peers of a network fault.
  bool is_watched = false;       ///< An exporter knows its node.
};

/// What undoing a fault means for the target in its present state. A target that someone else has
/// changed since is left alone: `nothing`, with a sentence that says why.
struct UndoPlan {
  enum class Action { act, nothing, wait };  ///< wait: the state is not known now.
  Action action = Action::nothing;
  std::string note;
};

/// Whether an effect was seen; if not, `note` says what was seen instead.
struct Proof {
  bool shown = false;
  std::string note;
  bool partly = false;  ///< Not shown, but a part of it is in effect.
};

/// What an implementation of a kind needs, and how it must be handled.
struct FaultTraits {
  std::vector<Ability> needs = {};        ///< Without one of these it is unsupported,
  std::vector<Ability> better_with = {};  ///< without one of these degraded.
  /// Its effect is not a state of the target but something that we created beside it, which is
  /// renewed by keep() and removed whatever has become of the target.
  bool leaves_marks = false;
  /// Nothing else shows that chaosd did it, so it needs an ownership mark, by which chaosd finds it
  /// if the journal is lost.
  bool needs_mark = false;
  bool ends_with_the_run = false;  ///< What it created is gone when the target's run ends.
  /// Another engine undoes it, and may fail to: it is over when the database says so as well.
  bool is_undone_by_others = false;
  bool is_simulated = false;  ///< Only a simulated node can have it.
  /// How long after undo() its effect may still appear; then undo() is called once more.
  milliseconds settles_for{0};
};

/// How a runtime causes and undoes one kind of failure, which its FaultRow describes. Has no state,
/// so one object serves all faults of its kind and all workers. `undo` may be called twice, and
/// after an `apply` that failed half way.
class Fault {
 public:
  Fault(FaultKind of_kind, FaultTraits its_traits) : kind(of_kind), traits(std::move(its_traits)) {}
  virtual ~Fault() = default;

  /// Whether it is possible on a machine that lacks these abilities.
  [[nodiscard]] virtual FaultSupport support(const MissingAbilities& missing) const;
  /// Returns where it does less, or more, than its name says, whatever the target is.
  [[nodiscard]] virtual std::vector<std::string> caveats(const FaultParams& /*params*/) const {
    return {};
  }
  /// For a plan: does all that save() and apply() do before they change anything, and so fails as
  /// they would. Returns what a helper or another engine would be asked to hold, if anything.
  virtual Result<std::optional<HoldWhat>> rehearse(Runtime& runtime, const FaultOrder& order,
                                                   Deadline deadline) const;
  /// What undo() must know of the state before; written to the journal before apply().
  virtual Result<std::string> save(Runtime& /*runtime*/, const FaultOrder& /*order*/,
                                   Deadline /*deadline*/) const {
    return std::string{};
  }
  virtual Status apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const = 0;
  [[nodiscard]] virtual Result<Proof> prove(Runtime& runtime, const FaultOrder& order,
                                            const TargetInfo& target, Deadline deadline) const = 0;
  /// Renews what holds the effect and adapts it to new addresses. Returns a sentence about what
  /// changed, mostly empty. `not_found`: the effect is gone. `conflict`: it is wrong now and cannot
  /// be corrected.
  virtual Result<std::string> keep(Runtime& /*runtime*/, const FaultOrder& /*order*/,
                                   Deadline /*deadline*/) const {
    return std::string{};
  }
  /// `touched` is the run of the target that we acted on; empty if a crash kept us from recording
  /// it. Not for a fault that leaves marks.
  [[nodiscard]] virtual UndoPlan plan_undo(const TargetInfo& /*target*/,
                                           const std::string& /*touched*/) const {
    return {UndoPlan::Action::act, ""};
  }
  virtual Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const = 0;
  /// What the target must still do after undo(), as a sentence; empty: nothing.
  [[nodiscard]] virtual std::string awaited(const TargetInfo& target, const FaultOrder& order,
                                            bool was_active) const;

  const FaultKind kind;
  const FaultRow& row = row_of(kind);
  FaultTraits traits;
};

/// A target that no longer exists needs no undoing.
[[nodiscard]] inline Status unless_gone(const Error& error) {
  if (error.code == ErrorCode::not_found) return kDone;
  return error;
}

/// Returns for each kind whether a runtime can inject it on a machine that lacks these abilities.
[[nodiscard]] std::vector<FaultSupport> support_by(const Runtime& runtime,
                                                   const MissingAbilities& missing);

/// The implementation of a kind for containers.
[[nodiscard]] std::unique_ptr<Fault> container_fault(FaultKind kind);

/// For Runtime::fault(): what `Make` makes of the kind, made once for the whole program.
template <std::unique_ptr<Fault> (*Make)(FaultKind)>
[[nodiscard]] const Fault& made_once(FaultKind kind) {
  static const auto kAll = [] {
    std::vector<std::unique_ptr<Fault>> all;
    for (const FaultKind each : fault_kinds()) all.push_back(Make(each));
    return all;
  }();
  return *kAll.at(static_cast<std::size_t>(kind));
}

}  // namespace faultline::chaos

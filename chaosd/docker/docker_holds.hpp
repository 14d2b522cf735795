#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "chaosd/docker/docker_engine.hpp"
#include "chaosd/docker/holder_json.hpp"

namespace faultline::chaos {

/// Helpers as containers, one for each fault: in the network namespace of the target; or without a
/// network, with the target's volume and, for limits, its cgroup. A helper is found by its name
/// and labels, gets signals, and answers in its log. The Engine removes it when it ends.
/// If its last line does not say that it removed everything, another helper cleans up.
class DockerHolds final : public Holds {
 public:
  /// `engine` outlives this. `owner`: the opt-in label, so that chaosds with different labels leave
  /// each other's helpers alone. No fault may block the disk of `state_folder`.
  DockerHolds(DockerEngine& engine, std::string image, std::string owner,
              std::string state_folder = {})
      : engine_(engine),
        image_(std::move(image)),
        owner_(std::move(owner)),
        state_folder_(std::move(state_folder)) {}

  Status check(const HoldOrder& order, Deadline deadline) override;
  Result<HoldReport> hold(const HoldOrder& order, Deadline deadline) override;
  Result<HoldReport> renew(const FaultId& fault, Deadline deadline) override;
  /// By a second process in the helper's container.
  Result<HoldReport> replace(const HoldOrder& order, Deadline deadline) override;
  Status release(const Hold& hold, Deadline deadline) override;
  Result<std::vector<Hold>> all(Deadline deadline) override;
  Result<DiskThrottle> look_at_disk(const HoldOrder& order, Deadline deadline) override;
  Result<std::vector<std::string>> addresses(bool only_ours, Deadline deadline) override;

  /// What the kernel of the Engine's machine does not support, tried by a helper in a network
  /// namespace of its own.
  [[nodiscard]] Result<MissingAbilities> probe(Deadline deadline);
  /// places_of_process(), if necessary by a helper that can look into the Engine's processes.
  [[nodiscard]] Result<std::vector<std::string>> places_of(std::int64_t pid, const std::string& id,
                                                           Deadline deadline,
                                                           bool with_stores = true);
  Result<ClientHits> hits(const Hold& hold, bool ends, Deadline deadline) override;

 private:
  using Lines = std::vector<std::string>;
  using IsLast = std::function<bool(const std::string& line)>;
  struct Holder {
    std::string id;
    std::string program;  ///< Its path in the image.
    bool running = false;
    std::string saved;  ///< The limits before ours.
  };

  // What a helper is made from.
  [[nodiscard]] HolderSpec spec_for(const HoldOrder& order) const;
  /// Adds to a helper's arguments what it must know about the users of a disk.
  void add_disk_users(const HoldOrder& order, Lines& arguments) const;
  /// The helper that cleans up after one that was killed.
  [[nodiscard]] Result<HolderSpec> cleaner_for(const Hold& hold, const nlohmann::json& target,
                                               Deadline deadline);
  /// Has a helper look at the order's disk or network, and returns what it has found.
  [[nodiscard]] Result<std::string> look(const HoldOrder& order, Lines command, Deadline deadline);
  [[nodiscard]] std::map<std::string, std::string> labels() const;

  // One helper.
  /// Its name; `invalid` if it is not the id of a fault.
  [[nodiscard]] static Result<std::string> name_of(const FaultId& fault);
  /// `not_found` if there is none.
  [[nodiscard]] Result<Holder> inspect(const std::string& name, Deadline deadline);
  [[nodiscard]] Result<std::string> create(const std::string& name, const HolderSpec& spec,
                                           Deadline deadline);
  /// Replaces one of an earlier run; waits until the name is free.
  [[nodiscard]] Result<std::string> create_anew(const std::string& name, const HolderSpec& spec,
                                                Deadline deadline);
  [[nodiscard]] Status start(const std::string& id, Deadline deadline);
  [[nodiscard]] Status remove(const std::string& id, Deadline deadline);
  [[nodiscard]] Result<Lines> log(const std::string& id, Deadline deadline);
  /// Waits until `is_last` is true for the last line. `not_found`: the helper has ended.
  [[nodiscard]] Result<Lines> await_log(const std::string& id, const IsLast& is_last,
                                        Deadline deadline);
  /// Waits for a status line with a number above `after`, and with these rules if they are given.
  [[nodiscard]] Result<HoldReport> await_report(const std::string& id, std::int64_t after,
                                                Deadline deadline, const NetRules* rules = nullptr);
  /// Calls `act` with the running helper of a fault, and waits for its answer. `not_found` if none
  /// runs.
  [[nodiscard]] Result<HoldReport> ask(const FaultId& fault, const NetRules* rules,
                                       const std::function<Status(const Holder&)>& act,
                                       Deadline deadline);
  /// Runs a second process in a container, which must have nothing to say.
  [[nodiscard]] Status exec(const std::string& id, const Lines& command, Deadline deadline);
  /// Runs a helper that answers one question.
  [[nodiscard]] Result<Lines> run(const std::string& name, const HolderSpec& spec,
                                  Deadline deadline);
  /// Starts the second helper that limits on a shared disk need, and waits until it is ready. It
  /// ends by itself with the holder. Does nothing for other orders.
  [[nodiscard]] Status start_standby(const std::string& holder_name, const HoldOrder& order,
                                     Deadline deadline);
  /// Asks a helper to end. Whether it reported that it has removed everything.
  [[nodiscard]] bool end(const std::string& id, Deadline deadline);
  [[nodiscard]] Status clean_up(const Hold& hold, Deadline deadline);

  DockerEngine& engine_;
  const std::string image_;
  const std::string owner_;
  const std::string state_folder_;
  /// Ends the names of helpers that only look, as other threads may look at the same time.
  const std::string own_name_ = owner_ + "-" + std::to_string(made_++);
  inline static std::atomic<int> made_ = 0;
};

}  // namespace faultline::chaos

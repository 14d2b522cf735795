#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "chaosd/kubernetes/opt_in.hpp"
#include "chaosd/runtime/capability.hpp"
#include "chaosd/runtime/holds.hpp"

namespace faultline::chaos::kubernetes {

inline constexpr const char* kChaosMeshGroup = "apis/chaos-mesh.org/v1alpha1";

/// An object of Chaos Mesh, as it is now.
struct ChaosObject {
  std::string path;  ///< Of the object in the API.
  std::string kind;  ///< As in its path: "podchaos".
  std::string name;
  Hold hold;
  bool injected = false;             ///< Into every pod that it selects.
  bool in_effect = false;            ///< In at least one.
  std::vector<std::string> missing;  ///< Its records that are not injected: "namespace/pod".
  std::string trouble;               ///< What Chaos Mesh says that went wrong last; empty: nothing.
  std::vector<std::string> stuck_pods;  ///< They were given its rules, and cannot apply them.
};

/// Those of a list, whose own path is `path`. Never throws.
[[nodiscard]] Result<std::vector<ChaosObject>> read_chaos_objects(std::string_view body,
                                                                  const std::string& path);
/// The kinds of objects ("podchaos") of a Chaos Mesh that we know. None: it is not installed. Of
/// another version: `unsupported`.
[[nodiscard]] Result<std::vector<std::string>> ask_kinds(ApiServer& server, Deadline deadline);

/// A fault is one object of Chaos Mesh, or two. They have our deadline as their duration, so that
/// they end without us, and labels by which they are found when the journal is lost. Their
/// finalizers are left alone: an object that Chaos Mesh cannot undo stays, and so does the fault.
class ChaosObjects final : public Holds {
 public:
  /// `server` outlives this. Kubernetes deletes the objects together with `owner_role`, if that is
  /// not empty: a chaosd that is being uninstalled has lost the right to do so.
  ChaosObjects(ApiServer& server, std::string owner_role)
      : server_(server), owner_role_(std::move(owner_role)) {}

  /// Waits until they are injected, or for the deadline: then the report says what is missing.
  Result<HoldReport> hold(const HoldOrder& order, Deadline deadline) override;
  Result<HoldReport> renew(const FaultId& fault, Deadline deadline) override;
  Status release(const Hold& hold, Deadline deadline) override;
  Result<std::vector<Hold>> all(Deadline deadline) override;

 private:
  [[nodiscard]] Result<std::vector<ChaosObject>> find(const std::string& label, Deadline deadline);
  [[nodiscard]] Result<std::vector<ChaosObject>> find(const FaultId& fault, Deadline deadline);

  ApiServer& server_;
  const std::string owner_role_;
};

}  // namespace faultline::chaos::kubernetes

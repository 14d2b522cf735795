#pragma once

#include "chaosd/kubernetes/chaos_objects.hpp"

namespace faultline::chaos::kubernetes {

/// Takes the rules of `object` back from the pods on which Chaos Mesh fails to apply them.
///
/// Chaos Mesh gathers the rules of all network or disk faults of a pod in one PodNetworkChaos or
/// PodIOChaos. It removes a fault's rules only after it has applied them, so rules that the machine
/// refuses stay for ever, and block every other fault of that kind on the pod. This makes the edit
/// that Chaos Mesh would make. Its daemon must still confirm the result before the finalizer goes.
/// Deleting the pod's object instead would leave the rules of other faults in the kernel.
///
/// `object` must already be deleted, or Chaos Mesh would call it injected. The call is idempotent.
Status withdraw_rules(ApiServer& server, const ChaosObject& object, Deadline deadline);

}  // namespace faultline::chaos::kubernetes

#pragma once

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/http/request.hpp"
#include "chaosd/lifecycle/guard.hpp"
#include "common/api/chaos_status.hpp"

namespace faultline::chaos {

// What chaosd keeps, as the documents that its clients read. All pure.

[[nodiscard]] api::Target document_of(const TargetView& target);
[[nodiscard]] api::Fault document_of(const FaultView& fault);
/// The same with its parameters.
[[nodiscard]] api::Fault document_of(const FaultRecord& record);
[[nodiscard]] api::FaultRecord document_of(const FaultRecord& record, WallTime now);
[[nodiscard]] api::FaultPlan kept_plan_of(const FaultRecord& record);
[[nodiscard]] api::Experiment document_of(const Experiment& experiment, SteadyTime now);
[[nodiscard]] api::ExperimentRecord record_of(const Experiment& experiment, SteadyTime now);
/// `body`: the request.
[[nodiscard]] api::ExperimentPlan document_of(const ExperimentAdmission& planned,
                                              std::string_view body);

template <class T>
[[nodiscard]] auto documents_of(const std::vector<T>& all) {
  std::vector<decltype(document_of(all.front()))> documents;
  documents.reserve(all.size());
  for (const T& one : all) documents.push_back(document_of(one));
  return documents;
}

enum class OrderIn { body, query };

// 409 with the plan, or that of each step, and what would do. `given` is the hash that did not fit.
[[nodiscard]] Reply not_accepted_reply(const Plan& plan, const std::optional<std::string>& given,
                                       OrderIn written_in);
[[nodiscard]] Reply not_accepted_reply(const ExperimentAdmission& admission,
                                       const std::optional<std::string>& given);

}  // namespace faultline::chaos

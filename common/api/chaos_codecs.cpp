#include "common/api/chaos_status.hpp"
#include "common/api/define_codec.hpp"
#include "common/api/problem.hpp"

namespace faultline::api {

FAULTLINE_CODEC(Acceptance);
FAULTLINE_CODEC(Capabilities);
FAULTLINE_CODEC(Events);
FAULTLINE_CODEC(ExperimentList);
FAULTLINE_CODEC(ExperimentOrder);
FAULTLINE_CODEC(ExperimentPlan);
FAULTLINE_CODEC(ExperimentRecord);
FAULTLINE_CODEC(Fault);
FAULTLINE_CODEC(FaultList);
FAULTLINE_CODEC(FaultPage);
FAULTLINE_CODEC(FaultPlan);
FAULTLINE_CODEC(FaultRecord);
FAULTLINE_CODEC(FaultRequest);
FAULTLINE_CODEC(Injected);
FAULTLINE_CODEC(Lever);
FAULTLINE_CODEC(Plan);
FAULTLINE_CODEC(PlanNotAccepted);
FAULTLINE_CODEC(Problem);
FAULTLINE_CODEC(StartedTarget);
FAULTLINE_CODEC(TargetList);

}  // namespace faultline::api

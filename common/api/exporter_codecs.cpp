#include "common/api/define_codec.hpp"
#include "common/api/exporter_access.hpp"
#include "common/api/gate_status.hpp"
#include "common/api/questions.hpp"
#include "common/api/reservations.hpp"

namespace faultline::api {

FAULTLINE_CODEC(Impact);
FAULTLINE_CODEC(Decommission);
FAULTLINE_CODEC(RestartPlan);
FAULTLINE_CODEC(Survival);
FAULTLINE_CODEC(Reserved);
FAULTLINE_CODEC(ReservationList);
FAULTLINE_CODEC(ExporterAccess);
FAULTLINE_CODEC(GateStatus);

}  // namespace faultline::api

#include "common/api/chaos_status.hpp"
#include "common/api/codec.hpp"
#include "common/api/exporter.hpp"
#include "common/api/problem.hpp"
#include "common/api/reservations.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::api {

template <class Document>
nlohmann::json encode(const Document& document) {
  return wire::to_json(document);
}

template <class Document>
Document decode(const nlohmann::json& document, wire::Texts texts) {
  return wire::read_leniently<Document>(document, texts);
}

/// Compiles `encode` and `decode` of a document. Use it in one source file, in this namespace.
#define FAULTLINE_CODEC(Document)                  \
  template nlohmann::json encode(const Document&); \
  template Document decode(const nlohmann::json&, wire::Texts)

FAULTLINE_CODEC(Acceptance);
FAULTLINE_CODEC(Capabilities);
FAULTLINE_CODEC(Events);
FAULTLINE_CODEC(Experiment);
FAULTLINE_CODEC(ExperimentList);
FAULTLINE_CODEC(ExperimentOrder);
FAULTLINE_CODEC(Heartbeat);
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

FAULTLINE_CODEC(Impact);
FAULTLINE_CODEC(Decommission);
FAULTLINE_CODEC(RestartPlan);
FAULTLINE_CODEC(Survival);
FAULTLINE_CODEC(Overview);
FAULTLINE_CODEC(Reserved);
FAULTLINE_CODEC(ReservationList);
FAULTLINE_CODEC(ExporterAccess);
FAULTLINE_CODEC(GateStatus);

}  // namespace faultline::api

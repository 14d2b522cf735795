#include "common/client/chaos_feed.hpp"

#include <utility>

#include "common/api/chaos_status.hpp"
#include "common/api/codec.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::client {

namespace {

/// Merges an experiment and its last run into one object, as the exporter's stream has them.
ExperimentView experiment_view(const api::Experiment& experiment) {
  api::ExperimentRun before_first;
  before_first.state = experiment.state;
  before_first.reason = experiment.reason;
  const auto run = experiment.last_run.value_or(before_first);
  return {.id = experiment.id,
          .name = experiment.name,
          .state = run.state.spelling,
          .reason = run.reason,
          .run = run.number,
          .step = run.step,
          .steps_total = experiment.steps_total,
          .started_at = run.started_at,
          .ended_at = run.ended_at,
          .expect = experiment.expect};
}

}  // namespace

Result<ChaosFeed> read_chaos_feed(const nlohmann::json& document) {
  auto state = wire::read<api::FeedState<TargetView, FaultView>>(document);
  if (!state) return state.error();
  const auto events = api::decode<api::Events>(document, wire::Texts::verbatim);
  ChaosFeed feed{{state->boot, state->seq, std::move(state->targets), std::move(state->faults)},
                 events.next_node_ids};
  for (const auto& one : events.experiments) feed.experiments.push_back(experiment_view(one));
  return feed;
}

}  // namespace faultline::client

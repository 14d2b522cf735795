#pragma once

#include <nlohmann/json_fwd.hpp>

namespace faultline {
struct ClusterSnapshot;
}

namespace faultline::wire {

// The arithmetic of DeltaFrame in schema/stream.schema.json, on Snapshot JSON. A
// snapshot's objects have a fixed set of fields in which null means unknown, so a
// null in a patch sets its field to null; no field is ever taken away. (A reader
// that applies RFC 7396 to the letter misses the field instead: also unknown.)

/// {set, nodes, removed_nodes}: turns `before` into `after`. Pure.
[[nodiscard]] nlohmann::json diff_snapshots(const nlohmann::json& before,
                                            const nlohmann::json& after);

/// The same from the structs, which writes no JSON for what has not changed. `held` is the JSON of
/// `before`, and becomes that of `after`.
[[nodiscard]] nlohmann::json update_snapshot(nlohmann::json& held, const ClusterSnapshot& before,
                                             const ClusterSnapshot& after);

/// What a client does with it: apply_delta(before, diff_snapshots(before, after)) == after.
[[nodiscard]] nlohmann::json apply_delta(nlohmann::json before, const nlohmann::json& delta);

/// The fields of the snapshot that a delta changes, other than its nodes. Null for what is no
/// delta.
[[nodiscard]] const nlohmann::json& changed_fields(const nlohmann::json& delta);

/// Adds the changes of `next` to those of `delta`, which it continues: one step instead of two.
void join_deltas(nlohmann::json& delta, const nlohmann::json& next);

/// The same for RangesFrame, on Ranges JSON: {whole, removed, ranges}. It replaces everything if
/// there are new ranges, so that readers keep them in key order, or if `before` is null.
[[nodiscard]] nlohmann::json diff_ranges(const nlohmann::json& before, const nlohmann::json& after);
/// Whether a frame of `diff_ranges` has no more to say than when the ranges were read.
[[nodiscard]] bool same_but_times(const nlohmann::json& before, const nlohmann::json& after);
/// The ranges after a frame; `before` may be null if the frame is whole. Throws if the frame lacks
/// a field, or does not continue `before`.
[[nodiscard]] nlohmann::json apply_ranges(nlohmann::json before, const nlohmann::json& frame);

}  // namespace faultline::wire

#include "tests/oracle/blinding.hpp"

#include <algorithm>
#include <iterator>

#include "exporter/sources/gossip.hpp"
#include "exporter/sources/kv_status.hpp"
#include "exporter/sources/placement.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::oracle {

namespace {

std::optional<BlindSource> source_of(const std::string& statement) {
  if (statement == sources::GossipSource::kStatement) return BlindSource::gossip;
  if (statement == sources::PlacementSource::kStatement) return BlindSource::descriptors;
  if (statement.ends_with("kv_node_status")) return BlindSource::node_status;
  if (statement.ends_with("kv_store_status")) return BlindSource::store_status;
  return std::nullopt;
}

}  // namespace

bool Blinding::concerns(BlindSource source) const {
  const bool has_metrics = source == BlindSource::pages || source == BlindSource::node_status ||
                           source == BlindSource::store_status;
  return blindness && (blindness->source == source ||
                       (blindness->source == BlindSource::metrics && has_metrics));
}

Result<sql::Rows> Blinding::rows(const std::string& statement, sql::Rows rows) {
  const auto source = source_of(statement);
  if (!source || !concerns(*source) || rows.empty()) return rows;
  const auto is_chosen = [&](const sql::Row& row) {
    return row.front() == std::to_string(blindness->node);
  };
  switch (blindness->spot) {
    case BlindSpot::dropped: return test::sql_error("57014: query execution canceled");
    case BlindSpot::truncated: rows.resize(blindness->position % rows.size()); break;
    case BlindSpot::without_node: std::erase_if(rows, is_chosen); break;
    case BlindSpot::without_column:
      for (auto& row : rows) row[blindness->position % row.size()].reset();
      break;
    case BlindSpot::with_old_node: {
      // The node writes nothing any more, while the gateway's now() goes on.
      const auto first = rows.front();
      auto& old = old_rows_[statement];
      if (old.empty()) std::ranges::copy_if(rows, std::back_inserter(old), is_chosen);
      std::erase_if(rows, is_chosen);
      for (auto row : old) {
        if (source == BlindSource::gossip) row[5] = first[5];
        if (source == BlindSource::node_status) row[3] = first[3];
        rows.push_back(std::move(row));
      }
    }
  }
  return rows;
}

bool Blinding::hides(BlindSource source, std::int64_t node) const {
  if (!concerns(source)) return false;
  const bool is_of_node =
      blindness->spot == BlindSpot::without_node || blindness->spot == BlindSpot::with_old_node;
  return blindness->spot == BlindSpot::dropped || (is_of_node && node == blindness->node);
}

bool Blinding::hides_metric(std::size_t index, std::size_t count) const {
  if (!concerns(BlindSource::pages)) return false;
  const auto chosen = blindness->position % count;
  return blindness->spot == BlindSpot::truncated
             ? index >= chosen
             : blindness->spot == BlindSpot::without_column && index == chosen;
}

}  // namespace faultline::oracle

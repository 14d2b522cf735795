#include "tests/oracle/past.hpp"

#include <array>
#include <ctime>
#include <string>

namespace faultline::oracle {

namespace {

constexpr model::Time kDay = 86'400 * model::kSecond;

model::Time died_at(const Past& past) {
  return kFoundedAt - (past.dead_for.count() * model::kMillisecond);
}

}  // namespace

std::optional<sql::Row> gossip_of_former_node(const World& world, const std::string& now) {
  const auto& past = world.history().past;
  if (!past) return std::nullopt;
  const bool has_joined = past->node != FormerNode::never_joined;
  const auto expiration = has_joined ? died_at(*past) / model::kSecond : 0;
  sql::Row row{std::to_string(kFormerNode),
               has_joined ? "3" : "0",
               std::to_string(expiration) + ".000000000,0",
               "f",
               past->node == FormerNode::half_decommissioned ? "decommissioning" : "active",
               now};
  // Gossip forgets the rest after two hours.
  if (!has_joined || past->dead_for > std::chrono::hours{2}) return row;
  const auto address =
      World::sql_address(past->node == FormerNode::replaced ? 1 : static_cast<int>(kFormerNode));
  row.insert(row.end(),
             {"f", address, address, "zone=z9", model::profile(world.history().release).tag_text(),
              timestamp_text(kFoundedAt - (30 * kDay)), "0", "0"});
  return row;
}

model::Time shown_start(const World& world, model::Time started_at) {
  return world.history().past && started_at == kFoundedAt ? started_at - (20 * kDay) : started_at;
}

std::int64_t share_of_past(const World& world, std::string_view gauge, const Counting& counting) {
  const auto& past = world.history().past;
  if (!past) return 0;
  const auto tick = (counting.at / (10 * model::kSecond)) + counting.node;
  if (gauge == "raftlog.behind") return tick * 7 % (kNoiseEntriesMax + 1);
  if (gauge == "raft.flows.state_probe") return past->has_probed_follower && tick % 3 == 0 ? 1 : 0;
  // A process that has started since does not dial the former node.
  const bool dials = past->node != FormerNode::never_joined && counting.started_at == kFoundedAt &&
                     (past->dialled_by >> counting.node) % 2 == 1;
  if (!dials) return 0;
  if (gauge == "rpc.heartbeats.initializing") return 2;
  if (gauge == "rpc.connection.unhealthy") return 3;
  return gauge == "rpc.connection.unhealthy_nanos" ? 3 * (counting.at - died_at(*past)) : 0;
}

std::string timestamp_text(model::Time time) {
  const std::time_t whole = time / model::kSecond;
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%F %T", gmtime_r(&whole, &parts))};
}

}  // namespace faultline::oracle

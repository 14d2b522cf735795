#include "exporter/probe/probe.hpp"

#include <algorithm>
#include <format>
#include <memory>
#include <utility>

#include "exporter/sql/cells.hpp"

namespace faultline::sources {

namespace {

using std::chrono::seconds;

constexpr std::chrono::nanoseconds kSecond{1'000'000'000};
/// How far apart nodes begin in the table, so that each range is written at different times, and
/// one without quorum shows in almost every second.
constexpr std::size_t kPartsApart = 7;
/// So soon a part is due again in which a read has missed a write.
constexpr milliseconds kAskAgain{250};
constexpr NodeId kAnyNode{0};

std::string number(std::int64_t value) { return std::to_string(value); }

Result<ProbeLedger::Rows> parse_ledger(const Result<sql::Rows>& rows) {
  if (!rows) return rows.error();
  ProbeLedger::Rows found;
  for (const auto& row : *rows) {
    CellReader cells{row, "the probe's ledger"};
    const NodeId node{cells.integer(0, "node_id")};
    const auto slot = cells.integer(1, "slot");
    found.insert_or_assign({node, slot}, cells.integer(2, "seq"));
    if (cells.error()) return *cells.error();
  }
  return found;
}

/// The address of each node. If none answers or ever has, and there is another, as a load
/// balancer's, that one alone, under an id that no node has: its statements say nothing about any
/// one node.
std::map<NodeId, std::string> ways_in(const std::vector<Member>& members, bool any_has_served) {
  std::map<NodeId, std::string> ways;
  std::string shared;
  bool any_answers = any_has_served;
  for (const auto& member : members) {
    if (member.sql.empty()) continue;
    if (member.id) ways.emplace(*member.id, member.sql);
    if (!member.id && shared.empty()) shared = member.sql;
    any_answers = any_answers || (member.id && member.answering != Answering::silent);
  }
  if (ways.empty() || any_answers || shared.empty()) return ways;
  return {{kAnyNode, shared}};
}

void count(OperationStats& stats, std::chrono::microseconds took) {
  const auto time = static_cast<double>(took.count()) / 1e6;
  const auto bucket = std::lower_bound(kProbeBuckets.begin(), kProbeBuckets.end(), time);
  ++stats.buckets.at(static_cast<std::size_t>(bucket - kProbeBuckets.begin()));
  ++stats.worked;
  stats.seconds_sum += time;
  stats.took = took;
}

/// Writes go to several ranges, so a node counts as failing only after this many fail in a row.
constexpr std::int64_t kWritesInARow = 8;

}  // namespace

bool Probe::Timer::ring(SteadyTime now) {
  if (now < due) return false;
  due += every;
  if (now - due > seconds{1}) due = now + every;
  return true;
}

Probe::Lane::Lane(NodeId node, const std::string& address, const Wiring& wiring,
                  const ProbeOptions& options, SteadyTime now)
    : id(node),
      pool(address, wiring.dial, kOpenMax, wiring.clock),
      checks(address, wiring.dial, 1, wiring.clock),
      write{{}, std::chrono::round<std::chrono::nanoseconds>(kSecond / options.rate)},
      select{now, kSecond},
      read{now + kSecond / 2, kSecond},
      next_part(static_cast<std::size_t>(node.value) * kPartsApart % ProbeTable::kParts) {
  // Nodes write one after the other, and not at the end of a second.
  write.due = now + write.every * (node.value % 8 + 1) / 9;
}

Probe::Probe(ProbeOptions options, Wiring wiring, Logger log)
    : options_(std::move(options)),
      wiring_(std::move(wiring)),
      log_(std::move(log)),
      table_(
          wiring_.patient, wiring_.clock,
          [this] {
            for (std::size_t i = 0; i < parts_.size(); ++i) check(ledger_.begin_read(i), {});
          },
          log_),
      ledger_(wiring_.clock),
      second_{{}, kSecond} {}

void Probe::start() {
  log_.info("the probe writes to the cluster", {{"table", ProbeTable::kName},
                                                {"rate", std::format("{}", options_.rate)},
                                                {"timeout_ms", options_.timeout.count()}});
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) wait(step());
  });
}

void Probe::request_stop() {
  thread_.request_stop();
  stop_.ring();
}

void Probe::wait(SteadyTime until) const {
  std::vector<sql::AsyncSession::Wait> waits;
  until = std::min(until, table_.add_waits(waits));
  for (const auto& [id, lane] : lanes_) {
    until = std::min({until, lane->pool.add_waits(waits), lane->checks.add_waits(waits)});
  }
  sql::await_answers(waits, stop_, until, wiring_.clock);
}

SteadyTime Probe::step() {
  const auto now = wiring_.clock.steady();
  for (const auto& [id, lane] : lanes_) {
    lane->pool.poll();
    lane->checks.poll();
  }
  table_.step(gateway());
  if (second_.ring(now)) {
    publish(now);
    admit(now);
  }
  auto next = second_.due;
  for (const auto& [id, lane] : lanes_) {
    send_due(*lane, now);
    next = std::min({next, lane->write.due, lane->select.due, lane->read.due});
  }
  return next;
}

void Probe::admit(SteadyTime now) {
  const bool any_has_served = std::ranges::any_of(lanes_, [](const auto& lane) {
    return lane.first != kAnyNode && lane.second->probe.of(ProbeOperation::select).worked > 0;
  });
  auto ours = wiring_.roster.members();
  std::erase_if(ours, [&](const Member& member) {
    return wiring_.roster.belonging(member.sql) == Belonging::foreign;
  });
  const auto members = ways_in(ours, any_has_served);
  for (auto lane = lanes_.begin(); lane != lanes_.end();) {
    const auto member = members.find(lane->first);
    if (member != members.end() && member->second == lane->second->pool.address()) {
      ++lane;
      continue;
    }
    lane->second->pool.close();
    lane = lanes_.erase(lane);
  }
  for (const auto& [id, address] : members) {
    if (lanes_.contains(id)) continue;
    lanes_.emplace(id, std::make_unique<Lane>(id, address, wiring_, options_, now));
    table_.scatter_soon();
  }
  // The nodes that answer reads share the parts among them.
  const auto readers = std::ranges::count_if(lanes_, [](const auto& lane) {
    return lane.second->probe.of(ProbeOperation::read).ok != false;
  });
  const auto every = kCheckEvery * std::max<std::int64_t>(readers, 1) / std::ssize(parts_);
  for (const auto& [id, lane] : lanes_) lane->read.every = std::min(every, milliseconds{1'000});
}

std::string Probe::gateway() const {
  const auto select = static_cast<std::size_t>(ProbeOperation::select);
  for (const auto& [id, lane] : lanes_) {
    if (lane->worked.at(select) || lane->probe.operations.at(select).ok == true) {
      return lane->pool.address();
    }
  }
  return "";
}

void Probe::send_due(Lane& lane, SteadyTime now) {
  auto& waiting = lane.waiting;
  // One of each at a time, and ahead of the writes: at no rate may the checks fall behind.
  const auto put_first = [&](ProbeOperation operation, bool is_open) {
    const bool waits = std::ranges::find(waiting, operation, &Due::operation) != waiting.end();
    if (!waits && !is_open) waiting.push_front({operation, now});
  };
  while (lane.read.ring(now)) put_first(ProbeOperation::read, lane.is_reading);
  while (lane.select.ring(now)) put_first(ProbeOperation::select, lane.checks.open() > 0);
  while (lane.write.ring(now)) waiting.push_back({ProbeOperation::write, now});
  for (; !waiting.empty(); waiting.pop_front()) {
    const auto due = waiting.front();
    const bool is_select = due.operation == ProbeOperation::select;
    if (!is_select && !table_.is_there()) continue;
    if (!is_select && now - due.since >= options_.timeout) {
      give_up(lane, due);
      continue;
    }
    const auto open =
        lane.pool.open() + lane.checks.open() + table_.open_through(lane.pool.address());
    if (open + options_.open_elsewhere >= kOpenMax) return;
    switch (due.operation) {
      case ProbeOperation::select: select(lane); break;
      case ProbeOperation::write: write(lane); break;
      case ProbeOperation::read: read(lane); break;
    }
  }
}

/// A statement whose turn did not come in time has failed, unless others were served meanwhile:
/// then the rate is more than so few connections can carry, which is no failure of the cluster.
void Probe::give_up(Lane& lane, const Due& due) {
  if (lane.worked_at >= due.since) return;
  note(lane, due.operation,
       {Error{ErrorCode::timeout, std::to_string(kOpenMax - options_.open_elsewhere) +
                                      " statements are waiting for a response"}});
  if (due.operation != ProbeOperation::write) return;
  ++lane.writes.tried;
  ++lane.writes.failed;
}

void Probe::select(Lane& lane) {
  lane.checks.send("SELECT 1", options_.timeout, [this, &lane](const sql::Answer& answer) {
    note(lane, ProbeOperation::select, answer);
  });
}

void Probe::write(Lane& lane) {
  const auto part = std::exchange(lane.next_part, (lane.next_part + 1) % ProbeTable::kParts);
  const auto begun = ledger_.begin_write({lane.id, part});
  if (!begun) return parts_.at(part).failing_since.reset();  // So that it is read back.
  const auto sent = *begun;
  const auto statement = "UPSERT INTO " + ProbeTable::kName +
                         " (writer, node_id, slot, seq, at_ms) VALUES ('" +
                         ProbeTable::writer(part, options_.writer) + "', " + number(lane.id.value) +
                         ", " + number(sent.slot) + ", " + number(sent.seq) + ", " +
                         number(to_ms(wiring_.clock.wall())) + ")";
  lane.pool.send(statement, options_.timeout,
                 [this, &lane, sent, table = table_.generation()](const sql::Answer& answer) {
                   written(lane, sent, answer);
                   if (!answer.rows) table_.check_gone(answer.rows.error(), table);
                 });
}

void Probe::written(Lane& lane, const ProbeWrite& write, const sql::Answer& answer) {
  const auto now = wiring_.clock.wall();
  auto& part = parts_.at(write.ring.part);
  note(lane, ProbeOperation::write, answer);
  ++lane.writes.tried;
  if (answer.rows) {
    ledger_.end_write(write, WriteEnd::acknowledged);
    lane.writes.latencies.add(static_cast<double>(answer.took.count()) / 1e3);
    lane.write_worked_at = wiring_.clock.steady();
    part = {now, {}, {}};
    return;
  }
  ++lane.writes.failed;
  if (!answer.was_sent) return ledger_.cancel_write(write);
  ledger_.end_write(write, judge_write(answer.rows.error()));
  if (!lane.probe.hindrance.empty()) return;
  if (!part.failing_since) part.failing_since = wiring_.clock.steady();
  part.failing_for = wiring_.clock.steady() - *part.failing_since;
  part.failed_at = now;
  table_.delay_scatter();
}

std::optional<std::size_t> Probe::part_to_check(const Lane& lane) const {
  if (lane.probe.of(ProbeOperation::read).ok == false) return std::nullopt;
  std::optional<std::size_t> oldest;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    // A read of a range that takes no writes would hang, and keep a connection from the others.
    if (parts_.at(i).failing_since || check_due_.at(i) > wiring_.clock.steady()) continue;
    if (is_for_others(i, lane)) continue;
    if (!oldest || check_due_.at(i) < check_due_.at(*oldest)) oldest = i;
  }
  return oldest;
}

bool Probe::is_for_others(std::size_t part, const Lane& lane) const {
  return ledger_.has_missed(part, lane.id) && std::ranges::any_of(lanes_, [&](const auto& other) {
           return other.second->probe.of(ProbeOperation::read).ok == true &&
                  !ledger_.has_missed(part, other.first);
         });
}

/// What one node wrote every other must see at once, also when the writer is gone. If no part is
/// due, the newest row of another node shows whether this node answers, and with what.
void Probe::read(Lane& lane) {
  const auto part = part_to_check(lane);
  // A little early, so that a part is due when its turn comes.
  if (part) check_due_.at(*part) = wiring_.clock.steady() + kCheckEvery * 3 / 4;
  const auto row = part ? std::nullopt : ledger_.newest_write(lane.id);
  auto begun = ledger_.begin_read(row ? row->ring.part : part.value_or(0));
  begun.through = lane.id;
  begun.only = row;
  auto statement = "SELECT node_id, slot, seq FROM " + ProbeTable::kName + " WHERE writer = '" +
                   ProbeTable::writer(begun.part, options_.writer) + "'";
  if (row) {
    statement +=
        " AND node_id = " + number(row->ring.node.value) + " AND slot = " + number(row->slot);
  }
  lane.is_reading = true;
  const auto done = [this, &lane, begun, table = table_.generation()](const auto& answer) {
    lane.is_reading = false;
    const auto found = parse_ledger(answer.rows);
    if (found) check(begun, *found);
    if (found) return note(lane, ProbeOperation::read, answer);
    note(lane, ProbeOperation::read, {found.error(), answer.was_sent, answer.took});
    table_.check_gone(found.error(), table);
  };
  lane.pool.send(statement, options_.timeout, done);
}

void Probe::check(const ProbeLedger::Read& read, const ProbeLedger::Rows& found) {
  const auto lost = ledger_.end_read(read, found);
  if (ledger_.is_in_doubt(read.part)) {
    check_due_.at(read.part) =
        std::min(check_due_.at(read.part), wiring_.clock.steady() + kAskAgain);
  }
  if (lost == 0) return;
  lost_at_ = wiring_.clock.steady();
  log_.error("acknowledged writes are missing",
             {{"writer", ProbeTable::writer(read.part, options_.writer)}, {"lost", lost}});
}

void Probe::note(Lane& lane, ProbeOperation operation, const sql::Answer& answer) {
  const auto at = static_cast<std::size_t>(operation);
  auto& stats = lane.probe.operations.at(at);
  if (answer.rows) {
    lane.worked.at(at) = true;
    if (operation != ProbeOperation::select) lane.worked_at = wiring_.clock.steady();
    if (operation == ProbeOperation::write) lane.probe.hindrance.clear();
    return count(stats, answer.took);
  }
  lane.failed.at(at) = true;
  ++stats.failed;
  const auto& error = answer.rows.error();
  lane.probe.reason = std::string{to_string(operation)} + ": " + error.message;
  log_.debug("a statement failed", {{"node", lane.id.value}, {"error", lane.probe.reason}});
  if (operation == ProbeOperation::read) return;  // The opinion is about writes.
  lane.probe.hindrance = hindrance_of(error);
  if (lane.probe.hindrance.empty()) return;
  for (auto& part : parts_) part.failing_since.reset();
}

// Builds the reading that the probe publishes once a second.

void Probe::publish(SteadyTime now) {
  if (lanes_.empty()) return;
  bool changed = false;
  auto part = std::make_shared<ProbePart>();
  for (const auto& [id, lane] : lanes_) {
    changed = close_second(*lane, now) || changed;
    ledger_.count_reads(id, lane->probe);
    part->nodes.emplace(id, lane->probe);
    part->writes.emplace(id, lane->writes);
  }
  part->counted_at = wiring_.clock.wall();
  part->parts = parts_;
  part->ledger = ledger_.counts();
  part->ledger.rate = options_.rate;
  if (const auto before = latest({}).part;
      before && part->ledger.stale_reads > before->ledger.stale_reads) {
    log_.error("reads returned stale data", {{"stale_reads", part->ledger.stale_reads}});
  }
  part->lost_lately = lost_at_ && now - *lost_at_ < kLossIsNews;
  poll::Reading<ProbePart> reading{std::move(part), health(), ++seconds_};
  {
    const std::lock_guard lock(mutex_);
    reading_ = std::move(reading);
  }
  if (changed && wiring_.on_change) wiring_.on_change();
}

bool Probe::close_second(Lane& lane, SteadyTime now) {
  auto& probe = lane.probe;
  bool any = false;
  bool failing = false;
  for (std::size_t i = 0; i < kProbeOperations; ++i) {
    auto& ok = probe.operations.at(i).ok;
    const bool write = i == static_cast<std::size_t>(ProbeOperation::write);
    const bool worked = std::exchange(lane.worked.at(i), false) ||
                        (write && now - lane.write_worked_at < kWritesInARow * lane.write.every);
    const bool failed = std::exchange(lane.failed.at(i), false);
    any = any || worked || failed;
    if (worked || failed) ok = worked;
    if (i != static_cast<std::size_t>(ProbeOperation::select) && !table_.is_there()) ok.reset();
    failing = failing || ok == false;
  }
  if (!any && !probe.read_at) return false;
  const bool changed = !probe.read_at || failing != probe.failing_since.has_value();
  probe.read_at = wiring_.clock.wall();
  probe.valid = true;
  if (!failing) {
    probe.failing_since.reset();
    probe.reason = table_.error();
  } else if (!probe.failing_since) {
    probe.failing_since = probe.read_at;
  }
  return changed;
}

poll::ReadHealth Probe::health() const {
  poll::ReadHealth health;
  health.error.clear();
  for (const auto& [id, lane] : lanes_) {
    const auto& write = lane->probe.of(ProbeOperation::write);
    if (write.ok == true) health.ok = true;
    if (write.ok != true) health.error = lane->probe.reason;
    if (!write.took) continue;
    health.took_ms =
        std::max(health.took_ms.value_or(0), static_cast<double>(write.took->count()) / 1000.0);
  }
  if (health.ok) health.error.clear();
  if (!table_.error().empty()) health.error = table_.error();
  return health;
}

poll::Reading<ProbePart> Probe::latest(MachineOffset machine) const {
  const std::lock_guard lock(mutex_);
  auto reading = reading_;
  if (!reading.part) return reading;
  for (const auto& part : reading.part->parts)
    reading.health.read_at = std::max(reading.health.read_at, machine.to_observer(part.worked_at));
  return reading;
}

}  // namespace faultline::sources

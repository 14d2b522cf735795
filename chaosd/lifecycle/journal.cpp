#include "chaosd/lifecycle/journal.hpp"

#include <filesystem>
#include <optional>
#include <unordered_map>
#include <utility>

#include "chaosd/store/drop_ended.hpp"
#include "chaosd/store/saved_lines.hpp"
#include "common/base/descriptor.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

/// What is read of any line, also of a newer version's.
struct JournalHead {
  StoredId fault;
  FAULTLINE_FIELDS(fault);
};

/// The parts of a line without which the fault can still be undone.
struct JournalNotes {
  std::optional<PlanNote> plan;
  std::optional<Outcome> outcome;
  FAULTLINE_FIELDS(plan, outcome);
};

json to_json(const FaultRecord& record) {
  json line = wire::to_json(record);
  line["params"]["numbers"] = record.params.numbers;
  line.update({{"v", kLineVersion},
               {"fault", wire::to_json(record.view)},
               {"plan", wire::to_json(record.plan)},
               {"outcome", wire::to_json(record.outcome)},
               {"boot_id", record.deadline.boot_id},
               {"deadline_since_boot_ms", record.deadline.since_boot.count()}});
  return line;
}

Result<FaultRecord> from_json(const json& object) {
  wire::ObjectReader reader{object, ""};
  FaultRecord record;
  record.view = reader.get<FaultView>("fault");
  reader.read_fields(record);
  record.deadline = {reader.text("boot_id"),
                     milliseconds{reader.integer("deadline_since_boot_ms")}};
  for (const auto& [name, value] : wire::at(object, "params/numbers").items()) {
    if (!value.is_number_integer())
      reader.fail("params", "has " + name + ", which is not a number");
    if (!reader.error()) record.params.numbers[name] = value.get<std::int64_t>();
  }
  if (reader.error()) return *reader.error();
  auto notes = wire::read_leniently<JournalNotes>(object, wire::Texts::verbatim);
  record.plan = std::move(notes.plan);
  record.outcome = std::move(notes.outcome);
  return record;
}

}  // namespace

std::string journal_line(const FaultRecord& record) {
  return checked_line(wire::dump(to_json(record)));
}

JournalContents read_journal(std::string_view text) {
  JournalContents contents;
  std::vector<std::optional<FaultRecord>> latest;  // Of each fault, in order of creation.
  std::unordered_map<std::string, std::size_t> places;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    const auto line = text.substr(0, end);
    text.remove_prefix(end + 1);
    const auto document = wire::parse_json(body_of_line(line).value_or(""));
    if (!document) {
      contents.corrupt_lines += 1;
      continue;
    }
    const bool is_known = has_known_version(*document);
    const std::string id =
        wire::read_leniently<JournalHead>(*document, wire::Texts::verbatim).fault.id;
    auto record = from_json(*document);
    if (is_known && record) {
      const auto [place, is_new] = places.try_emplace(id, latest.size());
      if (is_new) latest.emplace_back();
      latest[place->second] = std::move(record).value();
    } else if (is_known && id.empty()) {
      contents.corrupt_lines += 1;
    } else {
      // It is as it was written, so its version, kind or state is one that only its writer knows.
      // What we know of this fault is then out of date, and stays before it.
      if (const auto place = places.find(id); place != places.end()) {
        auto& known = latest[place->second];
        if (known) contents.newer_lines += journal_line(*known);
        known.reset();
      }
      contents.newer_lines.append(line).push_back('\n');
    }
  }
  for (auto& record : latest) {
    if (record) contents.records.push_back(std::move(*record));
  }
  contents.torn_tail = !text.empty();  // Its append never returned, so it had no effect.
  return contents;
}

Result<Journal::Opened> Journal::open(const std::string& directory, std::size_t ended_kept) {
  std::error_code problem;
  std::filesystem::create_directories(directory, problem);
  if (problem) {
    return Error{ErrorCode::unavailable, "cannot create " + directory + ": " + problem.message()};
  }
  auto lock = lock_directory(directory, "faultline-chaosd");
  if (!lock) return lock.error();
  Opened opened{{DurableFile{directory + "/journal.jsonl"}, std::move(lock).value()}, {}};
  DurableFile& file = opened.journal.file;

  const bool is_first = !std::filesystem::exists(file.path(), problem);
  FileDamage damage;
  const auto text = file.load(damage);
  if (!text) return text.error();
  JournalContents& contents = opened.contents;
  contents = read_journal(*text);
  contents.unreadable = damage.unreadable;
  drop_ended(contents.records, ended_kept,
             [](const FaultRecord& record) { return !is_open(record.view.state); });
  std::string kept;
  for (const auto& record : contents.records) kept += journal_line(record);
  file.renew(kept, contents);
  if (is_first && !contents.unwritten.empty()) {
    return Error{ErrorCode::unavailable, contents.unwritten};
  }
  return opened;
}

}  // namespace faultline::chaos

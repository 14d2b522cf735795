#include "chaosd/docker/docker_marks.hpp"

#include <algorithm>

#include "chaosd/docker/docker_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using nlohmann::json;

constexpr const char* kMarkRole = "mark";
constexpr std::string_view kFieldPrefix = "io.faultline.mark.";

Result<std::string> volume_name(const FaultId& fault) {
  if (const auto fits = can_be_marked(fault); !fits) return fits.error();
  return "faultline-mark-" + fault.value;
}

bool has_all(const json& volume, const Labels& wanted) {
  const Labels there = labels_in(wire::at(volume, "Labels"));
  return std::includes(there.begin(), there.end(), wanted.begin(), wanted.end());
}

}  // namespace

Labels mark_labels(const Mark& mark, const std::string& owner) {
  Labels labels{{kRoleLabel, kMarkRole}, {kOwnerLabel, owner}, {kFaultLabel, mark.fault.value}};
  for (auto& [name, value] : to_fields(mark)) labels[std::string{kFieldPrefix} + name] = value;
  return labels;
}

Result<Mark> read_mark_labels(const Labels& labels) {
  MarkFields fields;
  for (const auto& [name, value] : labels) {
    if (name.starts_with(kFieldPrefix)) fields[name.substr(kFieldPrefix.size())] = value;
  }
  return read_mark(fields);
}

bool DockerMarks::is_mark(const json& volume) const {
  return has_all(volume, {{kRoleLabel, kMarkRole}, {kOwnerLabel, owner_}});
}

Status DockerMarks::put_mark(const Mark& mark, Deadline deadline) {
  const auto name = volume_name(mark.fault);
  if (!name) return name.error();
  // Without its host, which may have another name in the next run.
  Mark here = mark;
  here.target_id = split_host(mark.target_id).first;
  here.target = split_host(mark.target).first;
  const Labels labels = mark_labels(here, owner_);
  const json wanted{{"Name", *name}, {"Driver", "local"}, {"Labels", labels}};
  // If there is a volume of that name, the Engine returns it and leaves its labels as they are.
  for (const bool first : {true, false}) {
    const auto answer = engine_.call("POST", "/volumes/create", deadline, wanted);
    if (auto created = expect(answer, {200, 201}); !created) return created;
    const auto volume = wire::parse_json(answer->body);
    if (!volume) return unreadable(volume.error().message);
    if (has_all(*volume, labels)) return kDone;
    if (!is_mark(*volume)) {
      return Error{ErrorCode::conflict, "the volume " + *name + " is not ours"};
    }
    if (!first) break;
    if (auto removed = remove(*name, deadline); !removed) return removed;
  }
  return Error{ErrorCode::upstream, "the Docker Engine keeps an older volume " + *name};
}

Status DockerMarks::take_mark(const FaultId& fault, const std::string& /*target_id*/,
                              Deadline deadline) {
  const auto name = volume_name(fault);
  if (!name) return name.error();
  const auto volume = engine_.get("/volumes/" + *name, deadline);
  if (!volume && volume.error().code != ErrorCode::not_found) return volume.error();
  // A volume that someone else named so is not a mark, and may hold data.
  return volume && is_mark(*volume) ? remove(*name, deadline) : Status{kDone};
}

Result<FoundMarks> DockerMarks::find_marks(Deadline deadline) {
  const auto filter = label_filter(
      {std::string{kRoleLabel} + "=" + kMarkRole, std::string{kOwnerLabel} + "=" + owner_});
  const auto answer = engine_.get("/volumes?filters=" + filter, deadline);
  if (!answer) return answer.error();
  const json& volumes = wire::at(*answer, "Volumes");  // Null where there are none.
  if (!answer->is_object() || !(volumes.is_null() || volumes.is_array())) {
    return unreadable("Volumes must be a list");
  }
  FoundMarks found;
  for (const auto& volume : volumes) {
    if (!is_mark(volume)) continue;  // An Engine may know one filter of two.
    const std::string name = wire::text_at(volume, "Name");
    auto mark = read_mark_labels(labels_in(wire::at(volume, "Labels")));
    if (mark && *volume_name(mark->fault) == name) {
      mark->target_id = with_host(mark->target_id, engine_.host());
      mark->target = with_host(mark->target, engine_.host());
      found.marks.push_back(*mark);
    } else {
      found.unreadable.push_back("volume " + name + ": " +
                                 (mark ? "it is of another fault" : mark.error().message));
    }
  }
  return found;
}

Status DockerMarks::remove(const std::string& name, Deadline deadline) {
  return expect(engine_.call("DELETE", "/volumes/" + name, deadline), {204, 404});
}

}  // namespace faultline::chaos

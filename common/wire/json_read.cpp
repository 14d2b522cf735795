#include "common/wire/json_read.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "common/base/utf8.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::wire {

using nlohmann::json;

namespace {

// The library recurses per level: a megabyte of "[" would end the process.
bool is_too_deep(std::string_view text) {
  constexpr int kDepthMax = 64;
  int depth = 0;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size() && depth <= kDepthMax; ++at) {
    const char c = text[at];
    if (c == '"') quoted = !quoted;
    if (c == '\\' && quoted) ++at;
    if (quoted) continue;
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
  }
  return depth > kDepthMax;
}

/// `byte` counts from 1.
std::string where_and_why(std::string_view text, std::size_t byte) {
  const auto line = 1 + std::ranges::count(text.substr(0, byte - 1), '\n');
  const bool is_utf8 = text.find('\0') == std::string_view::npos && valid_utf8(text) == text;
  return (line > 1 ? ", in line " + std::to_string(line) : "") +
         (is_utf8 ? "" : ": it is not in UTF-8");
}

}  // namespace

bool is_whole_number(const json& item) {
  constexpr double kExactMost = 0x1p53;
  if (item.is_number_float()) {
    double whole = 0;
    return std::modf(item.get<double>(), &whole) == 0 && std::abs(whole) <= kExactMost;
  }
  return item.is_number_integer() &&
         (!item.is_number_unsigned() ||
          item.get<std::uint64_t>() <= std::numeric_limits<std::int64_t>::max());
}

Result<json> parse_json(std::string_view text) {
  if (is_too_deep(text)) return Error{ErrorCode::malformed, "the JSON is nested too deeply"};
  try {
    return json::parse(text.begin(), text.end());
  } catch (const json::parse_error& error) {
    return Error{ErrorCode::malformed, "the JSON cannot be read at byte " +
                                           std::to_string(error.byte) +
                                           where_and_why(text, error.byte)};
  } catch (const json::exception&) {
    return Error{ErrorCode::malformed, "the JSON contains a number that is out of range"};
  }
}

ObjectReader::ObjectReader(const json& object, std::string path)
    : object_(object), path_(std::move(path)) {
  if (!object_.is_object()) {
    error_ =
        Error{ErrorCode::invalid,
              (path_.empty() ? std::string{"the document"} : path_) + " must be an object", path_};
  }
}

const json* ObjectReader::find(const char* name) const {
  if (!object_.is_object()) return nullptr;
  const auto item = object_.find(name);
  return item == object_.end() || item->is_null() ? nullptr : &*item;
}

void ObjectReader::fail(const char* name, const std::string& what) {
  if (error_) return;
  error_ = Error{ErrorCode::invalid, std::string{name} + " " + what, path_ + "/" + name};
}

bool ObjectReader::check(const json* item, const char* name, bool fits, const char* what) {
  if (!fits) fail(name, (item == nullptr ? "is missing; give " : "must be ") + std::string{what});
  return fits;
}

void ObjectReader::read(const json* item, const char* name,
                        std::map<std::string, std::string>& to) {
  if (!check(item, name, item != nullptr && item->is_object(), "an object")) return;
  for (const auto& entry : item->items()) read(&entry.value(), name, to[entry.key()]);
}

void ObjectReader::read(const json* item, const char* name, std::string& to) {
  const bool fits = item != nullptr && item->is_string();
  if (check(item, name, fits, "a text")) to = item->get<std::string>();
}

void ObjectReader::read(const json* item, const char* name, std::int64_t& to) {
  if (check(item, name, item != nullptr && is_whole_number(*item), "a whole number"))
    to = item->get<std::int64_t>();
}

void ObjectReader::read(const json* item, const char* name, double& to) {
  const bool fits = item != nullptr && item->is_number() && std::isfinite(item->get<double>());
  if (check(item, name, fits, "a number")) to = item->get<double>();
}

void ObjectReader::read(const json* item, const char* name, RawJson& to) {
  if (check(item, name, item != nullptr && item->is_object(), "an object"))
    to.json_text = dump(*item);
}

void ObjectReader::read(const json* item, const char* name, bool& to) {
  const bool fits = item != nullptr && item->is_boolean();
  if (check(item, name, fits, "true or false")) to = item->get<bool>();
}

const json& at(const json& object, std::string_view path) {
  static const json kNothing = nullptr;
  const json* found = &object;
  while (!path.empty()) {
    const auto end = std::min(path.find('/'), path.size());
    if (!found->is_object()) return kNothing;
    const auto item = found->find(std::string{path.substr(0, end)});
    if (item == found->end()) return kNothing;
    found = &*item;
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  return *found;
}

std::string text_at(const json& object, std::string_view path) {
  const json& field = at(object, path);
  return field.is_string() ? field.get<std::string>() : "";
}

std::optional<std::int64_t> number_at(const json& object, std::string_view path) {
  const json& field = at(object, path);
  if (!field.is_number_integer()) return std::nullopt;
  return field.get<std::int64_t>();
}

bool is_true_at(const json& object, std::string_view path) {
  const json& field = at(object, path);
  return field.is_boolean() && field.get<bool>();
}

const json& list_at(const json& object, std::string_view path) {
  static const json kNone = json::array();
  const json& field = at(object, path);
  return field.is_array() ? field : kNone;
}

}  // namespace faultline::wire

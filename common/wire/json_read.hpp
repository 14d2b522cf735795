#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/base/clock.hpp"
#include "common/base/raw_json.hpp"
#include "common/base/result.hpp"
#include "common/wire/json_fields.hpp"

namespace faultline::wire {

/// Parses a whole document; `malformed` says where it broke. Never throws.
[[nodiscard]] Result<nlohmann::json> parse_json(std::string_view text);

/// Of 64 bits. Also 30.0, as a program writes the result of a division.
[[nodiscard]] bool is_whole_number(const nlohmann::json& item);

/// Reads fields out of one object and remembers the first that is wrong, so that
/// a caller reads them all and checks once. Not json.value(name, fallback): on a
/// wrong type that throws, and a client's mistake would come back as our 500.
class ObjectReader {
 public:
  /// `object` outlives this. `path` is its JSON pointer, "" for the document.
  ObjectReader(const nlohmann::json& object, std::string path);

  /// What `to_json` has written. Only an optional may be missing, or null.
  template <class T>
  [[nodiscard]] T get(const char* name) {
    T value{};
    read(find(name), name, value);
    return value;
  }
  [[nodiscard]] std::string text(const char* name) { return get<std::string>(name); }
  [[nodiscard]] std::int64_t integer(const char* name) { return get<std::int64_t>(name); }
  [[nodiscard]] double number(const char* name) { return get<double>(name); }
  [[nodiscard]] bool boolean(const char* name) { return get<bool>(name); }
  [[nodiscard]] WallTime time(const char* name) { return get<WallTime>(name); }

  [[nodiscard]] std::optional<std::int64_t> maybe_integer(const char* name) {
    return get<std::optional<std::int64_t>>(name);
  }
  [[nodiscard]] std::optional<std::string> maybe_text(const char* name) {
    return get<std::optional<std::string>>(name);
  }
  [[nodiscard]] std::string text_or(const char* name, std::string fallback) {
    return maybe_text(name).value_or(std::move(fallback));
  }
  [[nodiscard]] std::vector<std::string> texts_or_empty(const char* name) {
    return get<std::optional<std::vector<std::string>>>(name).value_or(std::vector<std::string>{});
  }

  /// An enumerator by its spelling; `allowed` is for the sentence.
  template <class Enum, class Parse>
  [[nodiscard]] Enum choice(const char* name, Parse parse, std::string_view allowed) {
    return parsed<Enum>(name, text(name), parse, allowed);
  }

  /// Every field of a struct with FAULTLINE_FIELDS.
  template <class T>
  void read_fields(T& to) {
    each_field(to, [&](const std::string& name, auto& field, bool only_if_set) {
      const auto* item = find(name.c_str());
      if (item == nullptr && only_if_set) return;
      read(item, name.c_str(), field);
    });
  }

  /// Marks a field as wrong: "<name> <what>". The first one stays.
  void fail(const char* name, const std::string& what);
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  using json = nlohmann::json;

  [[nodiscard]] const json* find(const char* name) const;
  /// Fails unless `fits`; `what` it should be.
  bool check(const json* item, const char* name, bool fits, const char* what);

  void read(const json* item, const char* name, std::string& to);
  void read(const json* item, const char* name, std::int64_t& to);
  void read(const json* item, const char* name, double& to);
  void read(const json* item, const char* name, bool& to);
  void read(const json* item, const char* name, RawJson& to);
  void read(const json* item, const char* name, std::map<std::string, std::string>& to);
  template <class T>
  void read(const json* item, const char* name, T& to) {
    if constexpr (requires { to.has_value(); }) {
      if (item != nullptr && !item->is_null()) read(item, name, to.emplace());
    } else if constexpr (requires { to.emplace_back(); }) {
      if (!check(item, name, item != nullptr && item->is_array(), "a list")) return;
      for (const auto& one : *item) read(&one, name, to.emplace_back());
    } else if constexpr (requires { T::kIsRow; }) {
      std::size_t column = 0;
      each_field(to, [&](const std::string&, auto& field, bool) {
        const bool has = item != nullptr && item->is_array() && column < item->size();
        read(has ? &(*item)[column++] : nullptr, name, field);
      });
    } else if constexpr (requires { T::kFields; }) {
      if (!check(item, name, item != nullptr, "an object")) return;
      ObjectReader part{*item, path_ + "/" + name};
      part.read_fields(to);
      if (!error_) error_ = part.error_;
    } else if constexpr (IsPublishedTime<T>) {
      std::int64_t ms = 0;
      read(item, name, ms);
      to = T{milliseconds{ms}};
    } else if constexpr (requires { to.count(); }) {  // A duration.
      std::int64_t count = 0;
      read(item, name, count);
      to = T{count};
    } else if constexpr (std::is_enum_v<T>) {
      std::string spelled;
      read(item, name, spelled);
      to = parsed<T>(name, spelled, parse_enum<T>, names_in_words<T>());
    } else if constexpr (requires { T::kWords; }) {
      read(item, name, to.spelling);
      if (!T::kWords.parse(to.spelling)) fail(name, "has the unknown value " + to.spelling);
    } else if constexpr (requires { to.spelling; }) {
      typename T::Known known{};
      read(item, name, known);
      to = known;
    } else {  // An id.
      read(item, name, to.value);
    }
  }

  template <class Enum, class Parse>
  [[nodiscard]] Enum parsed(const char* name, const std::string& spelled, Parse parse,
                            std::string_view allowed) {
    if (error_) return Enum{};
    if (const auto value = parse(spelled)) return *value;
    fail(name, "is \"" + spelled + "\"; use " + std::string{allowed});
    return Enum{};
  }

  const json& object_;
  std::string path_;
  std::optional<Error> error_;
};

/// A struct with FAULTLINE_FIELDS. Fails with `invalid` and the JSON pointer of the field at fault.
template <class T>
[[nodiscard]] Result<T> read(const nlohmann::json& object, const std::string& path = "") {
  ObjectReader reader{object, path};
  T value;
  reader.read_fields(value);
  if (reader.error()) return *reader.error();
  return value;
}

/// The same from text, which may also be `malformed`.
template <class T>
[[nodiscard]] Result<T> read_document(std::string_view text) {
  const auto document = parse_json(text);
  if (!document) return document.error();
  return read<T>(*document);
}

// Fields of another program's answer by their path, such as "verdict/state". A field that is
// missing, null or of another type is unknown, as that program may be older or newer. Never throws.

[[nodiscard]] const nlohmann::json& at(const nlohmann::json& object, std::string_view path);
[[nodiscard]] std::string text_at(const nlohmann::json& object, std::string_view path);
[[nodiscard]] std::optional<std::int64_t> number_at(const nlohmann::json& object,
                                                    std::string_view path);
[[nodiscard]] bool is_true_at(const nlohmann::json& object, std::string_view path);
/// An empty list when it is unknown.
[[nodiscard]] const nlohmann::json& list_at(const nlohmann::json& object, std::string_view path);

}  // namespace faultline::wire

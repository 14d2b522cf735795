#include "common/wire/json_lenient.hpp"

#include "common/base/printable.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::wire {

using nlohmann::json;

bool LenientReader::take(const nlohmann::json& from, std::map<std::string, std::string>& to) const {
  if (!from.is_object()) return false;
  for (const auto& item : from.items()) {
    std::string key;
    std::string value;
    if (take(nlohmann::json(item.key()), key) && take(item.value(), value)) to.emplace(key, value);
  }
  return true;
}

bool LenientReader::take(const json& from, std::string& to) const {
  if (!from.is_string()) return false;
  const auto& text = from.get_ref<const std::string&>();
  to = texts_ == Texts::printable ? printable(text) : text;
  return true;
}

bool LenientReader::take(const json& from, std::int64_t& to) {
  if (is_whole_number(from)) to = from.get<std::int64_t>();
  return is_whole_number(from);
}

bool LenientReader::take(const json& from, double& to) {
  if (from.is_number()) to = from.get<double>();
  return from.is_number();
}

bool LenientReader::take(const json& from, bool& to) {
  if (from.is_boolean()) to = from.get<bool>();
  return from.is_boolean();
}

bool LenientReader::take(const json& from, RawJson& to) {
  to.json_text = dump(from);
  return true;
}

json with_printable_texts(json document) {
  if (document.is_string()) return printable(document.get_ref<const std::string&>());
  if (document.is_structured()) {
    for (json& part : document) part = with_printable_texts(std::move(part));
  }
  return document;
}

}  // namespace faultline::wire

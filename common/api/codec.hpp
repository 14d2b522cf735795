#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/wire/values.hpp"

namespace faultline::api {

// The JSON of the documents in this folder. Each is compiled once, by FAULTLINE_CODEC of
// define_codec.hpp. Pure; any thread.

template <class Document>
[[nodiscard]] nlohmann::json encode(const Document& document);

/// Reads the document of any release, by the rules of wire::LenientReader.
template <class Document>
[[nodiscard]] Document decode(const nlohmann::json& document,
                              wire::Texts texts = wire::Texts::printable);

}  // namespace faultline::api

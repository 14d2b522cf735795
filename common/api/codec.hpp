#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/wire/values.hpp"

namespace faultline::api {

// These functions convert the documents in this folder to and from JSON. FAULTLINE_CODEC in
// codecs.cpp compiles them once for each document. They are pure; any thread may call them.

template <class Document>
[[nodiscard]] nlohmann::json encode(const Document& document);

/// Reads a document that any release has written, by the rules of wire::LenientReader.
template <class Document>
[[nodiscard]] Document decode(const nlohmann::json& document,
                              wire::Texts texts = wire::Texts::printable);

}  // namespace faultline::api

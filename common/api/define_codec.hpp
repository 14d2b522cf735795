#pragma once

#include "common/api/codec.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::api {

template <class Document>
nlohmann::json encode(const Document& document) {
  return wire::to_json(document);
}

template <class Document>
Document decode(const nlohmann::json& document, wire::Texts texts) {
  return wire::read_leniently<Document>(document, texts);
}

/// Compiles `encode` and `decode` of a document. Use it in one source file, in this namespace.
#define FAULTLINE_CODEC(Document)                  \
  template nlohmann::json encode(const Document&); \
  template Document decode(const nlohmann::json&, wire::Texts)

}  // namespace faultline::api

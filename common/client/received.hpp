#pragma once

#include <utility>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/base/result.hpp"

namespace faultline::client {

/// Holds a daemon's answer both as a struct and as the original JSON. Use the JSON only to pass it
/// on, as `--output json` does: it also has the fields that this release does not know.
template <class Document>
struct Received : Document {
  nlohmann::json document;
};

/// Decodes a JSON answer into a Received<Document>, or passes its error on.
template <class Document>
[[nodiscard]] Result<Received<Document>> received(Result<nlohmann::json> answer,
                                                  wire::Texts texts = wire::Texts::printable) {
  if (!answer) return answer.error();
  return Received<Document>{api::decode<Document>(*answer, texts), std::move(*answer)};
}

}  // namespace faultline::client

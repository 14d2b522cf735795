#pragma once

#include <utility>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/base/result.hpp"

namespace faultline::client {

/// A daemon's answer as its struct, together with the document as it came. The document is only
/// for passing on, as `--output json` does: it has the fields that this release does not know.
template <class Document>
struct Received : Document {
  nlohmann::json document;
};

template <class Document>
[[nodiscard]] Result<Received<Document>> received(Result<nlohmann::json> answer,
                                                  wire::Texts texts = wire::Texts::printable) {
  if (!answer) return answer.error();
  return Received<Document>{api::decode<Document>(*answer, texts), std::move(*answer)};
}

}  // namespace faultline::client

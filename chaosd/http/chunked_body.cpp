#include "chaosd/http/chunked_body.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

Error bad_chunks(const std::string& why) {
  return {ErrorCode::malformed, "the chunked body is not valid: " + why};
}

}  // namespace

Status ChunkedBody::put(std::string_view bytes) {
  while (!bytes.empty()) {
    if (is_done()) return bad_chunks("bytes follow its end");
    if (part_ == Part::data) {
      const auto data = bytes.substr(0, left_);
      text_ += data;
      bytes.remove_prefix(data.size());
      left_ -= data.size();
      if (left_ == 0) part_ = Part::data_end;
      continue;
    }
    line_ += bytes.front();
    bytes.remove_prefix(1);
    if (line_.size() > kLineMax) {
      return bad_chunks("a line is over " + std::to_string(kLineMax) + " bytes");
    }
    if (line_.back() != '\n') continue;
    if (!line_.ends_with("\r\n")) return bad_chunks("a line does not end in CRLF");
    line_.resize(line_.size() - 2);
    if (auto taken = take_line(std::exchange(line_, {})); !taken) return taken;
  }
  return kDone;
}

Status ChunkedBody::take_line(std::string_view line) {
  if (part_ != Part::size) {
    const bool is_last = part_ == Part::last_line;
    part_ = is_last ? Part::done : Part::size;
    if (line.empty()) return kDone;
    return bad_chunks(is_last ? "trailers are not supported" : "a chunk is longer than its size");
  }
  const auto size = parse_integer<std::size_t>(line.substr(0, line.find(';')), 16);
  if (!size || std::ranges::any_of(line, [](unsigned char c) { return c < ' '; })) {
    return bad_chunks("a chunk does not begin with its size");
  }
  if (*size > size_max_ - text_.size()) {
    return Error{ErrorCode::too_large, "the body is over " + std::to_string(size_max_) + " bytes"};
  }
  left_ = *size;
  part_ = left_ == 0 ? Part::last_line : Part::data;
  return kDone;
}

}  // namespace faultline::chaos

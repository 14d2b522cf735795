#include "chaosd/store/audit_check.hpp"

#include "chaosd/store/digest.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

/// Holds the fields that link an entry of the audit log to the entry before it.
struct AuditLink {
  std::optional<std::int64_t> seq;
  std::string prev;
  FAULTLINE_FIELDS(seq, prev);
};

}  // namespace

void AuditCheck::follow(std::string_view text, const std::string& path) {
  // A last line without a newline is skipped: a crash cut it short, or it is being written.
  std::int64_t number = 1;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    follow_line(text.substr(0, end), "line " + std::to_string(number++) + " of " + path);
    last_line_ = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
}

void AuditCheck::follow_line(std::string_view line, const std::string& place) {
  const auto entry = wire::parse_json(line);
  const auto [seq, prev] =
      entry ? wire::read_leniently<AuditLink>(*entry, wire::Texts::verbatim) : AuditLink{};
  if (!seq || *seq < 1) {
    if (unreadable_.empty()) unreadable_ = place + " cannot be read";
    return;
  }
  if (!entry->contains("prev")) {
    without_hash_ += 1;
    fail(unreadable_);
  } else if (entries_ > 0 && prev != sha256_hex(last_line_)) {
    fail(place + " does not follow the line before it");
  }
  if (entries_ > 0 && *seq - 1 != last_seq_) {
    fail(place + " has number " + std::to_string(*seq) + " after " + std::to_string(last_seq_));
  }
  unreadable_.clear();
  last_seq_ = *seq;
  entries_ += 1;
}

void AuditCheck::fail(const std::string& reason) {
  if (broken_.empty()) broken_ = reason;
}

std::string AuditCheck::sentence() const {
  const std::string count = std::to_string(entries_) + " entries, the chain is ";
  if (!is_whole()) return count + "broken: " + (broken_.empty() ? unreadable_ : broken_);
  if (without_hash_ == 0) return count + "whole";
  return count + "whole; of the " + std::to_string(without_hash_) +
         " without a hash only the numbers were checked";
}

}  // namespace faultline::chaos

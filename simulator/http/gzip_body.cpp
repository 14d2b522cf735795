#include "simulator/http/gzip_body.hpp"

#include <utility>

#include <zlib.h>

#include "common/base/result.hpp"

namespace faultline::sim::http {
namespace {

/// Compresses `text` without a header. Z_SYNC_FLUSH ends at a whole byte, so blocks may follow.
std::string deflate_blocks(std::string_view text, int level, int flush) {
  constexpr int kMemoryLevel = 8;
  constexpr uLong kFlushBytes = 16;
  z_stream z{};
  const int begun =
      deflateInit2(&z, level, Z_DEFLATED, -MAX_WBITS, kMemoryLevel, Z_DEFAULT_STRATEGY);
  FAULTLINE_ENSURE(begun == Z_OK, "zlib fails here only without memory");
  std::string out(deflateBound(&z, text.size()) + kFlushBytes, '\0');
  z.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));  // zlib only reads it.
  z.avail_in = static_cast<uInt>(text.size());
  z.next_out = reinterpret_cast<Bytef*>(out.data());
  z.avail_out = static_cast<uInt>(out.size());
  deflate(&z, flush);
  FAULTLINE_ENSURE(z.avail_in == 0 && z.avail_out > 0, "deflateBound leaves room for all of it");
  out.resize(z.total_out);
  out.shrink_to_fit();
  deflateEnd(&z);
  return out;
}

std::uint64_t checksum_after(std::uint64_t before, std::string_view text) {
  if (text.empty()) return before;
  return crc32_z(before, reinterpret_cast<const Bytef*>(text.data()), text.size());
}

void append_low_four_bytes(std::string& out, std::uint64_t value) {
  for (unsigned shift = 0; shift < 32; shift += 8) out += static_cast<char>(value >> shift & 0xffU);
}

}  // namespace

FixedText fixed_text(std::string text) {
  // This is Go's default compression level, which CockroachDB uses.
  auto deflated = deflate_blocks(text, Z_DEFAULT_COMPRESSION, Z_SYNC_FLUSH);
  const auto checksum = checksum_after(0, text);
  return {std::move(text), std::move(deflated), checksum};
}

std::string gzip_of(const FixedText& fixed, std::string_view rest) {
  std::string out{"\x1f\x8b\x08\0\0\0\0\0\0\xff", 10};
  out += fixed.deflated;
  out += deflate_blocks(rest, Z_BEST_SPEED, Z_FINISH);
  append_low_four_bytes(out, checksum_after(fixed.checksum, rest));
  append_low_four_bytes(out, fixed.text.size() + rest.size());
  return out;
}

}  // namespace faultline::sim::http

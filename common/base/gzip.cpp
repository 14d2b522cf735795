#include "common/base/gzip.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <zlib.h>

#include "common/base/result.hpp"

namespace faultline {

namespace {

constexpr int kGzipWrapper = 16;  // Added to the window bits, it asks zlib for gzip's header.
// 32 KiB of window and 64 KiB for the hash: a quarter of zlib's default, for 3 % more bytes.
constexpr int kMemoryLevel = 6;
constexpr std::string_view kHeader{"\x1f\x8b\x08"};
constexpr std::size_t kReadAhead = 8;

/// zlib's input pointer is not const, for old compilers' sake; it only reads.
void set_input(z_stream& stream, std::string_view text) {
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
}

}  // namespace

void GzipWriter::Free::operator()(z_stream* stream) const {
  deflateEnd(stream);
  delete stream;
}

GzipWriter::GzipWriter(int level) : stream_(new z_stream{}) {
  const int result = deflateInit2(stream_.get(), level, Z_DEFLATED, MAX_WBITS + kGzipWrapper,
                                  kMemoryLevel, Z_DEFAULT_STRATEGY);
  FAULTLINE_ENSURE(result == Z_OK, "zlib fails here only without memory");
}

std::string GzipWriter::add(std::string_view text) { return deflate(text, Z_NO_FLUSH); }
std::string GzipWriter::flush() { return deflate({}, Z_SYNC_FLUSH); }
std::string GzipWriter::finish() { return deflate({}, Z_FINISH); }

std::string GzipWriter::deflate(std::string_view text, int mode) {
  auto& z = *stream_;
  set_input(z, text);
  std::string out;
  std::array<char, 16 * 1024> buffer;
  do {
    z.next_out = reinterpret_cast<Bytef*>(buffer.data());
    z.avail_out = buffer.size();
    // Z_BUF_ERROR: nothing was left to do, which is fine.
    ::deflate(&z, mode);
    out.append(buffer.data(), buffer.size() - z.avail_out);
  } while (z.avail_out == 0);
  return out;
}

GzipReader::GzipReader() : stream_(std::make_unique<z_stream>()) {
  const int result = inflateInit2(stream_.get(), MAX_WBITS + kGzipWrapper);
  FAULTLINE_ENSURE(result == Z_OK, "zlib fails here only without memory");
}

GzipReader::~GzipReader() { inflateEnd(stream_.get()); }

bool GzipReader::find_next_stream() {
  // zlib has read some bytes more than it has used.
  const auto begin = bytes_.find(kHeader, std::max(least_, read_ - std::min(read_, kReadAhead)));
  is_searching_ = begin == std::string::npos;
  read_ = is_searching_ ? bytes_.size() : begin;
  if (is_searching_) return false;
  least_ = begin + 1;
  inflateReset(stream_.get());
  return true;
}

bool GzipReader::add(std::string_view bytes, const OnText& on_text) {
  const std::size_t done = read_ - std::min(read_, kReadAhead);
  bytes_.erase(0, done).append(bytes);
  read_ -= done;
  least_ -= std::min(least_, done);
  auto& z = *stream_;
  std::array<char, 64 * 1024> buffer;
  for (bool is_full = false; is_full || read_ < bytes_.size() || is_searching_;) {
    if (is_searching_) {
      if (!find_next_stream()) break;
      if (std::exchange(is_in_line_, false) && !on_text("\n")) return false;
    }
    set_input(z, std::string_view{bytes_}.substr(read_));
    z.next_out = reinterpret_cast<Bytef*>(buffer.data());
    z.avail_out = buffer.size();
    const int result = inflate(&z, Z_NO_FLUSH);
    read_ = bytes_.size() - z.avail_in;
    at_end_ = result == Z_STREAM_END;
    is_full = z.avail_out == 0 && !at_end_;
    is_searching_ = !at_end_ && result != Z_OK && result != Z_BUF_ERROR;
    if (is_searching_) damage_ = z.msg == nullptr ? zError(result) : z.msg;
    if (at_end_) {
      least_ = read_ + 1;
      inflateReset(&z);
    }
    const std::string_view text{buffer.data(), buffer.size() - z.avail_out};
    if (text.empty()) continue;
    is_in_line_ = text.back() != '\n';
    if (!on_text(text)) return false;
  }
  return true;
}

Gunzipped gunzip(std::string_view bytes, std::size_t limit) {
  Gunzipped out;
  GzipReader reader;
  const bool is_all = reader.add(bytes, [&](std::string_view text) {
    const std::size_t room = limit - out.text.size();
    out.text.append(text.substr(0, room));
    return text.size() <= room;
  });
  out.whole = is_all && reader.is_whole();
  out.damaged = reader.is_damaged();
  return out;
}

}  // namespace faultline

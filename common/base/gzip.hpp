#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;  // zlib's.

namespace faultline {

/// Compresses a text that grows, as one gzip stream. Each call returns the bytes that are ready;
/// after `flush` everything so far can be read, even if the stream never ends. One thread.
class GzipWriter {
 public:
  explicit GzipWriter(int level = -1);  ///< Of zlib, 1 (fast) to 9 (small); -1 is its default.

  [[nodiscard]] std::string add(std::string_view text);
  [[nodiscard]] std::string flush();
  /// Ends the stream; no call follows.
  [[nodiscard]] std::string finish();

 private:
  struct Free {
    void operator()(z_stream_s* stream) const;
  };
  std::string deflate(std::string_view text, int mode);

  std::unique_ptr<z_stream_s, Free> stream_;
};

/// Reads gzip streams, one after another as zcat does, from bytes that come piece by piece. After
/// one that is cut off or damaged, as that of a killed exporter, the next begins on a new line. One
/// thread.
class GzipReader {
 public:
  /// Is given some KiB at a time, and says whether to go on.
  using OnText = std::function<bool(std::string_view)>;

  GzipReader();
  ~GzipReader();
  GzipReader(const GzipReader&) = delete;
  GzipReader& operator=(const GzipReader&) = delete;

  /// False once `on_text` has said so; no call follows.
  bool add(std::string_view bytes, const OnText& on_text);
  /// The bytes so far end where a stream ends, and none was damaged.
  [[nodiscard]] bool is_whole() const { return at_end_ && !is_damaged(); }
  [[nodiscard]] bool is_damaged() const { return !damage_.empty(); }
  /// Returns what zlib said about the latest damage.
  [[nodiscard]] const std::string& damage() const { return damage_; }

 private:
  bool find_next_stream();

  std::unique_ptr<z_stream_s> stream_;
  std::string bytes_;      ///< Some that were read, for the search after damage; then the rest.
  std::size_t read_ = 0;   ///< How many of them.
  std::size_t least_ = 1;  ///< Where in them a stream after this one can begin.
  bool is_searching_ = false;
  bool is_in_line_ = false;
  bool at_end_ = false;
  std::string damage_;
};

struct Gunzipped {
  std::string text;    ///< As far as it could be read.
  bool whole = false;  ///< Everything was read to its end.
  bool damaged =
      false;  ///< Some bytes were not gzip, or a checksum was wrong. Cut off is not damaged.
};

/// The same for bytes that are all there; at most `limit` bytes of text.
[[nodiscard]] Gunzipped gunzip(std::string_view bytes, std::size_t limit);

}  // namespace faultline

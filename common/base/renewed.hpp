#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"

namespace faultline {

/// A file that was written less than this long ago may be half-written, and is not loaded yet.
inline constexpr std::chrono::milliseconds kFileSettles{200};

/// Registers a file that a value is loaded from. Call it before reading the file.
using WatchFile = std::function<void(const std::string& path)>;

/// Implements Renewed<T> independently of T.
class RenewedFiles {
 public:
  using Value = std::shared_ptr<const void>;
  using Load = std::function<Result<Value>(const WatchFile&)>;

  [[nodiscard]] static Result<RenewedFiles> create(Load load);
  explicit RenewedFiles(Value fixed);
  [[nodiscard]] Value current() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// Holds a value that is loaded from files, and reloads it when a file changes: written in place,
/// renamed over, or behind a symbolic link that was swapped, as Kubernetes does it. While `load`
/// fails (a file is missing, a key does not match its certificate yet) the last good value stays,
/// and the log says why, once. A pipe is read once.
///
/// It has no thread: `current` costs one stat(2) per file, and nothing happens between calls.
/// Copies share the value. Any thread.
template <class T>
class Renewed {
 public:
  /// Loads the first value, and fails if `load` fails. Errors of `load` must not contain a secret.
  [[nodiscard]] static Result<Renewed> create(std::vector<std::string> paths,
                                              std::function<Result<T>()> load) {
    return create([paths = std::move(paths), load = std::move(load)](const WatchFile& watch) {
      for (const auto& path : paths) watch(path);
      return load();
    });
  }
  /// Like the overload above, but `load` registers the files, for a file that names further files.
  [[nodiscard]] static Result<Renewed> create(std::function<Result<T>(const WatchFile&)> load) {
    auto files = RenewedFiles::create(
        [load = std::move(load)](const WatchFile& watch) -> Result<RenewedFiles::Value> {
          auto value = load(watch);
          if (!value) return value.error();
          return RenewedFiles::Value{std::make_shared<const T>(std::move(value).value())};
        });
    if (!files) return files.error();
    return Renewed{std::move(files).value()};
  }
  /// Holds a fixed value that comes from no file.
  explicit Renewed(T fixed = {}) : files_(std::make_shared<const T>(std::move(fixed))) {}

  /// Returns the value, which is never null. The pointer stays the same until the files change.
  [[nodiscard]] std::shared_ptr<const T> current() const {
    return std::static_pointer_cast<const T>(files_.current());
  }

 private:
  explicit Renewed(RenewedFiles files) : files_(std::move(files)) {}

  RenewedFiles files_;
};

/// Holds a password or a token: either a fixed one, or the first line of a file that may change.
/// Call `current` at each use. Copies share the value. Any thread.
class RenewedSecret {
 public:
  RenewedSecret() = default;
  RenewedSecret(Secret fixed) : value_(std::move(fixed)) {}  // NOLINT(google-explicit-constructor)

  /// Reads the secret from a file. Fails with `invalid` and names `flag` (pass it without dashes).
  [[nodiscard]] static Result<RenewedSecret> from_file(const std::string& flag,
                                                       const std::string& path);

  [[nodiscard]] Secret current() const { return *value_.current(); }
  [[nodiscard]] bool empty() const { return current().empty(); }

 private:
  Renewed<Secret> value_;
};

}  // namespace faultline

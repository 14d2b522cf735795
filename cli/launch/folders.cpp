#include "cli/launch/folders.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"

namespace faultline::cli::launch {

namespace {

bool can_write_in(const std::string& folder) { return access(folder.c_str(), W_OK | X_OK) == 0; }

}  // namespace

std::optional<std::string> own_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr || *value == '\0' ? std::nullopt : std::optional<std::string>{value};
}

std::string temporary_prefix(const Variables& variables) {
  auto folder = variables("TMPDIR");
  const auto home = variables("HOME").value_or("");
  for (const char* other : {"/tmp", "/var/tmp", home.c_str()}) {
    if (!folder && can_write_in(other)) folder = other;
  }
  std::error_code ignored;
  const auto name = "faultline-" + std::to_string(geteuid()) + "-";
  return std::filesystem::absolute(folder.value_or("/tmp"), ignored) / name;
}

std::string lasting_folder(const Variables& variables) {
  // The XDG specification says to ignore a relative path.
  const auto state = variables("XDG_STATE_HOME");
  if (state && state->starts_with('/')) return *state + "/faultline/up";
  const auto home = variables("HOME");
  if (home && can_write_in(*home)) return *home + "/.local/state/faultline/up";
  return temporary_prefix(variables) + "up";
}

Status make_own_folder(const std::string& path) {
  const auto cannot = [&](const std::string& why) {
    return Error{ErrorCode::unavailable, "cannot keep state in " + path + ": " + why +
                                             "; choose another folder with --dir"};
  };
  std::error_code error;
  std::filesystem::create_directories(("." / std::filesystem::path{path}).parent_path(), error);
  if (error) return cannot(error.message());
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return cannot(std::strerror(errno));
  struct stat name {};
  struct stat folder {};
  if (lstat(path.c_str(), &name) != 0 || stat(path.c_str(), &folder) != 0) {
    return cannot(std::strerror(errno));
  }
  if (!S_ISDIR(folder.st_mode)) return cannot("it is not a folder");
  if (name.st_uid != geteuid() || folder.st_uid != geteuid()) {
    return cannot("it belongs to another user");
  }
  if ((folder.st_mode & S_IWOTH) != 0) return cannot("every user can write to it");
  if (!can_write_in(path)) return cannot(std::strerror(errno));
  return kDone;
}

Status write_private_file(const std::string& path, const std::string& text) {
  const auto file = replace_file(path, text, {.is_private = true, .has_other_writers = true});
  return file ? Status{kDone} : file.error();
}

std::optional<std::string> read_own_file(const std::string& path) {
  struct stat file {};
  if (lstat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || file.st_uid != geteuid()) {
    return std::nullopt;
  }
  const auto text = read_file(path);
  return text ? std::optional{*text} : std::nullopt;
}

}  // namespace faultline::cli::launch

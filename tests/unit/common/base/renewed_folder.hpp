#pragma once

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

namespace faultline::testing_files {

/// Provides a temporary folder whose files are backdated, so no test waits for them to settle.
class RenewedFolder {
 public:
  RenewedFolder() : root_((std::filesystem::temp_directory_path() / "renewed-XXXXXX").string()) {
    if (::mkdtemp(root_.data()) == nullptr) std::abort();
  }
  ~RenewedFolder() { std::filesystem::remove_all(root_); }
  RenewedFolder(const RenewedFolder&) = delete;
  RenewedFolder& operator=(const RenewedFolder&) = delete;

  [[nodiscard]] std::string path(const std::string& name) const { return root_ + "/" + name; }

  /// Writes a file in place and returns its path. Each write is dated a second after the last.
  std::string write(const std::string& name, const std::string& text) {
    std::filesystem::create_directories(std::filesystem::path{path(name)}.parent_path());
    std::ofstream{path(name)} << text;
    written_at_ += std::chrono::seconds{1};
    std::filesystem::last_write_time(path(name), written_at_);
    return path(name);
  }

 private:
  std::string root_;
  std::filesystem::file_time_type written_at_ =
      std::filesystem::file_time_type::clock::now() - std::chrono::hours{1};
};

}  // namespace faultline::testing_files

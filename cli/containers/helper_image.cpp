#include "cli/containers/helper_image.hpp"

#include <array>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <numeric>
#include <set>
#include <utility>
#include <vector>

#include <elf.h>
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "chaosd/docker/docker_json.hpp"
#include "chaosd/store/digest.hpp"
#include "cli/containers/engine.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/config/options.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

constexpr const char* kProgramLabel = "io.faultline.program";
constexpr std::size_t kTarBlock = 512;

/// Lists the libraries with LD_TRACE_LOADED_OBJECTS. Only the loader runs, not the program.
Result<std::string> trace_of(const std::vector<std::string>& command) {
  const Error cannot{ErrorCode::unavailable, "cannot run " + command.front()};
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return cannot;
  const Descriptor from{ends[0]};
  const Spawned loader = spawn_program({.argv = ExecList{command},
                                        .environment = ExecList{{"LD_TRACE_LOADED_OBJECTS=1"}},
                                        .file = command.front(),
                                        .output = ends[1]});
  ::close(ends[1]);
  if (loader.error != 0) return cannot;
  std::string trace;
  std::array<char, 4096> buffer{};
  for (ssize_t got = 0; (got = ::read(from.get(), buffer.data(), buffer.size())) > 0;) {
    trace.append(buffer.data(), static_cast<std::size_t>(got));
  }
  int status = 0;
  ::waitpid(loader.pid, &status, 0);
  if (status != 0) return cannot;
  return trace;
}

/// Returns the path of the dynamic loader, whose name depends on the architecture, or "".
std::string loader_in(const std::string& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry{folder, error}, end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().filename().string().starts_with("ld-linux")) return entry->path().string();
  }
  return {};
}

/// Returns a POSIX ustar header. `type` is '0' for a file and '5' for a folder.
std::string tar_header(const std::string& name, std::size_t size, char type) {
  std::string header(kTarBlock, '\0');
  const auto put = [&](std::size_t at, std::string_view text) {
    header.replace(at, text.size(), text);
  };
  const auto put_octal = [&](std::size_t at, int digits, std::size_t number) {
    std::array<char, 24> text{};
    std::snprintf(text.data(), text.size(), "%0*zo", digits, number);
    put(at, text.data());
  };
  put(0, name);
  put_octal(100, 7, 0755);
  put_octal(108, 7, 0);  // Owner.
  put_octal(116, 7, 0);  // Group.
  put_octal(124, 11, size);
  put_octal(136, 11, 0);  // Time.
  put(148, "        ");   // The checksum counts itself as blanks.
  header[156] = type;
  put(257, "ustar");
  put(263, "00");
  put_octal(148, 7,
            std::accumulate(header.begin(), header.end(), std::size_t{0},
                            [](std::size_t sum, unsigned char byte) { return sum + byte; }));
  header[155] = '\0';
  return header;
}

/// Checks an image import. The Engine answers 200, then reports each step in a line of JSON.
Status check_import(const Result<net::HttpResponse>& answer) {
  if (auto accepted = chaos::expect(answer, {200}); !accepted) return accepted;
  for (const auto line : split(answer->body, '\n')) {
    const auto step = wire::parse_json(line);
    const auto error = step ? wire::text_at(*step, "errorDetail/message") : "";
    if (!error.empty()) return Error{ErrorCode::upstream, "the Docker Engine answered: " + error};
  }
  return kDone;
}

}  // namespace

HelperImage::HelperImage(std::vector<std::string> command, std::string program)
    : command_(std::move(command)),
      program_(std::move(program)),
      digest_(chaos::sha256_hex(program_)) {}

Result<HelperImage> HelperImage::create(const Installation& installation) {
  const auto path = installation.program("faultline-nethold");
  auto program = path ? read_file(*path) : path.error();
  if (!program) return program.error();
  // An installation from the release archive has its own loader and libraries.
  const std::string libraries = (installation.prefix() / "lib/faultline").string();
  const std::string loader = loader_in(libraries);
  std::vector<std::string> command{*path};
  if (!loader.empty()) command = {loader, "--library-path", libraries, *path};
  return HelperImage{std::move(command), std::move(program).value()};
}

std::string HelperImage::usual_name() {
  return "faultline-nethold:" + std::string{config::program_version()};
}

std::string HelperImage::own_name() const { return usual_name() + "-" + digest_.substr(0, 12); }

bool HelperImage::is_on(chaos::DockerEngine& engine, const std::string& name) const {
  const auto image = engine.get("/images/" + name + "/json", engine_deadline());
  return image && wire::text_at(wire::at(*image, "Config/Labels"), kProgramLabel) == digest_;
}

Status HelperImage::build(chaos::DockerEngine& engine, const std::string& name) const {
  const auto version = engine.get("/version", engine_deadline());
  if (!version) return version.error();
  if (auto same = check_architecture(program_, wire::text_at(*version, "Arch")); !same) return same;
  const auto trace = trace_of(command_);
  const auto libraries = trace ? libraries_in(*trace) : trace.error();
  if (!libraries) return libraries.error();
  std::map<std::string, std::string> files{{"/faultline-nethold", program_}};
  for (const auto& [there, here] : *libraries) {
    auto content = read_file(here);
    if (!content) return content.error();
    files[there] = std::move(content).value();
  }
  auto archive = tar_of(files);
  if (!archive) return archive.error();
  const auto colon = name.rfind(':');
  std::string target = "/images/create?fromSrc=-&repo=" + percent_encoded(name.substr(0, colon)) +
                       "&tag=" + percent_encoded(name.substr(colon + 1));
  for (const std::string& change : {std::string{R"(ENTRYPOINT ["/faultline-nethold"])"},
                                    std::string{"ENV LD_LIBRARY_PATH=/usr/lib"},
                                    "LABEL " + std::string{kProgramLabel} + "=" + digest_}) {
    target += "&changes=" + percent_encoded(change);
  }
  auto request = engine.request("POST", target);
  request.headers.emplace_back("Content-Type", "application/x-tar");
  request.body = std::move(archive).value();
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes{2};
  return check_import(engine.call_all({request}, deadline).front());
}

Status check_architecture(const std::string& program, const std::string& of_engine) {
  Elf64_Ehdr header{};
  if (program.size() >= sizeof header) std::memcpy(&header, program.data(), sizeof header);
  const std::map<int, std::string> known{{EM_X86_64, "amd64"}, {EM_AARCH64, "arm64"}};
  const auto ours = known.find(header.e_machine);
  if (ours == known.end() || of_engine.empty() || ours->second == of_engine) return kDone;
  return Error{ErrorCode::unsupported, "this faultline-nethold is for " + ours->second +
                                           ", but the Docker Engine runs on " + of_engine +
                                           "; use the package or image of Faultline for " +
                                           of_engine};
}

Result<std::map<std::string, std::string>> libraries_in(std::string_view trace) {
  constexpr std::string_view kArrow = " => ";
  std::map<std::string, std::string> libraries;
  for (auto line : split(trace, '\n')) {
    line = trimmed(line.substr(0, line.rfind(" (0x")));
    const auto arrow = line.find(kArrow);
    const std::string name{line.substr(0, arrow)};
    const std::string path{arrow == std::string_view::npos ? line
                                                           : line.substr(arrow + kArrow.size())};
    if (path == "not found") {
      return Error{ErrorCode::not_found, "faultline-nethold needs " + name + "; install it"};
    }
    // The kernel's vDSO has no file. The loader is named by its path.
    if (path.starts_with('/')) libraries[name.starts_with('/') ? name : "/usr/lib/" + name] = path;
  }
  return libraries;
}

Result<std::string> tar_of(const std::map<std::string, std::string>& files) {
  std::string archive;
  std::set<std::string> folders;
  for (const auto& [path, content] : files) {
    if (path.size() >= 100) return Error{ErrorCode::invalid, "the path " + path + " is too long"};
    for (auto end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
      const std::string folder = path.substr(1, end);
      if (folders.insert(folder).second) archive += tar_header(folder, 0, '5');
    }
    archive.append(tar_header(path.substr(1), content.size(), '0')).append(content);
    archive.append((kTarBlock - content.size() % kTarBlock) % kTarBlock, '\0');
  }
  archive.append(2 * kTarBlock, '\0');
  return archive;
}

}  // namespace faultline::cli

// Every capture in this folder is a test. README.md says how to add one.

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "cli/capture/capture.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_read.hpp"
#include "tests/captures/recorded_nodes.hpp"
#include "tests/captures/replay.hpp"
#include "tests/captures/scratch_file.hpp"
#include "tests/unit/exporter/stepped_clock.hpp"

namespace faultline::capture {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kFolder = FAULTLINE_SOURCE_DIR "/tests/captures";
const std::string kSample = kFolder + "/format-1.gz";
constexpr std::string_view kExpected = ".expected.json";

/// Names a capture, or a folder of them, to replay in place of those here.
const char* given_captures() { return std::getenv("FAULTLINE_CAPTURES"); }

/// Whatever is no source file counts, so that no name hides a capture. So does a capture that only
/// has an expectation.
std::set<std::string> captures() {
  const fs::path place = given_captures() != nullptr ? given_captures() : kFolder;
  if (!fs::is_directory(place)) return {place};
  std::set<std::string> found;
  for (const auto& entry : fs::directory_iterator(place)) {
    std::string path = entry.path();
    const auto is_kind = [&](std::string_view end) { return path.ends_with(end); };
    if (entry.is_directory() || entry.path().filename().string().starts_with('.') ||
        std::ranges::any_of(std::array{".cpp", ".hpp", ".py", ".md", "CMakeLists.txt"}, is_kind)) {
      continue;
    }
    if (is_kind(kExpected)) path.resize(path.size() - kExpected.size());
    found.insert(path);
  }
  return found;
}

Result<json> expectation_of(const std::string& capture) {
  const auto path = capture + std::string{kExpected};
  if (!fs::exists(path)) return json::object();
  const auto text = input::read_text_file(path);
  auto parsed = text ? wire::parse_json(*text) : text.error();
  if (parsed && parsed->is_object()) return parsed;
  return Error{ErrorCode::invalid, path + " is not a JSON object"};
}

/// The whole test of one capture.
std::vector<std::string> problems_of(const std::string& path, const Result<json>& expectation) {
  const auto file = read_capture(path);
  if (!file) return {file.error().message};
  if (!expectation) return {expectation.error().message};
  const auto replayed = replay(*file);
  if (given_captures() != nullptr) std::puts(replayed.result.dump(2).c_str());
  return unexpected(replayed, *expectation);
}

class CaptureInFolder : public testing::TestWithParam<std::string> {};

TEST_P(CaptureInFolder, GivesWhatIsExpected) {
  for (const auto& problem : problems_of(GetParam(), expectation_of(GetParam())))
    ADD_FAILURE() << problem;
}

INSTANTIATE_TEST_SUITE_P(Each, CaptureInFolder, testing::ValuesIn(captures()), [](const auto& one) {
  auto name = fs::path{one.param}.filename().string();
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name + "_" + std::to_string(one.index);
});

std::string unpacked(const std::string& path) {
  std::ifstream file{path, std::ios::binary};
  const std::string bytes{std::istreambuf_iterator<char>{file}, {}};
  return gunzip(bytes, kTextBytesMax).text;
}

std::string packed(std::string_view text) {
  GzipWriter gzip;
  auto bytes = gzip.add(text);
  return bytes + gzip.finish();
}

std::string replaced(std::string text, std::string_view part, std::string_view by) {
  EXPECT_TRUE(text.contains(part)) << part;
  for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + by.size()))
    text.replace(at, part.size(), by);
  return text;
}

/// Returns the capture of a node of which only this page is known.
std::string capture_of_page(std::string_view page) {
  const SystemClock clock;
  Capture capture{clock};
  exporter::ClusterConfig cluster;
  cluster.sql.clear();
  cluster.http = {"node.example:8080"};
  capture.begin(cluster);
  const auto began = clock.steady();
  const auto call =
      capture.pass("metrics", {{.endpoint = cluster.http.front(), .target = "/_status/vars"},
                               [](const auto& /*answer*/) {},
                               [](std::string_view /*text*/) { return Status{kDone}; }});
  constexpr std::size_t kPiece = 1000;
  for (std::size_t at = 0; call && at < page.size(); at += kPiece)
    EXPECT_TRUE(call->on_text(page.substr(at, kPiece)));
  if (call) call->on_answer(net::HttpResponse{200});
  capture.read_ended("metrics", began);
  return capture.finish();
}

TEST(RealPage, OfV23GivesItsFigures) {
  const char* path = std::getenv("FAULTLINE_REAL_PAGE");
  if (path == nullptr)
    GTEST_SKIP() << "FAULTLINE_REAL_PAGE is not set; see tests/captures/README.md";
  const auto page = unpacked(path);
  ASSERT_EQ(page.size(), 845'786U) << path << " is not the page of v23.2.10, compressed with gzip";
  const ScratchFile file{capture_of_page(page)};
  EXPECT_THAT(problems_of(file.path(), json::parse(R"({
    "pages": {"n1": {
      "live_nodes": 1, "ranges": 91, "ranges_unavailable": 0, "ranges_underreplicated": 91,
      "replicas": 92, "leaseholders": 91, "connections_good": 2, "connections_bad": 0,
      "statements": 94, "latency_buckets": 61, "latency_p50_ms": 1.0, "commands_applied": 1520,
      "writes_stuck": 0, "breakers_tripped": 0, "licence_seconds": 0,
      "leader_leases": null, "followers_in_snapshot": null, "bytes_held_back": null}},
    "state": {"nodes": [{"node_id": 1, "ranges": 92, "leader_ranges": 91,
      "replication": {"live_nodes": 1, "ranges_counted": 91, "ranges_unavailable": 0}}]},
    "concluded": {"n1.stop": "cannot_tell"}})")),
              IsEmpty());
}

/// Returns the sentence with which these bytes are refused, without the file's name.
std::string refusal_of(std::string_view bytes) {
  const ScratchFile file{bytes};
  const auto read = read_capture(file.path());
  return read ? "it is read" : read.error().message.substr(file.path().size() + 1);
}

TEST(BadCapture, ThatIsCutOffAnywhereSaysSo) {
  const auto text = unpacked(kSample);
  const auto bytes = packed(text);
  const auto last_line = text.rfind('\n', text.size() - 2) + 1;
  for (const auto& cut : {bytes.substr(0, 5), bytes.substr(0, bytes.size() / 2),
                          bytes.substr(0, bytes.size() - 1), text.substr(0, text.size() / 2),
                          text.substr(0, last_line), packed(text.substr(0, last_line))}) {
    EXPECT_EQ(refusal_of(cut), "is cut off: its last line is missing; ask for the file again");
  }
}

TEST(BadCapture, ThatIsAnotherKindOfFileSaysSo) {
  for (const auto& bytes :
       {std::string{}, std::string{"\x89PNG\r\n\x1a\n\0\0", 10}, packed("ranges 3\n"), packed(""),
        std::string{"[1]"}, std::string{R"({"format":5})"}, packed(R"({"type":"hello","v":1})")}) {
    EXPECT_EQ(refusal_of(bytes), "is not a capture; `faultline doctor --capture FILE` makes one");
  }
}

TEST(BadCapture, OfANewerFormatSaysSo) {
  EXPECT_EQ(refusal_of(R"({"format":"faultline-capture","version":2})"),
            "has version 2 of the format, and this Faultline reads version 1; use a newer one");
}

TEST(BadCapture, ThatUnpacksToTooMuchIsNotUnpacked) {
  const auto mebibyte = packed(std::string(1U << 20U, ' '));
  std::string bomb;
  for (int i = 0; i < 10'000; ++i) bomb += mebibyte;
  EXPECT_EQ(refusal_of(bomb), "has more than 64 MiB of text, which no capture has");
}

TEST(BadCapture, ThatIsDamagedSaysWhere) {
  const auto text = unpacked(kSample);
  const auto first = text.substr(0, text.find('\n') + 1);
  EXPECT_EQ(refusal_of(first + "oops\n" + first), "is damaged in line 2: it is not JSON");
  EXPECT_THAT(refusal_of(first + R"({"at_ms":-1,"took_ms":0})"), HasSubstr("line 2: at_ms"));
  EXPECT_THAT(refusal_of(text + text), HasSubstr("the capture has ended before it"));
  auto bytes = packed(text);
  bytes[bytes.size() - 6] ^= 1;  // In the checksum.
  EXPECT_THAT(refusal_of(bytes), HasSubstr("it cannot be unpacked"));
}

TEST(EditedCapture, ReadsLikeTheOriginal) {
  const auto text = unpacked(kSample);
  const auto original = read_capture(kSample);
  ASSERT_TRUE(original);
  const auto on_windows = "\xEF\xBB\xBF" + replaced(text, "\n", "\r\n") + "\r\n";
  for (const auto& bytes : {text.substr(0, text.size() - 1), on_windows, packed(on_windows)}) {
    const ScratchFile file{bytes};
    const auto read = read_capture(file.path());
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_TRUE(std::ranges::equal(read->exchanges, original->exchanges, [](auto& a, auto& b) {
      return a.address == b.address && a.rows == b.rows && a.body == b.body;
    }));
    EXPECT_EQ(read->duration, original->duration);
  }
}

/// The problems of the healthy recording, without its expectation, after a change of its text.
std::vector<std::string> problems_with(std::string_view part, std::string_view by) {
  const ScratchFile file{replaced(unpacked(kFolder + "/v22.1-healthy.gz"), part, by)};
  return problems_of(file.path(), json::object());
}

TEST(CaptureWithoutExpectation, FailsIfAnAnswerDoesNotParse) {
  EXPECT_THAT(problems_with(R"("active")", "\"(left out)\""), Contains(HasSubstr("membership")));
  EXPECT_THAT(problems_with(R"("node_id{)", R"("other{)"), Contains(HasSubstr("no node_id")));
}

TEST(CaptureWithoutExpectation, FailsIfTheServerLacksAColumn) {
  EXPECT_THAT(problems_with("0A000", "42703"), Contains(HasSubstr("refused it with 42703")));
}

TEST(CaptureWithoutExpectation, FailsIfTheLiveRunConcludedSomethingElse) {
  EXPECT_THAT(problems_with(R"("n3.stop":"no")", R"("n3.stop":"yes")"),
              testing::ElementsAre(HasSubstr(R"(n3.stop was "yes" in the live run)")));
}

/// Returns how the replay fails a page that timed out, if the source asked for `next` after
/// `pause`.
std::string failure_before(const std::string& next, milliseconds pause) {
  const Error late{ErrorCode::timeout, "late"};
  CaptureFile file;
  file.exchanges = {{.address = "node:8080", .asked = "/_status/vars", .error = late},
                    {.began = pause, .address = "node:8080", .asked = next, .error = late}};
  file.reads = {{.source = "metrics", .exchanges = {0}}};
  RecordedNodes nodes{file};
  nodes.begin(file.reads.front());
  std::string failure;
  const auto note = [&](const Result<net::HttpResponse>& answer) {
    failure = answer ? std::to_string(answer->status) : std::string{to_string(answer.error().code)};
  };
  EXPECT_FALSE(nodes.pass("metrics", {{.endpoint = "node:8080", .target = "/_status/vars"}, note}));
  return failure;
}

TEST(Replay, ClosesAPageOnlyIfTheLiveRunDid) {
  EXPECT_EQ(failure_before("/_status/vars", milliseconds{10'000}), "503");
  EXPECT_EQ(failure_before("/_status/vars", milliseconds{70'000}), "timeout");
  EXPECT_EQ(failure_before("node_gauges", milliseconds{1}), "upstream");
}

TEST(Replay, DatesASlowPageByItsFirstByteAsTheLiveRunDid) {
  test::SteppedClock clock;
  Capture capture{clock};
  capture.begin({});
  const auto began = clock.steady();
  const net::HttpRequest request{.endpoint = "127.0.0.1:8080", .target = "/_status/vars"};
  const auto live = capture.pass(
      "metrics", {request, [](const auto& /*answer*/) {}, [](auto) { return Status{kDone}; }});
  ASSERT_TRUE(live);
  for (const auto* piece : {"ranges 3\n", "replicas 3\n"}) {
    clock.advance(milliseconds{2'000});
    EXPECT_TRUE(live->on_text(piece));
  }
  live->on_answer(net::HttpResponse{200});
  capture.read_ended("metrics", began);
  const ScratchFile saved{capture.finish()};
  const auto file = read_capture(saved.path());
  ASSERT_TRUE(file) << file.error().message;

  RecordedNodes nodes{*file};
  nodes.begin(file->reads.at(0));
  std::vector<SteadyTime::duration> times;
  const auto note_time = [&](const auto& /*text or answer*/) {
    times.push_back(nodes.steady() - RecordedNodes::kStart);
    return Status{kDone};
  };
  EXPECT_FALSE(
      nodes.pass("metrics", {{.endpoint = file->exchanges.at(0).address, .target = request.target},
                             [&](const auto& answer) { EXPECT_TRUE(note_time(answer)); },
                             note_time}));
  EXPECT_THAT(times, testing::ElementsAre(milliseconds{2'000}, milliseconds{4'000}));
}

TEST(Expectation, NamesEachFigureThatDiffersAndMayAcceptAProblem) {
  const Replayed replayed{json::parse(R"({"concluded": {"ranges": 3, "verdict": "available"}})"),
                          {"n1.stop was no", "n2.stop was no"}};
  const auto expectation = json::parse(R"({"concluded": {"ranges": 4, "typo": null},
                                           "accepted": {"n1.stop": "why", "n7": "why"}})");
  EXPECT_THAT(unexpected(replayed, expectation),
              testing::ElementsAre("n2.stop was no", "an accepted problem is gone: n7",
                                   "/concluded/ranges is 3, and should be 4",
                                   R"x(/concluded/typo is "(missing)", and should be null)x"));
}

}  // namespace
}  // namespace faultline::capture

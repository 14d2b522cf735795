#include "exporter/websocket/hub.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/asio/post.hpp>

#include "common/wire/frame_json.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::stream {

namespace asio = boost::asio;

namespace {

constexpr std::size_t kBatch = 256;           // Some 2 ms of sending.
constexpr std::size_t kEventsOnConnect = 50;  // Enough to see what led to now.

}  // namespace

Hub::Hub(asio::io_context& io, const HubOptions& options, Cluster& cluster,
         recorder::Recorder* recorder, Logger log)
    : io_(io),
      options_(options),
      cluster_(cluster),
      recorder_(recorder),
      log_(std::move(log)),
      ranges_(options.ranges_every),
      quiet_since_(std::chrono::steady_clock::now()),
      timer_(io) {}

void Hub::publish(const SnapshotPtr& snapshot, const std::vector<ClusterEvent>& events) {
  const std::lock_guard lock(mutex_);
  if (!news_.snapshot) asio::post(io_, [this] { broadcast(); });
  constexpr std::size_t kPassedMax = 32;
  if (news_.snapshot && recorder_ != nullptr && news_.passed.size() < kPassedMax) {
    news_.passed.push_back(news_.snapshot);
  }
  news_.snapshot = snapshot;
  auto& all = news_.events;
  all.insert(all.end(), events.begin(), events.end());
  // Who missed so many asks the board, or sees it by the ids.
  constexpr auto kEventsMax = static_cast<std::ptrdiff_t>(observe::SnapshotBoard::kEventsMax);
  if (std::ssize(all) > kEventsMax) all.erase(all.begin(), all.end() - kEventsMax);
}

void Hub::broadcast() {
  if (round_.active) return;  // It goes on with this when it ends.
  News news;
  {
    const std::lock_guard lock(mutex_);
    news = std::exchange(news_, {});
  }
  if (!news.snapshot) return;
  const bool delta_wanted = recorder_ != nullptr || has_v1_clients();
  const auto before = std::move(current_);
  current_ = std::make_unique<Publication>(news.snapshot, news.events,
                                           delta_wanted ? before.get() : nullptr);
  const bool ranges = (recorder_ != nullptr || has_range_watchers()) && update_ranges();
  if (recorder_ != nullptr && news.passed.empty()) record(*current_, ranges, news.events);
  if (!news.passed.empty()) record_passed(news, before.get(), ranges);
  if (!news.events.empty()) last_event_id_ = news.events.back().id;
  begin_round(true, ranges);
}

bool Hub::update_ranges() {
  if (!current_) return false;
  follow_ranges();
  // Leases cost the cluster a question each: only for who looks.
  const bool read = ranges_.may_read_leases() && has_range_watchers();
  return ranges_.update({cluster_.board().basis(), cluster_.range_leases(read)},
                        {cluster_.boot(), current_->seq()}, current_->at(),
                        std::chrono::steady_clock::now());
}

void Hub::follow_ranges() {
  sources::RangeIds wanted;
  for (const auto& client : clients_) {
    if (const auto range = client->followed_range()) wanted.insert(*range);
  }
  const auto latest = wanted.empty() ? nullptr : cluster_.board().latest();
  const auto followed = latest ? observe::followed_ranges(wanted, ranges_.listed(), *latest)
                               : sources::FollowedRanges{};
  awaits_leaseholder_ = !followed.unled.empty();
  cluster_.follow_ranges(followed);
}

const RangesNews& Hub::ranges() {
  if (recorder_ == nullptr && !has_range_watchers()) static_cast<void>(update_ranges());
  return ranges_;
}

void Hub::join(net::ServerRequest& request, Protocol protocol) {
  auto client = std::make_shared<WsClient>(protocol, *this);
  client->start(request);
  clients_.push_back(client);
  connected_.Increment();
  if (!ticking_) await_tick();
  greet(*client);
}

void Hub::say_goodbye() {
  for (const auto& client : clients_)
    client->close(net::WebSocket::CloseCode::going_away, "the exporter is shutting down");
}

Frame Hub::heartbeat() const {
  const wire::FrameHead head{cluster_.boot(), current_ ? current_->seq() : 0};
  return frame_of(wire::heartbeat_frame(head, SystemClock{}.wall()));
}

void Hub::count_sent(std::size_t bytes) {
  bytes_sent_.Increment(static_cast<double>(bytes));
  messages_sent_.Increment();
}

void Hub::count_dropped(std::string_view why) {
  dropped_.Increment();
  log_.warn("client dropped", {{"clients", client_count() - 1}, {"reason", why}});
}

void Hub::left() {
  ++gone_;
  connected_.Decrement();
}

// The judge has seen each of them, and must come to the same over the recording.
void Hub::record_passed(const News& news, const Publication* before, bool ranges_changed) {
  std::unique_ptr<Publication> last;
  for (const auto& snapshot : news.passed) {
    last = std::make_unique<Publication>(snapshot, std::vector<ClusterEvent>{},
                                         last ? last.get() : before);
    record(*last, false, {});
  }
  record(Publication{news.snapshot, news.events, last.get()}, ranges_changed, news.events);
}

void Hub::record(const Publication& publication, bool ranges_changed,
                 const std::vector<ClusterEvent>& events) {
  const bool begins = recorder_->wants_snapshot(publication.at());
  const bool whole = begins || !publication.delta();
  std::vector<std::string_view> more;
  if (begins && ranges_.known()) {
    more.push_back(*ranges_.whole());
  } else if (ranges_changed && ranges_.moved()) {
    more.push_back(*ranges_.change());
  }
  for (const Frame& event : publication.events()) more.push_back(*event);
  recorder_->add(publication.at(), whole ? *publication.whole() : *publication.delta(), more,
                 begins);
  recorder_->summary().add(publication.json());
  for (const auto& event : events) recorder_->summary().add_event(wire::to_json(event));
}

void Hub::begin_round(bool news, bool ranges) {
  remove_gone();
  // Not every client is sent the ranges.
  if (news || !ranges) quiet_since_ = std::chrono::steady_clock::now();
  round_ = {.active = true, .news = news, .ranges = ranges, .count = clients_.size()};
  if (!news && !ranges) round_.heartbeat = heartbeat();
  send_batch();
}

void Hub::send_batch() {
  const std::size_t end = std::min(round_.next + kBatch, round_.count);
  for (; round_.next < end; ++round_.next) {
    WsClient& client = *clients_[round_.next];
    if (round_.news) {
      client.offer(*current_);
    } else if (!round_.ranges) {
      client.offer_sign_of_life(round_.heartbeat);
    }
    if (round_.ranges) client.offer_change(ranges_);
  }
  if (round_.next < round_.count) {
    asio::post(io_, [this] { send_batch(); });
    return;
  }
  round_.active = false;
  // Not at once: with a constant stream of publications nothing else would run.
  asio::post(io_, [this] { broadcast(); });
}

void Hub::greet(WsClient& client) {
  if (client.protocol() == Protocol::faultline_v1) {
    const wire::FrameHead head{cluster_.boot(), current_ ? current_->seq() : 0};
    client.offer_news(frame_of(wire::hello_frame(head, options_.server, options_.heartbeat)));
    // What has gone round; the rest comes with the next round.
    const auto since = std::max<std::int64_t>(0, last_event_id_ - std::int64_t{kEventsOnConnect});
    for (const auto& event : cluster_.board().timeline(since, kEventsOnConnect).events) {
      if (event.id <= last_event_id_) client.offer_news(frame_of(wire::event_frame(head, event)));
    }
  }
  if (current_) client.offer_whole(*current_);
  // Until its first heartbeat, a client takes the snapshot's time for the present.
  if (client.protocol() == Protocol::faultline_v1 && cluster_.board().is_frozen())
    client.offer_news(heartbeat());
}

bool Hub::has_v1_clients() const {
  return std::any_of(clients_.begin(), clients_.end(), [](const auto& client) {
    return client->protocol() == Protocol::faultline_v1 && !client->gone();
  });
}

bool Hub::has_range_watchers() const {
  return std::any_of(clients_.begin(), clients_.end(),
                     [](const auto& client) { return client->watches_ranges(); });
}

void Hub::remove_gone() {
  if (gone_ == 0) return;
  std::erase_if(clients_, [](const auto& client) { return client->gone(); });
  gone_ = 0;
}

void Hub::await_tick() {
  ticking_ = true;
  const auto shortest = std::min(options_.heartbeat, options_.write_max) / 4;
  const milliseconds longest{awaits_leaseholder_ ? 200 : 1000};
  timer_.expires_after(std::clamp(shortest, milliseconds{5}, longest));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    tick();
    ticking_ = false;
    if (!clients_.empty()) await_tick();
  });
}

void Hub::tick() {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (client_count() > 0) cluster_.look();
  for (const auto& client : clients_) client->look_after(now);
  if (round_.active) return;
  remove_gone();
  if (!clients_.empty() && now - quiet_since_ >= options_.heartbeat) return begin_round(false);
  // At rest snapshots are rare, and leases are read in between.
  awaits_leaseholder_ = false;
  if (!has_range_watchers() || !update_ranges()) return;
  if (recorder_ != nullptr && ranges_.moved()) {
    recorder_->add(current_->at(), *ranges_.change(), {}, false);
  }
  begin_round(false, true);
}

}  // namespace faultline::stream

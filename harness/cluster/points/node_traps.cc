// See node_traps.h.
#include "harness/cluster/points/node_traps.h"

#include <sys/mman.h>

namespace cleave {

NodeTraps::NodeTraps(bool own_disk, bool only_logs)
    : own_disk_(own_disk), file_(Checked(memfd_create("cleave-calls", MFD_CLOEXEC), "memfd")) {
  Checked(ftruncate(file_.get(), sizeof(CallBoard)), "sizing the board of a node's calls");
  board_ = CallBoard::Map(file_.get());
  board_->only_logs = only_logs;
}

NodeTraps::~NodeTraps() { munmap(board_, sizeof(CallBoard)); }

bool NodeTraps::IsTask(const Json& task) {
  const Json& what = task.at("do");
  return what == "trap" || what == "await-trap" || what == "points";
}

asio::awaitable<Json> NodeTraps::Perform(std::shared_ptr<NodeTraps> self, Json task) {
  constexpr std::chrono::milliseconds kLookEvery{10};
  Json result;
  if (task["do"] == "points") {
    result = {{"life", self->life_}, {"disk", self->own_disk_}, {"points", Json::array()}};
    for (const auto& [point, seen] : self->AllPoints()) {
      if (point == kUnlistedPoints) {
        result[kUnlistedPoints] = seen.first;
      } else {
        result["points"].push_back(Json::array({point, seen.first, seen.second}));
      }
    }
    co_return result;
  }
  const std::string id = task.at("id");
  if (task["do"] == "trap") {
    self->Set(id, std::move(task["trap"]));
    co_return result;
  }
  const std::chrono::milliseconds limit(task.at("ms").get<int64_t>());
  const auto end = std::chrono::steady_clock::now() + limit;
  const char* awaited = task.value("answered", false) ? "error" : "point";
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (;;) {
    self->ReadHits();
    if (self->hits_.contains(id) && self->hits_[id].contains(awaited)) co_return self->hits_[id];
    const auto now = std::chrono::steady_clock::now();
    if (now >= end) co_return result;
    // All nodes look at the same moments, so that the controller wakes only once for them.
    timer.expires_at(now - now.time_since_epoch() % kLookEvery + kLookEvery);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

void NodeTraps::Set(const std::string& id, Json trap) {
  if (trap.is_null()) {
    traps_.erase(id);
    hits_.erase(id);
  } else if (traps_.contains(id)) {
    traps_[id].update(trap);
  } else if (!hits_.contains(id)) {
    const std::chrono::nanoseconds now = std::chrono::steady_clock::now().time_since_epoch();
    trap["since"] = now.count();
    traps_[id] = std::move(trap);
  }
  board_->traps.Put(traps_);
}

void NodeTraps::ReadHits() {
  const std::optional<Json> hits = board_->hits.Take(&hits_version_);
  if (!hits) return;
  for (const auto& [id, hit] : hits->items()) {
    if (traps_.contains(id)) hits_[id] = hit;
  }
}

bool NodeTraps::Holds() {
  ReadHits();
  return !hits_.empty();
}

void NodeTraps::Release() {
  if (!Holds()) return;
  for (const auto& hit : hits_.items()) traps_.erase(hit.key());
  board_->traps.Put(traps_);
}

NodeTraps::Points NodeTraps::AllPoints() {
  if (std::optional<Json> points = board_->points.Take(&points_version_)) points_ = *points;
  Points all = earlier_;
  for (const Json& row : points_) {
    auto& [count, calls] = all[row.at(0).get<std::string>()];
    count += row.at(1).get<uint64_t>();
    calls = row.at(2);
  }
  return all;
}

int NodeTraps::BeginLife() {
  Release();
  earlier_ = AllPoints();
  points_ = nullptr;
  ++life_;
  return file_.get();
}

}  // namespace cleave

// The launcher's side of traps: it counts the points of a server, and holds the call at which a
// trap springs. It never strikes by itself, so a fault is always recorded before it is felt.
#include <algorithm>
#include <map>
#include <mutex>

#include "harness/base/format.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/points/board.h"
#include "harness/cluster/points/fail_call.h"
#include "harness/cluster/points/trap_aim.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

WatchedCalls WatchedBy(const CallBoard& board) {
  if (!board.only_logs) return WatchedCalls::kAll;
  return getenv(kLogsToOutput) != nullptr ? WatchedCalls::kOutput : WatchedCalls::kLogs;
}

class PointWatcher {
 public:
  PointWatcher(const std::filesystem::path& data_directory, CallBoard& board, NodeCalls& calls)
      : disk_(data_directory),
        board_(board),
        calls_(calls),
        reader_(data_directory, calls, WatchedBy(board)) {}

  /// On the thread that answers.
  void Take(const HeldCall& call) {
    std::unique_lock lock(mutex_);
    ReadTraps();
    std::optional<SeenCall> seen = reader_.Read(call, on_sockets_);
    if (HoldsLogLine(call, seen)) return;
    if (seen) return Handle({call, std::move(*seen)});
    lock.unlock();
    calls_.Pass(call);
  }

  /// On a thread of its own: follows the node's orders while the server makes no calls.
  [[noreturn]] void Keep() {
    for (;;) {
      std::unique_lock lock(mutex_);
      ReadTraps();
      const bool busy = FinishHits();
      FailHeldCall(lock);
      if (TrueSteadyTime() >= publish_at_) PublishPoints();
      const uint32_t version = version_;
      lock.unlock();
      board_.traps.Await(version, busy ? kWhileBusy : kPublishEvery);
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kWhileBusy{2}, kPublishEvery{100};
  /// A new point is published soon. Mere counts can wait, and to write them all is costly.
  static constexpr std::chrono::milliseconds kPublishCounts{500};
  /// After a call, other threads get this long to acknowledge, and to come to their next call.
  static constexpr std::chrono::milliseconds kAfterCall{50};
  static constexpr std::chrono::seconds kLongestCall{10};
  static constexpr size_t kMostPoints = 2000, kMostProcesses = 4000;

  struct Held {
    HeldCall call;
    SeenCall seen;
  };
  struct Trap {
    TrapAim aim;
    bool after = false, freeze = false;
    std::string answer = {};
    Json hit = {};                   // null until it springs
    std::optional<Held> held = {};   // the call at which it sprang, while that waits
    std::optional<Held> doing = {};  // the same with `after`, until it is done
    Clock::time_point sprang = {};
  };
  struct Counted {
    uint64_t count = 0;
    std::vector<std::string> calls = {};
  };

  void ReadTraps() {
    const std::optional<Json> wanted = board_.traps.Take(&version_);
    if (!wanted) return;
    reader_.ForgetBegunLines();
    std::erase_if(traps_, [&](const auto& entry) {
      if (wanted->contains(entry.first)) return false;
      if (entry.second.held) LetGo(*entry.second.held);
      hits_.erase(entry.first);
      return true;
    });
    for (const auto& [id, trap] : wanted->items()) {
      const Trap fresh = {TrapAim(trap), trap.value("after", false), trap.value("freeze", false)};
      traps_.try_emplace(id, fresh).first->second.answer = trap.value("answer", "");
    }
    on_sockets_ = std::ranges::any_of(traps_, [](auto& one) { return one.second.aim.OnSockets(); });
    for (Held& call : std::exchange(frozen_, {})) Handle(std::move(call));
    board_.traps.Wake();  // Keep may have an answer to give
  }

  RecentCalls* RecentOf(const SeenCall& seen) {
    if (seen.socket || seen.kind == kLogCall) return nullptr;
    if (recent_.size() > kMostProcesses) recent_.clear();
    return &recent_[seen.process];
  }

  void LetGo(const Held& held) {
    calls_.Pass(held.call);
    if (RecentCalls* recent = RecentOf(held.seen))
      recent->Add(held.seen.Masked(), held.seen.Real());
  }

  /// Log lines are no crash points, so they are not counted, and only their own traps see them.
  bool HoldsLogLine(const HeldCall& call, const std::optional<SeenCall>& seen) {
    if (std::ranges::none_of(traps_, [](auto& one) { return one.second.aim.OnLogs(); }))
      return false;
    const std::optional<SeenCall> write = reader_.AsLogLine(call, seen);
    if (!write) return false;
    for (auto& [id, trap] : traps_) {
      if (!trap.hit.is_null()) continue;
      const SeenCall line = trap.aim.LineOf(*write);
      if (line.file.empty() || !trap.aim.Springs(line, nullptr, line.file)) continue;
      trap.hit = {{"call", line.kind}, {"point", line.file}, {"text", line.path}};
      trap.held = {call, line};
      Publish(id, trap);
      return true;
    }
    return false;
  }

  void Handle(Held held) {
    for (auto& [id, trap] : traps_) {
      if (trap.doing && trap.doing->call.thread() == held.call.thread()) trap.doing.reset();
      if (trap.freeze && !trap.hit.is_null() && !held.seen.socket) {
        if (!trap.hit.contains("before")) trap.hit["before"] = held.seen.Masked();
        return frozen_.push_back(std::move(held));
      }
    }
    const RecentCalls* recent = RecentOf(held.seen);
    const std::string point =
        (recent != nullptr ? recent->following() + " > " : "") + held.seen.Masked();
    Count(point, held.seen, recent);
    for (auto& [id, trap] : traps_) {
      if (!trap.hit.is_null() || !trap.aim.Springs(held.seen, recent, point)) continue;
      return Spring(id, trap, std::move(held), point);
    }
    LetGo(held);
  }

  void Count(const std::string& point, const SeenCall& seen, const RecentCalls* recent) {
    const bool full = points_.size() >= kMostPoints && !points_.contains(point);
    Counted& counted = full ? points_[kUnlistedPoints] : points_[point];
    if (publish_at_ == Clock::time_point::max()) publish_at_ = TrueSteadyTime() + kPublishCounts;
    if (counted.count++ > 0) return;
    publish_at_ = {};
    if (recent != nullptr) counted.calls = recent->Named();
    counted.calls.push_back(seen.Masked());
  }

  void Spring(const std::string& id, Trap& trap, Held held, const std::string& point) {
    const RecentCalls* recent = RecentOf(held.seen);
    trap.sprang = TrueSteadyTime();
    trap.hit = {{"call", held.seen.kind}, {"file", held.seen.file}, {"point", point}};
    if (recent != nullptr) trap.hit["following"] = recent->following();
    if (trap.after) LetGo(held);
    trap.hit[trap.after ? "after" : "before"] = held.seen.Masked();
    if (recent != nullptr && !recent->previous().empty()) {
      trap.hit["after"] = recent->previous();
      trap.hit["last-calls"] = recent->Last();
    }
    (trap.after ? trap.doing : trap.held) = std::move(held);
    PublishPoints();
    if (!trap.after) Publish(id, trap);
    board_.traps.Wake();
  }

  /// /proc shows the number of the call in which a thread sleeps, or "running".
  bool SleepsIn(const HeldCall& call) const {
    const std::string path = Format("{}/syscall", call.thread());
    const ScopedFd file(openat(calls_.proc(), path.c_str(), O_RDONLY | O_CLOEXEC));
    char text[16] = {};
    return read(file.get(), text, sizeof text - 1) > 0 &&
           std::string_view(text).starts_with(Format("{} ", call.number()));
  }

  /// Publishes the hits of traps with `after` once their calls are done. Returns whether some are
  /// not.
  bool FinishHits() {
    bool busy = false;
    for (auto& [id, trap] : traps_) {
      if (trap.hit.is_null() || hits_.contains(id)) continue;
      const auto age = TrueSteadyTime() - trap.sprang;
      if (age < kAfterCall || (trap.doing && age < kLongestCall && SleepsIn(trap.doing->call))) {
        busy = true;
      } else {
        Publish(id, trap);
      }
    }
    return busy;
  }

  void FailHeldCall(std::unique_lock<std::mutex>& lock) {
    for (auto& [key, trap] : traps_) {
      if (trap.answer.empty() || !trap.held) continue;
      const Held held = *std::exchange(trap.held, std::nullopt);
      const std::string id = key, how = trap.answer;
      lock.unlock();  // a short write waits for the disk
      const std::string error = FailCall(held.call, held.seen, how, disk_);
      lock.lock();
      if (const auto still = traps_.find(id); still != traps_.end()) {
        still->second.hit["error"] = error;
        Publish(id, still->second);
      }
      return;
    }
  }

  void Publish(const std::string& id, const Trap& trap) {
    hits_[id] = trap.hit;
    board_.hits.Put(hits_);
  }

  void PublishPoints() {
    Json points = Json::array();
    for (const auto& [point, counted] : points_) {
      points.push_back(Json::array({point, counted.count, counted.calls}));
    }
    board_.points.Put(points);
    publish_at_ = Clock::time_point::max();
  }

  const std::filesystem::path disk_;
  CallBoard& board_;
  NodeCalls& calls_;
  CallReader reader_;
  std::mutex mutex_;  // for all below
  uint32_t version_ = 0;
  std::map<std::string, Trap> traps_;
  Json hits_ = Json::object();
  std::vector<Held> frozen_;
  std::unordered_map<pid_t, RecentCalls> recent_;  // by process
  std::unordered_map<std::string, Counted> points_;
  Clock::time_point publish_at_ = Clock::time_point::max();  // never, while no count has changed
  bool on_sockets_ = false;                                  // a trap waits for a call on one
};

}  // namespace

void WatchPoints(const std::filesystem::path& data_directory, int board, NodeCalls& calls) {
  const ScopedFd file(board);
  const auto watcher =
      std::make_shared<PointWatcher>(data_directory, *CallBoard::Map(board), calls);
  calls.First([watcher](const HeldCall& call) { watcher->Take(call); });
  calls.Beside([watcher] { watcher->Keep(); });
}

}  // namespace cleave

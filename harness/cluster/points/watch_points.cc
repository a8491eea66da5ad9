// The launcher's side of traps: it counts the points of a server, and holds the call at which a
// trap springs. It never strikes by itself, so a fault is always recorded before it is felt.
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <unordered_map>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/cluster/points/board.h"
#include "harness/cluster/points/call_reader.h"
#include "harness/cluster/points/point.h"

namespace cleave {
namespace {

constexpr size_t kShortWriteBlock = 4096, kLongestShortWrite = 1 << 20;

/// A filter cannot change the arguments of a call. So the launcher writes the first half itself,
/// through the caller's own open file. Returns "" if there is no half.
std::string WriteOnlyHalf(const HeldCall& call, pid_t process) {
  const int number = call.number();
  const bool plain = number == SYS_write || number == SYS_pwrite64;
  if (!plain && number != SYS_writev && number != SYS_pwritev && number != SYS_pwritev2) return "";
  struct {
    uint64_t address, size;  // as in iovec
  } part = {call.argument(1), call.argument(2)};
  if (!plain && (part.size == 0 || !call.Read(call.argument(1), &part, sizeof part))) return "";
  size_t half = std::min<size_t>(part.size / 2, kLongestShortWrite);
  if (half > kShortWriteBlock) half -= half % kShortWriteBlock;
  // Aligned, for files with O_DIRECT.
  const std::unique_ptr<void, void (*)(void*)> bytes(
      std::aligned_alloc(kShortWriteBlock, kLongestShortWrite), std::free);
  if (half == 0 || !bytes || !call.Read(part.address, bytes.get(), half)) return "";
  const ScopedFd file = DescriptorOfProcess(process, static_cast<int>(call.argument(0)));
  const auto offset = static_cast<int64_t>(call.argument(3));
  const bool placed = number != SYS_write && number != SYS_writev && offset >= 0;
  const long written = syscall(placed ? SYS_pwrite64 : SYS_write, file.get(), bytes.get(), half,
                               offset, 0, kPassMark);
  if (written <= 0) return "";
  call.Return(written);
  return "a short write of " + std::to_string(written) +
         (plain ? " of " + std::to_string(part.size) : "") + " bytes";
}

/// Ends a held call as a failing disk or network would. `how` is "eio", "enospc", "short-write" or
/// "socket". Returns what the caller got: "EIO", or "a short write, 12 of 24 bytes". Returns "" if
/// it waited no longer. May wait for the disk.
std::string FailCall(const HeldCall& call, const SeenCall& seen, const std::string& how) {
  if (!call.Waits()) return "";
  const auto fail = [&call](int error, const char* name) {
    call.Return(-error);
    return name;
  };
  if (seen.kind == "connect") return fail(ECONNREFUSED, "ECONNREFUSED");
  if (seen.socket && seen.path.starts_with("udp")) return fail(ENETUNREACH, "ENETUNREACH");
  if (seen.socket) {
    // The connection must really end. No network loses bytes in the middle of a stream.
    const auto socket = static_cast<int>(call.argument(call.number() == SYS_splice ? 2 : 0));
    shutdown(DescriptorOfProcess(seen.process, socket).get(), SHUT_RDWR);
    return fail(ECONNRESET, "ECONNRESET");
  }
  if (how == "eio") return fail(EIO, "EIO");
  const std::string half = how == "short-write" ? WriteOnlyHalf(call, seen.process) : "";
  return half.empty() ? fail(ENOSPC, "ENOSPC") : half;
}

/// Decides at which call a trap springs. harness/run/faults/call_traps.h has the members of a trap.
class TrapAim {
 public:
  /// "since" in the trap is when it was set, in nanoseconds of the steady clock.
  explicit TrapAim(const Json& trap);

  /// Counts the call if it matches. `before` is nullptr for a call on a socket.
  bool Springs(const SeenCall& call, const RecentCalls* before, const std::string& point);
  bool OnSockets() const { return calls_.contains("send") || calls_.contains("connect"); }

 private:
  bool IsRipe(const SeenCall& call, const RecentCalls* before, const std::string& point) const;

  std::set<std::string, std::less<>> calls_, common_;
  std::string file_, following_;
  int64_t left_;
  std::chrono::steady_clock::time_point since_;
  std::unordered_map<std::string, int64_t> delays_;
  bool searches_;
  double new_share_ = 0;
  int64_t new_delay_ = 0;
  uint64_t seed_ = 0;
};

TrapAim::TrapAim(const Json& trap)
    : file_(trap.value("file", "")),
      following_(trap.value("following", "")),
      left_(trap.value("count", int64_t{1})),
      since_(std::chrono::nanoseconds(trap.at("since").get<int64_t>())),
      searches_(trap.contains("new")) {
  for (const Json& call : trap.at("calls")) calls_.insert(call.get<std::string>());
  if (!searches_) return;
  for (const Json& pair : trap.at("delays")) delays_[pair.at(0).get<std::string>()] = pair.at(1);
  const Json& others = trap.at("new");
  for (const Json& call : others.at("common")) common_.insert(call.get<std::string>());
  new_share_ = others.at("share");
  new_delay_ = others.at("ms");
  seed_ = others.at("seed");
}

bool TrapAim::Springs(const SeenCall& call, const RecentCalls* before, const std::string& point) {
  if (!calls_.contains(call.kind)) return false;
  if (!following_.empty() && (before == nullptr || before->following() != following_)) return false;
  const bool named = file_.empty() || PathMatches(file_, call.file) ||
                     PathMatches(file_, call.path) ||
                     (!call.to.empty() &&
                      (PathMatches(file_, call.to) || PathMatches(file_, MaskNumbers(call.to))));
  return named && (!searches_ || IsRipe(call, before, point)) && --left_ <= 0;
}

bool TrapAim::IsRipe(const SeenCall& call, const RecentCalls* before,
                     const std::string& point) const {
  const auto age = std::chrono::steady_clock::now() - since_;
  if (const auto known = delays_.find(point); known != delays_.end()) {
    return known->second >= 0 && age >= std::chrono::milliseconds(known->second);
  }
  if (age >= std::chrono::milliseconds(new_delay_)) return true;
  // Threads mix their usual calls in ever new orders, and those are no news.
  std::vector<std::string> named = before != nullptr ? before->Named() : std::vector<std::string>();
  named.push_back(call.Masked());
  if (std::ranges::all_of(named, [this](const auto& one) { return common_.contains(one); })) {
    return false;
  }
  // Otherwise only the first point of a new procedure would ever be struck.
  return Random::For(seed_, point).Chance(new_share_);
}

class PointWatcher {
 public:
  PointWatcher(const std::filesystem::path& data_directory, CallBoard& board, NodeCalls& calls)
      : board_(board), calls_(calls), reader_(data_directory, calls) {}

  /// On the thread that answers.
  void Take(const HeldCall& call) {
    std::unique_lock lock(mutex_);
    ReadTraps();
    std::optional<SeenCall> seen = reader_.Read(call, on_sockets_);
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
      if (Clock::now() >= publish_at_) PublishPoints();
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
    if (seen.socket) return nullptr;
    if (recent_.size() > kMostProcesses) recent_.clear();
    return &recent_[seen.process];
  }

  void LetGo(const Held& held) {
    calls_.Pass(held.call);
    if (RecentCalls* recent = RecentOf(held.seen))
      recent->Add(held.seen.Masked(), held.seen.Real());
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
    if (publish_at_ == Clock::time_point::max()) publish_at_ = Clock::now() + kPublishCounts;
    if (counted.count++ > 0) return;
    publish_at_ = {};
    if (recent != nullptr) counted.calls = recent->Named();
    counted.calls.push_back(seen.Masked());
  }

  void Spring(const std::string& id, Trap& trap, Held held, const std::string& point) {
    const RecentCalls* recent = RecentOf(held.seen);
    trap.sprang = Clock::now();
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
    const std::string path = std::to_string(call.thread()) + "/syscall";
    const ScopedFd file(openat(calls_.proc(), path.c_str(), O_RDONLY | O_CLOEXEC));
    char text[16] = {};
    return read(file.get(), text, sizeof text - 1) > 0 &&
           std::string_view(text).starts_with(std::to_string(call.number()) + " ");
  }

  /// Publishes the hits of traps with `after` once their calls are done. Returns whether some are
  /// not.
  bool FinishHits() {
    bool busy = false;
    for (auto& [id, trap] : traps_) {
      if (trap.hit.is_null() || hits_.contains(id)) continue;
      const auto age = Clock::now() - trap.sprang;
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
      const std::string error = FailCall(held.call, held.seen, how);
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

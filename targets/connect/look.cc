// The part of RunningStore that only reads: the look before the first write, and the watch over the
// store's room while clients work.
#include <algorithm>
#include <utility>

#include "harness/base/format.h"
#include "harness/run/clients/answers.h"
#include "targets/connect/running_store.h"
#include "targets/connect/time_limits.h"

namespace cleave {
namespace {

/// A pooler makes a client wait when its pool is empty. Its other clients wait as long as we do.
constexpr std::chrono::seconds kLeastWaitForPool{1};
/// The trial of many connections to a distant store ends early.
constexpr std::chrono::seconds kConnectionTrialTime{10};
/// No workload fills a store faster, in bytes a millisecond.
constexpr int64_t kFastestFill = 20'000;
/// The run ends if the store answers so often in a row, but does not tell its room.
constexpr int kMostBlindLooks = 3;
/// With these errors the clients may still be filling the store. All others come from faults.
constexpr std::string_view kErrorsOfBlindLook[] = {"nonsense", "too-many-clients", "not-allowed",
                                                   "login-needed"};

std::string ConcurrencyAdvice(int64_t clients) {
  if (clients < 1) return "no --concurrency is low enough: wait for free connections";
  return Format("use --concurrency {} or less, or raise the limit", clients);
}

}  // namespace

asio::awaitable<std::vector<std::string>> RunningStore::Look() {
  co_await ReachAll();
  co_await InspectAll();
  std::vector<std::string> actions = findings_.noticed();
  for (std::string& question : OpenQuestions()) actions.push_back(std::move(question));
  co_return actions;
}

std::string RunningStore::RiskOf(Upset upset) const {
  if (upset == Upset::kFailover) return "";
  return "a server that ends loses what it has only in memory, and its replicas may follow it";
}

asio::awaitable<StoreHarm> RunningStore::AskForHarm(Cluster* nodes, size_t server, Upset upset) {
  cluster_ = nodes;
  if (urls_.empty()) ReadUrls();
  if (server >= primaries_.size()) throw std::runtime_error("its URL cannot be used");
  co_await LookUp(server);
  StoreHarm harm;
  co_await FinishWithin(patience_, KeepResult(HarmTo(server, upset), &harm));
  co_return harm;
}

std::vector<std::string> RunningStore::OpenQuestions() const {
  std::vector<std::string> actions;
  for (const OpenQuestion& question : findings_.open()) actions.push_back(question.Words());
  return actions;
}

asio::awaitable<void> RunningStore::Inspect(size_t) {
  findings_.Notice(
      "check nothing of the store but its address: not its role, limits or neighbours");
  co_return;
}

asio::awaitable<void> RunningStore::ReachAll() {
  if (urls_.empty()) ReadUrls();
  for (size_t server = 0; server < urls_.size(); ++server) co_await Reach(server);
}

asio::awaitable<void> RunningStore::InspectAll() {
  for (size_t server = 0; server < ServersWithClients(); ++server) {
    const std::string refused = Format("cannot test {}: ", urls_[server].PublicText());
    try {
      co_await FinishWithin(patience_, Inspect(server));
      co_await FinishWithin(patience_, RequireRoom(server));
      if (!options_.looked) co_await TryConnections(server);
      RefuseAddressOfReplicas();
    } catch (const StoreRefused& refusal) {
      throw StoreRefused(refused + refusal.what());
    } catch (const StoreError& error) {
      throw std::runtime_error(refused + Explained(error));
    } catch (const std::exception& error) {
      throw StoreRefused(Format("{}a safety check failed unexpectedly: {}", refused, error.what()));
    }
  }
}

/// Cleave's own clients connect until they meet the primary. A user's client takes what it gets.
void RunningStore::RefuseAddressOfReplicas() {
  if (!options_.empty || !address_has_replicas_) return;
  findings_.Refuse(Hazard::kReplica,
                   "the address also leads to replicas, where the workload's client would read "
                   "stale data",
                   "name the primary's own address");
}

size_t RunningStore::ServersWithClients() const { return ClientsFollowLeader() ? 1 : urls_.size(); }

/// One more than the clients need is for probes, and for the store's other users.
int64_t RunningStore::ConnectionsNeeded() const {
  const auto servers = static_cast<int64_t>(ServersWithClients());
  return (options_.clients + servers - 1) / servers + 1;
}

void RunningStore::RequireConnections(const ConnectionRoom& room) {
  if (!findings_.Holds(room.limited, {"the store is near its limit of connections",
                                      "the run's clients may leave only one for others"})) {
    return;
  }
  limit_is_known_ = true;
  const int64_t free = room.left + 1;
  // All clients may be logging in at once, only to find that they must leave.
  to_leave_ = std::clamp<int64_t>((free - ConnectionsNeeded()) / 2, 1, ConnectionsNeeded());
  // The connections of the look before may not have ended yet.
  if (options_.looked || free >= ConnectionsNeeded()) return;
  throw StoreRefused(LackOfConnections(free, Format("{} leaves only {}", room.limit, free)));
}

std::string RunningStore::LackOfConnections(int64_t free, const std::string& why) const {
  const auto servers = static_cast<int64_t>(ServersWithClients());
  return Format("the run needs {} connections, and {}\n  {}", ConnectionsNeeded(), why,
                ConcurrencyAdvice((free - 1) * servers));
}

/// The limits of poolers and proxies cannot be read. Connections are opened one after the other, so
/// at most one waits in a pooler's queue: it would keep its place there even after it is closed.
asio::awaitable<void> RunningStore::TryConnections(size_t server) {
  using Clock = std::chrono::steady_clock;
  const int64_t wanted = ConnectionsNeeded() - (limit_is_known_ ? 1 : 0);
  std::chrono::nanoseconds wait =
      std::max<std::chrono::nanoseconds>(kLeastWaitForPool, probe_time_);
  std::string why;
  int64_t most = 0;
  // A login may also be late because a machine is busy.
  for (int attempt = 0; attempt < 2; ++attempt) {
    std::vector<std::shared_ptr<void>> held;
    const auto end = Clock::now() + kConnectionTrialTime;
    try {
      while (std::ssize(held) < wanted && Clock::now() < end) {
        const auto begin = Clock::now();
        std::shared_ptr<void> connection;
        co_await FinishWithin(wait, KeepResult(HoldConnection(server), &connection));
        if (!connection) co_return;
        held.push_back(std::move(connection));
        wait = std::max<std::chrono::nanoseconds>(wait, 4 * (Clock::now() - begin));
      }
      why.clear();
    } catch (const StoreError& error) {
      why = error.what();
    }
    most = std::max<int64_t>(most, std::ssize(held));
    held.clear();
    co_await SpareTheStore();
    if (why.empty()) co_return;
  }
  throw StoreRefused(LackOfConnections(
      most, Format("the server or its pooler gave only {} (then: {})", most, why)));
}

asio::awaitable<void> RunningStore::RequireRoom(size_t server) {
  const DataRoom room = co_await RoomOf(server);
  if (!findings_.Holds(room.limited, {Format("the store is near its {}", room.name),
                                      Format("a run could {}", room.harm), room.remedy})) {
    co_return;
  }
  if (room.limit - room.used < room.Needed()) {
    findings_.Refuse(Hazard::kRoom, Format("{}, so a run could {}", room.Words(), room.harm),
                     room.remedy);
  }
  if (findings_.Allows(Hazard::kRoom)) co_return;
  // After the question this is no news: a run that does end early says why.
  if (cluster_ == nullptr) {
    findings_.Notice(Format("end the run early if the store comes near its {}", room.name));
  }
  with_limit_.push_back(server);
}

asio::awaitable<void> RunningStore::BeforeClients(RunNotes notes) {
  const auto executor = co_await asio::this_coro::executor;
  const auto ended = [this, notes](const std::exception_ptr& error) {
    if (error)
      EndEarly(notes,
               Format("because the watch of the store's room failed: {}", ExceptionText(error)));
  };
  for (const size_t server : with_limit_) asio::co_spawn(executor, WatchRoom(server, notes), ended);
}

asio::awaitable<void> RunningStore::WatchRoom(size_t server, RunNotes notes) {
  int blind = 0;
  for (int64_t spare = 0; !main_phase_ended_;) {
    const int64_t pause = std::clamp<int64_t>(spare / kFastestFill, 100, 5000);
    co_await SpareTheStore(std::chrono::milliseconds(pause));
    DataRoom room;
    try {
      if (!main_phase_ended_) co_await FinishWithin(patience_, KeepResult(RoomOf(server), &room));
    } catch (const StoreError& error) {
      if (!std::ranges::contains(kErrorsOfBlindLook, error.symbol)) continue;
      room.limited = SafetyAnswer::CannotTell(error.what());
    }
    if (room.limited.kind() == SafetyAnswer::Kind::kCannotTell) {
      spare = 0;
      if (++blind < kMostBlindLooks) continue;
      EndEarly(notes, Format("because the store no longer tells its room: {}", room.limited.why()));
    }
    blind = 0;
    if (room.limited.kind() != SafetyAnswer::Kind::kYes) continue;
    spare = room.limit - room.used - room.Needed() / 2;
    if (spare < 0) EndEarly(notes, Format("before it could {}: {}", room.harm, room.Words()));
  }
}

void RunningStore::EndEarly(const RunNotes& notes, const std::string& why) {
  if (std::exchange(main_phase_ended_, true)) return;
  warnings_.push_back(Format("the run ended early, {}", why));
  notes.end_main_phase();
}

}  // namespace cleave

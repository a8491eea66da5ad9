// See adopted_node.h. Invariant: the journal knows of each signal before it is sent.
#include "harness/cluster/remote/agent/adopted_node.h"

#include <algorithm>
#include <fstream>
#include <thread>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/safety_answer.h"
#include "harness/base/status.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/processes/processor_limit.h"
#include "harness/cluster/remote/agent/fleeting_data.h"
#include "harness/cluster/remote/agent/log_follower.h"
#include "harness/cluster/remote/agent/running_store.h"
#include "harness/cluster/remote/agent/serve_node.h"
#include "harness/cluster/remote/agent/store_identity.h"

namespace cleave {
namespace {

bool NamesProcesses(const Json& running) {
  return running.contains("pid_file") || running.contains("unit") || running.contains("pid_1");
}

class AdoptedNode : public Node {
 public:
  AdoptedNode(Agent& agent, const Json& self, const Json& running)
      : journal_(agent.journal()),
        name_(self.value("name", "")),
        address_(self.value("address", "")),
        logs_(agent.folder() / "logs"),
        visible_(NamesProcesses(running)),
        store_(running) {
    create_directory(logs_);
    ChildOptions follow = {{}, MinimalEnvironment("/"), "/", -1, -1, -1};
    if (running.contains("unit"))
      follow.argv = {"journalctl", "-fn0", "-u", running.value("unit", "")};
    if (running.contains("log")) follow.argv = {"tail", "-n0", "-F", running.value("log", "")};
    if (!follow.argv.empty()) follower_.emplace(follow, logs_ / "store.log");
  }

  const std::string& name() const override { return name_; }
  const std::string& address() const override { return address_; }
  const std::filesystem::path& data_directory() const override { return no_data_; }
  const std::filesystem::path& log_directory() const override { return logs_; }
  NodeSite site() const override { return {.logs = logs_}; }
  bool Running() const override { return !visible_ || !store_.Pids().empty(); }
  std::string ExitDescription() const override { return Running() ? "" : "ended"; }
  std::vector<ProcessState> Processes() const override { return StatesOfProcesses(store_.Pids()); }

  asio::awaitable<void> Start(const Program&) override {
    if (!Running()) {
      if (const Status can = store_.CheckCanStart(); !can) throw std::runtime_error(can.error());
      if (Clock::now() > start_deadline_) {  // Otherwise an earlier start command is at work.
        RecordEnd({});
        store_.Launch();
        start_deadline_ = Clock::now() + kStartTime;
      }
      for (const auto end = start_deadline_; !Running();) {
        if (Clock::now() > end) {
          throw std::runtime_error(
              Format("its start command started no store within {} s", kStartTime.count()));
        }
        co_await Nap();
      }
    }
    start_deadline_ = {};
    journal_.Forget("kill");
  }

  asio::awaitable<void> Kill() override {
    const std::vector<pid_t> pids = store_.Pids();
    if (pids.empty()) co_return;
    RecordEnd(pids);
    for (const pid_t pid : pids) kill(pid, SIGKILL);
    const bool ended = co_await End(pids, kDeathTime);
    Resume();
    if (!ended) throw std::runtime_error("its processes have outlived SIGKILL");
  }

  asio::awaitable<void> Stop(std::chrono::milliseconds grace) override {
    const std::vector<pid_t> pids = store_.Pids();
    if (pids.empty()) co_return;
    RecordEnd(pids);
    kill(pids.front(), SIGTERM);
    Resume();
    const bool ended = co_await End(pids, grace);
    if (!ended) co_await Kill();
  }

  void KillProcess(int pid) override {
    if (!store_.Lives(pid)) return;
    RecordEnd({pid});
    kill(pid, SIGKILL);
  }

  void Pause() override {
    journal_.Record("pause", store_.Describe());
    paused_ = true;
    if (limit_) limit_->Hold(true);
    StopProcesses([this] { return store_.Pids(); }, std::chrono::seconds(2));
  }

  void Resume() override {
    if (!std::exchange(paused_, false)) return;
    ContinueStore(store_.Describe());
    if (limit_) limit_->Hold(false);
    journal_.Forget("pause");
  }
  bool Paused() const override { return paused_; }

  void LimitProcessor(double share) override {
    limit_.reset();
    if (share >= 1) return journal_.Forget("cpu");
    journal_.Record("cpu", store_.Describe());
    limit_ = std::make_unique<ProcessorLimit>(share);
    limit_->Hold(paused_);
    limit_->Follow([store = store_]() mutable { return store.Pids(); });
  }
  ProcessorUse MeasureProcessor() const override {
    return limit_ ? limit_->Measure() : ProcessorUse{};
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds kStartTime{30}, kDeathTime{10};

  void RecordEnd(const std::vector<pid_t>& pids) {
    Json description = store_.Describe();
    description["ending"] = pids;
    journal_.Record("kill", std::move(description));
  }

  static asio::awaitable<void> Nap() {
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer(executor, std::chrono::milliseconds(10));
    co_await timer.async_wait(asio::use_awaitable);
  }

  /// Whether they end in time. A supervisor may start others meanwhile.
  asio::awaitable<bool> End(const std::vector<pid_t>& pids, std::chrono::milliseconds limit) {
    const auto end = Clock::now() + limit;
    for (const pid_t pid : pids) {
      while (store_.Lives(pid)) {
        if (Clock::now() > end) co_return false;
        co_await Nap();
      }
    }
    co_return true;
  }

  UndoJournal& journal_;
  const std::string name_, address_;
  const std::filesystem::path logs_, no_data_;
  const bool visible_;
  mutable AdoptedStore store_;
  Clock::time_point start_deadline_;
  bool paused_ = false;
  std::unique_ptr<ProcessorLimit> limit_;
  std::optional<LogFollower> follower_;
};

Status CheckSignalsReach(const Json& running) {
  if (!NamesProcesses(running))
    return std::unexpected("\"running\" names no \"pid_file\" and no \"unit\"");
  const std::vector<pid_t> pids = AdoptedStore(running).Pids();
  const std::string named = running.value("pid_file", running.value("unit", ""));
  if (pids.empty()) {
    throw std::runtime_error(
        Format("the store does not run: {} {}", named,
               running.contains("unit") ? "has no process" : "is missing, unreadable or stale"));
  }
  for (const pid_t pid : pids) {
    if (pid == 1)
      return std::unexpected(
          "the store is pid 1, which only a container's engine can stop or kill");
    if (pid == getpid()) return std::unexpected(Format("the agent itself runs under {}", named));
    if (kill(pid, 0) != 0 && errno == EPERM)
      return std::unexpected("the store is another user's: allow sudo");
  }
  return {};
}

/// The agent before this one may have left the store to be started again a moment ago.
Status AwaitTheStore(const Json& running) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  for (AdoptedStore store(running);; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    const std::vector<pid_t> pids = store.Pids();
    Status found = std::unexpected("the store has ended");
    if (!pids.empty()) found = CheckIsTheStore(running, pids);
    if (found || std::chrono::steady_clock::now() >= end) return found;
  }
}

/// A package manager replaces the program of a running server, as a StatefulSet does a template.
Status CheckProgramIsCurrent(pid_t pid) {
  constexpr std::string_view kGone = " (deleted)";
  std::error_code error;
  const std::string program = std::filesystem::read_symlink(
      Format("/proc/{}/exe", pid), error);  // CheckIsTheStore needs the same right.
  if (!program.ends_with(kGone)) return {};
  return std::unexpected(
      Format("its program {} was replaced or removed after it started, so a restart may upgrade "
             "the store or fail. Finish that upgrade first, as the store's manual describes",
             program.substr(0, program.size() - kGone.size())));
}

constexpr std::string_view kWatchdogDevice = "/dev/watchdog";

/// Yes has the device.
SafetyAnswer HoldsWatchdog(pid_t pid) {
  namespace fs = std::filesystem;
  std::error_code error, gone;
  fs::directory_iterator each(Format("/proc/{}/fd", pid), error);
  for (; !error && each != fs::directory_iterator(); each.increment(error)) {
    const std::string file = fs::read_symlink(each->path(), gone);
    if (file.starts_with(kWatchdogDevice)) return SafetyAnswer::Yes(file);
  }
  const bool hidden = error == std::errc::permission_denied && fs::exists(kWatchdogDevice, gone);
  return hidden ? SafetyAnswer::CannotTell("allow sudo") : SafetyAnswer::No();
}

/// The kernel resets the machine unless the process that has armed a watchdog keeps writing to it.
/// That may be a manager, which waits for the store's answer first. systemd waits for no store.
void SurveyWatchdog(const std::vector<pid_t>& store, Json* survey) {
  for (const pid_t pid : AllProcesses()) {
    const SafetyAnswer holds = HoldsWatchdog(pid);
    if (holds.kind() == SafetyAnswer::Kind::kNo) continue;
    std::string name;
    std::ifstream(Format("/proc/{}/comm", pid)) >> name;
    if (pid == 1 && name == "systemd") continue;

    const bool own = std::ranges::contains(store, pid);
    const std::string who =
        Format("{} {} ({})", own ? "the store's process" : "the process", pid, name);
    if (holds.kind() == SafetyAnswer::Kind::kYes) {
      (*survey)["watchdog"] = Format(
          "{} has {} open, so the machine may reboot if the store freezes or dies. Turn off that "
          "watchdog for the test (in Patroni: watchdog.mode off)",
          who, holds.why());
      return;
    }
    if (own) {
      (*survey)["watchdog"] =
          Format("Cleave cannot see whether {} has armed the watchdog: {}", who, holds.why());
    } else {
      (*survey)["watchdog_doubt"] = Format(
          "Cleave cannot see whether a manager of the store has armed the watchdog, which would "
          "reboot the machine during a pause: {}",
          holds.why());
    }
  }
}

/// For FindStoreLimits. `contained`: the controller has the container's engine.
Json SurveyStore(const Json& running, bool contained, const std::filesystem::path& folder) {
  AdoptedStore store(running);
  const std::vector<pid_t> pids = store.Pids();
  const bool whole = running.contains("pid_1");
  Json survey = {{"ends_container", whole}};
  if (pids.empty()) return survey;
  if (whole) survey["stranger"] = CheckIsTheStore(running, pids).error_or("");
  if (whole) survey["sockets_hidden"] = SocketsOfContainerAreHidden();
  SurveyWatchdog(pids, &survey);
  const bool ends = whole || (contained && ContainerEndsWith(pids[0]));
  survey["ends_container"] = ends;
  survey["fleeting"] = FleetingMounts(pids, ends, folder);
  if (const SafetyAnswer dies = store.DiesWithLogin(); dies.kind() != SafetyAnswer::Kind::kNo) {
    survey["warning"] = Format(
        "{}, so a store that Cleave starts again may end when Cleave logs out: allow sudo, or name "
        "its \"unit\"",
        dies.why());
  }
  return survey;
}

}  // namespace

void ServeAdoptedNode(Agent& agent) {
  const Json& session = agent.session();
  Json running = session.at("running");
  const Status signals = CheckSignalsReach(running);
  const std::string stranger = signals ? AwaitTheStore(running).error_or("") : "";
  AdoptedStore store(running);
  if (!signals) {
    // A ContainerNode makes the other process faults.
    agent.Lacks(running.contains("pid_1") ? "fault cpu" : "process", signals.error());
  } else if (const Status starts = store.CheckCanStart(); !starts) {
    agent.Lacks("restart", starts.error());
  } else if (const std::vector<pid_t> pids = store.Pids(); !pids.empty()) {
    const Status current = CheckProgramIsCurrent(pids[0]);
    if (!current) agent.Lacks("restart", current.error());
  }
  if (!stranger.empty()) {  // The node does not even learn of these processes.
    running.erase("pid_file");
    running.erase("unit");
  } else if (signals) {
    store.Confirm();
    running = store.Describe();
  }
  agent.Add("survey", [running, stranger, folder = agent.folder()](const Json& contained) {
    if (!stranger.empty()) return Json{{"stranger", stranger}};
    return SurveyStore(running, contained == true, folder);
  });
  const Json& self = session.at("nodes").at(session.at("node").get<size_t>());
  ServeNode(agent, std::make_shared<AdoptedNode>(agent, self, running));
}

}  // namespace cleave

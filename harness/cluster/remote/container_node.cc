// See container_node.h.
#include "harness/cluster/remote/container_node.h"

#include <fstream>
#include <iomanip>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/agent/greeting.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/container_ends.h"
#include "harness/run/run_until_done.h"

namespace cleave {
bool StoreIsContainer(const Machine& machine) { return machine.running.contains("pid_1"); }

ContainerNode::ContainerNode(asio::io_context& io, AgentLink& link, std::filesystem::path logs)
    : RemoteNode(link, std::move(logs)),
      agent_(link),
      tick_(io),
      idle_(io, asio::steady_timer::time_point::max()) {
  RunUntilDone(io, Inspect());
  joined_ = started_;
  FollowLog("--tail=0");
  link.ExpectRestarts();
  link.OnEvent("down", [this](const Json&) {
    Note("the agent has ended, and with it the faults of packets that arrive here");
    Want(wanted_);
  });
  Tick();
}

void ContainerNode::FollowLog(const std::string& from) {
  std::vector<std::string> words = agent_.machine().engine;
  words.insert(words.end(), {"logs", "--follow", from, id_});
  follower_.emplace(UserCommand(words), log_directory() / "stdout.log");
}

void ContainerNode::Note(const std::string& text) const {
  const time_t now = time(nullptr);
  tm parts = {};
  std::ofstream(log_directory() / "restarts.log", std::ios::app)
      << std::put_time(gmtime_r(&now, &parts), "%FT%TZ ") << text << "\n";
}

void ContainerNode::Tick() {
  tick_.expires_after(std::chrono::seconds(1));
  tick_.async_wait([this](boost::system::error_code error) {
    if (error || released_) return;
    const bool guard_ended = fault_ && !fault_->Beat() && !busy_;
    Want(guard_ended ? "" : wanted_);
    Tick();
  });
}

void ContainerNode::Want(std::string deed) {
  wanted_ = std::move(deed);
  if (released_ || std::exchange(busy_, true)) return;
  asio::co_spawn(tick_.get_executor(), Work(), [this](const std::exception_ptr& error) {
    if (!error_) error_ = error;
    busy_ = false;
    if (!error && (wanted_ != done_ || revive_)) return Want(wanted_);
    idle_.cancel();
  });
}

asio::awaitable<void> ContainerNode::Work() {
  if (std::exchange(revive_, false)) co_await AskEngine(agent_.machine(), "start");
  if (wanted_ != done_ && fault_) {
    const std::unique_ptr<EngineFault> ending = std::move(fault_);
    done_.clear();
    co_await ending->Heal();
  }
  if (wanted_ != done_) {
    fault_ = std::make_unique<EngineFault>(agent_.machine(), id_, wanted_, grace_);
    done_ = wanted_;
    agent_.ExpectAbsence(true);
    co_await fault_->Injected();
    co_await Inspect();
  }
  if (fault_) co_return;
  if (agent_.absent()) {
    co_await Rejoin();
  } else if (waiters_.use_count() > 1) {
    // A user's command may have paused the container, and the agent with it.
    co_await Inspect();
    if (status_ == "paused") agent_.ExpectAbsence(true);
  }
}

/// The engine may learn of a container's end later than the link does, so the agent counts as lost
/// only after several looks.
asio::awaitable<void> ContainerNode::Rejoin() {
  constexpr int kMostVainLooks = 5;
  try {
    co_await Inspect();
    if (status_ != "running") co_return;
    if (started_ != joined_) {
      const bool had_network = !agent_.opened().at("lacks").contains("network");
      FollowLog("--since=" + started_);
      co_await agent_.Reconnect();
      joined_ = started_;
      const std::string why = agent_.opened().at("lacks").value("network", "");
      if (had_network && !why.empty()) co_return agent_.Lose(Format("after its restart, {}", why));
      Note(Format("started at {} with {}; the network faults that are in force are restored",
                  started_, Join(AddressesOfContainer(last_))));
    }
    auto settle = agent_.Call("settle", nullptr);
    co_await std::move(settle);
    agent_.ExpectAbsence(false);
    vain_looks_ = 0;
  } catch (const std::runtime_error& error) {
    if (++vain_looks_ >= kMostVainLooks) agent_.Lose(error.what());
  }
}

asio::awaitable<void> ContainerNode::Inspect() {
  const Json container = co_await InspectContainer(agent_.machine());
  const Json& state = container.at("State");
  id_ = container.value("Id", "");
  status_ = state.value("Status", "");
  started_ = state.value("StartedAt", "");
  exit_code_ = state.value("ExitCode", 0);
  last_ = container;
  if (first_.is_null()) first_ = container;
  agent_.machine().forwards = ForwardsOfContainer(container, OuterAddresses());
  MayHaveMoved();
}

NodeEnd ContainerNode::EndNow(const NodeEnd& first) const {
  return EndOfContainer(first_, last_, first);
}

/// While a container runs without an agent, nobody can vouch for its links.
asio::awaitable<void> ContainerNode::Settle() {
  if (!fault_ && agent_.absent()) Want(wanted_);  // A user's command may have brought it back.
  const AgentLink::Wait steps = {
      [this] {
        return !busy_ && (released_ || fault_ || !agent_.absent() || status_ != "running");
      },
      [this] {
        return wanted_.empty() ? "its engine to bring it back"
                               : Format("its engine to {}", wanted_);
      },
      std::chrono::minutes(2)};
  co_await agent_.WaitFor(steps);
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
  const std::shared_ptr<int> waiting = waiters_;
  co_await agent_.Settle();
}

asio::awaitable<void> ContainerNode::Release() {
  Want("");
  while (busy_) co_await idle_.async_wait(kAwaitTuple);
  released_ = true;
  tick_.cancel();
}

asio::awaitable<void> ContainerNode::Start(const Program&) {
  revive_ = wanted_.empty();
  Want("");
  co_await Settle();
}

asio::awaitable<void> ContainerNode::Kill() {
  if (Running()) Want("kill");
  co_await Settle();
}

asio::awaitable<void> ContainerNode::Stop(std::chrono::milliseconds grace) {
  grace_ = std::chrono::ceil<std::chrono::seconds>(grace);
  if (Running()) Want("stop");
  co_await Settle();
}

void ContainerNode::Pause() {
  const bool possible = !agent_.opened().at("lacks").contains("fault pause");
  if (possible && wanted_.empty() && Running()) Want("pause");
}

void ContainerNode::Resume() {
  if (Paused()) Want("");
}

bool ContainerNode::Running() const { return status_ == "running" || status_ == "paused"; }

std::string ContainerNode::ExitDescription() const {
  return Running() ? "" : Format("exited with {}", exit_code_);
}

std::vector<ProcessState> ContainerNode::Processes() const {
  if (!Running()) return {};
  std::vector<ProcessState> processes = RemoteNode::Processes();
  for (ProcessState& process : processes) {
    if (status_ == "paused") process.state = 'T';
  }
  return processes;
}

}  // namespace cleave

// See remote_node.h.
#include "harness/cluster/remote/remote_node.h"

#include "harness/base/format.h"
#include "harness/cluster/remote/agent/log_tail.h"
#include "harness/cluster/remote/agent/node_messages.h"
#include "harness/run/nodes/free_port.h"

namespace cleave {

RemoteNode::RemoteNode(AgentLink& link, std::filesystem::path logs,
                       std::vector<std::string> admitted)
    : link_(link), logs_(std::move(logs)), site_{.remote = true, .admitted = std::move(admitted)} {
  create_directories(logs_);
  link.OnEvent("log", [this](const Json& piece) { WriteLogPiece(logs_, piece); });
  link.OnEvent("state", [this](const Json& state) { TakeState(state.at("node")); });
  link.OnEvent("exit", [this](const Json& event) { TakeExit(event); });
}

void RemoteNode::TakeState(const Json& state) {
  if (!starting_) running_ = state.at("running");
  processes_ = FromWire<std::vector<ProcessState>>(state.at("processes"));
  processor_ = FromWire<ProcessorUse>(state.at("processor"));
  state.at("troubles").get_to(troubles_);
  if (data_.empty()) data_ = state.value("data", "");
  site_.logs = state.value("logs", "");
  site_.scratch = state.value("scratch", "");
}

void RemoteNode::TakeExit(const Json& event) {
  running_ = false;
  processes_.clear();
  exit_ = FromWire<ServerExit>(event.at("exit"));
  exit_words_ = event.value("words", "");
  if (watcher_ != nullptr) watcher_->Ended(*this, exit_, event.at("asked"));
}

std::string RemoteNode::ExitDescription() const {
  if (!link_.lost().empty()) return "is out of reach";
  return running_ ? "" : exit_words_;
}

asio::awaitable<Json> RemoteNode::Ask(const std::string& method, Json arguments) {
  if (link_.machine().running.is_null()) return link_.Call(method, std::move(arguments));
  return link_.CallAndWait(method, std::move(arguments),
                           method == "start" ? "the store to start again" : "the store to end");
}

asio::awaitable<void> RemoteNode::Do(const char* method, Json arguments) {
  auto call = Ask(method, std::move(arguments));
  co_await std::move(call);
  co_await link_.Settle();
}

asio::awaitable<Json> RemoteNode::Perform(Json task) {
  return link_.Call("perform", std::move(task));
}

asio::awaitable<void> RemoteNode::Guard(const std::vector<uint16_t>& ports) {
  std::set<uint16_t> all = guarded_;
  for (const uint16_t port : ports) {
    if (all.insert(port).second) co_await RequireFreePort(*this, port);
  }
  if (site_.admitted.empty()) guarded_ = all;
  if (all == guarded_) co_return;
  auto call = link_.Call("guard-ports", {{"ports", all}});
  try {
    co_await std::move(call);
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(
        Format("{}\n"
               "  Without a firewall rule the server would admit everybody. If nobody else can "
               "reach it, say \"private\": true in the cluster file.",
               error.what()));
  }
  guarded_ = all;
}

asio::awaitable<void> RemoteNode::Start(const Program& program) {
  const bool ran = running_;
  if (watcher_ != nullptr) watcher_->Starts(*this, program);
  running_ = starting_ = true;
  paused_ = false;
  auto call = Ask("start", ToWire(program));
  try {
    co_await Guard(program.ports);
    co_await std::move(call);
  } catch (...) {
    starting_ = false;
    running_ = running_ && ran;
    throw;
  }
  starting_ = false;
  co_await link_.Settle();
}

asio::awaitable<void> RemoteNode::Stop(std::chrono::milliseconds grace) {
  paused_ = false;
  return Do("stop", ToWire(grace));
}

void RemoteNode::Pause() {
  paused_ = running_;
  link_.Send("pause", nullptr);
}

void RemoteNode::Resume() {
  paused_ = false;
  link_.Send("resume", nullptr);
}

void RemoteNode::SetClock(const ClockShift& shift) { link_.Send("set-clock", ToWire(shift)); }

asio::awaitable<ClockReport> RemoteNode::ReadClock(std::chrono::nanoseconds span) {
  auto call = link_.Call("read-clock", ToWire(span));
  const Json report = co_await std::move(call);
  co_return FromWire<ClockReport>(report);
}

void RemoteNode::TroubleDisk(const DiskTrouble& trouble) {
  link_.Send("trouble-disk", ToWire(trouble));
}

}  // namespace cleave

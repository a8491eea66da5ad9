// See serve_node.h.
#include "harness/cluster/remote/agent/serve_node.h"

#include <set>

#include "harness/cluster/remote/agent/log_tail.h"
#include "harness/cluster/remote/agent/node_messages.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kLogInterval{10};  // A schedule may wait for a line.

class NodeServer : public NodeWatcher {
 public:
  NodeServer(Agent& agent, std::shared_ptr<Node> node)
      : agent_(agent),
        node_(std::move(node)),
        logs_(node_->site().logs, [&agent](Json piece) { agent.Push("log", std::move(piece)); }),
        timer_(agent.io()) {
    node_->SetWatcher(this);
    AddChanges();
    for (const char* name : {"start", "kill", "stop", "read-clock", "perform"}) {
      agent.AddWaiting(name,
                       [this, name](Json arguments) { return Do(name, std::move(arguments)); });
    }
    SendLogsLater();
  }
  ~NodeServer() override { node_->SetWatcher(nullptr); }

  void Starts(const Node&, const Program&) override {}
  void Ended(const Node& node, ServerExit exit, bool asked) override {
    logs_.Flush();  // The controller reads the last words when it hears of the end.
    agent_.Push("exit",
                {{"exit", ToWire(exit)}, {"asked", asked}, {"words", node.ExitDescription()}});
  }

  Json State() {
    const bool running = node_->Running();
    node_->SetWatcher(this);  // reports an end that the event loop has not seen yet
    std::vector<uint64_t> troubles(DiskTrouble::kKinds);
    for (const DiskTrouble::Kind kind : troubled_) troubles[kind] = node_->DiskTroubles(kind);
    return {{"running", running},
            {"processes", ToWire(node_->Processes())},
            {"processor", ToWire(node_->MeasureProcessor())},
            {"troubles", troubles},
            {"data", node_->data_directory()},
            {"logs", node_->site().logs},
            {"scratch", node_->site().scratch}};
  }

 private:
  void AddChanges() {
    const auto add = [this](const char* name, void (*change)(Node&, const Json&)) {
      agent_.Add(name, [this, change](const Json& arguments) {
        change(*node_, arguments);
        return Json();
      });
    };
    add("pause", [](Node& node, const Json&) { node.Pause(); });
    add("resume", [](Node& node, const Json&) { node.Resume(); });
    add("expect-exit", [](Node& node, const Json&) { node.ExpectExit(); });
    add("kill-process", [](Node& node, const Json& pid) { node.KillProcess(pid); });
    add("limit-processor", [](Node& node, const Json& share) { node.LimitProcessor(share); });
    add("set-clock", [](Node& node, const Json& to) { node.SetClock(FromWire<ClockShift>(to)); });
    add("sync-disk", [](Node& node, const Json&) { node.SyncDisk(); });
    add("heal-disk", [](Node& node, const Json& kind) { node.HealDisk(kind); });
    agent_.Add("trouble-disk", [this](const Json& arguments) {
      const auto trouble = FromWire<DiskTrouble>(arguments);
      node_->TroubleDisk(trouble);
      troubled_.insert(trouble.kind);
      return Json();
    });
  }

  asio::awaitable<Json> Do(std::string_view method, Json arguments) {
    Json result;
    if (method == "start") {
      const auto program = FromWire<Program>(arguments);
      co_await node_->Start(program);
    } else if (method == "kill") {
      co_await node_->Kill();
    } else if (method == "stop") {
      co_await node_->Stop(FromWire<std::chrono::milliseconds>(arguments));
    } else if (method == "read-clock") {
      const auto span = FromWire<std::chrono::nanoseconds>(arguments);
      const ClockReport report = co_await node_->ReadClock(span);
      result = ToWire(report);
    } else {
      result = co_await node_->Perform(std::move(arguments));
    }
    co_return result;
  }

  void SendLogsLater() {
    timer_.expires_after(kLogInterval);
    timer_.async_wait([this](boost::system::error_code error) {
      if (error) return;
      if (agent_.backlog() == 0) logs_.Step();
      SendLogsLater();
    });
  }

  Agent& agent_;
  std::shared_ptr<Node> node_;
  LogTail logs_;
  asio::steady_timer timer_;
  std::set<DiskTrouble::Kind> troubled_;
};

}  // namespace

void ServeNode(Agent& agent, std::shared_ptr<Node> node) {
  agent.AddState("node", [server = std::make_shared<NodeServer>(agent, std::move(node))] {
    return server->State();
  });
}

}  // namespace cleave

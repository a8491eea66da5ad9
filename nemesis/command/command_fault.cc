// command: a fault made of the user's commands. It took effect if the proof failed before the
// injection and succeeded after it. It has healed when the proof fails again.
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "nemesis/choice.h"
#include "nemesis/command/command_guard.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kBetweenProofs{200};
constexpr size_t kQuotedOutputBytes = 500;

/// "exited with 1: no such pod".
std::string CommandWords(const Json& answer) {
  std::string output = Redact(answer.value("output", ""));
  output.erase(0, output.size() - std::min(output.size(), kQuotedOutputBytes));
  return answer.value("ending", "") + (output.empty() ? "" : ": " + output);
}

class CommandFault : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    return ChooseNodes(context, std::move(parameters));
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    if (context.commands == nullptr) throw FaultError("this run has no --fault-inject");
    Begin(context.cluster, parameters["nodes"]);
    const Json before = co_await context.commands->Run("prove", environment_);
    proves_anything_ = before["code"] != 0;
    injected_ = true;
    co_await Require(context, "inject");
    if (!proves_anything_) {
      evidence_["proof"] = "it succeeded before the injection, so it proves nothing";
      co_return;
    }
    const bool proven = co_await AwaitProof(context, true);
    evidence_["effective"] = proven;
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    evidence_ = Evidence::object();
    evidence_["healed"] = !injected_;
    if (!injected_) co_return;
    co_await Require(context, "heal");
    // The command may have killed a server that only Cleave can start.
    for (Node* node : struck_) co_await context.holds.Start(context.target, *node);
    bool healed = true;
    if (proves_anything_) healed = co_await AwaitProof(context, false);
    evidence_["healed"] = healed;
    injected_ = !healed;
  }

  asio::awaitable<Evidence> Observe(FaultContext&) override { co_return evidence_; }

 private:
  void Begin(const Cluster& cluster, const Json& nodes) {
    std::vector<std::string> names, hosts;
    struck_.clear();
    for (const int index : NodesFromJson(cluster, nodes, "nodes")) {
      Node& node = *cluster.nodes()[index];
      names.push_back(node.name());
      hosts.push_back(node.address());
      if (node.Running()) struck_.push_back(&node);
    }
    environment_ = {{"FAULT_NODE", Join(names, " ")}, {"FAULT_HOST", Join(hosts, " ")}};
    evidence_ = {{"effective", false}};
  }

  asio::awaitable<void> Require(FaultContext& context, const char* step) {
    const Json answer = co_await context.commands->Run(step, environment_);
    if (answer["code"] != 0) {
      throw FaultError(Format("--fault-{} {}", step, CommandWords(answer)));
    }
    evidence_[step] = CommandWords(answer);
  }

  /// An effect may come and go some time after its command has returned.
  asio::awaitable<bool> AwaitProof(FaultContext& context, bool in_force) {
    const auto deadline = std::chrono::steady_clock::now() + context.commands->limit();
    asio::steady_timer pause(co_await asio::this_coro::executor);
    for (;;) {
      const Json answer = co_await context.commands->Run("prove", environment_);
      evidence_["proof"] = CommandWords(answer);
      const int code = answer["code"].get<int>();
      if (in_force ? code == 0 : code > 0) co_return true;
      if (std::chrono::steady_clock::now() >= deadline) co_return false;
      pause.expires_after(kBetweenProofs);
      co_await pause.async_wait(asio::use_awaitable);
    }
  }

  Json environment_;
  Evidence evidence_ = Evidence::object();
  std::vector<Node*> struck_;
  bool injected_ = false, proves_anything_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeCommandFault() { return std::make_unique<CommandFault>(); }

}  // namespace cleave

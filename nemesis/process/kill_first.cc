// See kill_first.h.
#include "nemesis/process/kill_first.h"

#include "nemesis/choice.h"
#include "nemesis/settle.h"

namespace cleave {

KillFirst::KillFirst(const char* member, std::unique_ptr<Fault> kill)
    : member_(member), kill_(std::move(kill)) {}

asio::awaitable<Json> KillFirst::Choose(FaultContext& context, Json parameters) {
  return kill_->Choose(context, std::move(parameters));
}

asio::awaitable<void> KillFirst::Inject(FaultContext& context, const Json& parameters) {
  injected_ = true;
  struck_ = Json::object();
  co_await kill_->Inject(context, parameters);
  co_await SettleCluster(context.cluster);
  for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
    Node& node = *context.cluster.nodes()[index];
    Json shown = co_await Strike(node, parameters);
    struck_[node.name()] = std::move(shown);
  }
}

asio::awaitable<void> KillFirst::Heal(FaultContext& context) {
  injected_ = false;
  return kill_->Heal(context);
}

asio::awaitable<Evidence> KillFirst::Observe(FaultContext& context) {
  Evidence evidence = co_await kill_->Observe(context);
  if (injected_) evidence[member_] = struck_;
  co_return evidence;
}

}  // namespace cleave

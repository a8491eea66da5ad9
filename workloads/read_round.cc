// An operation leaves its queue only at its invocation, because the runner may drop a step.
#include "workloads/read_round.h"

#include <algorithm>

#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

/// So many failures in a row end a node's round, because each may take a whole timeout. A node that
/// has answered in this round may only have some unreadable keys.
constexpr int kFailuresOfSilentNode = 3, kFailuresOfAnsweringNode = 12;

}  // namespace

void ReadRound::Start(std::vector<std::deque<Op>> queues) {
  queues_ = std::vector<Queue>(queues.size());
  for (size_t i = 0; i < queues.size(); ++i) queues_[i].operations = std::move(queues[i]);
}

void ReadRound::Cancel() {
  for (Queue& queue : queues_) queue.operations.clear();
}

bool ReadRound::Over() const {
  const auto empty = [](const Queue& queue) { return queue.operations.empty(); };
  return open_.empty() && std::ranges::all_of(queues_, empty);
}

int32_t ReadRound::NodeOf(int32_t thread) const {
  if (const auto open = open_.find(thread); open != open_.end()) return open->second;
  const auto nodes = static_cast<int32_t>(queues_.size());
  if (nodes == 0 || thread >= kMostReadersOfNode * nodes) return -1;
  for (int32_t node = thread % nodes; node < nodes; node += threads_) {
    if (!queues_[node].operations.empty()) return node;
  }
  return -1;
}

Step ReadRound::Next(const Context& context, const GeneratorPtr& self) const {
  std::vector<int32_t> able = context.free;
  std::erase_if(able, [this](int32_t thread) { return NodeOf(thread) < 0; });
  if (able.empty()) {
    return context.free.size() < context.threads.size() ? gen::Pending(self) : gen::Done();
  }
  const int32_t thread = able[context.chance % able.size()];
  Step step = gen::Emit(context, queues_[NodeOf(thread)].operations.front(), self);
  step.thread = thread;
  return step;
}

int32_t ReadRound::Take(const Event& event) {
  const int32_t thread = event.process % threads_, node = NodeOf(thread);
  Queue& queue = queues_.at(node);
  if (event.type == EventType::kInvoke) {
    open_[thread] = node;
    queue.operations.pop_front();
    return node;
  }
  open_.erase(thread);
  if (event.type == EventType::kOk) {
    queue.answered = true;
    queue.failures = 0;
  } else if (++queue.failures >=
             (queue.answered ? kFailuresOfAnsweringNode : kFailuresOfSilentNode)) {
    queue.operations.clear();
  }
  return node;
}

}  // namespace cleave

// See timed_operations.h.
#include "harness/history/records/timed_operations.h"

#include <algorithm>
#include <cmath>
#include <queue>
#include <tuple>
#include <unordered_map>

#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

class TimedEvents {
 public:
  TimedEvents(std::vector<TimedOperation> operations, long double unit, EventCollector* collector)
      : operations_(std::move(operations)), unit_(unit), collector_(collector) {}

  void Run() {
    if (!std::ranges::is_sorted(operations_, {}, &TimedOperation::call)) {
      std::ranges::stable_sort(operations_, {}, &TimedOperation::call);
    }
    collector_->builder().Reserve(2 * operations_.size());
    returned_.resize(operations_.size());
    for (uint32_t i = 0; i < operations_.size(); ++i) {
      for (; !open_.empty() && open_.top().first < operations_[i].call; open_.pop()) {
        Return(open_.top().second);
      }
      Call(i);
    }
    for (; !open_.empty(); open_.pop()) Return(open_.top().second);
    if (overlaps_ == 0) return;
    collector_->Warn(
        first_overlap_,
        "the client's previous operation returns at or after this call, so the two "
        "are concurrent and belong to different processes" +
            (overlaps_ == 1 ? "" : ", like " + std::to_string(overlaps_ - 1) + " more"));
  }

 private:
  /// A client has more than one process only if its operations touch or overlap.
  struct Client {
    std::vector<int32_t> idle;
    size_t processes = 0;
    int32_t own = 0;
    uint32_t latest = 0;  // the operation that was called last
  };

  int64_t Nanoseconds(long double time) const {
    const long double since = (time - operations_.front().call) * unit_;
    return unit_ == 0 || since > 9e18L ? kNoTime : std::llround(since);
  }

  int32_t IdleProcess(uint32_t i) {
    const TimedOperation& op = operations_[i];
    if (op.client == kNoValue) return nameless_++;
    Client& client = clients_[op.client];
    const uint32_t previous = std::exchange(client.latest, i);
    // A lock belongs to a process, so a client must not change its process while it holds one.
    const bool locks = op.completion.function == kAcquire || op.completion.function == kRelease;
    if (locks && previous != i && client.processes > 0 && operations_[previous].ret == op.call) {
      Return(previous);
    }
    if (client.processes == 0 || client.idle.empty()) {
      const ValueTable& values = collector_->values();
      const bool text = values.kind(op.client) == ValueKind::kString;
      std::string name = text ? std::string(values.AsText(op.client)) : values.ToText(op.client);
      if (++client.processes > 1 || name.ends_with("nemesis")) {
        name += "/" + std::to_string(client.processes);
      }
      client.idle.push_back(collector_->ProcessByName(name));
      if (client.processes == 1) client.own = client.idle.back();
    }
    auto chosen = std::ranges::find(client.idle, client.own);
    if (chosen == client.idle.end()) {
      --chosen;
      if (overlaps_++ == 0) first_overlap_ = op.origin.line;
    }
    const int32_t process = *chosen;
    client.idle.erase(chosen);
    return process;
  }

  void Split(RawEvent* invocation, TimedOperation* op) {
    const ValueTable& values = collector_->values();
    if (invocation->value == kNull) invocation->value = op->completion.value;  // of a read
    auto problem = SplitTuple(values, invocation);
    if (op->input == kNull) invocation->value = kNull;
    if (!problem) problem = SplitTuple(values, &op->completion);
    if (problem) collector_->Fail(op->origin.line, std::move(*problem));
  }

  void Call(uint32_t i) {
    TimedOperation& op = operations_[i];
    op.completion.process = IdleProcess(i);
    RawEvent invocation = op.completion;
    invocation.type = EventType::kInvoke;
    invocation.value = op.input;
    invocation.time = Nanoseconds(op.call);
    if (collector_->independent()) Split(&invocation, &op);
    collector_->Add(invocation, op.origin.line);
    collector_->builder().AddOrigin(op.origin);
    // It does not matter when a client gave up, and its process is free for the next operation.
    if (op.completion.type == EventType::kInfo) return Return(i);
    open_.emplace(*op.ret, i);
  }

  void Return(uint32_t i) {
    if (returned_[i]) return;
    returned_[i] = true;
    TimedOperation& op = operations_[i];
    op.completion.time = op.ret ? Nanoseconds(*op.ret) : kNoTime;
    collector_->Add(op.completion, op.origin.line);
    if (op.client != kNoValue) clients_[op.client].idle.push_back(op.completion.process);
  }

  using Pending = std::pair<long double, uint32_t>;  // the time of the return, and the operation
  std::vector<TimedOperation> operations_;
  const long double unit_;
  EventCollector* collector_;
  std::priority_queue<Pending, std::vector<Pending>, std::greater<>> open_;
  std::vector<bool> returned_;
  std::unordered_map<ValueId, Client> clients_;
  int32_t nameless_ = 0;
  size_t overlaps_ = 0, first_overlap_ = 0;
};

}  // namespace

void AddTimedOperations(std::vector<TimedOperation> operations, long double unit,
                        EventCollector* collector) {
  const auto nameless = [](const TimedOperation& op) { return op.client == kNoValue; };
  if (!std::ranges::all_of(operations, nameless)) {
    // The numbers of clients are taken, so those without one share a name.
    for (TimedOperation& op : operations) {
      if (nameless(op)) op.client = collector->values().String("unnamed");
    }
  }
  TimedEvents(std::move(operations), unit, collector).Run();
}

}  // namespace cleave

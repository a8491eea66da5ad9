// See timed_operations.h.
#include "harness/history/records/timed_operations.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cmath>
#include <map>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

class TimedEvents {
 public:
  TimedEvents(long double unit, EventCollector* collector) : unit_(unit), collector_(collector) {}

  void Run(size_t count, const std::function<TimedOperation(size_t)>& operation) {
    collector_->builder().Reserve(2 * count);
    for (uint32_t i = 0; i < count; ++i) {
      TimedOperation op = operation(i);
      if (i == 0) start_ = op.call;
      while (!open_.empty() && open_.begin()->first.first < op.call) Close(open_.begin());
      Call(i, op);
    }
    while (!open_.empty()) Close(open_.begin());
    if (overlaps_ == 0) return;
    collector_->Warn(first_overlap_,
                     Format("the client's previous operation returns at or after this call, so the "
                            "two are concurrent and belong to different processes{}",
                            overlaps_ == 1 ? "" : Format(", like {} more", overlaps_ - 1)));
  }

 private:
  /// A client has more than one process only if its operations touch or overlap.
  struct Client {
    std::vector<int32_t> idle;  // of its other processes
    bool busy = false;          // its own process is
    uint32_t processes = 0;
    int32_t own = 0;
    uint32_t latest = 0;  // the operation that was called last
  };
  /// By the time of the return, and then by the order of the calls.
  using Open = std::map<std::pair<long double, uint32_t>, TimedOperation>;

  int64_t Nanoseconds(long double time) const {
    const long double since = (time - start_) * unit_;
    return unit_ == 0 || since > 9e18L ? kNoTime : std::llround(since);
  }

  int32_t IdleProcess(uint32_t i, const TimedOperation& op) {
    if (op.client == kNoValue) return nameless_++;
    Client& client = clients_[op.client];
    const uint32_t previous = std::exchange(client.latest, i);
    // A lock belongs to a process, so a client must not change its process while it holds one.
    const bool locks = op.completion.function == kAcquire || op.completion.function == kRelease;
    if (locks && client.processes > 0) {
      if (const auto open = open_.find({op.call, previous}); open != open_.end()) Close(open);
    }
    if (client.processes == 0 || (client.busy && client.idle.empty())) {
      const ValueTable& values = collector_->values();
      const bool text = values.kind(op.client) == ValueKind::kString;
      std::string name = text ? std::string(values.AsText(op.client)) : values.ToText(op.client);
      if (++client.processes > 1 || name.ends_with("nemesis")) {
        name += Format("/{}", client.processes);
      }
      const int32_t fresh = collector_->ProcessByName(name);
      if (client.processes == 1) client.own = fresh;
      if (client.processes > 1) client.idle.push_back(fresh);
    }
    if (!std::exchange(client.busy, true)) return client.own;
    if (overlaps_++ == 0) first_overlap_ = op.origin.line;
    const int32_t process = client.idle.back();
    client.idle.pop_back();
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

  void Call(uint32_t i, TimedOperation& op) {
    op.completion.process = IdleProcess(i, op);
    RawEvent invocation = op.completion;
    invocation.type = EventType::kInvoke;
    invocation.value = op.input;
    invocation.time = Nanoseconds(op.call);
    if (collector_->independent()) Split(&invocation, &op);
    collector_->Add(invocation, op.origin.line);
    collector_->builder().AddOrigin(op.origin);
    // It does not matter when a client gave up, and its process is free for the next operation.
    if (op.completion.type == EventType::kInfo) return Return(op);
    open_.emplace_hint(open_.end(), std::pair(*op.ret, i), op);
  }

  void Close(Open::iterator open) {
    Return(open->second);
    open_.erase(open);
  }

  void Return(TimedOperation& op) {
    op.completion.time = op.ret ? Nanoseconds(*op.ret) : kNoTime;
    collector_->Add(op.completion, op.origin.line);
    if (op.client == kNoValue) return;
    Client& client = clients_.at(op.client);
    if (op.completion.process != client.own) return client.idle.push_back(op.completion.process);
    client.busy = false;
  }

  const long double unit_;
  long double start_ = 0;  // the first call
  EventCollector* collector_;
  Open open_;
  boost::unordered_flat_map<ValueId, Client> clients_;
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
  if (!std::ranges::is_sorted(operations, {}, &TimedOperation::call)) {
    std::ranges::stable_sort(operations, {}, &TimedOperation::call);
  }
  AddTimedOperations(
      operations.size(), [&](size_t i) { return operations[i]; }, unit, collector);
}

void AddTimedOperations(size_t count, const std::function<TimedOperation(size_t)>& operation,
                        long double unit, EventCollector* collector) {
  TimedEvents(unit, collector).Run(count, operation);
}

}  // namespace cleave

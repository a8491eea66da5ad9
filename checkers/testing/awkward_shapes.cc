// See awkward_shapes.h.
#include "checkers/testing/awkward_shapes.h"

#include <algorithm>
#include <array>
#include <deque>

#include "checkers/checker.h"
#include "checkers/testing/random_history.h"
#include "harness/base/check.h"

namespace cleave {
namespace {

/// Clients whose operations are called, take effect and return at random moments.
class AwkwardRun {
 public:
  using Store = AwkwardShape::Store;

  AwkwardRun(const AwkwardShape& shape, int64_t operations)
      : shape_(shape),
        operations_(operations),
        values_(builder_.values()),
        registers_(shape.keys, kNull),
        lists_(shape.keys) {}

  History Run() {
    std::vector<Client> clients(shape_.clients);
    int32_t processes = 0;
    for (Client& client : clients) client.process = processes++;
    for (uint32_t busy = 0; called_ < operations_ || busy > 0;) {
      Client& c = clients[random_.Below(shape_.clients)];
      if (c.step == 0 && called_ == operations_) continue;
      if (c.step == 0) {
        ++busy;
        Call(&c);
      } else if (c.step == 1) {
        c.event.type = EventType::kOk;
        if (!c.times_out || random_.Below(2) == 0) Apply(&c);
      } else {
        --busy;
        if (c.times_out) c.event.type = EventType::kInfo, c.event.value = c.event.error = kNoValue;
        CHECK(!builder_.Add(c.event));
        if (c.times_out) c.process = processes++;
      }
      c.step = (c.step + 1) % 3;
    }
    return builder_.Finish();
  }

 private:
  struct Client {
    RawEvent event;
    int32_t process = 0, step = 0;
    uint32_t key = 0;
    bool times_out = false, stale = false, holds = false;
  };

  ValueId Next() {
    return values_.Int(shape_.values == 0 ? ++fresh_ : random_.Below(shape_.values));
  }
  /// About twenty operations read a collection that only grows, so that the history stays linear.
  bool Rarely() { return random_.Below(static_cast<uint32_t>(operations_ / 20 + 1)) == 0; }
  ValueId Step(const char* f, uint32_t key, ValueId value) {
    return values_.LooseList(std::array{values_.String(f), values_.Int(key), value});
  }

  void Call(Client* c) {
    c->stale = ++called_ == operations_ * 9 / 10 && shape_.stale_read;
    c->times_out = random_.Below(1000) < shape_.timeouts_per_mille && !c->stale;
    c->key = random_.Below(shape_.keys);
    RawEvent& e = c->event = {};
    e.process = c->process;
    e.value = kNull;
    const auto update = [&](FunctionId f, ValueId value) { e.function = f, e.value = value; };
    const uint32_t dice = c->stale ? 0 : random_.Below(10);
    const Store store = shape_.store;
    switch (store) {
      case Store::kRegisters:
        e.key = values_.Int(c->key);
        if (dice >= 5) update(kWrite, Next());
        if (dice >= 8) {
          const ValueId expected = shape_.values == 0 ? registers_[c->key] : Next();
          update(kCas, values_.List(std::array{expected, e.value}));
        }
        break;
      case Store::kTransactions:
      case Store::kLists: update(kTxn, Transaction(c->stale)); break;
      case Store::kCounter:
        if (dice >= 5) update(kAdd, values_.Int(1 + random_.Below(std::max(shape_.values, 1U))));
        break;
      case Store::kSet:
      case Store::kList:
        if (!Rarely()) update(store == Store::kSet ? kAdd : kAppend, Next());
        break;
      case Store::kQueue:
      case Store::kPriorityQueue:
        dice < 6 ? update(kDequeue, kNull) : update(kEnqueue, Next());
        break;
      case Store::kStack:
        update(builder_.Function(dice < 6 ? "pop" : "push"), dice < 6 ? kNull : Next());
        break;
      case Store::kIds: e.function = builder_.Function("generate"); break;
      case Store::kLock:
        e.function = c->holds ? kRelease : kAcquire;
        c->times_out &= c->holds || holder_ != nullptr;
        break;
      case Store::kString:
        e.function = kGet;
        if (dice >= 5)
          update(dice < 7 ? kPut : kAppend, values_.String(values_.ToText(Next()) + " "));
        break;
    }
    CHECK(!builder_.Add(e));
  }

  ValueId Transaction(bool only_reads) {
    const bool lists = shape_.store == Store::kLists;
    std::vector<ValueId> steps(1 + random_.Below(3));
    for (ValueId& step : steps) {
      const bool reads = only_reads || (lists ? Rarely() : random_.Below(2) == 0);
      const uint32_t key = random_.Below(shape_.keys);
      step = reads ? Step("r", key, kNull) : Step(lists ? "append" : "w", key, Next());
    }
    return values_.LooseList(steps);
  }

  void Apply(Client* c) {
    RawEvent& e = c->event;
    std::vector<ValueId>& list = lists_[0];
    switch (shape_.store) {
      case Store::kRegisters: return ApplyToRegister(c);
      case Store::kTransactions:
      case Store::kLists: return ApplyTransaction(c);
      case Store::kCounter:
        if (e.function == kAdd) sum_ += values_.AsInt(e.value);
        if (e.function == kRead) e.value = values_.Int(sum_);
        return;
      case Store::kSet:
      case Store::kList:
        if (e.function != kRead) return list.push_back(e.value);
        e.value = values_.List(list);
        return;
      case Store::kIds: e.value = Next(); return;
      case Store::kLock: return ApplyToLock(c);
      case Store::kString:
        if (e.function == kPut) text_.clear();
        if (e.function != kGet) text_ += values_.AsText(e.value);
        if (e.function == kGet) e.value = text_.empty() ? kNull : values_.String(text_);
        return;
      default: return ApplyToQueue(&e);
    }
  }

  void ApplyToRegister(Client* c) {
    RawEvent& e = c->event;
    ValueId& held = registers_[c->key];
    if (e.function == kRead) {
      e.value = c->stale ? kNull : held;
    } else if (e.function == kWrite) {
      held = e.value;
    } else if (values_.Elements(e.value)[0] == held) {
      held = values_.Elements(e.value)[1];
    } else {
      e.type = EventType::kFail;
      e.error = values_.String("mismatch");
    }
  }

  void ApplyTransaction(Client* c) {
    const bool lists = shape_.store == Store::kLists;
    const auto asked = values_.Elements(c->event.value);
    std::vector<ValueId> steps(asked.begin(), asked.end());
    for (ValueId& step : steps) {
      const auto key = static_cast<uint32_t>(values_.AsInt(values_.Elements(step)[1]));
      const ValueId value = values_.Elements(step)[2];
      if (value != kNull) {
        lists ? lists_[key].push_back(value) : void(registers_[key] = value);
      } else if (!c->stale) {
        step = Step("r", key, lists ? values_.List(lists_[key]) : registers_[key]);
      }
    }
    c->event.value = values_.LooseList(steps);
  }

  void ApplyToQueue(RawEvent* e) {
    if (e->value != kNull) return queue_.push_back(e->value);
    if (queue_.empty()) return;
    auto next = shape_.store == Store::kStack ? queue_.end() - 1 : queue_.begin();
    if (shape_.store == Store::kPriorityQueue) {
      next = std::ranges::min_element(queue_, {}, [&](ValueId v) { return values_.AsInt(v); });
    }
    e->value = *next;
    queue_.erase(next);
  }

  /// The lock is never lost: a release that times out is repeated, and an acquire is refused.
  void ApplyToLock(Client* c) {
    if (c->holds) {
      c->holds = c->times_out = false;
      holder_ = nullptr;
    } else if (holder_ == nullptr && !c->times_out) {
      c->holds = true;
      holder_ = c;
      if (shape_.checker == "lock" || shape_.checker == "fenced-mutex") c->event.value = Next();
    } else {
      c->event.type = EventType::kFail;
    }
  }

  const AwkwardShape& shape_;
  const int64_t operations_;
  TestRandom random_{42};
  HistoryBuilder builder_;
  ValueTable& values_;
  int64_t called_ = 0, fresh_ = 0, sum_ = 0;
  std::vector<ValueId> registers_;
  std::vector<std::vector<ValueId>> lists_;
  std::deque<ValueId> queue_;
  std::string text_;
  const Client* holder_ = nullptr;
};

}  // namespace

std::string AwkwardShape::Name() const {
  std::string name = checker + (level == "strict-serializable" ? "" : "/" + level);
  const auto part = [&](const char* what, uint32_t number, uint32_t usual) {
    if (number != usual) name += std::string("/") + what + ":" + std::to_string(number);
  };
  part("keys", keys, 1);
  part("clients", clients, 10);
  part("values", values, 0);
  part("timeouts", timeouts_per_mille, 0);
  return name + (stale_read ? "/stale-read" : "");
}

History AwkwardShape::Make(int64_t operations) const { return AwkwardRun(*this, operations).Run(); }

Verdict AwkwardShape::Judge(const History& history) const {
  CheckOptions options;
  options.consistency_models = {level};
  return RunChecker(*FindChecker(checker), history, options).verdict;
}

std::vector<AwkwardShape> AwkwardShapes() {
  using Store = AwkwardShape::Store;
  // checker, store, keys, clients, values, timeouts per mille, stale read
  std::vector<AwkwardShape> all{
      {"linearizable", Store::kRegisters, 1000, 10, 5},
      {"linearizable", Store::kRegisters, 1, 50, 5},
      {"linearizable", Store::kRegisters, 1, 50, 5, 10, true},
      {"linearizable", Store::kRegisters, 1, 10, 5, 50},
      {"linearizable", Store::kRegisters, 1, 10, 0, 20},
      {"linearizable", Store::kRegisters, 1, 10, 0, 20, true},
      {"rw-register", Store::kTransactions, 20, 50},
      {"rw-register", Store::kTransactions, 5, 10, 0, 10},
      {"rw-register", Store::kTransactions, 5, 10, 0, 10, true},
      {"append", Store::kLists, 5, 10, 0, 10},
      {"append", Store::kLists, 5, 10, 0, 10, true},
      {"counter", Store::kCounter, 1, 10, 5, 50},
      {"linearizable-counter", Store::kCounter, 1, 10, 0, 50},
      {"linearizable-counter", Store::kCounter, 1, 10, 5},
      {"set", Store::kSet, 1, 10, 0, 50},
      {"linearizable-set", Store::kSet, 1, 10, 0, 50},
      {"list", Store::kList, 1, 10, 0, 50},
      {"queue", Store::kQueue, 1, 10, 5, 50},
      {"fifo-queue", Store::kQueue, 1, 10, 0, 50},
      {"unordered-queue", Store::kQueue, 1, 10, 0, 10},
      {"priority-queue", Store::kPriorityQueue, 1, 10, 0, 10},
      {"stack", Store::kStack, 1, 10, 0, 10},
      {"unique-ids", Store::kIds, 1, 10, 0, 50},
      {"linearizable-ids", Store::kIds, 1, 10, 0, 50},
      {"kv-append", Store::kString, 1, 5},
  };
  for (const char* checker : {"lock", "mutex", "owner-mutex", "reentrant-mutex", "fenced-mutex"}) {
    all.push_back({checker, Store::kLock});
  }
  for (const char* level : {"serializable", "snapshot-isolation", "parallel-snapshot-isolation",
                            "prefix", "update-atomic", "monotonic-view", "cursor-stability",
                            "causal", "read-atomic", "read-committed"}) {
    all.push_back({"rw-register", Store::kTransactions, 5, 10, 0, 10, false, level});
  }
  for (const char* level : {"snapshot-isolation", "causal"}) {
    all.push_back({"append", Store::kLists, 5, 10, 0, 10, false, level});
  }
  for (const char* checker :
       {"sequential-consistency", "causal-consistency", "pram-consistency", "read-your-writes",
        "monotonic-writes", "writes-follow-reads", "monotonic-reads"}) {
    all.push_back({checker, Store::kRegisters, 5, 10, 0, 10});
  }
  return all;
}

}  // namespace cleave

// See replayed_object.h. Each kind of object is a class, written straight from its definition.
#include "checkers/replayed_object.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/shapes/forms.h"
#include "harness/history/numbers/decimal.h"

namespace cleave {
namespace {

/// One value: read, write, cas, delete.
class ReplayedRegister : public ReplayedObject {
 public:
  explicit ReplayedRegister(ValueId initial) : value_(initial) {}

  bool Do(const ReplayedOperation& op) override {
    if (op.f == "read" || op.f == "get") return op.Fits(value_);
    if (op.f == "cas") return Cas(op);
    if (op.f == "delete") {  // it may answer with the number of keys that it deleted
      const std::string answer = op.answer ? op.values.ToText(*op.answer) : "";
      const bool found = std::exchange(value_, kNull) != kNull;
      return found ? answer != "0" && answer != "false" : answer != "1";
    }
    value_ = op.input;
    return true;
  }

 private:
  /// The input is [expected, new].
  bool Cas(const ReplayedOperation& op) {
    if (!op.values.IsList(op.input) || op.values.Elements(op.input).size() != 2) return false;
    const auto pair = op.values.Elements(op.input);
    const bool possible = value_ == pair[0];
    if (op.refused || !possible) return op.refused && !possible;
    value_ = pair[1];
    return true;
  }

  ValueId value_;
};

/// A register that counts its updates. Values are [version, value]; null is any version.
class ReplayedVersions : public ReplayedObject {
 public:
  explicit ReplayedVersions(ValueId initial) : value_(initial) {}

  bool Do(const ReplayedOperation& op) override {
    const auto parts = [&](ValueId v) {
      const auto all = op.values.IsList(v) ? op.values.Elements(v) : std::span<const ValueId>();
      return all.empty() ? std::vector{kNull, kNull} : std::vector(all.begin(), all.end());
    };
    const auto is = [&](ValueId version, int64_t number) {
      return version == kNull || op.values.ToText(version) == std::to_string(number);
    };
    const auto asked = parts(op.input), told = parts(op.answer.value_or(kNull));
    if (op.f == "read") return !op.answer || (is(told[0], version_) && told.back() == value_);
    const auto change = op.f == "cas" ? parts(asked.back()) : std::vector{asked.back()};
    const bool possible = is(asked[0], version_ + 1) && (change.size() == 1 || change[0] == value_);
    if (op.refused || !possible) return op.refused && !possible;
    value_ = change.back();
    return is(told[0], ++version_);
  }

 private:
  int64_t version_ = 0;
  ValueId value_;
};

/// Many registers. An operation is {"x": 1, "y": 2}, which is read or written at once, or
/// [["r", "x", 1], ["w", "y", 2]], which is done one after the other.
class ReplayedRegisters : public ReplayedObject {
 public:
  explicit ReplayedRegisters(ValueId initial) : initial_(initial) {}

  bool Do(const ReplayedOperation& op) override {
    // An answer of null or true only says that the operation happened.
    const bool told = op.answer && op.values.kind(*op.answer) >= ValueKind::kList;
    const bool only_reads = op.f == "read";
    if (only_reads && !told) return true;
    const ValueId done = told ? *op.answer : op.input;
    if (op.values.kind(done) == ValueKind::kMap) {
      const auto parts = op.values.Elements(done);  // keys and values alternate
      for (size_t i = 0; i + 1 < parts.size(); i += 2) {
        if (!ReadOrWrite(only_reads, parts[i], parts[i + 1])) return false;
      }
    } else if (op.values.IsList(done)) {
      for (const ValueId part : op.values.Elements(done)) {
        if (!op.values.IsList(part) || op.values.Elements(part).size() < 2) continue;
        const auto micro = op.values.Elements(part);
        const std::string f = op.values.ToText(micro[0]);
        const bool reads = f == "\"r\"" || f == "\"read\"";
        if (reads ? !told : only_reads) continue;
        if (!ReadOrWrite(reads, micro[1], micro.size() > 2 ? micro[2] : kNull)) return false;
      }
    }
    return true;
  }

 private:
  bool ReadOrWrite(bool reads, ValueId key, ValueId value) {
    ValueId& now = registers_.try_emplace(key, initial_).first->second;
    if (reads) return now == value;
    now = value;
    return true;
  }

  const ValueId initial_;
  std::map<ValueId, ValueId> registers_;
};

/// A string: get, put, append. Any other value counts as the empty string.
class ReplayedString : public ReplayedObject {
 public:
  explicit ReplayedString(ValueId initial) : initial_(initial) {}

  bool Do(const ReplayedOperation& op) override {
    const auto text = [&](ValueId value) {
      return op.values.kind(value) == ValueKind::kString ? op.values.AsText(value) : "";
    };
    if (initial_ != kNoValue) text_ = text(initial_);
    initial_ = kNoValue;
    if (op.f == "get" || op.f == "read") return !op.answer || text(*op.answer) == text_;
    if (op.f != "append") text_.clear();
    if (op.f != "delete") text_ += text(op.input);
    return true;
  }

 private:
  ValueId initial_;  // until the first operation
  std::string text_;
};

/// Elements without an order: add, remove, read.
class ReplayedSet : public ReplayedObject {
 public:
  bool Do(const ReplayedOperation& op) override {
    if (op.f == "add") set_.insert(op.input);
    if (op.f == "remove") set_.erase(op.input);
    if (op.f != "read" || !op.answer) return true;
    if (!op.values.IsList(*op.answer)) return op.answer == kNull && set_.empty();
    const auto elements = op.values.Elements(*op.answer);
    std::vector<ValueId> seen(elements.begin(), elements.end());
    std::sort(seen.begin(), seen.end());
    return std::equal(seen.begin(), seen.end(), set_.begin(), set_.end());
  }

 private:
  std::set<ValueId> set_;
};

/// Elements in the order in which they came: append (or add), read.
class ReplayedList : public ReplayedObject {
 public:
  bool Do(const ReplayedOperation& op) override {
    if (op.f != "read") list_.push_back(op.input);
    if (op.f != "read" || !op.answer) return true;
    if (!op.values.IsList(*op.answer)) return op.answer == kNull && list_.empty();
    const auto seen = op.values.Elements(*op.answer);
    return std::equal(seen.begin(), seen.end(), list_.begin(), list_.end());
  }

 private:
  std::vector<ValueId> list_;
};

/// A number of 64 bits: add, inc, dec, read. Without a number, add and inc add 1.
class ReplayedCounter : public ReplayedObject {
 public:
  explicit ReplayedCounter(ValueId initial) : initial_(initial) {}

  bool Do(const ReplayedOperation& op) override {
    const ValueId number = op.f == "read" ? op.answer.value_or(kNull) : op.input;
    const bool told = op.values.IsInt(number);
    const uint64_t by = told ? static_cast<uint64_t>(op.values.AsInt(number)) : 1;
    const int64_t first = op.values.IsInt(initial_) ? op.values.AsInt(initial_) : 0;
    if (op.f == "read") return !op.answer || (told && by == static_cast<uint64_t>(first) + sum_);
    sum_ += op.f.starts_with("dec") ? -by : by;
    return true;
  }

 private:
  const ValueId initial_;
  uint64_t sum_ = 0;  // unsigned, because it may wrap around
};

/// Gives out ids, and none of them twice: generate.
class ReplayedIds : public ReplayedObject {
 public:
  bool Do(const ReplayedOperation& op) override {
    return !op.answer || given_.insert(*op.answer).second;
  }

 private:
  std::set<ValueId> given_;
};

/// Gives its elements away one by one, the one with the lowest rank first.
class ReplayedQueue : public ReplayedObject {
 public:
  bool Do(const ReplayedOperation& op) override {
    if (op.f == "enqueue" || op.f == "push" || op.f == "insert") {
      elements_.emplace(RankOf(op), op.input);
      return true;
    }
    if (op.f == "empty") return elements_.empty();
    if (elements_.empty()) return op.Fits(kNull);
    return op.Fits(elements_.extract(elements_.begin()).mapped());
  }

 protected:
  using Rank = std::pair<int, int64_t>;
  /// First in, first out.
  virtual Rank RankOf(const ReplayedOperation&) { return {0, ++arrived_}; }
  int64_t arrived_ = 0;

 private:
  std::multimap<Rank, ValueId> elements_;
};

/// Last in, first out.
class ReplayedStack : public ReplayedQueue {
  Rank RankOf(const ReplayedOperation&) override { return {0, -++arrived_}; }
};

/// The smallest number first; after all numbers, other values in the order of their first mention.
class ReplayedPriorityQueue : public ReplayedQueue {
  Rank RankOf(const ReplayedOperation& op) override {
    if (op.values.IsInt(op.input)) return {0, op.values.AsInt(op.input)};
    return {1, op.input};
  }
};

/// A queue that gives its elements away in any order. What a dequeue without an answer took is
/// decided when the bag must be empty: then each element that is left needs such a dequeue that
/// came later than the element.
class ReplayedBag : public ReplayedObject {
 public:
  bool Do(const ReplayedOperation& op) override {
    ++now_;
    if (op.f == "enqueue") {
      elements_.emplace(op.input, now_);
    } else if (!op.answer) {
      unanswered_.insert(now_);
    } else if (op.f == "empty" || !Take(*op.answer)) {
      return op.answer == kNull && TakeAll();
    }
    return true;
  }

 private:
  /// Takes the latest of equal elements: an earlier one is easier to explain later.
  bool Take(ValueId value) {
    const auto [first, end] = elements_.equal_range(value);
    if (first == end) return false;
    elements_.erase(std::prev(end));
    return true;
  }

  bool TakeAll() {
    for (const auto& [value, since] : elements_) {
      const auto dequeue = unanswered_.upper_bound(since);
      if (dequeue == unanswered_.end()) return false;
      unanswered_.erase(dequeue);
    }
    elements_.clear();
    unanswered_.clear();
    return true;
  }

  int64_t now_ = 0;
  std::multimap<ValueId, int64_t> elements_;  // with the time of their arrival
  std::set<int64_t> unanswered_;              // the times of dequeues
};

/// At most `permits` holders: acquire, release. Anybody may release. A mutex has one permit.
class ReplayedSemaphore : public ReplayedObject {
 public:
  explicit ReplayedSemaphore(uint32_t permits) : permits_(permits) {}

  bool Do(const ReplayedOperation& op) override {
    const bool acquire = op.f == "acquire";
    const bool possible = acquire ? holders_ < permits_ : holders_ > 0;
    if (op.refused || !possible) return op.refused && !possible;
    acquire ? ++holders_ : --holders_;
    return true;
  }

 private:
  const uint32_t permits_;
  uint32_t holders_ = 0;
};

/// A lock that only its owner may release, and that the owner may hold `most` times at once.
class ReplayedOwnedMutex : public ReplayedObject {
 public:
  explicit ReplayedOwnedMutex(uint32_t most) : most_(most) {}

  bool Do(const ReplayedOperation& op) override {
    const bool acquire = op.f == "acquire", mine = holds_ > 0 && owner_ == op.process;
    const bool possible = acquire ? holds_ == 0 || (mine && holds_ < most_) : mine;
    if (op.refused || !possible) return op.refused && !possible;
    acquire ? ++holds_ : --holds_;
    owner_ = op.process;
    return true;
  }

 private:
  const uint32_t most_;
  uint32_t holds_ = 0;
  int32_t owner_ = 0;
};

/// A lock with an owner that answers each acquire with a larger number than before.
class ReplayedFencedMutex : public ReplayedOwnedMutex {
 public:
  ReplayedFencedMutex() : ReplayedOwnedMutex(1) {}

  bool Do(const ReplayedOperation& op) override {
    if (!ReplayedOwnedMutex::Do(op)) return false;
    const bool fenced = op.f == "acquire" && !op.refused && op.answer;
    const ValueId token = fenced ? FencingToken(op.values, *op.answer) : kNoValue;
    if (token == kNoValue) return true;
    const ValueId before = std::exchange(fence_, token);
    return before == kNoValue || CompareNumbers(op.values, before, token) < 0;
  }

 private:
  ValueId fence_ = kNoValue;
};

}  // namespace

std::unique_ptr<ReplayedObject> MakeReplayedObject(std::string_view model,
                                                   const VerifyOptions& options) {
  if (model == "cas-register") return std::make_unique<ReplayedRegister>(options.initial);
  if (model == "versioned-register") return std::make_unique<ReplayedVersions>(options.initial);
  if (model == "multi-register") return std::make_unique<ReplayedRegisters>(options.initial);
  if (model == "kv-append") return std::make_unique<ReplayedString>(options.initial);
  if (model == "linearizable-set") return std::make_unique<ReplayedSet>();
  if (model == "list") return std::make_unique<ReplayedList>();
  if (model == "linearizable-counter") return std::make_unique<ReplayedCounter>(options.initial);
  if (model == "linearizable-ids") return std::make_unique<ReplayedIds>();
  if (model == "fifo-queue") return std::make_unique<ReplayedQueue>();
  if (model == "stack") return std::make_unique<ReplayedStack>();
  if (model == "priority-queue") return std::make_unique<ReplayedPriorityQueue>();
  if (model == "unordered-queue") return std::make_unique<ReplayedBag>();
  if (model == "mutex") return std::make_unique<ReplayedSemaphore>(1);
  if (model == "semaphore") return std::make_unique<ReplayedSemaphore>(options.permits);
  if (model == "owner-mutex") return std::make_unique<ReplayedOwnedMutex>(1);
  if (model == "reentrant-mutex") return std::make_unique<ReplayedOwnedMutex>(2);
  if (model == "fenced-mutex") return std::make_unique<ReplayedFencedMutex>();
  return nullptr;
}

}  // namespace cleave

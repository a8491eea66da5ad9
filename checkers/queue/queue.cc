// See queue.h. One sweep in real-time order: when an element comes out for the n-th time, at least
// n enqueues of it must have been called.
#include "checkers/queue/queue.h"

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/moments.h"
#include "checkers/promise.h"
#include "checkers/queue/empty_answers.h"
#include "checkers/with_promise.h"
#include "checkers/words.h"
#include "harness/base/json_at.h"

namespace cleave {
namespace {

/// An element of one key's queue.
struct InQueue {
  uint32_t attempts = 0;         // enqueues called so far that did not fail
  uint32_t acknowledged = 0;     // …and returned ok
  uint32_t out = 0;              // how often it came out
  uint32_t enqueue = kNone;      // the first attempt
  uint32_t unfulfilled = kNone;  // an enqueue that failed, or the last acknowledged one
  uint32_t dequeue = kNone;      // the last operation that returned it
};

struct QueueFigures {
  uint64_t attempts = 0, acknowledged = 0, out = 0, recovered = 0, excused = 0;
  uint64_t not_sought = 0;  // missing elements that nobody looked for
  uint64_t may_be_drained = 0;
  uint64_t redelivered = 0;  // as the promise allows
  Json lost = Json::array(), unexpected = Json::array(), duplicated = Json::object();
};

class QueueOfKey {
 public:
  QueueOfKey(Findings* findings, std::vector<InQueue>* elements, QueueFigures* figures, KeyId key,
             bool total)
      : findings_(*findings), elements_(*elements), figures_(*figures), key_(key), total_(total) {}

  void Run(std::span<const Moment> moments) {
    for (const Moment m : moments) {
      if (m.is_return) {
        Return(m.operation);
      } else {
        Call(m.operation);
      }
    }
    if (total_ && !findings_.options().prefix) Missing();
    for (const ValueId v : touched_) {
      const InQueue& e = elements_[v];
      const uint32_t sure = std::min(e.out, e.attempts);
      if (sure > e.acknowledged) figures_.recovered += sure - e.acknowledged;
      elements_[v] = {};
    }
  }

 private:
  InQueue& At(ValueId v) {
    InQueue& e = elements_[v];
    if (e.attempts == 0 && e.out == 0 && e.unfulfilled == kNone) touched_.push_back(v);
    return e;
  }

  void Call(uint32_t i) {
    const Operation& op = findings_.op(i);
    findings_.Step(1, i);
    switch (op.function) {
      case kEnqueue: {
        InQueue& e = At(op.input);
        if (op.outcome == Outcome::kFail) {
          if (e.unfulfilled == kNone) e.unfulfilled = i;
          return;
        }
        ++figures_.attempts;
        if (++e.attempts == 1) e.enqueue = i;
        return;
      }
      case kDequeue:
        if (op.outcome == Outcome::kInfo) crashed_.push_back(i);
        return;
      case kDrain: crashed_drain_ |= op.outcome == Outcome::kInfo; return;
      default: UnknownFunction(findings_.history(), i, "enqueue, dequeue, drain");
    }
  }

  void Return(uint32_t i) {
    const Operation& op = findings_.op(i);
    const bool ok = op.outcome == Outcome::kOk;
    if (op.function == kEnqueue) {
      if (!ok) return;
      ++figures_.acknowledged;
      InQueue& e = elements_[op.input];
      ++e.acknowledged;
      e.unfulfilled = i;
      return;
    }
    if (op.function == kDrain && ok) {
      found_empty_ = i;
      if (op.output == kNoValue || op.output == kNull) return;
      if (!findings_.values().IsList(op.output)) {
        throw std::invalid_argument("a drain returns a list; " + findings_.Name(i) + " has " +
                                    findings_.Text(op.output));
      }
      const auto elements = findings_.values().Elements(op.output);
      findings_.Step(elements.size(), i);
      for (const ValueId v : elements) Out(i, v);
    } else if (op.function == kDequeue) {
      if (ok && op.output != kNoValue && op.output != kNull) {
        Out(i, op.output);
      } else if (FoundQueueEmpty(findings_.history(), i)) {
        found_empty_ = i;  // null comes out of an empty queue
      }
    }
    if (found_empty_ == i && (last_look_ == kNone || op.call > findings_.op(last_look_).call)) {
      last_look_ = i;
    }
  }

  void Out(uint32_t i, ValueId v) {
    ++figures_.out;
    InQueue& e = At(v);
    const uint32_t before = e.dequeue;
    e.dequeue = i;
    if (++e.out <= e.attempts) return;
    if (e.attempts > 0 && AllowsDuplicates(findings_.options().consistency_models)) {
      ++figures_.redelivered;
      return;
    }
    e.attempts == 0 ? Unexpected(i, v, e) : Duplicated(i, before, v, e);
  }

  void Unexpected(uint32_t i, ValueId v, const InQueue& e) {
    ListValue(&figures_.unexpected, findings_.values(), v);
    findings_.Report("unexpected", key_, {i, e.unfulfilled}, [&] {
      return Explained{"The queue" + findings_.Of(key_) + " returned " + findings_.Text(v) +
                           ", which had not been enqueued.\n" + findings_.Name(i) + " returned " +
                           findings_.Text(v) +
                           (e.unfulfilled == kNone
                                ? ", but no enqueue of it had been called by then."
                                : ", but " + findings_.Name(e.unfulfilled) +
                                      " of it had certainly failed, and no other had been called."),
                       {{"element", findings_.values().ToShortJson(v)}}};
    });
  }

  void Duplicated(uint32_t i, uint32_t before, ValueId v, const InQueue& e) {
    ListValue(&figures_.duplicated, findings_.values(), v, e.out);
    findings_.Report("duplicated", key_, {i, before, e.enqueue}, [&] {
      return Explained{
          "The queue" + findings_.Of(key_) + " returned " + findings_.Text(v) + " " + Times(e.out) +
              ", although it had been enqueued only " + Times(e.attempts) + ".\n" +
              (before == i ? findings_.Name(i) + " returned it more than once."
                           : findings_.Name(before) + " had already returned it when " +
                                 findings_.Name(i) + " did so again."),
          {{"element", findings_.values().ToShortJson(v)}, {"times", e.out}}};
    });
  }
  static std::string Times(uint32_t n) {
    return n == 1 ? "once" : n == 2 ? "twice" : std::to_string(n) + " times";
  }

  /// Reports acknowledged elements that never came out, unless crashed dequeues can have taken
  /// them.
  void Missing() {
    std::vector<uint32_t> missing;  // an enqueue for each element that is missing
    for (const ValueId v : touched_) {
      const InQueue& e = elements_[v];
      if (e.acknowledged <= e.out) continue;
      const bool sought =
          last_look_ != kNone && findings_.op(e.unfulfilled).ret < findings_.op(last_look_).call;
      if (!sought) {
        figures_.not_sought += e.acknowledged - e.out;
      } else {
        missing.insert(missing.end(), e.acknowledged - e.out, e.unfulfilled);
      }
    }
    if (crashed_drain_) {
      figures_.may_be_drained += missing.size();
      return;
    }
    figures_.excused += std::min(missing.size(), crashed_.size());
    if (missing.size() <= crashed_.size()) return;
    const uint64_t lost = missing.size() - crashed_.size();
    for (const uint32_t i : missing) {
      ListValue(&figures_.lost, findings_.values(), findings_.op(i).input);
    }
    if (crashed_.empty()) {
      for (const uint32_t i : missing) Lost(i);
    } else {
      LostAmongCrashes(missing, lost);
    }
  }

  std::string Look() const { return findings_.Name(last_look_); }

  void Lost(uint32_t enqueue) {
    findings_.Report("lost", key_, {enqueue, last_look_}, [&] {
      const std::string element = findings_.Text(findings_.op(enqueue).input);
      return Explained{
          "The queue" + findings_.Of(key_) + " lost " + element +
              ": it had been acknowledged, and never came out.\n" + findings_.Name(enqueue) +
              " of " + element + " was acknowledged, but " + Look() + ", called afterwards " +
              Findings::Event(findings_.op(last_look_).call) + ", found the queue empty.",
          {{"element", findings_.values().ToShortJson(findings_.op(enqueue).input)}}};
    });
  }

  void LostAmongCrashes(const std::vector<uint32_t>& missing, uint64_t lost) {
    std::vector<uint32_t> cited(missing.begin(),
                                missing.begin() + std::min(missing.size(), crashed_.size() + 1));
    cited.insert(cited.end(), crashed_.begin(), crashed_.end());
    cited.push_back(last_look_);
    if (cited.size() > kMostValuesListed) cited.resize(kMostValuesListed);
    findings_.Report("lost", key_, cited, [&] {
      return Explained{
          "The queue" + findings_.Of(key_) + " lost at least " +
              NumberOf("acknowledged element", lost) + ".\n" + std::to_string(missing.size()) +
              " acknowledged elements" + " never came out, among them " +
              findings_.Text(findings_.op(missing[0]).input) + " of " + findings_.Name(missing[0]) +
              ", though " + Look() + " found the queue empty afterwards. The " +
              std::to_string(crashed_.size()) +
              " dequeues of unknown outcome can have taken one each, so at least " +
              std::to_string(lost) + " are lost.",
          {{"missing", missing.size()}, {"crashed-dequeues", crashed_.size()}, {"count", lost}}};
    });
    findings_.CountMore("lost", lost - 1);
  }

  Findings& findings_;
  std::vector<InQueue>& elements_;  // by value
  QueueFigures& figures_;
  const KeyId key_;
  const bool total_;
  std::vector<ValueId> touched_;
  std::vector<uint32_t> crashed_;  // dequeues of unknown outcome; each took at most one element
  bool crashed_drain_ = false;
  uint32_t found_empty_ = kNone;
  uint32_t last_look_ = kNone;  // the last called operation that found the queue empty
};

Shown LookAtQueues(Findings* findings, bool total) {
  const History& history = findings->history();
  findings->Hold(history.values().size() * sizeof(InQueue), "the elements");
  std::vector<InQueue> elements(history.values().size());
  const Moments moments(history);
  QueueFigures f;
  for (size_t i = 0; i < moments.keys(); ++i) {
    QueueOfKey(findings, &elements, &f, moments.key(i), total).Run(moments.Of(i));
  }
  Shown shown;
  shown.data = {{"attempts", f.attempts},
                {"acknowledged", f.acknowledged},
                {"dequeued", f.out},
                {"recovered", f.recovered},
                {"unexpected", findings->Count("unexpected")},
                {"duplicated", findings->Count("duplicated")},
                {"unexpected-elements", f.unexpected},
                {"duplicated-elements", f.duplicated}};
  if (total) {
    shown.data["lost"] = findings->Count("lost");
    shown.data["lost-elements"] = f.lost;
    shown.data["excused"] = f.excused;
  }
  if (f.out == 0) {
    shown.unknown = "nothing came out of the queue, so there was nothing to judge";
  } else if (f.not_sought > 0) {
    shown.unknown = std::to_string(f.not_sought) +
                    " acknowledged elements did not come out, but no drain, and no dequeue that "
                    "found the queue empty, was called after them";
  } else if (f.may_be_drained > 0) {
    shown.unknown = std::to_string(f.may_be_drained) +
                    " acknowledged elements did not come out, but a drain of unknown outcome may "
                    "have taken them";
  }
  shown.valid = "all " + std::to_string(f.out) + " elements that came out had been enqueued";
  const std::string acknowledged =
      " of the " + std::to_string(f.acknowledged) + " acknowledged ones";
  if (total && f.excused == 0) shown.valid += ", and none" + acknowledged + " is lost";
  if (total && f.excused > 0) {
    shown.valid += "; " + std::to_string(f.excused) + acknowledged +
                   " never came out, but dequeues of unknown outcome may have taken them";
  }
  if (AllowsDuplicates(findings->options().consistency_models)) {
    shown.data["redelivered"] = f.redelivered;
    shown.valid += "; " + std::to_string(f.redelivered) + " came again, as the promise allows";
  }
  return shown;
}

}  // namespace

CheckResult CheckQueue(const History& history, const CheckOptions& options) {
  return Judged("queue", history, options,
                [&](Findings* findings) { return LookAtQueues(findings, false); });
}

CheckResult CheckTotalQueue(const History& history, const CheckOptions& options) {
  const auto look = [](Findings* findings) { return LookAtQueues(findings, true); };
  CheckResult result = Judged("total-queue", history, options, look);
  if (const auto excused = CountAt(result.data, "excused"); excused > 0) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                NumberOf("element", excused) + " that never came out",
                                "dequeues of unknown outcome may have taken them"});
  }
  return WithPromise(std::move(result), history, options, JudgeEmptyAnswers);
}

}  // namespace cleave

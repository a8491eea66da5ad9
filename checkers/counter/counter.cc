// See counter.h. One sweep over calls and returns keeps four sums. Let R be the adds that returned
// before a read was called, and C the adds that were called before the read returned (C contains
// R). The smallest possible sum has the increments of R and the decrements of C. The largest
// possible sum has the decrements of R and the increments of C.
#include "checkers/counter/counter.h"

#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/initial_value.h"
#include "checkers/moments.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// The sum of all increments and the sum of all decrements.
struct UpAndDown {
  int64_t up = 0, down = 0;
  void Add(int64_t amount) { (amount >= 0 ? up : down) = Sum(amount >= 0 ? up : down, amount); }
};

struct CounterFigures {
  uint64_t reads = 0, adds = 0, crashed_adds = 0;
  int64_t widest = 0;  // the largest distance between the bounds of a read
};

/// The returned reads that prove the most increments, and the most decrements.
struct ProvingReads {
  uint32_t up = kNone, down = kNone;
};

class CounterSweep {
 public:
  explicit CounterSweep(Findings* findings)
      : findings_(*findings), initial_(InitialCount(findings->options())) {
    const size_t operations = findings_.history().operations().size();
    findings_.Hold(operations * sizeof(UpAndDown), "the sums at the calls of reads");
    at_call_.resize(operations);
    if (std::ranges::count(findings_.options().consistency_models, "linearizable") > 0) {
      findings_.Hold(operations * sizeof(ProvingReads), "the reads before each read");
      before_.resize(operations);
    }
  }

  void Key(std::span<const Moment> moments, CounterFigures* figures) {
    UpAndDown called, returned;
    ProvingReads proving;
    for (const Moment m : moments) {
      const uint32_t i = m.operation;
      const Operation& op = findings_.op(i);
      if (!m.is_return) findings_.Step(1, i);
      if (op.function == kAdd) {
        if (op.outcome == Outcome::kFail) continue;
        (m.is_return ? returned : called).Add(Amount(i, op.input));
        figures->adds += !m.is_return;
        figures->crashed_adds += op.outcome == Outcome::kInfo;
      } else if (op.function != kRead) {
        UnknownFunction(findings_.history(), i, "add, read");
      } else if (!m.is_return) {
        at_call_[i] = returned;
        if (!before_.empty()) before_[i] = proving;
      } else if (op.outcome == Outcome::kOk && op.output != kNoValue && op.output != kNull) {
        ++figures->reads;
        const UpAndDown sure = at_call_[i];
        const int64_t low = Sum(initial_, Sum(sure.up, called.down));
        const int64_t high = Sum(initial_, Sum(sure.down, called.up));
        figures->widest = std::max(figures->widest, Width(low, high));
        const int64_t value = Amount(i, op.output);
        if (value < low || value > high) {
          Outside(i, value, low, high, sure, called);
        } else if (!before_.empty()) {
          FollowEarlierReads(i, called, &proving);
        }
      }
    }
  }

 private:
  static int64_t Width(int64_t low, int64_t high) {
    int64_t width;
    return __builtin_sub_overflow(high, low, &width) ? INT64_MAX : width;
  }

  int64_t Amount(uint32_t i, ValueId value) const {
    if (findings_.values().IsInt(value)) return findings_.values().AsInt(value);
    throw std::invalid_argument("a counter holds whole numbers; " + findings_.Name(i) + " has " +
                                findings_.Text(value));
  }

  /// An add that a read has counted stays counted, even if it has crashed.
  void FollowEarlierReads(uint32_t read, UpAndDown called, ProvingReads* proving) {
    const auto value = [&](uint32_t i) { return Amount(i, findings_.op(i).output); };
    const auto least = [&](uint32_t i) { return Sum(value(i), called.down - at_call_[i].down); };
    const auto most = [&](uint32_t i) { return Sum(value(i), called.up - at_call_[i].up); };
    const ProvingReads before = before_[read];
    if (before.up != kNone && value(read) < least(before.up)) {
      WentBack("below-bounds", read, before.up);
    } else if (before.down != kNone && value(read) > most(before.down)) {
      WentBack("above-bounds", read, before.down);
    }
    if (proving->up == kNone || least(read) >= least(proving->up)) proving->up = read;
    if (proving->down == kNone || most(read) <= most(proving->down)) proving->down = read;
  }

  void WentBack(const char* name, uint32_t read, uint32_t earlier) {
    const Operation &op = findings_.op(read), &first = findings_.op(earlier);
    findings_.Report(name, op.key, {read, earlier}, [&] {
      const std::string text = "A read of the counter" + findings_.Of(op.key) +
                               OnNode(findings_.history(), read) + " returned " +
                               findings_.Text(op.output) + " after a read" +
                               OnNode(findings_.history(), earlier) + " had returned " +
                               findings_.Text(first.output) + ".\nThe earlier read returned " +
                               Findings::Event(first.ret) + " before the later one was called " +
                               Findings::Event(op.call) + ", and no add explains the difference.";
      return Explained{text, {{"value", Amount(read, op.output)}}};
    });
  }

  void Outside(uint32_t read, int64_t value, int64_t low, int64_t high, UpAndDown sure,
               UpAndDown called) {
    const auto number = [](int64_t n) { return std::to_string(n); };
    findings_.Report(
        value < low ? "below-bounds" : "above-bounds", findings_.op(read).key, {read}, [&] {
          const std::string text =
              "A read of the counter" + findings_.Of(findings_.op(read).key) +
              OnNode(findings_.history(), read) + " returned " + number(value) +
              ", but the counter was " +
              (value < low ? "at least " + number(low) : "at most " + number(high)) + ".\n" +
              findings_.Who(read) + "'s read of the counter" +
              findings_.Of(findings_.op(read).key) + " returned " + number(value) + " " +
              Findings::Event(findings_.op(read).ret) + ", but it can only be from " + number(low) +
              " to " + number(high) + ". Adds that were acknowledged before it was called " +
              Findings::Event(findings_.op(read).call) + " add up to " +
              number(Sum(sure.up, sure.down)) +
              "; adds that were open or of unknown outcome before it returned may have added " +
              number(called.up - sure.up) + " and subtracted " + number(sure.down - called.down) +
              "." + (initial_ == 0 ? "" : " The counter began at " + number(initial_) + ".");
          return Explained{text, {{"value", value}, {"lower", low}, {"upper", high}}};
        });
  }

  Findings& findings_;
  const int64_t initial_;
  std::vector<UpAndDown> at_call_;  // by read: the adds that had returned when it was called
  std::vector<ProvingReads> before_;  // by read; empty if each read is judged alone
};

}  // namespace

CheckResult CheckCounter(const History& history, const CheckOptions& options) {
  return Judged("counter", history, options, [&](Findings* findings) {
    const Moments moments(history);
    CounterSweep sweep(findings);
    CounterFigures figures;
    for (size_t i = 0; i < moments.keys(); ++i) sweep.Key(moments.Of(i), &figures);
    Shown shown;
    shown.data = {{"reads", figures.reads},
                  {"adds", figures.adds},
                  {"crashed-adds", figures.crashed_adds},
                  {"widest-bounds", figures.widest}};
    if (figures.reads == 0) {
      shown.unknown = "no read of the counter completed, so there was no sum to judge";
    }
    shown.valid = "all " + std::to_string(figures.reads) + " reads are within the bounds of the " +
                  std::to_string(figures.adds) + " adds";
    return shown;
  });
}

}  // namespace cleave

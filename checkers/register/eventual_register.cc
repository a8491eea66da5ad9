// See eventual_register.h.
#include "checkers/register/eventual_register.h"

#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/final_reads.h"
#include "checkers/findings.h"
#include "checkers/history_end.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"
#include "workloads/types/replaced_value.h"

namespace cleave {
namespace {

constexpr char kCausesOfReplacedValue[] =
    " The usual causes are last-write-wins with skewed clocks, and a coordinator that forwards "
    "requests to any replica. If the store allows that, check it with --consistency convergent.";

class EventualRegister {
 public:
  /// `operations` are those of one key, in call order.
  EventualRegister(Findings* findings, std::span<const uint32_t> operations, const Json& initial)
      : f_(*findings), key_(findings->op(operations[0]).key), initial_(initial) {
    for (const uint32_t i : operations) Gather(i);
  }

  void JudgeReads() {
    for (const RegisterAccess& read : accesses_) {
      const auto value = static_cast<ValueId>(read.value);
      if (read.writes) continue;
      const auto source = sources_.find(value);
      const uint32_t write = source == sources_.end() ? kNone : source->second;
      const bool failed = write != kNone && f_.op(write).outcome == Outcome::kFail;
      if (write != kNone && !failed && f_.op(write).call < f_.op(read.operation).ret) continue;
      if (IsInitial(value)) continue;
      const char* name = "read-of-unwritten";
      std::string why = "nobody wrote that";
      if (write != kNone) {
        name = failed ? "read-of-failed-write" : "future-read";
        why = f_.Name(write) + (failed ? " had certainly failed" : " was only called afterwards");
      }
      Report(name, {write, read.operation},
             Format("{}{} returned {}, but {}.", Capital(Where(read.operation)), f_.Of(key_),
                    f_.Text(value), why));
    }
  }

  void JudgeEnd(std::span<const uint32_t> reads, bool caught_up) {
    const uint32_t last = reads.back();
    const ValueId value = f_.op(last).output;
    for (const uint32_t read : reads) {
      if (f_.op(read).output == value) continue;
      if (caught_up) return HistoryEnd::ReportStall({read, last}, &f_);
      return Report("diverged", {read, last},
                    Format("The replicas{} did not converge.\n"
                           "In the end, {} returned {}, and {} returned {}.",
                           f_.Of(key_), Where(read), f_.Text(f_.op(read).output), Where(last),
                           f_.Text(value)));
    }
    const bool any_wins = std::ranges::contains(f_.options().consistency_models, kConvergent);
    const auto found = FindReplacement(accesses_, value, IsInitial(value) ? value : kNoValue,
                                       any_wins ? WriteOrder::kAny : WriteOrder::kAfterReads);
    if (!found) return;
    const uint32_t write = found->write->operation;
    if (caught_up) return HistoryEnd::ReportStall({write, last}, &f_);
    const uint32_t read = found->read == nullptr ? kNone : found->read->operation;
    const bool deleted = f_.op(write).function == kDelete;
    const std::string seen = read == kNone ? "That is the initial value"
                                           : Format("{} had seen that value", Capital(Where(read)));
    Report(deleted ? "resurrected" : "lost-write", {read == write ? kNone : read, write, last},
           Format("{}: every replica ends with {}.\n{}, and then {} was acknowledged.{}",
                  deleted ? Format("A deleted value{} came back", f_.Of(key_))
                          : Format("An acknowledged write{} is lost", f_.Of(key_)),
                  f_.Text(value), seen, Where(write), read == kNone ? "" : kCausesOfReplacedValue));
  }

 private:
  void Gather(uint32_t i) {
    const Operation& op = f_.op(i);
    f_.Step(1, i);
    // Positions are doubled, so that the read of a cas fits in before its write.
    const int64_t call = int64_t{2} * op.call, replica = ReplicaOf(f_.history(), i);
    const int64_t ret = op.outcome == Outcome::kOk ? int64_t{2} * op.ret : INT64_MAX;
    ValueId written = op.function == kDelete ? kNull : op.input;
    if (op.function == kRead) {
      if (op.outcome != Outcome::kOk || op.output == kNoValue) return;
      accesses_.push_back({false, op.output, replica, call, ret, i});
      return;
    }
    if (op.function == kCas) {
      const auto change = f_.values().Elements(op.input);
      written = change[1];
      if (ret != INT64_MAX) accesses_.push_back({false, change[0], replica, call, call, i});
    } else if (op.function != kWrite && op.function != kDelete) {
      UnknownFunction(f_.history(), i, "read, write, cas, delete");
    }
    uint32_t& source = sources_.try_emplace(written, i).first->second;
    if (op.outcome == Outcome::kFail) return;
    if (f_.op(source).outcome == Outcome::kFail) source = i;
    accesses_.push_back({true, written, replica, call + 1, ret, i});
  }

  bool IsInitial(ValueId value) const { return f_.values().ToJson(value) == initial_; }
  std::string Where(uint32_t i) const { return f_.Name(i) + OnNode(f_.history(), i); }
  void Report(const char* name, std::initializer_list<uint32_t> operations, std::string text) {
    f_.Report(name, key_, operations, [&] { return Explained{std::move(text), Json::object()}; });
  }

  Findings& f_;
  const KeyId key_;
  const Json& initial_;
  std::vector<RegisterAccess> accesses_;
  /// The first write of each value; one that failed only if all did.
  boost::unordered_flat_map<ValueId, uint32_t> sources_;
};

}  // namespace

CheckResult CheckEventualRegister(const History& history, const CheckOptions& options) {
  HistoryEnd end(history, options);
  CheckResult result = Judged("eventual-register", history, options, [&](Findings* findings) {
    const Json initial = ParseJson(options.initial);
    const ByKey keys(history);
    std::vector<size_t> replicas;  // of each key with final reads
    for (size_t i = 0; i < keys.size(); ++i) {
      EventualRegister key(findings, keys.Operations(i), initial);
      key.JudgeReads();
      const std::vector<uint32_t> reads = end.ReadsOf(keys.Operations(i));
      if (reads.empty()) continue;
      const std::vector<uint32_t> last = LastOfEachReplica(history, reads);
      key.JudgeEnd(end.has_phase() ? reads : last, end.CaughtUp(keys.key(i)));
      replicas.push_back(last.size());
    }
    Shown shown;
    shown.data = {{"keys", keys.size()}, {"final-keys", replicas.size()}};
    if (replicas.empty()) {
      shown.unknown = "no final read completed, and any other read may lag";
      return shown;
    }
    const auto [fewest, most] = std::ranges::minmax(replicas);
    if (end.has_phase() && fewest < most) shown.unknown = "some nodes did not return every key";
    shown.valid = Format("the final reads of {} agree on {}", NumberOf("key", replicas.size()),
                         NumberOf("replica", most));
    if (!std::ranges::contains(options.consistency_models, kConvergent)) {
      shown.valid += ", and show no replaced value";
    }
    return shown;
  });
  end.NoteUnreadKeys(&result);
  return result;
}

}  // namespace cleave

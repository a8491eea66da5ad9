// See jobs.h.
#include "checkers/queue/jobs.h"

#include <algorithm>
#include <set>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/lock/lock.h"
#include "checkers/promise.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"

namespace cleave {
namespace {

struct Job {
  uint32_t submitted = 0, runs = 0;
  uint32_t enqueue = kNone;  // an accepted one if there is any, or else the last
  uint32_t last_run = kNone;
};

class JobSweep {
 public:
  explicit JobSweep(Findings* findings) : findings_(*findings), history_(findings->history()) {
    findings->Hold(history_.values().size() * sizeof(Job), "the jobs");
    jobs_.resize(history_.values().size());
  }

  /// The operations are in the order of their calls.
  void Take(uint32_t i) {
    const Operation& op = findings_.op(i);
    findings_.Step(1, i);
    const bool ok = op.outcome == Outcome::kOk;
    if (op.function == kEnqueue) {
      Job& job = jobs_.at(op.input);
      job.submitted += op.outcome != Outcome::kFail;
      if (!Accepted(job)) job.enqueue = i;
    } else if (op.function == kDequeue) {
      if (ok && op.output != kNoValue) Ran(i, jobs_[op.output]);
    } else if (op.function == kDrain) {
      has_jobs_ = true;
      if (ok) drain_ = i;
      drain_broke_off_ = !ok;
    } else if (op.function != kAcquire && op.function != kRelease && op.function != hold_) {
      UnknownFunction(history_, i, "enqueue, dequeue, drain, acquire, hold and release");
    }
  }

  /// Adds its words to those about the locks. Returns whether the history is about jobs.
  bool Conclude(Shown* shown, std::vector<std::string>* valid) {
    if (!has_jobs_) return false;
    uint64_t accepted = 0, not_awaited = 0;
    for (const Job& job : jobs_) {
      accepted += Accepted(job);
      if (!Accepted(job) || job.runs > 0) continue;
      const bool awaited = drain_ != kNone && !findings_.options().prefix &&
                           findings_.op(job.enqueue).ret < findings_.op(drain_).call;
      awaited ? NeverRan(job.enqueue) : void(++not_awaited);
    }
    shown->data.update({{"acknowledged", accepted},
                        {"runs", runs_},
                        {"repeated", repeated_},
                        {"lost", findings_.Count("never-ran")}});
    if (accepted == 0) shown->unknown = "no job was accepted, so there was nothing to judge";
    if (drain_broke_off_ && !AllowsDuplicates(findings_.options().consistency_models)) {
      shown->unknown = "a job may still have come again when the test stopped waiting";
    }
    if (hurried_repeats_ > 0) {
      shown->unknown =
          Format("{} ran again after a run in faster time, which may have outlasted its lease",
                 CountOf(hurried_repeats_, "job"));
    }
    if (not_awaited > 0) {
      shown->unknown = Format("{} had not run when the test stopped waiting for the workers",
                              CountOf(not_awaited, "accepted job"));
    }
    const std::string all = Format("all {} ran", CountOf(accepted, "accepted job"));
    valid->push_back(repeated_ == 0
                         ? Format("{}, each once", all)
                         : Format("{}, {} of them more than once, as at-least-once allows", all,
                                  Grouped(repeated_)));
    return true;
  }

 private:
  bool Accepted(const Job& job) const {
    return job.enqueue != kNone && findings_.op(job.enqueue).outcome == Outcome::kOk;
  }
  std::string NodeOf(uint32_t run) const {
    const std::string& node = history_.node_names()[history_.nodes()[run]];
    return node.empty() ? findings_.Who(run)
                        : NodesWithRoles({node}, history_.course().roles.get());
  }
  std::string RunOf(uint32_t run) const {
    return Format("{} ran it {}", NodeOf(run), Findings::Event(findings_.Found(run)));
  }
  /// No store has answered these operations, so the anomaly has its own words for its moment.
  Json DetailOf(ValueId job, uint32_t last, const std::string& moment) const {
    return {{"job", findings_.values().ToShortJson(job)},
            {"moment", moment},
            {"event", findings_.Found(last)},
            {"time", history_.times()[last].ret}};
  }

  /// Its line comes only at its end, when the time may have slowed down again.
  bool RanInHurry(const Job& job, uint32_t run) const {
    constexpr int64_t kTimeOfJob = 5'000'000'000;
    const int64_t submitted = history_.times()[job.enqueue].call, ran = history_.times()[run].ret;
    return std::ranges::any_of(faster_.hurried(), [&](const FasterSpan& span) {
      if (!span.end) return span.begin.time < ran;
      return submitted < span.end.time && span.begin.time < ran && ran < span.end.time + kTimeOfJob;
    });
  }

  void Ran(uint32_t run, Job& job) {
    has_jobs_ = true;
    ++runs_;
    workers_.insert(history_.node_names()[history_.nodes()[run]]);
    const uint32_t before = std::exchange(job.last_run, run);
    if (++job.runs != job.submitted + 1) return;
    const ValueId number = findings_.op(run).output;
    const auto explained = [&](const std::string& text) {
      return Explained{Format("Job {}{}", findings_.Text(number), text),
                       DetailOf(number, run, Format("{} ran the job", NodeOf(run)))};
    };
    if (job.submitted == 0) {
      findings_.Report("unexpected", kNoKey, {job.enqueue, run}, [&] {
        const bool refused = job.enqueue != kNone;
        return explained(
            Format(" ran, although {}{}{}",
                   refused ? "it had been refused.\n" : "nobody had submitted it.\n", RunOf(run),
                   refused ? Format(", but {} had failed.", findings_.Name(job.enqueue)) : "."));
      });
    } else if (AllowsDuplicates(findings_.options().consistency_models)) {
      ++repeated_;
    } else if (RanInHurry(job, before)) {
      ++hurried_repeats_;
    } else {
      findings_.Report("ran-twice", kNoKey, {job.enqueue, before, run}, [&] {
        return explained(Format(" ran more often than it was submitted.\nFirst {}, and then {}.",
                                RunOf(before), RunOf(run)));
      });
    }
  }

  /// A log cannot show whether a fault came before a job, or between its commit and its line.
  std::string OtherReading(uint32_t enqueue) const {
    const auto struck_worker = [&](const FaultSpan& fault) {
      const auto works = [this](const std::string& node) { return workers_.contains(node); };
      return fault.last() > findings_.op(enqueue).call && std::ranges::any_of(fault.nodes, works) &&
             (At(fault.injected, "evidence").contains("gone"));
    };
    if (std::ranges::none_of(history_.course().faults, struck_worker)) return "";
    return " Or it ran, and its worker ended before the line had reached the log.";
  }

  void NeverRan(uint32_t enqueue) {
    findings_.Report("never-ran", kNoKey, {enqueue, drain_}, [&] {
      const ValueId number = findings_.op(enqueue).input;
      auto [began, ended] = history_.times()[drain_];
      // The wait may have begun before the clients ended.
      const std::vector<FaultSpan>& faults = history_.course().faults;
      if (!faults.empty() && faults.back().healed.position < findings_.op(drain_).call)
        began = std::max(faults.back().healed.time, history_.times()[enqueue].ret);
      const std::string time =
          began == kNoTime ? "" : Format(" for {}", faster_.Words(began, ended));
      return Explained{
          Format("Job {} was accepted, and never ran.{}\n"
                 "{} succeeded. After the last fault, the test waited for the workers{}.",
                 findings_.Text(number), OtherReading(enqueue), Capital(findings_.Name(enqueue)),
                 time),
          DetailOf(number, drain_, "the test gave up waiting for the job")};
    });
  }

  Findings& findings_;
  const History& history_;
  const FunctionId hold_ = FunctionNamed(history_, kStillHolds);
  const FasterTime faster_{history_};
  std::vector<Job> jobs_;  // by value
  std::set<std::string> workers_;
  uint64_t runs_ = 0, repeated_ = 0, hurried_repeats_ = 0;
  uint32_t drain_ = kNone;
  bool has_jobs_ = false, drain_broke_off_ = false;
};

}  // namespace

CheckResult CheckJobs(const History& history, const CheckOptions& options) {
  return Judged("jobs", history, options, [&history](Findings* findings) {
    JobSweep sweep(findings);
    for (uint32_t i = 0; i < history.operations().size(); ++i) sweep.Take(i);
    Shown shown;
    std::vector<std::string> valid;
    const bool has_jobs = sweep.Conclude(&shown, &valid);
    const uint64_t held = JudgeFinishedHoldings(findings);
    shown.data["held"] = held;
    if (held > 0)
      valid.push_back(Format("{} times a lock was held, never by two at once", Grouped(held)));
    if (held == 0 && !has_jobs) shown.unknown = "no worker ran a job or held a lock";
    shown.valid = Join(valid, "; ");
    return shown;
  });
}

}  // namespace cleave

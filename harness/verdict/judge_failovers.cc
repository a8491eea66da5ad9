// See judge_failovers.h.
#include "harness/verdict/judge_failovers.h"

#include <algorithm>

#include "checkers/run/failovers.h"
#include "checkers/words.h"
#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/history/anomalies.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/run_course.h"
#include "harness/history/service.h"
#include "harness/history/verdict_words.h"
#include "harness/record/request/loss_limit.h"
#include "harness/record/results.h"
#include "harness/verdict/judge_run.h"
#include "nemesis/registry.h"
#include "targets/common/tuning/timers.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr size_t kMostFailoverRows = 1000, kMostExceededLimits = 12;

/// With `any_lost`, a failover that cannot be isolated may have lost more or less than its share.
Json FailoverJson(const Failover& failover, bool any_lost) {
  const auto ms = [](std::optional<int64_t> time) {
    return time ? Json(static_cast<double>(*time) / 1e6) : Json();
  };
  const auto node = [](const std::string& name) { return name.empty() ? Json() : Json(name); };
  Json ambiguous = Json::array();
  if (!failover.isolated) {
    ambiguous = {"writes-down-ms", "before-healing-ms", "reads-down-ms", "two-leaders-ms",
                 "back-ms"};
  }
  if (!failover.isolated && !failover.unexplained && any_lost) {
    ambiguous.push_back("lost");
    ambiguous.push_back("lost-ms");
  }
  Json row = {{"cause", failover.cause},
              {"at-ms", ms(failover.begin)},
              {"from", node(failover.from)},
              {"to", node(failover.to)},
              {"writes-down-ms", ms(failover.writes.length)},
              {"before-healing-ms", ms(failover.before_healing)},
              {"reads-down-ms", ms(failover.reads.length)},
              {"unfinished", failover.writes.unfinished},
              {"lost", failover.lost ? Json(failover.lost.value_or(0)) : Json()},
              {"lost-ms", failover.lost ? ms(failover.last_lost - failover.first_lost) : Json()},
              {"two-leaders-ms", ms(failover.two_leaders)},
              {"back-ms", ms(failover.back)},
              {"ambiguous", ambiguous}};
  if (!failover.group.empty()) row["group"] = failover.group;
  if (!failover.writes.key.empty()) row["key"] = failover.writes.key;
  return row;
}

/// How many faults took the leader away from the others.
uint64_t FaultsOnLeader(const History& history, const Leaders& leaders) {
  return std::ranges::count_if(history.course().faults, [&](const FaultSpan& span) {
    const FaultInfo* info = ResolveFault(span.fault, span.injected);
    const auto led = [&](const std::string& node) { return leaders.Led(node, span.asked.time); };
    return info != nullptr && info->Has(kEndsServers | kSilencesNodes) && span.effective == true &&
           std::ranges::any_of(span.nodes, led);
  });
}

std::string LeaderWords(const Leaders& leaders) {
  const auto& named = leaders.named();
  if (named.empty()) return leaders.recorded() ? "no leader is known" : "no leader was recorded";
  if (leaders.grouped())
    return Format("the groups had {}", NumberOf("leader change", leaders.changes()));
  if (named.size() == 1) return Format("only {} led", named[0].node);
  return Format("the leader changed {}, from {} at first to {} at last",
                NumberOf("time", named.size() - 1), named[0].node, named.back().node);
}

/// The steps of the schedule that waited in vain.
std::vector<Json> VainWaits(const History& history) {
  std::vector<Json> waits;
  for (const RunMark& event : history.course().Marks({"schedule"})) {
    waits.push_back(event.value);
  }
  return waits;
}

std::string ToKeysOf(const Outage& outage) {
  return outage.key.empty() ? "" : Format(" to some keys, such as {},", outage.key);
}

/// Adds an anomaly for each limit that the failover exceeds.
void HoldToLimits(const Failover& failover, bool same_leader, const TestOptions& options,
                  CheckResult* result) {
  const auto add = [&](const char* name, const std::string& what) {
    if (++result->anomaly_count > kMostExceededLimits) return;
    Anomaly& anomaly = result->anomalies.emplace_back();
    anomaly.name = name;
    const std::string at = Duration(failover.begin);
    anomaly.explanation = failover.unexplained
                              ? Format("From {} on, {}", at, what)
                              : Format("After the fault at {} ({}), {}", at, failover.cause, what);
  };
  if (options.max_rto > 0 && failover.writes.length > options.max_rto) {
    add("rto-exceeded",
        Format("no write{} was acknowledged for {} from {} on, and --max-rto allows {}.",
               ToKeysOf(failover.writes), Duration(failover.writes.length),
               Duration(failover.writes.begin), Duration(options.max_rto)));
  }
  if (options.max_rpo.empty() || failover.lost.value_or(0) == 0) return;
  const LossLimit limit = ParseLossLimit(options.max_rpo);
  // The recovery point lies before the oldest lost write, even if later writes have survived.
  const int64_t span = std::max(failover.last_lost, failover.begin) - failover.first_lost;
  const uint64_t lost = failover.lost.value_or(0);
  if (same_leader) {
    add("rpo-exceeded",
        Format(
            "the store lost {} without a failover, and --max-rpo allows losses only in failovers.",
            NumberOf("acknowledged write", lost)));
  } else if (limit.writes >= 0 ? std::cmp_greater(lost, limit.writes) : span >= limit.time) {
    add("rpo-exceeded",
        Format("the store lost {} within {}, and --max-rpo allows {}.",
               NumberOf("acknowledged write", lost), Duration(span), options.max_rpo));
  }
}

/// `timed` is the longest outage that a row shows. The words must explain a figure that no row has,
/// and one that exceeds the downtime, which any success ends.
std::string NoteOnOutage(const Failover& longest, std::optional<int64_t> timed) {
  std::string words;
  if (!timed || *timed < longest.writes.length) {
    words += Format("; the longest outage began at {}", Duration(longest.writes.begin));
    words += ", and the table of failovers has none that is as long";
  }
  const bool reads_went_on = longest.reads.length < longest.writes.length / 10 * 9;
  return words + (reads_went_on ? "; some reads succeeded during that outage" : "");
}

/// What is known of lost writes before the table of failovers is made.
enum class KnownLosses : uint8_t { kNone, kToBeCounted, kUncountable };

/// A check has counted only if it reads stored data back, and has left nothing out.
KnownLosses LossesKnownOf(const RunFacts& facts) {
  const History& history = facts.run.history;
  const CheckResult& first = facts.earlier.results.front();
  const DataForm form = DataFormOf(facts.run);
  if (facts.run.workload && facts.run.workload->HasOwnCheck())
    return form == DataForm::kNone ? KnownLosses::kUncountable : KnownLosses::kToBeCounted;
  const auto read_back = [final = FinalPhase(history)](const Operation& op) {
    return op.call > final && IsAnswer(op);
  };
  const bool counted = first.judged_data && first.verdict == Verdict::kValid &&
                       WorstOf(facts.earlier.results) != Verdict::kInvalid &&
                       CountAt(first.data, "excused") == 0 &&
                       (form != DataForm::kNone || facts.run.workload) &&
                       std::ranges::any_of(history.operations(), read_back);
  return counted ? KnownLosses::kNone : KnownLosses::kToBeCounted;
}

/// Not set if the run knows no leader, and nothing else is worth a row.
std::optional<CheckResult> ResultOfFailovers(const History& history, const TestRecord& test,
                                             KnownLosses losses) {
  const TestOptions& options = test.options;
  const Leaders& leaders = history.course().leaders;
  const bool limits = options.max_rto > 0 || !options.max_rpo.empty();
  if (options.nodes == 1 && !limits) return {};
  // Old runs do not say who led, so every outage of writes may have been a failover.
  const bool blind = !leaders.recorded();
  CheckResult result;
  result.checker = "failovers";
  Json rows = Json::array();
  int64_t failovers = 0;
  uint64_t lost = 0;
  bool counted = true;
  std::vector<Failover> all = FindFailovers(history, leaders, losses != KnownLosses::kToBeCounted);
  for (Failover& failover : all) {
    if (losses == KnownLosses::kUncountable) failover.lost.reset();
  }
  const bool any_lost = std::ranges::any_of(all, [](const Failover& one) { return one.lost > 0U; });
  const Failover none;
  const Failover *longest = &none, *longest_of_run = &none;
  const auto keep_longer = [](const Failover& one, const Failover** kept) {
    if (one.writes.length > (*kept)->writes.length) *kept = &one;
  };
  std::optional<int64_t> timed;
  bool recovered = false;
  for (const Failover& failover : all) {
    keep_longer(failover, &longest_of_run);
    recovered = recovered || (!failover.writes.unfinished && !failover.unexplained);
  }
  for (const Failover& failover : all) {
    const uint64_t exceeded = result.anomaly_count;
    HoldToLimits(failover, !blind && failover.to.empty(), options, &result);
    const bool loses = failover.lost > 0U && (limits || blind || !leaders.named().empty());
    const bool suspect = blind && (failover.aimed || failover.writes.length >= kSecond);
    if (failover.to.empty() && !failover.planned && !loses && !suspect &&
        exceeded == result.anomaly_count) {
      continue;
    }
    failovers += !failover.to.empty() && !failover.writes.unfinished;
    keep_longer(failover.isolated ? failover : *longest_of_run, &longest);
    if (failover.isolated) timed = std::max(timed.value_or(0), failover.writes.length);
    lost += failover.lost.value_or(0);
    counted = counted && failover.lost;
    if (rows.size() < kMostFailoverRows) rows.push_back(FailoverJson(failover, any_lost));
  }
  if (leaders.named().empty() && rows.empty() && !limits && options.failovers == 0) return {};
  result.reason = LeaderWords(leaders);
  // The store is asked only from time to time, and a stale leader may still claim its role. So
  // after a fault, another node may have led without being named.
  const uint64_t hits = leaders.changes() == 0 ? FaultsOnLeader(history, leaders) : 0;
  if (hits > 0 && !leaders.grouped()) {
    result.reason = Format("the store named only {} as leader", leaders.named()[0].node);
  }
  if (hits > 0 && options.failovers == 0) {
    result.data["warning"] = Format(
        "{} hit the leader, but no other one was named, so no failover was measured. --failovers N "
        "keeps each fault until another node leads",
        NumberOf("fault", hits));
  }
  if (options.failovers > 0) result.data["asked"] = options.failovers;
  result.data["changes"] = leaders.changes();
  if (options.max_rto > 0) longest = longest_of_run;
  if (!rows.empty() || longest->writes.length > 0) {
    result.reason += Format("; writes{} were down for up to {}{}", ToKeysOf(longest->writes),
                            Duration(longest->writes.length), NoteOnOutage(*longest, timed));
    result.data["writes-down-ms"] = static_cast<double>(longest->writes.length) / 1e6;
  }
  const std::vector<std::string> timers = ChangedTimers(options);
  if (!timers.empty()) result.data["changed-timers"] = timers;
  if (!rows.empty()) {
    if (counted) result.data["lost-writes"] = lost;
    if (lost > 0)
      result.reason += Format(", and {} got lost", NumberOf("acknowledged write", lost));
  }
  if (result.anomaly_count > 0) {
    result.verdict = Verdict::kInvalid;
  } else if (failovers < std::max<int64_t>(options.failovers, !options.max_rpo.empty())) {
    result.verdict = Verdict::kVacuous;
    result.reason += Format("; {} of {} came about", failovers,
                            NumberOf("failover", std::max(options.failovers, 1)));
  } else if (options.max_rto > 0 && !recovered) {
    result.verdict = Verdict::kVacuous;
    result.reason += "; --max-rto needs a fault after which writes succeed again";
  } else if (!options.max_rpo.empty() && !counted) {
    result.verdict = Verdict::kUnknown;
    result.reason += "; without final reads that agree, lost writes cannot be counted";
  }
  result.data["rows"] = std::move(rows);
  return result;
}

/// A run that broke off has had no time for its failovers.
void DoubtIfBrokenOff(const TestRecord& test, CheckResult* result) {
  const bool broke_off = test.interrupted || !test.error.empty();
  if (broke_off && result->verdict == Verdict::kVacuous) result->verdict = Verdict::kUnknown;
}

/// Whether the result has nothing against the store but elements that are lost.
bool OnlyLosesElements(const CheckResult& result) {
  return result.verdict == Verdict::kInvalid && result.data.contains("lost-elements") &&
         result.data.contains("stable") && At(result.data, "lost") == result.anomaly_count;
}

}  // namespace

std::optional<CheckResult> JudgeFailovers(const RunFacts& facts) {
  const std::vector<CheckResult>& earlier = facts.earlier.results;
  if (facts.run.history.operations().empty() || earlier.empty()) return {};
  // An exchange may be a read, a write or an error.
  if (facts.run.workload && facts.run.workload->HasCommands()) return {};
  // The probe sees few of a storm's elections, and none of them has a cause of its own.
  const TestOptions& options = facts.test.options;
  const bool limited = options.max_rto > 0 || !options.max_rpo.empty();
  if (!limited && AnyFaultHas(options.nemesis, kForcesElections)) return {};
  std::optional<CheckResult> result =
      ResultOfFailovers(facts.run.history, facts.test, LossesKnownOf(facts));
  if (!result) return result;
  DoubtIfBrokenOff(facts.test, &*result);
  const bool uncounted =
      !ListAt(result->data, "rows").empty() && !result->data.contains("lost-writes");
  if (uncounted && WorstOf(earlier) != Verdict::kInvalid) {
    result->unchecked.push_back({CheckEnding::kDoesNotApply, "how many writes the failovers lost",
                                 "no final reads count them"});
  }
  return result;
}

void AcceptBoundedLosses(const RunFacts& facts, const CheckResult& failovers, Judgement* earlier) {
  const std::string& limit = facts.test.options.max_rpo;
  const auto loses = [](const Anomaly& one) { return SeverityOf(one.name) == Severity::kLostData; };
  const bool bounded = !limit.empty() && failovers.data.contains("lost-writes") &&
                       std::ranges::none_of(failovers.anomalies, loses);
  CheckResult& first = earlier->results.front();
  if (!bounded || !OnlyLosesElements(first)) return;
  first.verdict = Verdict::kValid;
  first.reason += ", which --max-rpo accepts";
  first.anomalies.clear();
  first.anomaly_count = 0;
  earlier->proven = Format("no failover lost more than --max-rpo {}", limit);
}

std::optional<CheckResult> JudgeSchedule(const RunFacts& facts) {
  const TestRecord& test = facts.test;
  const std::vector<Json> waits = VainWaits(facts.run.history);
  const bool cut_short = test.interrupted || (!test.violation.empty() && !test.options.keep_going);
  if (waits.empty() || cut_short || facts.run.history.operations().empty()) return {};
  CheckResult result;
  result.reason = Format("{} waited in vain", NumberOf("step", waits.size()));
  std::vector<std::string> texts;
  for (const Json& wait : waits) {
    texts.push_back(TextAt(wait, "waited"));
    if (At(wait, "needed") == true) result.verdict = Verdict::kVacuous;
  }
  result.data["warning"] = Join(texts, "; ");
  DoubtIfBrokenOff(test, &result);
  return result;
}

void SetFailoverLimits(const std::string& rto, const std::string& rpo, bool as_run,
                       RecordedRun* run) {
  if (rto.empty() && rpo.empty()) return;
  if (!run->test || !as_run) {
    throw UsageError("--max-rto and --max-rpo need the directory of a run, and no --model");
  }
  if (!rto.empty()) run->test->options.max_rto = ParseDuration(rto);
  if (rpo.empty()) return;
  ParseLossLimit(rpo);
  run->test->options.max_rpo = rpo;
}

Judgement WithFailoverTable(const RecordedRun& run, Judgement stored) {
  if (!run.test || stored.results.empty() || run.history.course().leaders.recorded() ||
      !FailoverData(stored).is_null()) {
    return stored;
  }
  const bool counted = stored.verdict == Verdict::kValid && !run.workload;
  const auto result = ResultOfFailovers(run.history, *run.test,
                                        counted ? KnownLosses::kNone : KnownLosses::kToBeCounted);
  if (result) stored.results.push_back(*result);
  return stored;
}

}  // namespace cleave

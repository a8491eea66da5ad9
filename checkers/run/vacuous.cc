// Protects against runs that pass although nothing was tested.
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "checkers/function_named.h"
#include "checkers/mvcc/mvcc.h"
#include "checkers/run/commonest_error.h"
#include "checkers/run/creates.h"
#include "checkers/run/downtime.h"
#include "checkers/run/key_accesses.h"
#include "checkers/run/run_checkers.h"
#include "checkers/run/service_times.h"
#include "checkers/run/write_times.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/run_course.h"
#include "harness/history/service.h"
#include "harness/history/work_marks.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

constexpr uint64_t kFewestOk = 10;

/// Whether an operation was open while the fault was in force, or got no answer while it was
/// injected or healed. That includes the first one afterwards, for which a server may still start.
bool MetOperation(const History& history, const FaultSpan& span,
                  const std::vector<Position>& calls) {
  const auto called_before = [&](Position position) {
    return static_cast<size_t>(std::ranges::lower_bound(calls, position) - calls.begin());
  };
  const size_t before_begun = called_before(span.begun.position);
  if (called_before(span.stopped.position) > before_begun) return true;
  const auto ends_after = [&](size_t i, const FaultMoment& moment) {
    const Operation& op = history.operations()[i];
    if (op.call > moment.position || op.outcome != Outcome::kInfo) return op.ret > moment.position;
    // Its `ret` is kNever. Only the time says when the client gave up.
    return i < history.times().size() && history.times()[i].ret > moment.time;
  };
  for (size_t i = std::min(called_before(span.last()) + 1, calls.size()); i-- > 0;) {
    if (i < before_begun && ends_after(i, span.begun)) return true;
    if (!IsAnswer(history.operations()[i]) && ends_after(i, span.asked)) return true;
  }
  return false;
}

/// The reason that the evidence gives for a lack of effect, in brackets; "" if it gives none.
std::string WhyNoEffect(const FaultSpan& span) {
  const Json::json_pointer why("/evidence/why");
  for (const Json* value : {&span.removed, &span.injected}) {
    if (value->contains(why) && value->at(why).is_string()) {
      const auto text = value->at(why).get<std::string>();
      return " (" + (span.action ? QuotedInVerdict(text) : text) + ")";
    }
  }
  return "";
}

/// " (--fault-inject exited with 1: no such pod)", of the fault's last attempt.
std::string WhyNotInjected(const std::string& fault, const std::vector<FaultSpan>& spans) {
  for (auto span = spans.rbegin(); span != spans.rend(); ++span) {
    if (span->fault != fault || !span->injected.is_object()) continue;
    const Json error = span->injected.value("error", Json());
    if (error.is_string()) return " (" + QuotedInVerdict(error.get<std::string>()) + ")";
  }
  return "";
}

/// Where the store first acknowledged a write; 0 if it never did, which other rules judge.
Position FirstAcknowledgedWrite(const History& history) {
  const WriteFilter writes(history);
  Position first = kNever;
  for (const Operation& op : history.operations()) {
    if (op.call > first) break;
    if (writes.Acknowledged(op)) first = std::min(first, op.ret);
  }
  return first == kNever ? 0 : first;
}

/// Returns "" if a fault of this kind is proven, and otherwise what is wrong with it. `last_ok` is
/// the call of the last ok operation.
std::string Problem(const History& history, const std::string& fault,
                    const std::vector<FaultSpan>& spans, const std::vector<Position>& calls,
                    Position last_ok) {
  std::string why;
  const Position first_write =
      history.course().phases.faults_from_start ? 0 : FirstAcknowledgedWrite(history);
  bool missed_data = false;
  bool begun = false, effective = false, met = false, met_data = false, injected = false,
       action = false;
  for (const FaultSpan& span : spans) {
    if (span.fault != fault) continue;
    begun = true;
    action = action || span.action;
    injected = injected || !span.failed;
    if (why.empty()) why = WhyNoEffect(span);
    if (span.failed || span.effective != true) continue;
    effective = true;
    // An action may be over between two operations, and what it did to the data stays.
    if (!span.action && !MetOperation(history, span, calls)) continue;
    met = true;
    if (std::min(span.stopped.position, span.last()) < first_write) continue;
    if (At(At(span.injected, "evidence"), "met-data") == false) {
      missed_data = true;
      continue;
    }
    met_data = true;
    // A store may be right to stop during a fault, but later answers must show what became of it.
    if (last_ok > span.begun.position) return "";
  }
  if (!begun) return "never started";
  if (!injected) return "could not be injected" + WhyNotInjected(fault, spans);
  if (!effective) return (action ? "never succeeded" : "never showed an effect") + why;
  if (!met) return "met no operation";
  if (missed_data && !met_data) {
    return "met none of the store's data (the disks held only what each start writes; a power loss "
           "does not reach \"shared_paths\", or files outside {data} without \"private_files\")";
  }
  return met_data ? "was followed by no ok operation" : "was over before the first write was ok";
}

/// The faults that are not proven, by what is wrong with them.
using Unproven = std::map<std::string, std::vector<std::string>>;

/// "partition, kill: never started; pause: met no operation".
std::string Describe(const Unproven& unproven) {
  std::vector<std::string> texts;
  for (const auto& [problem, faults] : unproven) texts.push_back(Join(faults) + ": " + problem);
  return Join(texts, "; ");
}

/// A cas may never meet the value that it expects, but then the store says so. In the histories of
/// other tools, such a cas often has no error at all.
bool CasWasCompared(const History& history, size_t i) {
  const Operation& op = history.operations()[i];
  if (op.function != kCas || op.outcome != Outcome::kFail) return false;
  const ValueTable& values = history.values();
  const ValueId whole = history.errors()[i], error = ErrorSymbol(history, i);
  if (op.has_observed || whole == kNoValue || whole == kNull) return true;
  if (values.kind(error) != ValueKind::kString) return false;
  return values.AsText(error) == "mismatch" || values.AsText(error) == "key-does-not-exist";
}

/// The calls of a function fall into these parts, which overlap. Success in one of them says
/// nothing about another: a cas from null is usually another request than any other cas.
enum CallPart : uint8_t {
  kAllCalls,
  kThatWrite,
  kThatRead,
  kCasFromValue,
  kCasFromNull,
  kCallParts
};

bool IsInPart(const History& history, const Operation& op, CallPart part) {
  if (part == kAllCalls) return true;
  if (part >= kCasFromValue)
    return op.function == kCas && IsCasFromNull(history, op) == (part == kCasFromNull);
  const ValueTable& values = history.values();
  if (op.function != kTxn) {
    return part == kThatWrite && op.input != kNoValue &&
           ChangesData(history.FunctionName(op.function), values.ToJson(op.input));
  }
  const auto has = [&values](ValueId steps, auto does) {
    return steps != kNoValue && values.IsList(steps) &&
           std::ranges::any_of(values.Elements(steps),
                               [&](ValueId step) { return does(values, step); });
  };
  if (part == kThatWrite) return has(op.input, StepWrites);
  return has(op.input, StepReads) || has(op.output, StepReads);
}

/// What became of the calls of one function.
struct FunctionService {
  std::array<uint64_t, kCallParts> called = {};  // exact only for a part without success
  std::array<bool, kCallParts> ok = {};
  bool answered = false;  // One was ok, or its failure has told what the state was.
  bool mixed = false;     // Only some of its calls write.

  bool NeverWorked(CallPart part) const { return called[part] > 0 && !ok[part]; }
};
using ServedFunctions = std::map<FunctionId, FunctionService>;

ServedFunctions CountService(const History& history, bool own_functions) {
  ServedFunctions functions;
  const auto ops = history.operations();
  for (size_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    const bool ok = op.outcome == Outcome::kOk;
    const auto [place, is_new] = functions.try_emplace(op.function);
    FunctionService& row = place->second;
    if (is_new) row.mixed = OnlySomeCallsWrite(history.FunctionName(op.function));
    row.answered |= ok || CasWasCompared(history, i) || (own_functions && IsAnswer(op));
    for (const CallPart part : {kAllCalls, kThatWrite, kThatRead, kCasFromValue, kCasFromNull}) {
      if (row.ok[part] || (part == kThatWrite && !row.mixed) || !IsInPart(history, op, part))
        continue;
      ++row.called[part];
      row.ok[part] = ok;
    }
  }
  return functions;
}

/// For each operation, whether it is a cas between two other requests that its node has served.
/// These are plain writes if the history has any, because a follower may serve reads.
std::vector<bool> CasAmidService(const History& history) {
  const auto ops = history.operations();
  const bool writes = std::ranges::count(ops, kWrite, &Operation::function) > 0;
  std::vector<bool> amid(ops.size());
  std::map<uint16_t, std::vector<size_t>> waiting;  // by node, while its last request was served
  for (size_t i = 0; i < ops.size(); ++i) {
    const uint16_t node = history.nodes()[i];
    if (ops[i].function == kCas) {
      if (waiting.contains(node)) waiting[node].push_back(i);
    } else if (writes && ops[i].function != kWrite) {
      continue;
    } else if (ops[i].outcome == Outcome::kOk) {
      for (const size_t cas : std::exchange(waiting[node], {})) amid[cas] = true;
    } else {
      waiting.erase(node);
    }
  }
  return amid;
}

/// A client may compare by itself before it asks the store to swap, so mismatches do not show that
/// a cas can work. Returns "" unless several have failed with an error that no other function has
/// met, or on a node that has served its other requests just before and after. The others may only
/// have come during a fault, or to a follower.
std::string NoCasWorked(const History& history, const FunctionService& cas, CallPart part) {
  constexpr int64_t kFewestFailures = 3;
  if (!cas.NeverWorked(part)) return "";
  const auto ops = history.operations();
  const auto error_of = [&](const Operation& op) { return ErrorSymbol(history, &op - ops.data()); };
  std::set<ValueId> common;
  for (const Operation& op : ops) {
    if (op.function != kCas) common.insert(error_of(op));
  }
  const std::vector<bool> amid_service = CasAmidService(history);
  const auto failed = [&](const Operation& op) {
    return IsInPart(history, op, part) && !CasWasCompared(history, &op - ops.data()) &&
           (!common.contains(error_of(op)) || amid_service[&op - ops.data()]);
  };
  const int64_t count = std::ranges::count_if(ops, failed);
  if (count < kFewestFailures) return "";
  const std::string kind = part == kCasFromNull ? "cas from null" : "cas";
  return "no " + kind + " was ok, although " + std::to_string(count) + " met no mismatch" +
         QuoteCommonestError(history, failed);
}

/// "no txn that reads was ok, of 12 (…)".
std::string NoneWasOk(const History& history, FunctionId function, const FunctionService& row,
                      CallPart part) {
  const auto meant = [&](const Operation& op) {
    return op.function == function && IsInPart(history, op, part);
  };
  return "no " + std::string(history.FunctionName(function)) +
         (part == kThatRead ? " that reads" : " that writes") + " was ok, of " +
         std::to_string(row.called[part]) + QuoteCommonestError(history, meant);
}

/// Whether operations changed the state and none read it.
bool NothingRead(const History& history, const ServedFunctions& functions) {
  const auto any = [&](std::initializer_list<FunctionId> which) {
    return std::any_of(which.begin(), which.end(),
                       [&](FunctionId f) { return functions.contains(f); });
  };
  if (any({kTxn}) && !any({FunctionNamed(history, "poll")}) && !functions.at(kTxn).ok[kThatRead])
    return true;
  return any({kWrite, kPut, kCas, kAdd}) && !any({kRead, kGet, FunctionNamed(history, "scan")});
}

}  // namespace

CheckResult CheckVacuous(const History& history, const CheckOptions& options) {
  return JudgeVacuous(history, options, false);
}

CheckResult JudgeVacuous(const History& history, const CheckOptions& options, bool own_functions) {
  const ServedFunctions functions = CountService(history, own_functions);
  const uint64_t ok = std::ranges::count(history.operations(), Outcome::kOk, &Operation::outcome);
  std::vector<std::string> missing;
  std::vector<Unchecked> unchecked;
  if (ok == 0) {
    missing.push_back("no operation was ok" + QuoteCommonestError(history));
  } else if (ok < kFewestOk) {
    missing.push_back("only " + std::to_string(ok) + " operations were ok, and it takes " +
                      std::to_string(kFewestOk) + " to call it a test" +
                      QuoteCommonestError(history));
  }
  for (const auto& [function, row] : functions) {
    if (function == kCas && row.answered) {
      std::string why = NoCasWorked(history, row, kCasFromValue);
      if (why.empty()) why = NoCasWorked(history, row, kCasFromNull);
      if (!why.empty()) {
        missing.push_back(why);
        continue;
      }
    }
    if (row.ok[kAllCalls]) continue;
    // A wait for workers that could not finish leaves the run unknown, and not empty.
    if (function == kDrain && !history.course().Marks({kWorkMark}).empty()) continue;
    // Deletes are rare, so the few of a short run may all meet the same fault.
    if (row.answered || (function == kDelete && row.called[kAllCalls] < kFewestOk)) {
      unchecked.push_back({CheckEnding::kDoesNotApply,
                           "a successful " + Shortened(history.FunctionName(function)),
                           "none of " + std::to_string(row.called[kAllCalls]) + " was ok"});
      continue;
    }
    const auto same = [f = function](const Operation& op) { return op.function == f; };
    missing.push_back("no " + Shortened(history.FunctionName(function)) + " was " +
                      (function == kCas ? "answered" : "ok") + ", of " +
                      std::to_string(row.called[kAllCalls]) +
                      (ok > 0 ? QuoteCommonestError(history, same) : ""));
  }
  for (const auto& [function, row] : functions) {
    if (row.answered && row.NeverWorked(kThatWrite))
      missing.push_back(NoneWasOk(history, function, row, kThatWrite));
    if (own_functions && row.NeverWorked(kThatRead))
      missing.push_back(NoneWasOk(history, function, row, kThatRead));
  }
  if (!own_functions && NothingRead(history, functions)) missing.push_back("nothing was ever read");
  if (std::string silent = SilentMvccWatches(history); !silent.empty()) missing.push_back(silent);
  const std::string down = HardlyServed(history, history.course().faults.size());
  if (ok > 0 && !down.empty()) missing.push_back(down + QuoteCommonestError(history));
  CheckResult result = JudgeFaultsAlone(history, options, std::move(missing),
                                        std::to_string(ok) + " operations were ok");
  result.unchecked.insert(result.unchecked.begin(), unchecked.begin(), unchecked.end());
  return result;
}

CheckResult JudgeFaultsAlone(const History& history, const CheckOptions& options,
                             std::vector<std::string> missing, const std::string& enough) {
  CheckResult result;
  result.checker = "vacuous";
  std::vector<Position> calls;
  const bool asks_for_faults = !options.requested_faults.empty() || !options.package_faults.empty();
  uint64_t ok = 0;
  Position last_ok = 0;
  for (const Operation& op : history.operations()) {
    ok += op.outcome == Outcome::kOk;
    if (op.outcome == Outcome::kOk) last_ok = op.call;
    if (asks_for_faults) calls.push_back(op.call);
  }
  const std::vector<FaultSpan>& spans = history.course().faults;
  // One fault of a package is enough, but each that was named must take effect.
  Unproven named, of_packages;
  std::set<std::string> faults;
  const auto prove = [&](const std::string& fault, Unproven* unproven) {
    const std::string problem = Problem(history, fault, spans, calls, last_ok);
    if (!problem.empty()) (*unproven)[problem].push_back(fault);
    return problem.empty();
  };
  for (const std::string& word : options.requested_faults) {
    const std::string fault = RequestedFault(word).fault;
    if (faults.insert(fault).second) prove(fault, &named);
  }
  bool proven = options.package_faults.empty();
  for (const std::string& fault : options.package_faults) {
    proven = prove(fault, &of_packages) || proven;
  }
  if (!named.empty()) missing.push_back(Describe(named));
  if (!proven) {
    missing.push_back("none of the faults of a package took effect while operations were called");
  }
  for (const auto& [problem, idle] : of_packages) {
    for (const std::string& fault : idle)
      result.unchecked.push_back({CheckEnding::kDoesNotApply, "the fault " + fault, problem});
  }
  result.data = {{"ok", ok}, {"faults", spans.size()}, {"missing", missing}};
  if (missing.empty()) {
    result.reason = enough;
    if (asks_for_faults) {
      result.reason +=
          of_packages.empty()
              ? ", and every requested fault took effect while operations were called"
              : ", but not every fault of the package took effect: " + Describe(of_packages);
    }
    return result;
  }
  result.verdict = Verdict::kVacuous;
  result.reason = Join(missing, "; ");
  return result;
}

}  // namespace cleave

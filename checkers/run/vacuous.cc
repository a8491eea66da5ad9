// Protects against runs that pass although nothing was tested.
#include <algorithm>
#include <map>
#include <ranges>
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

using Functions = std::map<FunctionId, std::pair<uint64_t, uint64_t>>;  // called, answered

/// Whether an ok transaction contains a read.
bool TransactionRead(const History& history) {
  const ValueTable& values = history.values();
  const auto reads = [&](ValueId mop) { return StepReads(values, mop); };
  for (const Operation& op : history.operations()) {
    if (op.function != kTxn || op.outcome != Outcome::kOk || !values.IsList(op.output)) continue;
    const auto mops = values.Elements(op.output);
    if (std::any_of(mops.begin(), mops.end(), reads)) return true;
  }
  return false;
}

/// A cas may never meet the value that it expects, but then the store says so. In the histories of
/// other tools, such a cas often has no error at all.
bool CasWasCompared(const History& history, size_t i) {
  const Operation& op = history.operations()[i];
  if (op.function != kCas || op.outcome != Outcome::kFail) return false;
  const ValueTable& values = history.values();
  ValueId error = history.errors()[i];
  if (op.has_observed || error == kNoValue || error == kNull) return true;
  if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
  if (values.kind(error) != ValueKind::kString) return false;
  return values.AsText(error) == "mismatch" || values.AsText(error) == "key-does-not-exist";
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
///
/// A cas from null is usually another request, so neither kind speaks for the other.
std::string NoCasWorked(const History& history, bool from_null) {
  constexpr int64_t kFewestFailures = 3;
  const auto ops = history.operations();
  const ValueTable& values = history.values();
  const auto of_kind = [&](const Operation& op) {
    return op.function == kCas && IsCasFromNull(history, op) == from_null;
  };
  auto own = ops | std::views::filter(of_kind);
  if (own.empty() || std::ranges::find(own, Outcome::kOk, &Operation::outcome) != own.end())
    return "";
  const auto error_of = [&](const Operation& op) {
    const ValueId error = history.errors()[&op - ops.data()];
    return values.IsList(error) && !values.Elements(error).empty() ? values.Elements(error)[0]
                                                                   : error;
  };
  std::set<ValueId> common;
  for (const Operation& op : ops) {
    if (op.function != kCas) common.insert(error_of(op));
  }
  const std::vector<bool> amid_service = CasAmidService(history);
  const auto failed = [&](const Operation& op) {
    return of_kind(op) && !CasWasCompared(history, &op - ops.data()) &&
           (!common.contains(error_of(op)) || amid_service[&op - ops.data()]);
  };
  const int64_t count = std::ranges::count_if(ops, failed);
  if (count < kFewestFailures) return "";
  const std::string kind = from_null ? "cas from null" : "cas";
  return "no " + kind + " was ok, although " + std::to_string(count) + " met no mismatch" +
         QuoteCommonestError(history, failed);
}

/// "" unless calls of the function tried to write, and only those that merely read were ok.
std::string NoTransactionWrote(const History& history, FunctionId function) {
  const ValueTable& values = history.values();
  const std::string name(history.FunctionName(function));
  const auto writes = [&](const Operation& op) {
    if (op.function != function || op.input == kNoValue) return false;
    if (function != kTxn) return ChangesData(name, values.ToJson(op.input));
    if (!values.IsList(op.input)) return false;
    return std::ranges::any_of(values.Elements(op.input),
                               [&](ValueId mop) { return StepWrites(values, mop); });
  };
  uint64_t called = 0;
  for (const Operation& op : history.operations()) {
    if (!writes(op)) continue;
    if (op.outcome == Outcome::kOk) return "";
    ++called;
  }
  if (called == 0) return "";
  return "no " + name + " that writes was ok, of " + std::to_string(called) +
         QuoteCommonestError(history, writes);
}

/// "" unless transactions tried to read, and none of those was ok.
std::string NoTransactionRead(const History& history) {
  const ValueTable& values = history.values();
  const auto reads = [&](const Operation& op) {
    if (op.function != kTxn || op.input == kNoValue || !values.IsList(op.input)) return false;
    return std::ranges::any_of(values.Elements(op.input),
                               [&](ValueId mop) { return StepReads(values, mop); });
  };
  uint64_t called = 0;
  for (const Operation& op : history.operations()) {
    if (!reads(op)) continue;
    if (op.outcome == Outcome::kOk) return "";
    ++called;
  }
  if (called == 0) return "";
  return "no txn that reads was ok, of " + std::to_string(called) +
         QuoteCommonestError(history, reads);
}

/// Whether operations changed the state and none read it.
bool NothingRead(const History& history, const Functions& functions) {
  const auto any = [&](std::initializer_list<FunctionId> which) {
    return std::any_of(which.begin(), which.end(),
                       [&](FunctionId f) { return functions.contains(f); });
  };
  if (any({kTxn}) && !any({FunctionNamed(history, "poll")}) && !TransactionRead(history))
    return true;
  return any({kWrite, kPut, kCas, kAdd}) && !any({kRead, kGet, FunctionNamed(history, "scan")});
}

}  // namespace

CheckResult CheckVacuous(const History& history, const CheckOptions& options) {
  return JudgeVacuous(history, options, false);
}

CheckResult JudgeVacuous(const History& history, const CheckOptions& options, bool own_functions) {
  CheckResult result;
  result.checker = "vacuous";
  Functions functions;
  std::vector<Position> calls;
  const bool asks_for_faults = !options.requested_faults.empty() || !options.package_faults.empty();
  uint64_t ok = 0;
  std::vector<bool> succeeded(history.functions().size());
  Position last_ok = 0;
  for (const Operation& op : history.operations()) {
    auto& [called, fine] = functions[op.function];
    ++called;
    const auto index = static_cast<size_t>(&op - history.operations().data());
    fine += op.outcome == Outcome::kOk || CasWasCompared(history, index) ||
            (own_functions && IsAnswer(op));
    ok += op.outcome == Outcome::kOk;
    if (op.outcome == Outcome::kOk) last_ok = op.call;
    if (op.outcome == Outcome::kOk) succeeded[op.function] = true;
    if (asks_for_faults) calls.push_back(op.call);
  }
  std::vector<std::string> missing;
  if (ok == 0) {
    missing.push_back("no operation was ok" + QuoteCommonestError(history));
  } else if (ok < kFewestOk) {
    missing.push_back("only " + std::to_string(ok) + " operations were ok, and it takes " +
                      std::to_string(kFewestOk) + " to call it a test" +
                      QuoteCommonestError(history));
  }
  for (const auto& [function, count] : functions) {
    if (function == kCas && count.second > 0) {
      std::string why = NoCasWorked(history, false);
      if (why.empty()) why = NoCasWorked(history, true);
      if (!why.empty()) {
        missing.push_back(why);
        continue;
      }
    }
    if (succeeded[function]) continue;
    // Deletes are rare, so the few of a short run may all meet the same fault.
    if (count.second > 0 || (function == kDelete && count.first < kFewestOk)) {
      result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                  "a successful " + Shortened(history.FunctionName(function)),
                                  "none of " + std::to_string(count.first) + " was ok"});
      continue;
    }
    const auto same = [f = function](const Operation& op) { return op.function == f; };
    missing.push_back("no " + Shortened(history.FunctionName(function)) + " was " +
                      (function == kCas ? "answered" : "ok") + ", of " +
                      std::to_string(count.first) +
                      (ok > 0 ? QuoteCommonestError(history, same) : ""));
  }
  for (const auto& [function, count] : functions) {
    if (count.second == 0 || !OnlySomeCallsWrite(history.FunctionName(function))) continue;
    const std::string unwritten = NoTransactionWrote(history, function);
    if (!unwritten.empty()) missing.push_back(unwritten);
  }
  const std::string unread = own_functions ? NoTransactionRead(history) : "";
  if (!unread.empty()) missing.push_back(unread);
  if (!own_functions && NothingRead(history, functions)) missing.push_back("nothing was ever read");
  if (std::string silent = SilentMvccWatches(history); !silent.empty()) missing.push_back(silent);
  const std::vector<FaultSpan>& spans = history.course().faults;
  const std::string down = HardlyServed(history, spans.size());
  if (ok > 0 && !down.empty()) missing.push_back(down + QuoteCommonestError(history));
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
    result.reason = std::to_string(ok) + " operations were ok";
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

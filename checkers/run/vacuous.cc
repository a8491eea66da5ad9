// See vacuous.h.
#include "checkers/run/vacuous.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/function_named.h"
#include "checkers/run/downtime.h"
#include "harness/base/words.h"
#include "harness/history/fault_spans.h"
#include "harness/history/requested_fault.h"

namespace cleave {
namespace {

constexpr uint64_t kFewestOk = 10;

/// Returns "" if a fault of this kind is proven, and otherwise what is wrong with it. `last_ok` is
/// the call of the last ok operation.
std::string Problem(const std::string& fault, const std::vector<FaultSpan>& spans,
                    const std::vector<Position>& calls, Position last_ok) {
  bool begun = false, effective = false, met = false, injected = false;
  for (const FaultSpan& span : spans) {
    if (span.fault != fault) continue;
    begun = true;
    injected = injected || !span.failed;
    if (span.failed || span.effective != true) continue;
    effective = true;
    // An operation must have been called while the fault was in force.
    const auto it = std::lower_bound(calls.begin(), calls.end(), span.begun.position);
    if (it == calls.end() || *it >= span.stopped.position) continue;
    met = true;
    // A store may be right to stop during a fault, but later answers must show what became of it.
    if (last_ok > span.begun.position) return "";
  }
  if (!begun) return "never started";
  if (!injected) return "could not be injected";
  if (!effective) return "never showed an effect";
  return met ? "was followed by no ok operation" : "met no operation";
}

/// The faults that are not proven, by what is wrong with them.
using Unproven = std::map<std::string, std::vector<std::string>>;

/// "partition, kill: never started; pause: met no operation".
std::string Describe(const Unproven& unproven) {
  std::vector<std::string> texts;
  for (const auto& [problem, faults] : unproven) texts.push_back(Join(faults) + ": " + problem);
  return Join(texts, "; ");
}

using Functions = std::map<FunctionId, std::pair<uint64_t, uint64_t>>;  // called, ok

/// Whether an ok transaction contains a read.
bool TransactionRead(const History& history) {
  const ValueTable& values = history.values();
  const ValueId r = values.FindString("r");
  const auto reads = [&](ValueId mop) {
    return values.IsList(mop) && !values.Elements(mop).empty() && values.Elements(mop)[0] == r;
  };
  for (const Operation& op : history.operations()) {
    if (op.function != kTxn || op.outcome != Outcome::kOk || !values.IsList(op.output)) continue;
    const auto mops = values.Elements(op.output);
    if (std::any_of(mops.begin(), mops.end(), reads)) return true;
  }
  return false;
}

/// Whether operations changed the state and none read it.
bool NothingRead(const History& history, const Functions& functions) {
  const auto any = [&](std::initializer_list<FunctionId> which) {
    return std::any_of(which.begin(), which.end(),
                       [&](FunctionId f) { return functions.contains(f); });
  };
  if (any({kTxn}) && !TransactionRead(history)) return true;
  return any({kWrite, kPut, kCas, kAdd}) && !any({kRead, kGet, FunctionNamed(history, "scan")});
}

}  // namespace

CheckResult CheckVacuous(const History& history, const CheckOptions& options) {
  CheckResult result;
  result.checker = "vacuous";
  Functions functions;
  std::vector<Position> calls;
  const bool asks_for_faults = !options.requested_faults.empty() || !options.package_faults.empty();
  uint64_t ok = 0;
  Position last_ok = 0;
  for (const Operation& op : history.operations()) {
    auto& [called, fine] = functions[op.function];
    ++called;
    fine += op.outcome == Outcome::kOk;
    ok += op.outcome == Outcome::kOk;
    if (op.outcome == Outcome::kOk) last_ok = op.call;
    if (asks_for_faults) calls.push_back(op.call);
  }
  std::vector<std::string> missing;
  if (ok == 0) {
    missing.push_back("no operation was ok");
  } else if (ok < kFewestOk) {
    missing.push_back("only " + std::to_string(ok) + " operations were ok, and it takes " +
                      std::to_string(kFewestOk) + " to call it a test");
  }
  for (const auto& [function, count] : functions) {
    // A cas may never meet the value that it expects. Any other function should succeed.
    if (count.second == 0 && function != kCas) {
      missing.push_back("no " + Shortened(history.FunctionName(function)) + " was ok, of " +
                        std::to_string(count.first));
    }
  }
  if (NothingRead(history, functions)) missing.push_back("nothing was ever read");
  const std::vector<FaultSpan> spans = FaultSpans(history);
  const std::string down = HardlyServed(history, spans.size());
  if (ok > 0 && !down.empty()) missing.push_back(down);
  // One fault of a package is enough, but each that was named must take effect.
  Unproven named, of_packages;
  std::set<std::string> faults;
  const auto prove = [&](const std::string& fault, Unproven* unproven) {
    const std::string problem = Problem(fault, spans, calls, last_ok);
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

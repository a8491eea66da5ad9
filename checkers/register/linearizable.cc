// See linearizable.h. One pass over the whole history (register_sweep.h) decides the keys that have
// only reads and writes of unique values. Each other key goes through the zones (register_zones.h).
// What they cannot decide (repeated values, mismatches) goes to the search in register_frontier.h.
// Keys are judged independently, and their results are combined in key order.
#include "checkers/register/linearizable.h"

#include <algorithm>
#include <queue>
#include <stdexcept>

#include "checkers/budget.h"
#include "checkers/by_key.h"
#include "checkers/key_turns.h"
#include "checkers/no_index.h"
#include "checkers/object/object.h"
#include "checkers/register/delete_answer.h"
#include "checkers/register/kept_reads.h"
#include "checkers/register/register_frontier.h"
#include "checkers/register/register_ops.h"
#include "checkers/register/register_order.h"
#include "checkers/register/register_shrink.h"
#include "checkers/register/register_sweep.h"
#include "checkers/register/register_words.h"
#include "checkers/register/register_zones.h"
#include "checkers/sessions/consistency.h"
#include "checkers/words.h"

namespace cleave {
namespace {

constexpr size_t kThreads = 2;
constexpr size_t kMostListedKeys = 100;
/// Up to here the frontier is quick even if values repeat, and its evidence has all their writes.
constexpr uint32_t kEasyConcurrency = 24;

struct KeyResult {
  KeyId key = kNoKey;
  Verdict verdict = Verdict::kValid;
  const char* engine = nullptr;  // the method that judged the key; nullptr: not judged yet
  bool has_zone_order = true;    // OrderByZones linearizes it, if it is valid
  bool without_repeats = false;  // `violations` are those of WithoutRepeats
  uint64_t anomalies = 0;
  Position proven = kNever;               // the event that proves the first violation
  std::vector<ZoneViolation> violations;  // the first few; empty if the frontier decided
  FrontierResult frontier;
  std::string undecided;      // kUnknown: where the search was stuck
  size_t operations = 0;      // those that constrain the key
  uint32_t concurrency = 0;   // most operations open at once, without crashed ones
  size_t configurations = 0;  // most that the frontier held at once
};

uint32_t Concurrency(const RegisterKey& key) {
  std::priority_queue<Position, std::vector<Position>, std::greater<>> open;  // their returns
  size_t most = 0;
  for (const RegisterOp& op : key.ops) {
    if (op.crashed()) continue;
    while (!open.empty() && open.top() < op.call) open.pop();
    open.push(op.ret);
    most = std::max(most, open.size());
  }
  return static_cast<uint32_t>(most);
}

std::string KeyLabel(const History& history, KeyId key) {
  return key == kNoKey ? "the register"
                       : "key " + history.values().ToShortText(history.keys()[key]);
}

/// The event that completes the evidence.
Position ProvenBy(const RegisterKey& key, const ZoneViolation& violation) {
  Position last = 0;
  for (const uint32_t i : violation.ops) {
    if (i == kNone) continue;
    last = std::max(last, key.ops[i].crashed() ? key.ops[i].call : key.ops[i].ret);
  }
  return last;
}

class KeyJudge {
 public:
  KeyJudge(const History& history, const CheckOptions& options, RegisterReads reads)
      : history_(history), options_(options), reads_(reads) {}

  RegisterKey Extract(const ByKey& keys, size_t i, ValueId initial,
                      std::vector<uint32_t>* scratch) const {
    RegisterKey key = ExtractRegister(history_, keys, i, initial, scratch);
    if (reads_ != RegisterReads::kLinearizable) KeepReads(history_, keys, i, reads_, &key);
    return key;
  }

  /// Adds the anomalies of an invalid key: at most `most`, and no more than max_anomalies in total.
  /// Shrinking only serves the reader and has a time limit of its own: the verdict stands whether
  /// or not it finishes.
  void Explain(const RegisterKey& key, const KeyResult& judged, size_t most,
               const Budget& to_shrink, CheckResult* result) const {
    const size_t end = std::min(result->anomalies.size() + most, options_.max_anomalies);
    const RegisterKey unique = judged.without_repeats ? WithoutRepeats(key) : RegisterKey();
    const RegisterKey& of_zones = judged.without_repeats ? unique : key;
    for (const ZoneViolation& v : judged.violations) {
      if (result->anomalies.size() >= end) return;
      result->anomalies.push_back(ExplainZones(history_, of_zones, v));
    }
    if (!judged.violations.empty()) return;
    const RegisterEvidence evidence = ShrinkViolation(key, judged.frontier, {to_shrink});
    result->anomalies.push_back(ExplainEvidence(history_, key, evidence));
  }

  KeyResult Judge(const RegisterKey& key, const KeyTurn& turn) const {
    KeyResult result;
    result.key = key.key;
    result.engine = "zones";
    result.operations = key.ops.size();
    result.concurrency = Concurrency(key);
    ZoneResult zones = CheckZones(key, options_.max_anomalies);
    result.has_zone_order = zones.applicable && !zones.ignored_mismatch;
    if (!zones.applicable && zones.count == 0 && result.concurrency > kEasyConcurrency) {
      zones = CheckZonesWithoutRepeats(key, options_.max_anomalies);
      result.without_repeats = true;
    }
    if (zones.count > 0) {
      result.verdict = Verdict::kInvalid;
      result.anomalies = zones.count;
      result.violations = std::move(zones.violations);
      for (const ZoneViolation& violation : result.violations) {
        result.proven = std::min(result.proven, ProvenBy(key, violation));
      }
    } else if (!zones.applicable || (zones.ignored_mismatch && !zones.mismatches_fit)) {
      Frontier(key, turn, &result);
    }
    return result;
  }

 private:
  void Frontier(const RegisterKey& key, const KeyTurn& turn, KeyResult* result) const {
    result->engine = "frontier";
    const FrontierResult found =
        CheckFrontier(key.ops, key.values.size(), {.budget = turn.budget, .stopped = turn.stopped});
    result->frontier = found;
    result->configurations = found.most_configurations;
    using Decision = FrontierResult::Decision;
    if (found.decision == Decision::kViolation) {
      result->verdict = Verdict::kInvalid;
      result->anomalies = 1;
      result->proven = key.ops[found.failed].ret;
    } else if (found.decision != Decision::kLinearizable) {
      result->verdict = Verdict::kUnknown;
      result->undecided = UndecidedWords(KeyLabel(history_, key.key), found);
    }
  }

  const History& history_;
  const CheckOptions& options_;
  const RegisterReads reads_;
};

/// Lists every key that the history uses, in order, with the result of each that the sweep decided.
std::vector<KeyResult> SweepKeys(const History& history, ValueId initial) {
  const std::vector<SweptKey> swept = SweepRegisters(history, initial);
  std::vector<KeyResult> results;
  for (size_t i = 0; i < swept.size(); ++i) {
    if (!swept[i].used) continue;
    KeyResult& result = results.emplace_back();
    result.key = i + 1 == swept.size() ? kNoKey : static_cast<KeyId>(i);
    if (!swept[i].decided) continue;
    result.engine = "zones";
    result.operations = swept[i].operations;
    result.concurrency = swept[i].concurrency;
  }
  return results;
}

/// Judges the keys that have no result yet, on `threads` threads.
void JudgeKeys(const ByKey& keys, ValueId initial, const KeyJudge& judge, const Budget& budget,
               size_t threads, std::vector<KeyResult>* results) {
  std::vector<size_t> left;
  for (size_t i = 0; i < results->size(); ++i) {
    if ((*results)[i].engine == nullptr) left.push_back(i);
  }
  std::vector<std::vector<uint32_t>> scratch(threads);
  TakeTurns(left, budget, threads, [&](const KeyTurn& turn) {
    KeyResult& result = (*results)[turn.key];
    result = judge.Judge(judge.Extract(keys, turn.key, initial, &scratch[turn.thread]), turn);
    if (result.verdict == Verdict::kInvalid) return KeyTurn::End::kViolation;
    const bool late = result.frontier.decision == FrontierResult::Decision::kOutOfTime;
    return late ? KeyTurn::End::kOutOfTime : KeyTurn::End::kDone;
  });
}

Json Figures(const History& history, const std::vector<KeyResult>& results) {
  std::vector<size_t> order(results.size());
  for (size_t i = 0; i < order.size(); ++i) order[i] = i;
  // The hardest keys first: by verdict, then by the number of operations.
  std::stable_sort(order.begin(), order.end(), [&](size_t a, size_t b) {
    return std::pair(results[a].verdict, results[a].operations) >
           std::pair(results[b].verdict, results[b].operations);
  });
  uint64_t operations = 0, by_frontier = 0;
  uint32_t concurrency = 0;
  for (const KeyResult& r : results) {
    operations += r.operations;
    by_frontier += r.engine != std::string_view("zones");
    concurrency = std::max(concurrency, r.concurrency);
  }
  Json listed = Json::array();
  for (size_t i = 0; i < order.size() && i < kMostListedKeys; ++i) {
    const KeyResult& r = results[order[i]];
    const KeyId key = r.key;
    listed.push_back(
        {{"key", key == kNoKey ? Json() : history.values().ToShortJson(history.keys()[key])},
         {"verdict", VerdictName(r.verdict)},
         {"operations", r.operations},
         {"concurrency", r.concurrency},
         {"engine", r.engine}});
    if (r.configurations > 0) listed.back()["configurations"] = r.configurations;
  }
  return {{"keys", results.size()},
          {"operations", operations},
          {"keys-by-zones", results.size() - by_frontier},
          {"keys-by-frontier", by_frontier},
          {"concurrency", concurrency},
          {"by-key", std::move(listed)}};
}

/// Appends the linearization of a key that was found linearizable. The frontier does not produce
/// one. For its keys the search for any model (object/search.h) looks for one within the budget.
void AppendWitness(const History& history, const ByKey& keys, size_t i, ValueId initial,
                   bool by_zones, const CheckOptions& options, const Budget& budget) {
  Witness witness{"cas-register", keys.key(i), {}};
  if (by_zones) {
    std::vector<uint32_t> scratch;
    const RegisterKey key = ExtractRegister(history, keys, i, initial, &scratch);
    for (const uint32_t op : OrderByZones(key)) witness.order.push_back(key.ops[op].operation);
  } else {
    const ModelInfo& info = *FindModel("cas-register");
    const auto model = info.make({&history, initial});
    const ObjectHistory object = ExtractObject(history, keys, i, info, *model);
    const SearchResult found = Search(*model, object.ops, {budget});
    if (found.decision != SearchResult::Decision::kLinearizable) return;
    for (const uint32_t op : found.order) witness.order.push_back(object.ops[op].operation);
  }
  options.witnesses->push_back(std::move(witness));
}

/// The weaker levels that hold all the same, if that is quickly known.
std::vector<std::string> WhatHolds(const History& history, const CheckOptions& options,
                                   const Budget& budget) {
  // The note would cost a long history many times as much as its verdict.
  constexpr size_t kMostOperations = 500'000, kBytesAnOperation = 400;
  const size_t operations = history.operations().size();
  if (operations > kMostOperations || !budget.Fits(operations * kBytesAnOperation)) return {};
  return StrongestConsistency(history, options, budget.Within(std::chrono::seconds(2)))
      .value_or(std::vector<std::string>());
}

/// The engines take a delete that found its key for a write of null, which says less.
bool HasDeleteThatFoundKey(const History& history) {
  return std::ranges::any_of(history.operations(), [&](const Operation& op) {
    return op.function == kDelete && op.outcome == Outcome::kOk &&
           DeleteFoundKey(history.values(), op.output) == true;
  });
}

CheckResult JudgeByEngines(const History& history, const CheckOptions& options,
                           RegisterReads reads = RegisterReads::kLinearizable) {
  CheckResult result;
  result.checker = "linearizable";
  const ValueId initial = FindJsonText(history.values(), options.initial);
  std::vector<KeyResult> results = SweepKeys(history, initial);
  const auto left = std::count_if(results.begin(), results.end(),
                                  [](const KeyResult& key) { return key.engine == nullptr; });
  // If the sweep decided everything, only witnesses need the operations of each key.
  const ByKey keys = left == 0 && options.witnesses == nullptr ? ByKey() : ByKey(history);
  const size_t threads = left > 1 ? kThreads : 1;
  const Budget budget(options);
  const KeyJudge judge(history, options, reads);
  JudgeKeys(keys, initial, judge, budget, threads, &results);
  const Budget to_shrink = budget.ToExplain();
  std::vector<size_t> invalid;
  std::vector<KeyId> unknown;
  std::string undecided;
  for (size_t i = 0; i < results.size(); ++i) {
    const KeyResult& key = results[i];
    result.verdict = std::max(result.verdict, key.verdict);
    if (key.verdict == Verdict::kUnknown) unknown.push_back(key.key);
    if (undecided.empty()) undecided = key.undecided;
    result.anomaly_count += key.anomalies;
    if (key.verdict == Verdict::kValid && options.witnesses != nullptr) {
      AppendWitness(history, keys, i, initial, key.has_zone_order, options, budget);
    }
    if (key.verdict == Verdict::kInvalid) invalid.push_back(i);
  }
  // If not all fit, those are explained that were proven first. One of them stopped the run.
  std::stable_sort(invalid.begin(), invalid.end(),
                   [&](size_t a, size_t b) { return results[a].proven < results[b].proven; });
  // The first anomalies of every key come before further ones of any key.
  const size_t per_key =
      std::max<size_t>(1, options.max_anomalies / std::max<size_t>(1, invalid.size()));
  std::vector<uint32_t> scratch;
  for (const size_t i : invalid) {
    if (result.anomalies.size() >= options.max_anomalies) break;
    judge.Explain(judge.Extract(keys, i, initial, &scratch), results[i], per_key, to_shrink,
                  &result);
  }
  result.data = Figures(history, results);
  const std::string total =
      results.size() == 1 ? "the register" : std::to_string(results.size()) + " keys";
  switch (result.verdict) {
    case Verdict::kInvalid: {
      std::vector<std::string> holds;
      if (reads == RegisterReads::kLinearizable && options.max_anomalies > 0) {
        holds = WhatHolds(history, options, budget);
      }
      result.data["holds"] = holds;
      result.data["invalid-keys"] = invalid.size();
      result.reason = (results.size() == 1 ? std::string("the register is not linearizable")
                                           : std::to_string(invalid.size()) + " of " + total +
                                                 " are not linearizable") +
                      (holds.empty() ? "" : " (but " + Listed(holds, ", ") + ")");
      break;
    }
    case Verdict::kUnknown:
      result.reason =
          undecided +
          (unknown.size() > 1 ? "; and " + std::to_string(unknown.size() - 1) + " more" : "");
      break;
    default:
      result.data["holds"] = Json::array({"linearizable"});
      result.reason = "all " + std::to_string(result.data["operations"].get<uint64_t>()) +
                      " operations on " + total + " can be put in one order";
  }
  ListUndecidedKeys(history, unknown, &result);
  return result;
}

CheckResult JudgeConditions(const History& history, CheckOptions options, RegisterReads reads) {
  options.witnesses = nullptr;
  CheckResult result = JudgeByEngines(history, options, reads);
  result.checker = "conditions";
  result.data.erase("holds");
  if (result.verdict == Verdict::kInvalid) result.data["broken"] = "conditional writes";
  if (result.verdict == Verdict::kValid)
    result.reason = "the writes of each key can be put in one order that explains every cas";
  return result;
}

}  // namespace

CheckResult CheckLinearizable(const History& history, const CheckOptions& options) {
  if (!HasDeleteThatFoundKey(history)) return JudgeByEngines(history, options);
  CheckOptions without_proof = options;
  without_proof.witnesses = nullptr;
  CheckResult result = JudgeByEngines(history, without_proof);
  if (result.verdict == Verdict::kInvalid) return result;
  result = CheckObject("cas-register", history, options);
  result.checker = "linearizable";
  return result;
}

CheckResult CheckConditions(const History& history, const CheckOptions& options) {
  CheckResult result = JudgeConditions(history, options, RegisterReads::kMayLag);
  if (result.verdict != Verdict::kValid) return result;
  bool accepted = false, refused = false;
  for (const Operation& op : history.operations()) {
    accepted |= op.function == kCas && op.outcome == Outcome::kOk;
    refused |= op.function == kCas && (op.mismatch || op.has_observed);
  }
  if (accepted && refused) return result;
  result.verdict = Verdict::kUnknown;
  result.reason = std::string(accepted ? "no cas met a mismatch" : "no cas succeeded") +
                  ", so nothing shows that the store compares";
  return result;
}

CheckResult JudgeConditionsAlone(const History& history, const CheckOptions& options,
                                 bool fresh_reads) {
  return JudgeConditions(history, options,
                         fresh_reads ? RegisterReads::kAtRest : RegisterReads::kOfFailedCas);
}

}  // namespace cleave

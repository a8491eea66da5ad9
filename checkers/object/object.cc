// See object.h.
#include "checkers/object/object.h"

#include <algorithm>
#include <bitset>
#include <map>
#include <numeric>
#include <optional>
#include <stdexcept>

#include "checkers/budget.h"
#include "checkers/initial_value.h"
#include "checkers/key_turns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/hard_models.h"
#include "checkers/object/outside_model.h"
#include "checkers/object/partial_orders.h"
#include "checkers/register/register_ops.h"
#include "checkers/strings/string_check.h"
#include "checkers/words.h"
#include "harness/history/checks.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

constexpr size_t kMostOpsCited = 32;

/// What a failed operation tells: nothing, what a read returned, or that there was nothing to take.
enum class Observed : uint8_t { kNothing, kAsRead, kEmpty };

/// Whether the operation says anything about the object. If so, `out` is how the model sees it.
bool Seen(const Operation& op, const Model& model, Observed observed, ModelOp* out) {
  *out = {op.function, false, op.input, op.output, op.call, op.ret, 0, op.process};
  switch (op.outcome) {
    case Outcome::kOk: return true;
    case Outcome::kInfo:
      out->output = kNoValue;
      out->ret = kNever;
      return !model.Observes(*out);
    case Outcome::kFail: break;
  }
  if (op.has_observed && observed != Observed::kNothing) {
    if (observed == Observed::kAsRead) out->function = kRead;
    if (observed == Observed::kEmpty) {
      out->mismatch = true;  // with a plain answer of null, it could have taken a null element
      out->output = kNull;
    }
    return true;
  }
  out->mismatch = op.mismatch;
  out->output = kNoValue;
  return op.mismatch && (op.function == kCas || op.function == kAcquire || op.function == kRelease);
}

Observed WhatIsObserved(const History& history, const Operation& op, const ModelInfo& info) {
  const ValueTable& values = history.values();
  for (const std::string& f : info.functions) {
    if (f == "read" || f == "get") return Observed::kAsRead;
  }
  const std::string& f = history.FunctionName(op.function);
  const bool takes = f == "dequeue" || f == "pop" || f == "delete-min";
  const bool empty =
      op.output == kNull || (values.IsList(op.output) && values.Elements(op.output).empty());
  // An element that it saw may be gone by now, so only an empty answer says anything.
  return takes && empty ? Observed::kEmpty : Observed::kNothing;
}

class SearchWords {
 public:
  explicit SearchWords(const ObjectHistory& object) : object_(object) {}

  std::string Who(const ModelOp& op) const {
    return ProcessOf(*object_.history, object_.history->operations()[op.operation]) +
           object_.history->Describe(op.operation);
  }

  Anomaly Explain(const ObjectEvidence& evidence) const {
    const ModelOp& failed = evidence.ops[evidence.result.failed];
    Anomaly anomaly;
    anomaly.name = "non-linearizable";
    anomaly.key = object_.key;
    std::string& text = anomaly.explanation;
    text = "No order of these " + std::to_string(evidence.ops.size()) + " operations" +
           OfKey(*object_.history, object_.key) + " explains what they returned.\nWhen " +
           Who(failed) + " returned at event " + std::to_string(failed.ret) +
           ", the state could only have been " + Alternatives(evidence.result.possible) +
           ", whatever the order of the open operations:";
    const size_t count = evidence.ops.size();
    const size_t skipped = count > kMostOpsCited ? count - kMostOpsCited : 0;
    if (skipped > 0) text += " …;";
    for (size_t i = skipped; i < count; ++i) {
      text += (i == skipped ? " " : "; ") + Who(evidence.ops[i]) +
              AtEvents(evidence.ops[i].call, evidence.ops[i].ret);
    }
    text += ".";
    for (const ModelOp& op : evidence.ops) anomaly.operations.push_back(op.operation);
    return anomaly;
  }

 private:
  const ObjectHistory& object_;
};

std::string NameOf(const ObjectHistory& object) {
  return object.key == kNoKey
             ? "the object"
             : "key " + object.values().ToShortText(object.history->keys()[object.key]);
}

class ObjectJudge {
 public:
  ObjectJudge(const ModelInfo& info, const Model& model, const CheckOptions& options,
              ValueId initial = kNull)
      : info_(info), options_(options), model_(&model), initial_(initial) {
    result_.checker = info.name;
  }

  CheckResult JudgeKeys(const History& history) {
    const ByKey keys(history);
    keys_ = keys.size();
    std::vector<size_t> all(keys_);
    std::iota(all.begin(), all.end(), 0);
    TakeTurns(all, budget_, 1, [&](const KeyTurn& turn) {
      return Judge(ExtractObject(history, keys, turn.key, info_, *model_), turn);
    });
    if (result_.verdict == Verdict::kValid && !undecided_.empty()) {
      result_.verdict = Verdict::kUnknown;
      result_.reason = undecided_.begin()->second;
      if (hard_ != nullptr) result_.reason += "; " + std::string(hard_->advice);
    }
    CheckResult result = Finish();
    std::vector<KeyId> undecided;
    for (const auto& [key, why] : undecided_) undecided.push_back(key);
    ListUndecidedKeys(history, undecided, &result);
    return result;
  }

 private:
  /// Uses the fast path if the model has one that applies, otherwise a search.
  KeyTurn::End Judge(const ObjectHistory& object, const KeyTurn& turn) {
    const bool first_turn = undecided_.erase(object.key) == 0;
    if (first_turn) operations_ += object.ops.size();
    std::vector<uint32_t> order;
    FastResult fast =
        begins_empty_ && first_turn
            ? CheckFastPath(info_.name, object, options_.permits,
                            options_.witnesses == nullptr ? nullptr : &order, initial_)
            : NotApplicable();
    if (!fast.applicable) {
      const std::optional<KeyTurn::End> end = JudgeByGuide(object, turn.budget);
      return end ? *end : JudgeBySearch(object, {turn.budget});
    }
    ++by_fast_path_;
    if (fast.linearizable()) {
      Attest(object, order);
      return KeyTurn::End::kDone;
    }
    if (Invalid()) Convict(object, fast, WithWhatItSpeaksOf(info_.name, object, fast));
    return KeyTurn::End::kViolation;
  }

  /// Returns nullopt if the general search must decide. Short histories go there too, because its
  /// explanations are better.
  std::optional<KeyTurn::End> JudgeByGuide(const ObjectHistory& object, const Budget& budget) {
    constexpr size_t kShort = 16;
    if (object.ops.size() <= kShort || hard_ == nullptr || hard_->search == nullptr)
      return std::nullopt;
    GuidedResult found;
    if (hard_->refutes_first) found.violation = Refutation(object);
    try {
      if (!found.violation) found = hard_->search(object, initial_, budget);
    } catch (const OverBudget& over) {
      undecided_[object.key] = NameOf(object) + " is undecided: " + over.what();
      return budget.Over() ? KeyTurn::End::kOutOfTime : KeyTurn::End::kDone;
    }
    if (found.order) {
      Attest(object, *found.order);
      return KeyTurn::End::kDone;
    }
    if (!found.violation) found.violation = Refutation(object);
    if (!found.violation) return std::nullopt;
    if (Invalid()) result_.anomalies.push_back(std::move(*found.violation));
    return KeyTurn::End::kViolation;
  }

  std::optional<Anomaly> Refutation(const ObjectHistory& object) {
    if (hard_->refuter.empty()) return std::nullopt;
    if (!refutations_) {
      CheckOptions options = options_;
      options.consistency_models = {"linearizable"};
      options.witnesses = nullptr;
      options.max_anomalies = std::max<size_t>(options.max_anomalies, 1);
      refutations_ = RunChecker(*FindChecker(hard_->refuter), *object.history, options).anomalies;
    }
    const auto found = std::ranges::find(*refutations_, object.key, &Anomaly::key);
    if (found == refutations_->end()) return std::nullopt;
    found->name = "non-linearizable";
    return *found;
  }

  KeyTurn::End JudgeBySearch(const ObjectHistory& object, SearchBounds bounds) {
    using Decision = SearchResult::Decision;
    std::optional<StringCheck> strings;
    if (info_.name == std::string_view("kv-append")) strings.emplace(*model_, object);
    const SearchResult found =
        strings ? strings->Decide(bounds) : Search(*model_, object.ops, bounds);
    if (found.decision == Decision::kLinearizable) {
      Attest(object, found.order);
      return KeyTurn::End::kDone;
    }
    if (found.decision != Decision::kViolation) {
      undecided_[object.key] = UndecidedWords(NameOf(object), found);
      return found.decision == Decision::kOutOfTime ? KeyTurn::End::kOutOfTime
                                                    : KeyTurn::End::kDone;
    }
    if (!Invalid()) return KeyTurn::End::kViolation;
    bounds.budget = budget_.ToExplain();
    if (strings) {
      const FastResult explained = strings->Explain(bounds);
      Convict(object, explained, explained.evidence);
    } else {
      Convict(object, found, bounds);
    }
    return KeyTurn::End::kViolation;
  }

  CheckResult Finish() {
    if (operations_ == 0) {
      result_.verdict = Verdict::kUnknown;
      result_.reason = "no operation says anything about the object";
    } else if (result_.verdict == Verdict::kInvalid) {
      result_.reason = (keys_ == 1 ? std::string("not linearizable")
                                   : std::to_string(result_.anomaly_count) + " of " +
                                         std::to_string(keys_) + " keys are not linearizable");
    } else if (result_.verdict == Verdict::kValid) {
      result_.reason = "all " + std::to_string(operations_) + " operations on " +
                       (keys_ == 1 ? "the object" : std::to_string(keys_) + " keys") +
                       " can be put in one order";
    }
    result_.data = {
        {"keys", keys_}, {"operations", operations_}, {"keys-by-fast-path", by_fast_path_}};
    if (result_.verdict == Verdict::kValid) result_.data["holds"] = Json::array({"linearizable"});
    return std::move(result_);
  }

  void Attest(const ObjectHistory& object, const std::vector<uint32_t>& order) const {
    if (options_.witnesses == nullptr) return;
    Witness witness{result_.checker, object.key, {}};
    for (const uint32_t i : order) witness.order.push_back(object.ops[i].operation);
    options_.witnesses->push_back(std::move(witness));
  }
  /// Counts a violation. Returns whether it is to be explained.
  bool Invalid() {
    result_.verdict = Verdict::kInvalid;
    return ++result_.anomaly_count <= options_.max_anomalies;
  }
  void Convict(const ObjectHistory& object, const FastResult& fast,
               const std::vector<uint32_t>& convicting) {
    const auto operations = [&](const std::vector<uint32_t>& indices) {
      std::vector<uint32_t> cited;
      for (const uint32_t i : indices) cited.push_back(object.ops[i].operation);
      return cited;
    };
    Add(object, operations(convicting),
        {fast.anomaly, fast.explanation, operations(fast.evidence), object.key, {}});
  }
  void Convict(const ObjectHistory& object, const SearchResult& found, const SearchBounds& shrink) {
    ObjectEvidence evidence = ShrinkObject(*model_, object, found, shrink);
    const bool outside = dynamic_cast<const OutsideModel*>(model_) != nullptr;
    const size_t fewer = outside ? LeaveOutUpdates(*model_, *object.history, shrink, &evidence) : 0;
    Anomaly anomaly = SearchWords(object).Explain(evidence);
    if (fewer > 0) {
      anomaly.explanation += " The key's other updates until then (" + std::to_string(fewer) +
                             ") are left out, because they allow no other state.";
    }
    const std::vector<uint32_t> convicting = anomaly.operations;
    Add(object, convicting, std::move(anomaly));
  }
  /// `convicting`: operations that have no possible order, for the reason that the anomaly gives.
  void Add(const ObjectHistory& object, std::span<const uint32_t> convicting, Anomaly anomaly) {
    anomaly.detail = DescribePartialOrders(*object.history, object.key, convicting, info_, *model_);
    result_.anomalies.push_back(std::move(anomaly));
  }

  const ModelInfo& info_;
  const CheckOptions& options_;
  const Budget budget_{options_};
  const Model* const model_;
  const ValueId initial_;
  const HardModel* const hard_ = FindHardModel(info_.name);
  std::optional<std::vector<Anomaly>> refutations_;  // of all keys, by hard_->refuter
  /// The fast path of the counter assumes this.
  const bool begins_empty_ =
      !CheckNamed(info_.name).Has(CheckInfo::kInitialCount) || InitialCount(options_) == 0;
  size_t operations_ = 0, keys_ = 0, by_fast_path_ = 0;
  std::map<KeyId, std::string> undecided_;  // where the search of each such key was stuck
  CheckResult result_;
};

}  // namespace

ObjectHistory ExtractObject(const History& history, const ByKey& keys, size_t i,
                            const ModelInfo& info, const Model& model) {
  return ExtractObject(history, keys.key(i), keys.Operations(i), info, model);
}

ObjectHistory ExtractObject(const History& history, KeyId key, std::span<const uint32_t> operations,
                            const ModelInfo& info, const Model& model) {
  if (const auto* outside = dynamic_cast<const OutsideModel*>(&model)) {
    return outside->Extract(key, operations);
  }
  ObjectHistory object{&history, key, {}};
  object.ops.reserve(operations.size());
  std::bitset<kWellKnownFunctions> accepted;  // saves comparing their names again
  for (const uint32_t operation : operations) {
    const Operation& op = history.operations()[operation];
    const bool well_known = op.function < kWellKnownFunctions;
    if (!(well_known && accepted[op.function]) &&
        std::ranges::count(info.functions, history.FunctionName(op.function)) == 0) {
      UnknownFunction(history, operation, Listed(info.functions, ", "));
    }
    if (well_known) accepted[op.function] = true;
    const Observed observed =
        op.has_observed ? WhatIsObserved(history, op, info) : Observed::kNothing;
    ModelOp seen;
    if (!Seen(op, model, observed, &seen)) continue;
    seen.operation = operation;
    object.ops.push_back(seen);
  }
  return object;
}

CheckResult CheckObject(std::string_view name, const History& history,
                        const CheckOptions& options) {
  const ModelInfo* info = FindModel(name);
  if (info == nullptr) throw std::invalid_argument("there is no model " + std::string(name));
  const ValueId initial = FindJsonText(history.values(), options.initial);
  if (initial == kNoValue && !CheckNamed(name).Has(CheckInfo::kInitialValue) &&
      TakesInitial(name, options.initial)) {
    // A counter or a string builds on its initial value, even if no operation shows that value.
    History with_initial = history;
    HistoryEditor(&with_initial).AddValue(ParseJson(options.initial));
    return CheckObject(name, with_initial, options);
  }
  const std::unique_ptr<Model> model = info->make({&history, initial, options.permits});
  return ObjectJudge(*info, *model, options, initial).JudgeKeys(history);
}

CheckResult CheckObject(const OutsideModel& model, const History& history,
                        const CheckOptions& options) {
  const ModelInfo info = {"", "", "the state is", nullptr, {}};
  return ObjectJudge(info, model, options).JudgeKeys(history);
}

}  // namespace cleave

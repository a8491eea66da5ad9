// See level_judge.h.
#include "checkers/transactions/level_judge.h"

#include <algorithm>
#include <optional>

#include "checkers/budget.h"
#include "checkers/transactions/level_methods.h"
#include "checkers/transactions/registers/isolation_words.h"
#include "checkers/transactions/registers/surroundings.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

using LevelDecision = IsolationOrder::Decision;

/// Anomalies whose presence does not depend on the order of versions, and anomalies of lists.
const NameSet kAlwaysLookedFor{"G1a",
                               "G1b",
                               "internal",
                               "future-read",
                               "missed-own-write",
                               "unwritten",
                               "lost-append",
                               "dirty-update",
                               "duplicate-elements",
                               "cyclic-versions",
                               "incompatible-order"};

/// The same cycle by the name that says that its rw are on items. This is so for all registers.
std::string ItemName(const std::string& anomaly) {
  for (const std::string kind : {"G-single", "G-nonadjacent"}) {
    if (anomaly == kind || anomaly.starts_with(kind + "-process") ||
        anomaly.starts_with(kind + "-realtime")) {
      return Format("{}-item{}", kind, anomaly.substr(kind.size()));
    }
  }
  return anomaly;
}

bool Includes(const NameSet& all, const NameSet& some) {
  return std::includes(all.begin(), all.end(), some.begin(), some.end());
}

class LevelJudge {
 public:
  LevelJudge(const TransactionColumns& columns, const IsolationHistory& history,
             const CheckOptions& options, const Budget& budget, CheckResult* result)
      : r_(columns), options_(options), budget_(budget), result_(*result), history_(history) {
    prohibited_ = ImplyingAnomalies({options.anomalies.begin(), options.anomalies.end()});
  }

  /// Returns why something that was asked for could not be decided, or "". Throws OverBudget.
  std::string Run(const NameSet& asked) {
    std::vector<AssumedOrder> assumed = AssumedOrders(history_);
    if (r_.lists()) {
      for (const AssumedOrder& listed : ListedOrders(history_)) assumed.push_back(listed);
    } else {
      coverage_ = CoverageOf(history_, assumed);
    }
    if (options_.linearizable_keys && !r_.history.real_time()) {
      return "the history has no real time, which linearizable keys need";
    }
    if (VersionsContradict(assumed)) return "";
    std::string undecided;
    for (const LevelMethod& model : LevelMethods()) {
      const std::string name = model.name;
      if (!asked.contains(name)) continue;
      if (model.level.real_time && !r_.history.real_time()) {
        undecided = Format(
            "the history has no real time, which {} needs: ask for another one of --consistency, "
            "such as strong-session-serializable",
            name);
      } else if (Decide(model, Found::kProhibited) == LevelDecision::kUndecided) {
        undecided = undecided_;
      }
    }
    if (r_.lists()) return undecided;
    for (const std::string& anomaly : options_.anomalies) {
      const std::string open = LookFor(anomaly);
      if (!open.empty()) undecided = open;
    }
    if (result_.anomaly_count > 0 && options_.max_anomalies > 0) Survey();
    return undecided;
  }

  JudgedLevels Judged(std::string undecided) const {
    return {holds_, violated_, allowed_, coverage_, std::move(undecided)};
  }

 private:
  /// What to do with the anomaly if a model does not hold.
  enum class Found : uint8_t {
    kProhibited,  // report it: the model was asked for
    kPerhaps,     // report it if the anomaly was asked for, otherwise count it as allowed
    kNotAsked,    // ignore it
  };

  /// Finds the models that hold all the same.
  void Survey() {
    for (const LevelMethod& model : LevelMethods()) {
      if (!model.surveyed || (model.level.real_time && !r_.history.real_time())) continue;
      try {
        Decide(model, Found::kNotAsked);
      } catch (const OverBudget&) {
        // The next model may need less.
      }
    }
  }

  /// Reports the assumptions about keys that contradict each other. Returns whether there are any:
  /// then no model holds.
  bool VersionsContradict(const std::vector<AssumedOrder>& assumed) {
    const auto circles = CyclicVersions(assumed);
    for (const std::vector<AssumedOrder>& circle : circles) {
      ++result_.anomaly_count;
      if (result_.anomalies.size() >= options_.max_anomalies) continue;
      const bool listed = std::ranges::all_of(circle, [](const AssumedOrder& order) {
        return order.source == AssumedOrder::Source::kList;
      });
      result_.anomalies.push_back(ExplainCyclicVersions(
          r_, history_, circle,
          listed ? "By the lists that were read" : "If keys are as the options assume"));
    }
    if (circles.empty()) return false;
    coverage_ = {};  // there is no order of versions
    for (const LevelMethod& model : LevelMethods()) {
      if (model.session == nullptr) violated_.insert(model.name);
    }
    return true;
  }

  /// Decides whether an anomaly is there under every order of versions. It is absent if a model
  /// holds that proscribes it and all anomalies that imply it. It is there if it shows why such a
  /// model does not hold. Returns why neither could be shown, or "".
  std::string LookFor(const std::string& anomaly) {
    const NameSet forms = ImplyingAnomalies({anomaly});
    const auto absent = [&](const NameSet& models) {
      NameSet names = ProscribedAnomalies(models);
      names.insert(kAlwaysLookedFor.begin(), kAlwaysLookedFor.end());
      return Includes(names, forms);
    };
    if (absent(holds_)) return "";
    std::string open = Format("{} cannot be decided from such a history", anomaly);
    for (const ConsistencyModel& weakest : ConsistencyModels()) {
      const auto method = std::ranges::find_if(LevelMethods(), [&](const LevelMethod& m) {
        return std::string_view(m.name) == weakest.name;
      });
      if (method == LevelMethods().end()) continue;
      const LevelMethod& model = *method;
      // An order of versions that avoids a G0 at the price of a G1c is no way out.
      if (model.level.kind == IsolationLevel::Kind::kNoG0 && holds_.contains("read-committed"))
        continue;
      if (model.level.real_time && !r_.history.real_time()) continue;
      if (!absent({model.name})) continue;
      const LevelDecision decision = Decide(model, Found::kPerhaps);
      for (const std::string& form : forms) {
        if (found_.contains(form)) return "";
      }
      if (decision == LevelDecision::kHolds) return "";
      if (decision == LevelDecision::kUndecided) open = undecided_;
    }
    return open;
  }

  /// Decides a model once, by itself or by what the lattice says of it. A model that cannot hold is
  /// checked all the same if its anomaly is wanted.
  LevelDecision Decide(const LevelMethod& model, Found found) {
    if (holds_.contains(model.name)) return LevelDecision::kHolds;
    if (violated_.contains(model.name)) return LevelDecision::kViolated;
    const NameSet implied = ImpliedModels({model.name});
    const bool refuted =
        found == Found::kNotAsked &&
        (std::any_of(implied.begin(), implied.end(),
                     [&](const std::string& weaker) { return violated_.contains(weaker); }) ||
         ViolatedNearby(model));
    const LevelDecision decision = refuted                    ? LevelDecision::kViolated
                                   : model.session != nullptr ? OfSessions(model)
                                   : model.weak               ? Weak(model, found)
                                                              : Strong(model, found);
    if (decision == LevelDecision::kHolds) holds_.insert(implied.begin(), implied.end());
    if (decision == LevelDecision::kViolated) violated_.insert(model.name);
    return decision;
  }

  LevelDecision OfSessions(const LevelMethod& model) {
    const bool holds = KeepsConsistency(*model.session, r_, history_, options_, budget_, &result_);
    return holds ? LevelDecision::kHolds : LevelDecision::kViolated;
  }

  bool ViolatedNearby(const LevelMethod& model) const {
    if (!nearby_) return false;
    return model.weak ? !nearby_->Check(*model.weak, budget_).holds
                      : !nearby_->Core(model.level, budget_).empty();
  }

  LevelDecision Strong(const LevelMethod& model, Found found) {
    // The verdict does not wait long for a level that nobody asked for.
    const IsolationOrder order = FindIsolationOrder(
        history_, model.level, found == Found::kNotAsked ? ForATry(history_, budget_) : budget_);
    if (order.decision == LevelDecision::kUndecided) undecided_ = order.undecided;
    if (order.decision != LevelDecision::kViolated) return order.decision;
    if (!Wanted(found)) {
      nearby_.emplace(history_, order.core);
      return order.decision;
    }
    const auto core = SmallerCore(history_, model.level, order.core, budget_.ToExplain());
    nearby_.emplace(history_, core);
    Report(ExplainCore(r_, history_, core, model.level, model.name), model, found);
    return order.decision;
  }

  LevelDecision Weak(const LevelMethod& model, Found found) {
    // A survey has tried prefix consistency already.
    const bool survey = found == Found::kNotAsked;
    const WeakVerdict verdict =
        model.weak->kind == WeakLevel::Kind::kCausal && !survey
            ? CheckCausalLevel(history_, model.weak->sessions, budget_)
            : CheckWeakLevel(history_, *model.weak, survey ? ForATry(history_, budget_) : budget_);
    if (verdict.holds) return LevelDecision::kHolds;
    nearby_.emplace(history_, TransactionsOf(verdict.cycle));
    if (Wanted(found)) {
      Report(ExplainWeakCycle(r_, history_, verdict.cycle, model.name), model, found);
    }
    return LevelDecision::kViolated;
  }

  /// Whether a violation is to be explained. One that was asked for is only counted if enough
  /// anomalies are explained already.
  bool Wanted(Found found) {
    if (found == Found::kNotAsked) return false;
    const bool counted = found == Found::kProhibited && options_.anomalies.empty() &&
                         result_.anomalies.size() >= options_.max_anomalies;
    result_.anomaly_count += counted;
    return !counted;
  }

  void Report(Anomaly anomaly, const LevelMethod& model, Found found) {
    const std::string item = ItemName(anomaly.name);
    const bool asked = prohibited_.contains(anomaly.name) || prohibited_.contains(item);
    if (found == Found::kPerhaps && (!asked || OfThisModelOnly(model, anomaly.name))) {
      ++allowed_[anomaly.name];
      return;
    }
    found_.insert({anomaly.name, item});
    ++result_.anomaly_count;
    if (result_.anomalies.size() < options_.max_anomalies) {
      result_.anomalies.push_back(std::move(anomaly));
    }
  }

  /// Strong models put a transaction that replaces what it read right behind the version that it
  /// read. If another version came between, that would be a G-single. So a cycle with rw is there
  /// in either case, but a cycle without rw may exist under this model only.
  static bool OfThisModelOnly(const LevelMethod& model, const std::string& anomaly) {
    if (model.weak || !model.level.ForbidsLostUpdates()) return false;
    return anomaly.starts_with("G0") || anomaly.starts_with("G1c");
  }

  const TransactionColumns& r_;
  const CheckOptions& options_;
  const Budget budget_;
  CheckResult& result_;
  const IsolationHistory& history_;
  NameSet prohibited_;  // by the anomalies that were asked for
  NameSet holds_, violated_, found_;
  std::map<std::string, uint64_t> allowed_;
  InferenceCoverage coverage_;
  std::string undecided_;
  std::optional<Surroundings> nearby_;  // of the latest violation
};

}  // namespace

JudgedLevels JudgeLevels(const TransactionColumns& columns, IsolationHistory* history,
                         const NameSet& asked, const CheckOptions& options, const Budget& budget,
                         CheckResult* result) {
  history->assumptions = {options.wfr_keys, options.sequential_keys, options.linearizable_keys};
  LevelJudge judge(columns, *history, options, budget, result);
  try {
    return judge.Judged(judge.Run(asked));
  } catch (const OverBudget& over) {
    return judge.Judged(over.what());
  }
}

}  // namespace cleave

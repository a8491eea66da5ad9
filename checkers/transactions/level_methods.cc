// See level_methods.h.
#include "checkers/transactions/level_methods.h"

#include <algorithm>

#include "checkers/transactions/registers/order_witness.h"

namespace cleave {
namespace {

struct SameModel {
  std::string_view name, judged_as;
};
constexpr SameModel kSameModels[] = {
    // Some serial order explains all reads exactly if some order of versions leaves no cycle.
    {"view-serializable", "serializable"},
    {"1SR", "serializable"},
    {"session-serializable", "strong-session-serializable"},
    {"sequential", "strong-session-serializable"},
    {"linearizable", "strict-serializable"},
    // These differ by the start timestamps inside the store, which no client sees.
    {"forward-consistent-view", "consistent-view"},
};

std::vector<LevelMethod> MakeLevelMethods() {
  using Weak = WeakLevel::Kind;
  using Kind = IsolationLevel::Kind;
  std::vector<LevelMethod> all;
  const auto search = [&](const char* name, IsolationLevel level) {
    all.push_back({name, std::nullopt, level});
  };
  const auto weak = [&](const char* name, WeakLevel level) { all.push_back({name, level}); };
  for (const OrderedModel& model : OrderedModels()) search(model.name, model.level);
  search("strong-session-parallel-snapshot-isolation", {Kind::kParallelSnapshot, true});
  search("parallel-snapshot-isolation", {Kind::kParallelSnapshot});
  search("strong-session-prefix", {Kind::kPrefix, true});
  search("prefix", {Kind::kPrefix});
  weak("causal", {Weak::kCausal, true});
  weak("strong-session-read-atomic", {Weak::kReadAtomic, true});
  weak("read-atomic", {Weak::kReadAtomic, false});
  weak("strong-session-biswas-enea-read-committed", {Weak::kReadCommitted, true});
  weak("biswas-enea-read-committed", {Weak::kReadCommitted, false});
  weak("strong-session-read-committed", {Weak::kNoG1c, true});
  weak("read-committed", {Weak::kNoG1c, false});
  weak("causal-cerone", {Weak::kCausal, false});  // last, as it may take long without sessions
  for (LevelMethod& method : all) method.surveyed = true;
  search("repeatable-read", {Kind::kSerializable});
  search("update-serializable", {Kind::kUpdateSerializable});
  search("consistent-view", {Kind::kParallelSnapshot});
  search("update-atomic", {Kind::kUpdateAtomic});
  search("monotonic-snapshot-read", {Kind::kMonotonicSnapshot});
  search("monotonic-view", {Kind::kMonotonicView});
  search("cursor-stability", {Kind::kCursor});
  weak("monotonic-atomic-view", {Weak::kReadCommitted, false});
  search("strong-read-committed", {Kind::kNoG1c, true, true});
  search("strong-read-uncommitted", {Kind::kNoG0, true, true});
  search("strong-session-read-uncommitted", {Kind::kNoG0, true});
  search("read-uncommitted", {Kind::kNoG0});
  for (const ConsistencyLevelInfo& info : ConsistencyLevels()) {
    if (info.level < ConsistencyLevel::kPram) continue;
    all.push_back({FindConsistencyModel(info.name)->name, std::nullopt, {}, &info});
  }
  return all;
}

}  // namespace

const std::vector<LevelMethod>& LevelMethods() {
  static const std::vector<LevelMethod> all = MakeLevelMethods();
  return all;
}

NameSet AskedModels(const CheckOptions& options) {
  NameSet asked =
      StrongestModels({options.consistency_models.begin(), options.consistency_models.end()});
  for (const SameModel& same : kSameModels) {
    if (asked.erase(std::string(same.name)) > 0) asked.emplace(same.judged_as);
  }
  return StrongestModels(asked);
}

bool OfSingleObjects(const std::string& model) {
  static const NameSet models = ImpliedModels({"linearizable"});
  return models.contains(model);
}

NameSet ForbiddenAnomalies(const NameSet& models, const std::vector<std::string>& anomalies) {
  NameSet forbidden = ProscribedAnomalies(models);
  forbidden.merge(ImplyingAnomalies({anomalies.begin(), anomalies.end()}));
  // The session guarantees speak of committed versions, so every read must return one.
  if (std::any_of(models.begin(), models.end(), OfSingleObjects)) {
    forbidden.insert(
        {"G1a", "G1b", "future-read", "missed-own-write", "unwritten", "duplicate-elements"});
  }
  return forbidden;
}

}  // namespace cleave

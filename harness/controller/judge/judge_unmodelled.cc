// What it means for the verdict that a store has used calls which Cleave's disk or clock cannot
// model: see harness/cluster/calls/unmodelled.h.
#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "harness/base/words.h"
#include "harness/cluster/calls/unmodelled.h"
#include "harness/controller/judge/run_checks.h"

namespace cleave {
namespace {

struct UnmodelledUses {
  std::map<std::string, std::set<std::string>> nodes;  // by the call with its effect
  bool excuse = false;
};

UnmodelledUses ReadUnmodelled(const std::filesystem::path& run_directory) {
  UnmodelledUses uses;
  std::error_code no_nodes;
  for (const auto& node : std::filesystem::directory_iterator(run_directory / "nodes", no_nodes)) {
    std::ifstream file(node.path() / kUnmodelledFile);
    for (std::string line; std::getline(file, line);) {
      std::string text;
      try {
        const Json use = ParseJson(line);
        text = use.at("call").get<std::string>() + ": " + use.at("effect").get<std::string>();
        uses.excuse = uses.excuse || use.at("excuses").get<bool>();
      } catch (const std::exception&) {
        text = std::string("a call whose line in ") + kUnmodelledFile + " cannot be read";
      }
      uses.nodes[text].insert(node.path().filename());
    }
  }
  return uses;
}

}  // namespace

std::optional<CheckResult> JudgeUnmodelled(const RunFacts& facts) {
  const UnmodelledUses uses = ReadUnmodelled(facts.run.directory);
  if (uses.nodes.empty()) return {};
  CheckResult model;
  for (const auto& [text, nodes] : uses.nodes) {
    model.reason += model.reason.empty() ? "not modelled on " : "; on ";
    const std::string names = Join(std::vector<std::string>(nodes.begin(), nodes.end()));
    model.reason += names + ": " + text;
    model.unchecked.push_back({CheckEnding::kDoesNotApply, "a call on " + names, text});
  }
  if (uses.excuse && WorstOf(facts.earlier.results) == Verdict::kInvalid) {
    model.verdict = Verdict::kUnknown;
  }
  return model;
}

void ExcuseUnmodelled(const RunFacts&, const CheckResult& model, Judgement* earlier) {
  if (model.verdict == Verdict::kValid) return;
  for (CheckResult& result : earlier->results) {
    if (result.verdict != Verdict::kInvalid) continue;
    result.verdict = Verdict::kUnknown;
    result.reason = "the store may not be to blame, see fault-model: " + result.reason;
    for (Anomaly& anomaly : result.anomalies) {
      anomaly.explanation.insert(0, "The store may not be to blame (" + model.reason + "). ");
    }
  }
}

}  // namespace cleave

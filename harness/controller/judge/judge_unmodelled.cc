// What it means for the verdict that a store has used calls which Cleave's disk or clock cannot
// model: see harness/cluster/calls/unmodelled.h.
#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/cluster/calls/unmodelled.h"
#include "harness/controller/judge/run_checks.h"
#include "harness/run/record/severity.h"

namespace cleave {
namespace {

struct UnmodelledUses {
  std::map<std::string, std::set<std::string>> nodes;  // by the call with its effect
  std::set<std::string> harmed;  // nodes with a call that may break a correct store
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
        if (use.at("excuses").get<bool>()) uses.harmed.insert(node.path().filename());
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
  if (uses.harmed.empty() || WorstOf(facts.earlier.results) != Verdict::kInvalid) return model;
  const auto covers = [uses](const CheckResult&, const Anomaly& anomaly) {
    return SeverityOf(anomaly.name) != Severity::kCrash ||
           uses.harmed.contains(TextAt(anomaly.detail, "node"));
  };
  facts.doubts->push_back({model.reason, covers});
  model.verdict = Verdict::kUnknown;
  return model;
}

}  // namespace cleave

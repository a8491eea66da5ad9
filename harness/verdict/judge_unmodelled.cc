// What it means for the verdict that a store has used calls which Cleave's disk or clock cannot
// model: see harness/cluster/calls/unmodelled.h.
#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/cluster/calls/unmodelled.h"
#include "harness/record/request/run_place.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

struct UnmodelledUses {
  std::map<std::string, std::set<std::string>> nodes;  // by the call with its effect
  std::map<std::string, int64_t> harmed;  // when each node first used a call that may break it
};

/// Older runs have no times, and another machine has another clock.
int64_t TimeOfUse(const Json& use, const TestRecord& test) {
  if (!use.contains("time") || test.origin == 0 || !IsLocal(test.options)) return kNoTime;
  return use.at("time").get<int64_t>() - test.origin;
}

UnmodelledUses ReadUnmodelled(const std::filesystem::path& run_directory, const TestRecord& test) {
  UnmodelledUses uses;
  std::error_code no_nodes;
  for (const auto& node : std::filesystem::directory_iterator(run_directory / "nodes", no_nodes)) {
    std::ifstream file(node.path() / kUnmodelledFile);
    for (std::string line; std::getline(file, line);) {
      std::string text;
      try {
        const Json use = ParseJson(line);
        text = Format("{}: {}", use.at("call").get<std::string>(),
                      use.at("effect").get<std::string>());
        if (use.at("excuses").get<bool>()) {
          const int64_t time = TimeOfUse(use, test);
          int64_t& first = uses.harmed.try_emplace(node.path().filename(), time).first->second;
          first = std::min(first, time);
        }
      } catch (const std::exception&) {
        text = Format("a call whose line in {} cannot be read", kUnmodelledFile);
      }
      uses.nodes[text].insert(node.path().filename());
    }
  }
  return uses;
}

}  // namespace

std::optional<CheckResult> JudgeUnmodelled(const RunFacts& facts) {
  const UnmodelledUses uses = ReadUnmodelled(facts.run.directory, facts.test);
  if (uses.nodes.empty()) return {};
  CheckResult model;
  for (const auto& [text, nodes] : uses.nodes) {
    model.reason += model.reason.empty() ? "not modelled on " : "; on ";
    const std::string names = Join(std::vector<std::string>(nodes.begin(), nodes.end()));
    model.reason += Format("{}: {}", names, text);
    model.unchecked.push_back({CheckEnding::kDoesNotApply, Format("a call on {}", names), text});
  }
  if (uses.harmed.empty()) return model;
  const Doubt doubt = {model.reason, [](auto&, auto&) { return true; }, uses.harmed};
  const auto is_doubted = [&](CheckResult copy) {
    return ApplyDoubt(doubt, facts.run.history, &copy);
  };
  if (std::ranges::none_of(facts.earlier.results, is_doubted)) return model;
  facts.doubts->push_back(doubt);
  model.verdict = Verdict::kUnknown;
  return model;
}

}  // namespace cleave

// See jepsen_words.h.
#include "harness/commands/cli/usage/jepsen_words.h"

#include <CLI/StringTools.hpp>
#include <algorithm>
#include <map>

#include "checkers/checker.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/plan/plan.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

/// Jepsen calls a workload after its checker, and the checkers know Jepsen's names.
std::string OwnWorkloadName(const TargetInfo& target, const std::string& word) {
  const CheckerInfo* checker = FindChecker(word);
  if (checker == nullptr || FindWorkload(word) != nullptr) return word;
  if (std::ranges::contains(ListedWorkloads(target), word)) return word;
  for (const WorkloadInfo& info : Workloads()) {
    if (FindChecker(info.make(WorkloadOptions{}).checkers.front()) == checker) return info.name;
  }
  return word;
}

std::string OwnFaultNames(const TargetInfo& target, const std::string& list) {
  static const std::map<std::string, std::string> own = {
      {"packet", "delay,loss,duplicate,reorder,corrupt,rate"},
      {"bitflip", "damage:flip"},
      {"truncate", "damage:truncate"},
      {"file-corruption", "damage"}};
  std::vector<std::string> words = CLI::detail::split(list, ',');
  bool changed = false;
  for (std::string& word : words) {
    if (!own.contains(word) || std::ranges::contains(target.actions, word, &StoreAction::name)) {
      continue;
    }
    word = own.at(word);
    changed = true;
  }
  return changed ? Join(words, ",") : list;
}

}  // namespace

TestRequest WithoutJepsenNames(const TestRequest& request, const TargetInfo& target) {
  return request.Edited([&target](GivenOption& given) {
    if (given.option->Sets(&TestOptions::workload)) {
      given.text = OwnWorkloadName(target, given.text);
    }
    if (given.option->Sets(&TestOptions::nemesis)) given.text = OwnFaultNames(target, given.text);
    return true;
  });
}

std::string AdviceForJepsenOption(const std::string& option) {
  const std::string machines = "name the machines and their logins in a file, for --cluster FILE";
  const std::map<std::string, std::string> advice = {
      {"--test-count",
       "a row of `cleave suite` has \"seeds\": N, and `cleave replay RUN --runs N` "
       "repeats a run"},
      {"--faults", "did you mean '--nemesis'?"},
      {"--max-writes-per-key", "did you mean '--ops-per-key'?"},
      {"--consistency-models", "did you mean '--consistency'?"},
      {"--expected-consistency-model", "did you mean '--consistency'?"},
      {"--leave-db-running", "--on-failure hold keeps the servers of a failed run"},
      {"--nodes-file", machines},
      {"--ssh-private-key", machines},
      {"--username", machines},
      {"--version", "--release VERSION or --bin DIR chooses the store's version"}};
  return advice.contains(option) ? advice.at(option) : "";
}

std::string AdviceForJepsenCommand(const std::string& command) {
  if (command == "serve") return "a report needs no server, so open store/latest/report.html";
  if (command == "analyze") return "`cleave check RUN` judges a recorded run again";
  return command == "test-all" ? "`cleave suite FILE` runs many tests" : "";
}

void RefuseNamesOfNodes(const std::string& nodes) {
  if (!nodes.contains(',')) return;
  throw UsageError(
      Format("give the number of nodes, here {}; to use your own machines, name them in a file for "
             "--cluster",
             std::ranges::count(nodes, ',') + 1));
}

void RefuseClientsPerNode(const std::string& concurrency, const TestRequest& request) {
  const size_t digits = concurrency.find_first_not_of("0123456789");
  if (digits == 0 || digits > 4 || concurrency.substr(digits) != "n") return;
  const int64_t each = std::stoi(concurrency), nodes = request.options().nodes;
  throw UsageError(Format("give the number of all clients: {} on {} nodes is {}", concurrency,
                          nodes, each * nodes));
}

}  // namespace cleave

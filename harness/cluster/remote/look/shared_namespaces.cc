// See shared_namespaces.h.
#include "harness/cluster/remote/look/shared_namespaces.h"

#include <algorithm>
#include <map>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/nodes/command.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

struct LiveContainer {
  std::string id, name;
  std::map<std::string, std::string> borrows;  // "network": the id or the name of its lender

  bool IsCalled(const std::string& word) const { return word == name || id.starts_with(word); }
};

/// The lines that begin with this mark are the answer. The engine's warnings are in between.
constexpr std::string_view kEngineMark = "container=";

/// Returns the lines without their mark. A container may vanish while the engine is asked.
std::vector<std::string> MarkedLines(std::vector<std::string> engine,
                                     const std::vector<std::string>& words,
                                     const std::string& format, size_t* vanished) {
  const std::string shown = Format("`{} {}` ", Join(engine, " "), words.at(0));
  engine.insert(engine.end(), {"container", words[0], "--format=container=" + format});
  engine.insert(engine.end(), words.begin() + 1, words.end());
  asio::io_context io;
  CommandResult result;
  RunUntilDone(io, KeepResult(RunCommand(UserCommand(engine), std::chrono::seconds(30)), &result));
  std::vector<std::string> marked;
  *vanished = 0;
  for (const std::string& line : SplitLines(result.output)) {
    if (line.starts_with(kEngineMark)) marked.push_back(line.substr(kEngineMark.size()));
    if (line.contains("o such container")) ++*vanished;
  }
  if (result.succeeded || (*vanished > 0 && !result.late)) return marked;
  result.output.erase(result.output.find_last_not_of("\n ") + 1);
  throw std::runtime_error(shown + result.ending + ": " + result.output.substr(0, 500));
}

std::vector<LiveContainer> LiveContainers(const std::vector<std::string>& engine) {
  constexpr size_t kAtOnce = 100;  // RunCommand keeps only so much output.
  size_t vanished = 0;
  const auto ids = MarkedLines(engine, {"ls", "--no-trunc"}, "{{.ID}}", &vanished);
  std::vector<LiveContainer> containers;
  for (size_t first = 0; first < ids.size(); first += kAtOnce) {
    std::vector<std::string> words = {"inspect"};
    for (size_t i = first; i < std::min(first + kAtOnce, ids.size()); ++i) words.push_back(ids[i]);
    const auto lines = MarkedLines(engine, words,
                                   "{{.ID}} {{.Name}} ={{.HostConfig.NetworkMode}} "
                                   "={{.HostConfig.PidMode}} ={{.HostConfig.IpcMode}}",
                                   &vanished);
    bool whole = lines.size() + vanished == words.size() - 1;
    for (const std::string& line : lines) {
      LiveContainer& container = containers.emplace_back();
      std::istringstream fields(line);
      fields >> container.id >> container.name;
      if (container.name.starts_with('/')) container.name.erase(0, 1);
      for (const char* space : {"network", "pid", "IPC"}) {
        constexpr std::string_view kBorrowed = "=container:";
        std::string mode;
        whole = fields >> mode && whole;
        if (mode.starts_with(kBorrowed)) container.borrows[space] = mode.substr(kBorrowed.size());
      }
    }
    if (!whole) throw std::runtime_error("the engine's `inspect` is unreadable");
  }
  return containers;
}

SafetyAnswer LendsNamespace(const Machine& machine, const std::vector<LiveContainer>& containers) {
  auto own = std::ranges::find(containers, machine.container, &LiveContainer::name);
  const auto called = [&](const LiveContainer& each) { return each.IsCalled(machine.container); };
  if (own == containers.end()) own = std::ranges::find_if(containers, called);
  if (own == containers.end()) throw std::runtime_error("the engine does not list it as running");
  std::vector<std::string> borrowers;
  for (const LiveContainer& other : containers) {
    for (const auto& [space, lender] : other.borrows) {
      if (own->IsCalled(lender)) borrowers.push_back(Format("{} ({})", other.name, space));
    }
  }
  if (borrowers.empty()) return SafetyAnswer::No();
  const std::string fact = Format("other containers live in its namespaces: {}", Join(borrowers));
  if (!machine.running.contains("pid_1")) {
    return SafetyAnswer::CannotTell(Format("{}, and the container may end with the store", fact));
  }
  return SafetyAnswer::Yes(
      Format("{}. Its restart would cut them off for good. Stop them first, or let them and the "
             "store join a third container",
             fact));
}

}  // namespace

std::vector<FaultRisk> RisksOfSharedNamespaces(const ClusterFile& file) {
  std::map<std::vector<std::string>, std::vector<LiveContainer>> listed;  // by the engine
  std::map<std::vector<std::string>, std::string> failures;
  std::vector<FaultRisk> risks;
  for (size_t i = 0; i < file.machines.size(); ++i) {
    const Machine& machine = file.machines[i];
    if (machine.container.empty()) continue;
    FaultRisk risk = {
        .faults = "restart",
        .harm = SafetyAnswer::No(),
        .question = {.whether = "a restart of the store cuts off other containers",
                     .why = "",
                     .risk = "a container that shares its network has none until you restart it",
                     .remedy = "use an engine that lets you list and inspect all containers"},
        .machine = i};
    try {
      if (failures.contains(machine.engine)) throw std::runtime_error(failures[machine.engine]);
      if (!listed.contains(machine.engine)) listed[machine.engine] = LiveContainers(machine.engine);
      risk.harm = LendsNamespace(machine, listed[machine.engine]);
      risk.question.remedy = "stop these containers first";
    } catch (const std::runtime_error& error) {
      if (!listed.contains(machine.engine)) failures[machine.engine] = error.what();
      risk = RiskOfFailedLook(risk, error.what());
    }
    risks.push_back(risk);
  }
  return risks;
}

}  // namespace cleave

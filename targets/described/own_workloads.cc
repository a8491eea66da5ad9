// See own_workloads.h.
#include "targets/described/own_workloads.h"

#include "harness/base/json_at.h"

namespace cleave {
namespace {

OwnWorkloads AllOwnWorkloadsOf(const TargetInfo& target) {
  if (!target.content.is_object()) return {};
  return ReadOwnWorkloads(DescriptionReader(target.file, target.content), target.file);
}

}  // namespace

OwnWorkloads ReadOwnWorkloads(const DescriptionReader& in, const std::filesystem::path& file) {
  OwnWorkloads workloads;
  const Json* list = in.Find("workloads");
  if (list == nullptr) return workloads;
  const std::string what = R"(a list of files with different names, e.g. ["orders.py"], or of )"
                           R"(commands, e.g. [{"name": "load", "run": "./load"}])";
  if (!list->is_array() || list->empty()) in.Expect("workloads", what, *list);
  for (const Json& entry : *list) {
    if (!entry.is_object() && (!entry.is_string() || entry == ""))
      in.Expect("workloads", what, *list);
    const JsonReader commands = in.Part("workloads", entry);
    if (entry.is_object()) commands.RequireKeys({"name", "setup", "run", "check"}, {"name", "run"});
    const std::filesystem::path path =
        entry.is_object() ? commands.Text("name") : entry.get<std::string>();
    const std::string name = path.stem();
    if (workloads.files.contains(name) || workloads.commands.contains(name))
      in.Expect("workloads", what, *list);
    if (entry.is_string()) {
      workloads.files[name] = file.parent_path() / path;
      continue;
    }
    if (name.empty() || name != path)
      commands.Expect("name", "a word without . or /", entry["name"]);
    if (commands.Text("run").empty()) commands.Expect("run", "a shell line", entry["run"]);
    workloads.commands[name] = {commands.Text("setup"), commands.Text("run"),
                                commands.Text("check")};
  }
  return workloads;
}

std::map<std::string, std::filesystem::path> OwnWorkloadsOf(const TargetInfo& target) {
  return AllOwnWorkloadsOf(target).files;
}

std::map<std::string, ListedCommands> ListedCommandsOf(const TargetInfo& target) {
  return AllOwnWorkloadsOf(target).commands;
}

bool HasDescribedClient(const TargetInfo& target) { return target.content.contains("client"); }

bool HasBuiltInClient(const TargetInfo& target) {
  const Json& client = At(target.content, "client");
  return target.file.empty() || client.is_string() || client.is_object();
}

}  // namespace cleave

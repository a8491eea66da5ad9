// See plan_script.h.
#include "harness/project/script/plan_script.h"

#include <glob.h>
#include <re2/re2.h>

#include <algorithm>
#include <iostream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/shared_text.h"
#include "harness/base/write_file.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/project/build/build_layers.h"
#include "harness/project/build/file_hash.h"
#include "harness/project/rehearsal_stage.h"
#include "harness/project/script/launchers.h"
#include "harness/project/script/record_script.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/kernel_settings.h"
#include "targets/common/programs.h"
#include "targets/described/node_values.h"
#include "targets/described/running.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

WatchedLines LinesOfScript(const Plan& plan, const UserDescription& file) {
  const StartScript script = file.script.value_or(StartScript());
  WatchedLines watched = {script.lines, file.port_lists.at("port")};
  std::ranges::sort(watched.ports);
  watched.files = file.private_files.value_or(PrivateFiles());
  watched.stop_signal = script.keeps_data ? file.stop_signal : 0;
  watched.knows_servers = true;
  watched.may_fail = script.may_fail;
  watched.start_timeout =
      std::chrono::ceil<std::chrono::seconds>(std::chrono::nanoseconds(file.start_timeout));
  TargetOptions options;
  options.flags = WithReleaseFolder(*plan.target, plan.options.target_flags);
  options.interface = plan.workload.interface;
  const Placeholders common = CommonValues(file, options);
  // All other braces are the shell's.
  for (std::string& line : watched.lines) {
    for (const std::string name : {"dir", "home"})
      RE2::GlobalReplace(&line, R"((^|[^$])\{)" + name + R"(\})", "\\1" + common.at(name));
  }
  watched.public_text = DumpJson(file.json);
  for (const auto& [name, value] : common) watched.public_text += "\n" + value;
  // A variable that differs by node reaches its server in the run.
  const auto is_common = [&](const std::string& name) {
    return common.contains(name) && !file.from_setup.contains(name);
  };
  for (const auto& [name, text] : file.environment) {
    const bool internal = name.starts_with("CLEAVE_") && name != kTunesKernelVariable;
    if (internal || !std::ranges::all_of(PlaceholdersIn(text), is_common)) continue;
    watched.variables[name] = Fill(text, common);
  }
  if (const std::string bin = BinFolder(options, file.settings); !bin.empty()) {
    watched.variables.emplace("PATH", EnvironmentVariable("PATH"));
    watched.variables["PATH"].insert(0, bin + ":");
    watched.variables["CLEAVE_BIN"] = bin;
  }
  return watched;
}

/// Those of "data_paths" that change what the script sees. `init` tries many lists, and a build may
/// take minutes.
std::vector<std::string> DataPathsInEffect(const PrivateFiles& files) {
  static std::map<std::string, bool> matches;  // as at the first look
  std::vector<std::string> paths;
  for (std::string pattern : files.data) {
    std::ranges::replace_if(
        pattern, [](char c) { return c == '#' || c == '['; }, '*');
    glob_t found = {};
    matches.emplace(pattern, glob(pattern.c_str(), GLOB_NOESCAPE, nullptr, &found) != GLOB_NOMATCH);
    globfree(&found);
    if (matches.at(pattern) || pattern.ends_with('/')) paths.push_back(pattern);
  }
  return paths;
}

std::unique_ptr<FileArchive> RunScriptAside(const Build& build, const WatchedLines& watched) {
  if (!InPrivateNamespaces() && isatty(STDERR_FILENO) != 0)
    std::cerr << "cleave: running the start script\n";
  auto archive = std::make_unique<FileArchive>();
  SharedText failure;
  const int code = OnRehearsalStage([&](const fs::path& scratch) {
    try {
      const FrozenLayer frozen(build, scratch);
      fs::current_path(watched.files.folder);
      ResolvePathThroughRun();
      RecordScript(watched, build.replaced_files, scratch, archive.get());
    } catch (const std::runtime_error& error) {
      failure.Set(Redact(error.what()));
    }
    return 0;
  });
  if (code != 0 || RelayedInterrupt() != 0)
    throw std::runtime_error("the start script was stopped before its end");
  if (failure.Get().empty()) return archive;
  archive = std::make_unique<FileArchive>();
  ScriptRecord::AddAccount({.error = failure.Get()}, archive.get());
  return archive;
}

/// The server of each node. Servers on several addresses may share a port, and then go in order.
std::vector<size_t> ServersOfNodes(const UserDescription& file, const ScriptAccount& account) {
  std::vector<size_t> servers;
  const std::vector<int>& ports = file.port_lists.at("port");
  for (const int port : ports) {
    for (size_t i = 0; i < account.servers.size(); ++i) {
      const bool listens = std::ranges::contains(account.servers[i].ports, port);
      if (!listens || std::ranges::contains(servers, i)) continue;
      servers.push_back(i);
      break;
    }
  }
  if (servers.size() == ports.size() && servers.size() == account.servers.size()) return servers;
  Json listening = Json::array();
  for (const ScriptProgram& server : account.servers) listening.push_back(server.ports);
  throw ScriptFailure(
      Format("{}: the script's servers listen on {}, and \"ports\" has {}. Give it one port of "
             "each server, or run `cleave init` again",
             file.file.string(), DumpJson(listening), DumpJson(ports)));
}

}  // namespace

const ScriptRecord* ScriptRecordOf(const Plan& plan, const Build& build) {
  static std::map<std::string, std::unique_ptr<ScriptRecord>> records;
  const WatchedLines watched = LinesOfScript(plan, *build.file);
  const std::vector<std::string> data = DataPathsInEffect(watched.files);
  const std::string key = Sha256OfText(
      DumpJson(Json::array({build.file->file.string(), watched.lines, watched.ports,
                            watched.variables, watched.stop_signal, data, build.replaced_files})));
  if (records.contains(key)) return records.at(key).get();
  std::unique_ptr<FileArchive> archive;
  if (ScopedFd inherited = FileArchive::Inherited(key); inherited.get() >= 0) {
    archive = std::make_unique<FileArchive>(std::move(inherited));
  } else {
    archive = RunScriptAside(build, watched);
    archive->Share(key);
  }
  return (records[key] = std::make_unique<ScriptRecord>(std::move(archive))).get();
}

void UnpackScript(const Build& build, const fs::path& folder, PrivateFiles* view) {
  const StartScript script = build.file->script.value_or(StartScript());
  const ScriptRecord* const result = build.script;
  const ScriptAccount& account = result->account();
  std::map<std::string, std::string> parts;  // by node
  for (const size_t server : ServersOfNodes(*build.file, account)) {
    const std::string node = Format("n{}", parts.size() + 1);
    WriteFile(folder / node, LauncherOfServer(account.servers[server], script.first));
    parts[node] = ScriptRecord::PartOf(server);
  }
  WriteFile(folder / kCallsLauncher, LauncherOfCalls(account.calls, script.keeps_data));
  view->made = folder / "shared";
  result->archive().Unpack(view->made, ScriptRecord::kShared);
  view->data.append_range(account.hidden);
  view->plant_data = [result, parts](const std::string& node, const fs::path& root) {
    if (parts.contains(node)) result->archive().Unpack(root, parts.at(node));
  };
}

}  // namespace cleave

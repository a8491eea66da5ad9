// Reads and checks the file field by field. All mistakes are reported before anything starts.
#include "targets/migration/description.h"

#include <algorithm>

#include "harness/base/words.h"
#include "targets/described/description_reader.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

const std::vector<std::string> kStepNames = {"snapshot", "transform", kLoad, "catch-up", "verify"};
const std::vector<std::string> kOtherCommands = {"run",         "prepare", "cutover", "resume",
                                                 "abort",       "check",   "status",  "sync",
                                                 "application", "ready",   "client"};
const std::vector<std::string> kOtherFields = {"name",     "summary",     "source",   "destination",
                                               "settings", "environment", "packages", "hint",
                                               "promises", "recovery",    "ports"};

std::vector<std::string> Fields() {
  std::vector<std::string> fields = kOtherFields;
  fields.insert(fields.end(), kStepNames.begin(), kStepNames.end());
  fields.insert(fields.end(), kOtherCommands.begin(), kOtherCommands.end());
  fields.insert(fields.end(), {"private_files", "shared_paths"});
  return fields;
}

void ReadSteps(const DescriptionReader& in, MigrationDescription* out) {
  for (const std::string& name : kStepNames) {
    if (in.Find(name) != nullptr) out->steps.push_back({name, in.CommandOf(name)});
  }
  if (in.Find("run") == nullptr) return;
  if (!out->steps.empty()) {
    in.Fail("\"run\" is the whole procedure: there cannot be \"" + out->steps[0].name +
            "\" beside it");
  }
  out->steps.push_back({"run", in.CommandOf("run")});
}

void RequireUse(const DescriptionReader& in, const MigrationDescription& out) {
  const auto require = [&](bool right, const std::string& words) {
    if (!right) in.Fail(words);
  };
  require(!out.steps.empty() || !out.sync.empty() || !out.application.empty(),
          "nothing moves the data: give \"run\" with the command that does, or \"" +
              Join(kStepNames, "\", \"") + "\", \"sync\" or \"application\"");
  require(out.application.empty() == out.client.empty(),
          "\"application\" and \"client\" belong together: clients write through the client");
  require(out.application.empty() <= out.ready.empty(),
          "\"ready\" asks the application, and there is none");
  require(out.application.empty() || out.sync.empty(),
          "there cannot be both \"application\" and \"sync\"");
  const bool loads = std::any_of(out.steps.begin(), out.steps.end(),
                                 [](const MigrationStep& step) { return step.name == kLoad; });
  require(!out.recovery || loads, "\"recovery\" needs \"load\", which restores the backup");
  require(out.ClientsMove() || out.cutover.command.empty(),
          "\"cutover\" never runs, because clients stay on the source");
}

void RequirePlaceholders(const DescriptionReader& in, const MigrationDescription& out) {
  std::vector<std::string> known = {"dir", "ip", "application"};
  for (const TargetFlag& setting : out.settings) known.push_back(setting.name);
  for (const auto& [name, port] : out.ports) {
    if (std::ranges::count(known, name) > 0)
      in.Fail("\"ports\": {" + name + "} means something else");
    known.push_back(name);
  }
  const auto require = [&](const std::string& field, const std::string& text) {
    for (const std::string& name : PlaceholdersIn(text)) {
      if (std::find(known.begin(), known.end(), name) != known.end()) continue;
      in.Fail(UnknownWord("placeholder in \"" + field + "\"", name, known));
    }
  };
  for (const auto& commands : {kStepNames, kOtherCommands}) {
    for (const std::string& field : commands) {
      for (const std::string& word : in.CommandOf(field)) require(field, word);
    }
  }
  for (const auto& [name, text] : out.environment) require("environment", text);
}

}  // namespace

bool IsMigration(const Json& json) { return json.contains("source"); }

std::vector<std::string> MigrationDescription::StepsWithClients() const {
  std::vector<std::string> names;
  for (const MigrationStep& step : steps) names.push_back(step.name);
  if (!cutover.command.empty()) names.push_back(cutover.name);
  return names;
}

std::vector<MigrationStep> MigrationDescription::Commands() const {
  std::vector<MigrationStep> commands = steps;
  commands.insert(commands.end(), {prepare,
                                   cutover,
                                   resume,
                                   abort,
                                   {"status", status},
                                   {"sync", sync},
                                   {"application", application},
                                   {"ready", ready},
                                   {"client", client}});
  std::erase_if(commands, [](const MigrationStep& step) { return step.command.empty(); });
  return commands;
}

MigrationDescription ReadMigration(const std::filesystem::path& file) {
  MigrationDescription out;
  out.json = ReadDescriptionFile(file);
  out.file = DescriptionPath(file);
  const DescriptionReader in(file, out.json);
  in.RequireKeys(Fields());
  if (in.Flag("private_files"))
    in.Fail(R"(the nodes of a migration share one overlay, so "private_files" can only be false)");
  out.name = in.Name();
  out.summary = in.Text("summary", "described by " + out.file.string());
  for (const auto& [field, store] :
       {std::pair{"source", &out.source}, {"destination", &out.destination}}) {
    const std::string what = "a target (see `cleave list targets`) or a file that describes one";
    in.Require(field, what);
    *store = in.Text(field, "");
  }
  out.promises = in.Text("promises", out.promises);
  out.settings = in.Settings();
  out.environment = in.Environment();
  out.packages = in.Packages();
  out.ports = in.Ports();
  out.hint = in.Text("hint", "");
  out.recovery = in.Flag("recovery");
  ReadSteps(in, &out);
  for (const auto& [field, step] : {std::pair{"prepare", &out.prepare},
                                    {"cutover", &out.cutover},
                                    {"resume", &out.resume},
                                    {"abort", &out.abort}}) {
    *step = {field, in.CommandOf(field)};
  }
  out.check = in.CommandOf("check");
  out.status = in.CommandOf("status");
  out.sync = in.CommandOf("sync");
  out.application = in.CommandOf("application");
  out.ready = in.CommandOf("ready");
  out.client = in.CommandOf("client");
  RequireUse(in, out);
  RequirePlaceholders(in, out);
  return out;
}

}  // namespace cleave

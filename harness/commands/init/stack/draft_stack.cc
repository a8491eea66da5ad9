// See draft_stack.h.
#include "harness/commands/init/stack/draft_stack.h"

#include <re2/re2.h>

#include <ranges>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/base/user_text.h"
#include "harness/base/words.h"
#include "harness/commands/init/stack/compose_stores.h"
#include "harness/commands/init/stack/procfile.h"
#include "targets/described/dot_env.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

int64_t ReplicasOfService(const Json& service) {
  const Json& replicas = At(At(service, "deploy"), "replicas");
  return replicas.is_number() ? replicas.get<int64_t>() : service.value("scale", 1);
}

/// Cleave runs no containers. A service that is built is the user's own, and its program may only
/// have to be built or installed.
Status CheckServiceCanRun(const ComposeService& service) {
  const std::vector<std::string> words = service.Command();
  if (words.empty() || words[0].starts_with('-'))
    return std::unexpected(service.built ? "its program is that of its base image"
                                         : "only its image has its program");
  const bool found =
      !words[0].contains('/')
          ? !FindUserProgram(words[0]).empty() ||
                exists(service.folder.source / "node_modules/.bin" / words[0])
          : exists(service.folder.source / words[0]) || exists(service.Source(words[0]));
  if (found || service.built) return {};
  return std::unexpected("its program is not on this machine");
}

class ComposeDraft {
 public:
  ComposeDraft(const fs::path& file, Draft* draft)
      : file_(absolute(file).lexically_normal()),
        model_(ComposeModel::Of(file_)),
        shell_{model_, file_.lexically_relative(draft->folder), *draft},
        draft_(*draft) {}

  void Write(const std::vector<std::string>& without) {
    const Json& all = At(model_.json, "services");
    std::vector<std::string> names;
    for (const auto& service : all.items()) names.push_back(service.key());
    for (const std::string& name : without) {
      if (!all.contains(name)) Fail(UnknownWord("service in --without", name, names));
    }
    if (!model_.warnings.empty()) draft_.Note(Format("Compose says: {}", model_.warnings));
    for (const auto& service : At(model_.written, "services").items()) {
      if (!all.contains(service.key()))
        draft_.Note(Format("{} is left out, as Compose does without its profile.", service.key()));
    }
    for (const std::string& name : names) {
      if (ReplicasOfService(all[name]) == 0) {
        draft_.Note(Format("{} is left out, because it has no replicas.", name));
      } else if (std::ranges::contains(without, name)) {
        NoteDifference(name, "it is left out by --without.", &draft_);
      } else {
        Choose(name);
      }
    }
    while (!waiting_.empty()) AddCommand(waiting_.begin()->first);
    if (roles_.empty())
      Fail(Format("no service is left to test.\n  {}", Join(draft_.notes, "\n  ")));
    if (!setup_.empty()) AddRole("setup", {{"start", {"sleep", "infinity"}}});
    if (!draft_.json.contains("serves")) draft_.json["serves"] = roles_.begin().key();
    draft_.json["roles"] = roles_;
  }

 private:
  [[noreturn]] void Fail(const std::string& words) const {
    throw UsageError(Format("{}: {}", shell_.file, words));
  }

  void Choose(const std::string& name) try {
    const ComposeService service = ReadComposeService(model_, name, file_.parent_path());
    // A store's image also serves for its clients, as in a job that fills the store.
    const bool job = IsJob(name);
    if (Json role = job ? Json() : RoleOfStore(service, &shell_, &setup_, &next_);
        !role.is_null()) {
      roles_[name] = role;
      if (ReplicasOfService(service.json) > 1) NoteDifference(name, "it has one node.", &draft_);
    } else if (const Status runs = CheckServiceCanRun(service); runs) {
      waiting_.emplace(name, service);
    } else {
      NoteDifference(name, Format("it is left out, because {}.", why_not_[name] = runs.error()),
                     &draft_);
    }
  } catch (const UsageError& error) {
    Fail(Format("{}: {}", name, error.what()));
  }

  bool IsJob(const std::string& name) const {
    return std::ranges::any_of(model_.json["services"], [&](const Json& other) {
      return At(At(At(other, "depends_on"), name), "condition") == "service_completed_successfully";
    });
  }

  /// Compose has refused any cycle.
  void AddCommand(std::string name) {
    const auto entry = waiting_.extract(name);
    if (!entry) return;
    const ComposeService& service = entry.mapped();
    for (const auto& [needed, how] : At(service.json, "depends_on").items()) {
      AddCommand(needed);
      if (!why_not_.contains(needed) || At(how, "required") == false) continue;
      Fail(
          Format("{0} needs {1}, which Cleave cannot run, because {2}. Give {1} a command "
                 "that runs on this machine, or use --without {1} or --without {0}",
                 name, needed, why_not_.at(needed)));
    }
    draft_.Note(
        Format("{}: its command runs on this machine, without its image. Install what it needs, "
               "and activate its environment.",
               name));
    if (!service.unused.empty())
      NoteDifference(name, Format("not used: {}.", Join(service.unused)), &draft_);
    NoteSharedVolumes(service);
    if (IsJob(name)) {
      draft_.Note(name + R"( ends by itself, so it is part of a "setup".)");
      return setup_.push_back(shell_.Setup(service, "", &next_));
    }
    Json role = {{"nodes", ReplicasOfService(service.json)}, {"start", nullptr}};
    Json start = shell_.Start(service, &role);
    role["start"] = std::move(start);
    AddPort(service, &role);
    const Json& policy = At(At(service.json, "deploy"), "restart_policy");
    const std::string restart =
        policy.is_null() ? TextAt(service.json, "restart", "no") : TextAt(policy, "condition");
    if (restart == "no" || restart == "none") {
      draft_.Note(name + R"( does not restart, so a run is invalid if it exits. Give the role )"
                         R"("exits": true if that is by design.)");
    } else {
      role["exits"] = true;
    }
    if (restart.starts_with("on-failure"))
      NoteDifference(name, "it also starts again after a success.", &draft_);
    AddRole(name, role);
  }

  void NoteSharedVolumes(const ComposeService& service) {
    for (const Json& volume : ListAt(service.json, "volumes")) {
      if (volume["type"] != "volume" || !volume.contains("source")) continue;
      int64_t& users = users_of_volumes_[volume["source"]];
      if ((users += ReplicasOfService(service.json)) > 1)
        NoteDifference(service.name, "it shares no volume with other nodes.", &draft_);
    }
  }

  void AddPort(const ComposeService& service, Json* role) {
    for (const std::string key : {"ports", "expose"}) {
      for (const auto& [index, entry] : ListAt(service.json, key).items()) {
        const std::string list = Format("{}/{}", service.place, key),
                          own = Format("{}/{}", list, index);
        int port = entry.is_object() ? entry.value("target", 0) : 0;
        if (entry.is_string())
          RE2::FullMatch(std::string(entry), R"((\d+)(?:-\d+)?(?:/tcp)?)", &port);
        if (port == 0 || TextAt(entry, "protocol", "tcp") != "tcp") continue;
        (*role)["ports"]["port"] =
            model_.IsWritten(list) ? Json(port)
                                   : shell_.Reference(entry.is_object() ? own + "/target" : own);
        if (!draft_.json.contains("serves")) draft_.json["serves"] = service.name;
        return;
      }
    }
  }

  /// What ends by itself runs before the next role with commands.
  void AddRole(const std::string& name, Json role) {
    if (!setup_.empty()) role["setup"] = {"bash", "-c", Join(std::exchange(setup_, {}), " && ")};
    if (!next_.is_null()) role.update(std::exchange(next_, nullptr), true);
    roles_[name] = role;
  }

  const fs::path file_;
  const ComposeModel& model_;
  ComposeShell shell_;
  Draft& draft_;
  Json roles_ = Json::object();
  std::map<std::string, ComposeService> waiting_;
  std::map<std::string, std::string> why_not_;  // of the services that cannot run
  std::map<std::string, int64_t> users_of_volumes_;
  std::vector<std::string> setup_;  // for the next role with commands
  Json next_;                       // the variables that `setup_` needs
};

/// Returns the first port, as foreman chooses it.
int ReadVariablesOfProcfile(const fs::path& file, Draft* draft) {
  const std::string text = is_regular_file(file) ? ReadUserText(file) : "";
  std::map<std::string, std::string> variables = ParseForemanEnv(text);
  if (is_regular_file(file))
    draft->json["env_file"] = {{"foreman", file.lexically_relative(draft->folder)}};
  for (const auto& [name, value] : ParseDotEnv(text)) {
    if (!variables.contains(name))
      draft->Note(
          Format("{} in .env is not set, because foreman reads only lines NAME=VALUE.", name));
  }
  variables.emplace("PORT", EnvironmentVariable("PORT"));
  int port = 0;
  return RE2::PartialMatch(variables["PORT"], R"(^\s*(\d{1,5}))", &port) ? port : 5000;
}

}  // namespace

void DraftFromCompose(const fs::path& file, const std::vector<std::string>& without, Draft* draft) {
  ComposeDraft(file, draft).Write(without);
}

void DraftFromProcfile(const fs::path& file, Draft* draft) {
  constexpr int kPortsOfLine = 100;  // as foreman counts
  const Procfile lines = ReadProcfile(file);
  const fs::path folder = absolute(file).lexically_normal().parent_path();
  draft->json["localhost"] = true;
  const int first_port = ReadVariablesOfProcfile(folder / ".env", draft);
  draft->json["exits"] = true;
  draft->comments["exits"] = "A process that exits starts again, as on most platforms.";
  Json roles = Json::object(), web, setup;
  for (const auto& [i, name] : std::views::enumerate(lines.names)) {
    std::string line = lines.commands[i];
    if (line.contains('{')) line = Format("eval {}", ShellWordInDraft(line));
    if (exists(folder / "package.json")) line.insert(0, R"(PATH="$PWD/node_modules/.bin:$PATH"; )");
    if (folder != draft->folder)
      line.insert(0, Format("cd {} || exit; ", PathInDraft(folder, *draft, &draft->json)));
    const int64_t port = first_port + kPortsOfLine * i;
    Json role = {{"nodes", 1}, {"start", {"sh", "-c", line}}};
    role["environment"]["PORT"] = name == "web" ? "{port}" : std::to_string(port);
    if (name == "web") role["ports"]["port"] = port;
    (name == "web" ? web : name == "release" ? setup : roles[name]) = role;
  }
  // It may need any of the others, such as a database.
  if (!web.is_null()) roles["web"] = web;
  if (roles.empty())
    throw UsageError(Format("{} has no process that keeps running", file.string()));
  if (!setup.is_null()) {
    roles.back()["setup"] = setup["start"];
    draft->Note(R"(release ends by itself, so it is a "setup".)");
  }
  draft->json["serves"] = std::prev(roles.end()).key();
  draft->json["roles"] = roles;
  draft->Note(R"(if your application needs a store that the Procfile lacks, put a role such as )"
              R"("db": {"target": "postgres"} )"
              R"(before the others, and "{db.url}" into "environment".)");
}

}  // namespace cleave

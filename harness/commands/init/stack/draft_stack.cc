// See draft_stack.h.
#include "harness/commands/init/stack/draft_stack.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstdlib>

#include "harness/base/folders.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/commands/init/stack/compose_file.h"
#include "harness/commands/init/stack/compose_stores.h"
#include "harness/commands/init/stack/procfile.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

Json ShellLineOfRole(const std::string& line) { return Json::array({"sh", "-c", line}); }

/// What ends by itself runs before the first role with commands.
void AddSetupOfStack(const std::vector<std::string>& lines, Json* role) {
  if (!lines.empty()) (*role)["setup"] = ShellLineOfRole(Join(lines, " && "));
}

class ComposeDraft {
 public:
  ComposeDraft(const std::filesystem::path& file, Draft* draft)
      : folder_(absolute(file).parent_path()),
        read_(ReadComposeFile(file)),
        in_(read_.json, file.string()),
        draft_(*draft) {
    if (!At(read_.json, "services").is_object()) in_.Fail("it has no \"services\"");
    if (in_.Find("include"))
      in_.Fail(
          "Cleave cannot read \"include\". Save the output of `docker compose config`, and give "
          "that file");
    for (const auto& [name, json] : read_.json["services"].items()) {
      if (json.contains("profiles")) {
        draft_.Note(name + " is left out, as Compose does without its profile.");
        continue;
      }
      services_.push_back(ReadComposeService(in_, name, folder_, read_.marks));
    }
  }

  void Write() {
    for (const ComposeService& service : services_) AddStore(service);
    for (const ComposeService& service : services_) AddCommand(service, {});
    if (!setup_.empty()) in_.Fail("no service keeps running after those that set the stores up");
    if (!draft_.json.contains("serves")) draft_.json["serves"] = roles().begin().key();
    if (!read_.unset.empty())
      draft_.Note(Join({read_.unset.begin(), read_.unset.end()}) + ": not set, and so empty.");
  }

 private:
  Json& roles() { return draft_.json["roles"]; }

  void AddStore(const ComposeService& service) {
    StoreOfImage store = StoreOfService(service, &read_.marks, &draft_);
    if (store.target.empty()) return;
    roles()[service.name] = {{"target", store.target}};
    setup_.insert(setup_.end(), store.setup.begin(), store.setup.end());
    added_.insert(service.name);
    if (!store.keeps_login) other_logins_.insert(service.name);
  }

  /// `path` has the services that wait for this one.
  void AddCommand(const ComposeService& service, std::vector<std::string> path) {
    if (std::ranges::contains(path, service.name)) in_.Fail(Join(path) + " depend on each other");
    if (added_.contains(service.name)) return;
    path.push_back(service.name);
    for (const std::string& name : service.needs) {
      const auto needed = std::ranges::find(services_, name, &ComposeService::name);
      if (needed == services_.end())
        in_.Fail(service.name + " depends on " + name + ", which does not run");
      AddCommand(*needed, path);
    }
    added_.insert(service.name);
    if (service.command.empty()) {
      in_.Fail(service.name + ": " +
               (service.built ? "its Dockerfile has no CMD"
                              : "Cleave does not know the image " + service.image) +
               ", and runs no containers. In a copy of the file, give the service a \"command\" "
               "that runs on this machine, or leave it out");
    }
    draft_.Note(service.name +
                ": its command runs on this machine, without its image. Install what it needs, and "
                "activate its environment.");
    if (!service.unused.empty())
      draft_.Note(service.name + ": not used: " + Join(service.unused) + ".");
    const auto completes = [&service](const ComposeService& other) {
      return std::ranges::contains(other.needs_completed, service.name);
    };
    if (std::ranges::none_of(services_, completes)) return AddRole(service);
    draft_.Note(service.name + R"( ends by itself, so it is part of a "setup".)");
    if (!service.env_files.empty())
      draft_.Note(service.name + ": it gets the env_file of the role whose \"setup\" it is.");
    std::vector<std::string> words = {"env"};
    for (const auto& [name, value] : service.environment) words.push_back(name + "=" + value);
    words.insert(words.end(), service.command.begin(), service.command.end());
    setup_.push_back("(" + LineOf(service, words) + ")");
  }

  void AddRole(const ComposeService& service) {
    Json role = {{"nodes", service.replicas}, {"start", Json::array()}};
    for (const std::string& word : service.command)
      role["start"].push_back(OnThisMachine(service, word));
    if (PathOf(service, service.folder) != "{dir}" ||
        std::ranges::any_of(service.command, VariableMarks::HasUnquoted))
      role["start"] = ShellLineOfRole(LineOf(service, service.command));
    AddSetupOfStack(std::exchange(setup_, {}), &role);
    if (!service.port.empty()) {
      const Json port = read_.marks.ReferenceOrText(service.port, draft_.folder);
      role["ports"]["port"] = port.is_object() ? port : ParseJson(read_.marks.WithValues(port));
      if (!draft_.json.contains("serves")) draft_.json["serves"] = service.name;
    }
    for (const auto& [name, value] : service.environment) {
      role["environment"][name] =
          read_.marks.ReferenceOrText(OnThisMachine(service, value), draft_.folder);
    }
    for (const std::string& name : service.from_caller) {
      if (std::getenv(name.c_str()) != nullptr) role["environment"][name] = {{"from", name}};
      if (std::getenv(name.c_str()) == nullptr) read_.unset.insert(name);
    }
    if (service.env_files.size() > 1)
      in_.Fail(service.name + ": a role has only one env_file. Join them in a copy");
    for (const auto& file : service.env_files)
      role["env_file"] = file.lexically_relative(draft_.folder);
    if (service.restarts) role["exits"] = true;
    if (!service.restarts)
      draft_.Note(service.name +
                  R"( has no "restart", so a run is invalid if it exits. Give the role )"
                  R"("exits": true if that is by design.)");
    read_.marks.Resolve(&role, draft_.folder);
    roles()[service.name] = role;
  }

  std::string LineOf(const ComposeService& service, std::vector<std::string> words) {
    for (std::string& word : words) word = OnThisMachine(service, word);
    return VariableMarks::ShellWords({"cd", PathOf(service, service.folder)}) + " && exec " +
           VariableMarks::ShellWords(words);
  }

  std::string PathOf(const ComposeService& service, const std::filesystem::path& path) const {
    for (const auto& [place, marked] : service.marked_paths) {
      if (!LiesIn(path, place.native())) continue;
      const bool whole = read_.marks.WithValues(marked).starts_with('/');
      return (whole ? "" : PathInDraft(folder_, draft_) + "/") +
             WithoutPlaceholders(marked + path.native().substr(place.native().size()));
    }
    return PathInDraft(path, draft_);
  }

  /// The draft cannot change the value of a variable, but it can do without one that is a URL.
  std::string OnThisMachine(const ComposeService& service, const std::string& word) {
    const std::string text = Translated(service, word);
    const std::string of_values = Translated(service, read_.marks.WithValues(word));
    if (RE2::FullMatch(of_values, R"(\{[\w-]+\.url\})")) return of_values;
    if (WithoutPlaceholders(word) == text &&
        WithoutPlaceholders(read_.marks.WithValues(word)) != of_values) {
      draft_.Note(service.name + ": " + read_.marks.WithNames(word) +
                  " has a path or a login of a container. Give it a value for this machine.");
    }
    return text;
  }

  /// Replaces the paths of the container, and the logins that the shipped stores lack.
  std::string Translated(const ComposeService& service, const std::string& word) {
    std::string text = WithoutPlaceholders(word);
    for (auto mount = service.mounts.rbegin(); mount != service.mounts.rend(); ++mount) {
      std::string here = PathOf(service, mount->second);
      RE2::GlobalReplace(&here, R"(\\)", R"(\\\\)");
      RE2::GlobalReplace(&text, R"((^|[\s=]))" + RE2::QuoteMeta(mount->first) + R"((/|\s|$))",
                         R"(\1)" + here + R"(\2)");
    }
    for (const std::string& store : other_logins_) {
      const RE2 url(R"([\w+]+://[^/@\s]*@)" + RE2::QuoteMeta(store) + R"((:\d+)?(/\S*)?(\s|$))");
      if (RE2::GlobalReplace(&text, url, "{" + store + R"(.url}\3)") == 0) continue;
      draft_.Note(service.name + ": {" + store +
                  ".url} takes the place of a URL with a login that Cleave's server lacks.");
    }
    return text;
  }

  const std::filesystem::path folder_;  // of the Compose file
  ComposeFile read_;
  const JsonReader in_;
  Draft& draft_;
  std::vector<ComposeService> services_;
  std::set<std::string> added_, other_logins_;
  std::vector<std::string> setup_;  // for the next role with commands
};

}  // namespace

void DraftFromCompose(const std::filesystem::path& file, Draft* draft) {
  ComposeDraft(file, draft).Write();
}

void DraftFromProcfile(const std::filesystem::path& file, Draft* draft) {
  constexpr int kFirstPortOfProcfile = 5000, kPortsOfLine = 100;  // as foreman counts
  const Procfile lines = ReadProcfile(file);
  draft->json["localhost"] = true;
  if (std::filesystem::is_regular_file(".env")) draft->json["env_file"] = ".env";
  draft->json["exits"] = true;
  draft->comments["exits"] = "A process that exits starts again, as on most platforms.";
  std::vector<std::string> setup;
  Json roles = Json::object(), web;
  for (size_t i = 0; i < lines.names.size(); ++i) {
    const std::string line = WithoutPlaceholders(lines.commands[i]);
    if (lines.names[i] == "release") {
      setup.push_back(line);
      draft->Note(R"(release ends by itself, so it is a "setup".)");
      continue;
    }
    const int port = kFirstPortOfProcfile + kPortsOfLine * static_cast<int>(i);
    Json role = {{"nodes", 1}, {"start", ShellLineOfRole(line)}};
    role["environment"]["PORT"] = lines.names[i] == "web" ? "{port}" : std::to_string(port);
    if (lines.names[i] == "web") role["ports"]["port"] = port;
    (lines.names[i] == "web" ? web : roles[lines.names[i]]) = role;
  }
  // It may need any of the others, such as a database.
  if (!web.is_null()) roles["web"] = web;
  if (roles.empty()) throw UsageError(file.string() + " has no process that keeps running");
  AddSetupOfStack(setup, &roles.back());
  draft->json["serves"] = std::prev(roles.end()).key();
  draft->json["roles"] = roles;
  draft->Note(R"(if your application needs a store that the Procfile lacks, put a role such as )"
              R"("db": {"target": "postgres"} )"
              R"(before the others, and "{db.url}" into "environment".)");
}

}  // namespace cleave

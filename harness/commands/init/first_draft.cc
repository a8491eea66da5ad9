// See first_draft.h.
#include "harness/commands/init/first_draft.h"

#include <re2/re2.h>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/init/draft_file.h"
#include "harness/commands/init/learn/cas.h"
#include "harness/commands/init/watch/find_layouts.h"

namespace cleave {

void RequireCommands(const ReadmeCommands& commands) {
  if (commands.starts.empty() == commands.procfile.empty()) {
    throw UsageError("give either --start or --procfile");
  }
  if (!commands.client.empty()) return;
  if (commands.write.empty() && commands.read.empty()) {
    throw UsageError(
        "give --write and --read, or --client with a URL such as redis://localhost:6379");
  }
  const auto lacks = [](const std::string& line, const char* name) { return !line.contains(name); };
  if (lacks(commands.write, "{key") || lacks(commands.write, "{value")) {
    throw UsageError(
        "--write must be a command with {key} and {value}, such as 'curl -X PUT "
        "localhost:9001/kv/{key} -d {value}'");
  }
  if (!commands.remove.empty() && lacks(commands.remove, "{key"))
    throw UsageError("--delete must be a command with {key}");
  if (!commands.cas.empty() &&
      (lacks(commands.cas, "{key") || lacks(commands.cas, "{old") || lacks(commands.cas, "{new"))) {
    throw UsageError("--cas must be a command with {key}, {old} and {new}");
  }
  if (commands.read.empty()) {
    throw UsageError("--read must be a command such as 'curl localhost:9001/kv/{key}'");
  }
}

Draft FirstDraft(const std::string& name, const ReadmeCommands& commands, const StoreLayout& layout,
                 bool is_early) {
  Draft draft = {std::filesystem::current_path(), commands.ports};
  draft.is_early = is_early;
  draft.json = {{"name", name}, {"nodes", commands.ports.size()}, {"localhost", true}};
  draft.json["ports"]["port"] = commands.ports;
  draft.comments["localhost"] = "Each node has its own network, and finds the others on localhost.";
  draft.json["private_files"] = true;
  draft.comments["private_files"] =
      "Each node has its own overlay of your files, and changes none.";
  draft.json["as_user"] = true;
  if (layout.needs_dot_env) draft.json["env_file"] = ".env";
  draft.json["data_paths"] = Json::array();
  draft.comments["data_paths"] = "The servers write here. A run hides what you have there.";
  DraftStart(layout, &draft);
  for (const std::string& note : layout.notes) draft.Note(note);
  if (!layout.inseparable.empty()) {
    draft.Note(Format(
        "one node listens on the ports {}. If these are several servers, no partition can cut them "
        "apart, and each verdict will say so. To test them, give --start a command for each.",
        DumpJson(layout.inseparable)));
  }
  if (!commands.promises.empty()) draft.json["promises"] = commands.promises;
  draft.json["ready"] = "tcp://{ip}:{port}";
  draft.json["start_timeout"] = "40s";
  if (!commands.client.empty()) {
    DraftClient(commands.client, &draft);
    draft.has_rules = true;
    MakePortable(&draft);
    return draft;
  }
  // A read sends no value. So a {value} in it is the store's own syntax, as in GraphQL.
  std::string read = commands.read;
  if (!read.contains("{{value}}")) RE2::GlobalReplace(&read, R"(\{value\})", "{{value}}");
  Json requests = {{"write", DraftRequest(commands.write, &draft)},
                   {"read", DraftRequest(read, &draft)}};
  // Such a read returns all keys. The experiment finds the true path.
  if (!read.contains("{key")) requests["read"]["value"] = "$.{key}";
  const auto has_no_address = [](const Json& request) {
    return request.contains("command") && !RE2::PartialMatch(DumpJson(request), R"(\{(port|ip)\})");
  };
  if (layout.nodes.size() > 1 && std::ranges::any_of(requests, has_no_address)) {
    draft.json["client_chooses_node"] = true;
  }
  draft.json["client"]["register"] = requests;
  draft.comments["write"] =
      R"(After any other response, the outcome is unknown. "answers" can name definite errors.)";
  MakePortable(&draft);
  return draft;
}

void DraftFurtherRequests(const ReadmeCommands& commands, Draft* draft) {
  if (!commands.cas.empty()) DraftCas(commands.cas, draft);
  if (!commands.remove.empty()) {
    const Json request = DraftRequest(commands.remove, draft);
    draft->json["client"]["register"]["delete"] = request;
  }
  if (!commands.status.empty()) {
    const Json request = DraftRequest(commands.status, draft);
    draft->json["leader"] = request;
  }
  MakePortable(draft);
}

}  // namespace cleave

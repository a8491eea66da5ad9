// Turns the layout of a store into "start" or "script", and the keys that go with it.
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/init/draft_file.h"
#include "harness/commands/init/store_layout.h"
#include "harness/project/script/launchers.h"

namespace cleave {
namespace {

void AddWordsOfStart(const std::vector<std::string>& words, const FirstOptions& once, Json* start) {
  for (size_t i = 0; i < words.size();) {
    size_t count = WordsOfFirstOption(once, words, i);
    Json& list = count == 0 ? *start : start->emplace_back()["first"];
    for (count = std::max<size_t>(count, 1); count > 0; --count) list.push_back(words[i++]);
  }
}

Json StartOfNode(const StoreLayout& layout, const NodeLayout& node) {
  Json start = Json::array();
  if (node.detaches) start = {"bash", "-c", std::string(R"("$@")") + kAwaitDetached, "bash"};
  if (!node.variables.empty() || !node.folder.empty()) start.push_back("env");
  if (!node.folder.empty()) start.push_back("--chdir=" + node.folder);
  AddWordsOfStart(node.variables, layout.once, &start);
  AddWordsOfStart(node.words, layout.once, &start);
  return start;
}

/// One command for all nodes, if theirs differ only in their ports and numbers.
Json SharedStart(const Json& starts, const std::vector<int>& ports) {
  Json shared = starts.front();
  for (const Json& start : starts) {
    if (start.size() != shared.size()) return starts;
  }
  for (size_t at = 0; at < shared.size(); ++at) {
    std::set<Json> words, patterns;
    for (size_t node = 0; node < starts.size(); ++node) {
      Json word = *words.insert(starts[node][at]).first;
      if (auto* text = word.get_ptr<std::string*>()) {
        if (RE2::GlobalReplace(text, std::to_string(ports[node]), "{port}") == 0)
          RE2::GlobalReplace(text, std::to_string(node + 1) + R"((\D*)$)", "{id}\\1");
      }
      patterns.insert(word);
    }
    if (words.size() == 1) continue;
    if (patterns.size() > 1) return starts;
    shared[at] = *patterns.begin();
  }
  return shared;
}

void DraftScript(const StartScript& script, const FirstOptions& once, Draft* draft) {
  Json json = {{"run", script.lines.size() == 1 ? Json(script.lines[0]) : Json(script.lines)}};
  if (script.keeps_data) json["keep_data"] = true;
  if (!script.repeats_calls) json["repeat_calls"] = false;
  for (const FirstOption& option : once) json["first"].push_back(option.Text());
  draft->json["script"] = json;
  MakePortable(draft);
  draft->comments["script"] =
      "Each command of Cleave runs this once. Every run gets its servers and its files.";
}

void DraftRoles(std::vector<NodeLayout>* nodes, Draft* draft) {
  const std::span<NodeLayout> front = GroupNodesWithClients(nodes);
  if (front.size() == nodes->size()) return;
  const auto before = front.data() - nodes->data();
  const auto after = std::ssize(*nodes) - before - std::ssize(front);
  Json roles;
  if (before > 0) roles["inner"] = before;
  roles["front"] = front.size();
  if (after > 0) roles[before > 0 ? "later" : "inner"] = after;
  draft->json["roles"] = roles;
  draft->json["serves"] = "front";
  draft->comments["roles"] = "Only the nodes in front took requests, so only they get clients.";
}

}  // namespace

std::span<NodeLayout> GroupNodesWithClients(std::vector<NodeLayout>* nodes) {
  const auto first = std::ranges::find_if(*nodes, &NodeLayout::has_clients);
  return {first,
          std::ranges::stable_partition(first, nodes->end(), &NodeLayout::has_clients).begin()};
}

std::string ProgramOfUser(const std::string& word, const Draft& draft) {
  const bool is_path = word.contains('/');
  const std::filesystem::path found =
      is_path ? draft.folder / word : std::filesystem::path(FindUserProgram(word));
  if (is_path && (draft.is_early || draft.made.contains(found.lexically_normal()))) return word;
  if (access(found.c_str(), X_OK) != 0 || is_directory(found)) {
    throw UsageError(
        Format("there is no executable program {}{}: build it first, and run `cleave init` where "
               "you would start it",
               word, is_path ? Format(" in {}", draft.folder.string()) : " in your PATH"));
  }
  if (is_path) return word;
  const std::string usual = Format(":{}:", MinimalEnvironment({}).at("PATH"));
  const bool known = usual.contains(Format(":{}:", found.parent_path().string()));
  return known ? word : absolute(found).string();
}

void DraftStart(StoreLayout layout, Draft* draft) {
  Json& json = draft->json;
  DraftRoles(&layout.nodes, draft);
  Json starts = Json::array();
  draft->ports.clear();
  for (const NodeLayout& node : layout.nodes) {
    starts.push_back(StartOfNode(layout, node));
    draft->ports.push_back(node.port);
  }
  for (const Json& word : starts.flatten()) {
    if (word.is_string()) draft->words_of_servers.insert(word.get<std::string>());
  }
  draft->inputs = layout.inputs;
  draft->made = layout.made;
  json["nodes"] = layout.nodes.size();
  json["ports"]["port"] = draft->ports;
  if (layout.script) {
    DraftScript(*layout.script, layout.once, draft);
  } else {
    json["start"] = SharedStart(starts, draft->ports);
  }
  draft->ports.append_range(layout.inseparable);
  draft->comments.erase("start");
  if (!layout.once.empty())
    draft->comments["start"] =
        R"(The arguments under "first" are left out when a node starts again.)";
  const bool restarts = layout.script && layout.script->keeps_data;
  if (layout.in_order) {
    json["start_in_order"] = restarts ? Json(true) : Json("3s");
  } else {
    json.erase("start_in_order");
  }
  draft->comments["start_in_order"] = restarts
                                          ? "The script waits for each server too."
                                          : "The first node needs a moment to found the cluster.";
  for (const std::string& name : layout.secrets) json["environment"][name]["from"] = name;

  if (!layout.setup.empty()) {
    json["files"]["calls"] = layout.setup;
    json["setup"] = Json::array({"bash", "{calls}"});
  }
  if (!layout.inseparable.empty()) json["inseparable_ports"] = layout.inseparable;
  draft->comments["inseparable_ports"] =
      "No fault can separate these. Remove the key if they belong to one server.";
}

}  // namespace cleave

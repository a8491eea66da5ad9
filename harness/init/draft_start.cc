// Turns the layout of a store into "start", and the keys that go with it.
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/init/store_layout.h"

namespace cleave {
namespace {

void AddWordsOfStart(const std::vector<std::string>& words, const FirstOptions& once, Json* start) {
  for (size_t i = 0; i < words.size(); ++i) {
    const auto option = std::ranges::find(once, NameOfOption(words[i]), &FirstOption::name);
    if (option == once.end()) {
      start->push_back(words[i]);
      continue;
    }
    Json& first = start->emplace_back()["first"];
    first.push_back(words[i]);
    if (option->has_value && option->name == words[i] && i + 1 < words.size())
      first.push_back(words[++i]);
  }
}

bool PlacesFiles(const StoreLayout& layout) {
  return std::ranges::any_of(layout.nodes, [](auto& node) { return !node.preparation.empty(); });
}

Json StartOfNode(const StoreLayout& layout, const NodeLayout& node, bool prepares) {
  Json start = Json::array();
  if (PlacesFiles(layout)) start = ParseJson(R"(["env", {"first": ["FIRST_START=1"]}])");
  if (prepares) start.insert(start.end(), {"bash", "{prepare}"});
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

/// The script that runs before each server. Empty if there is nothing to prepare.
std::vector<std::string> PreparationOf(const StoreLayout& layout) {
  std::vector<std::string> lines = layout.preparation;
  // A server may keep state in its configuration, so a restart replaces only a file that is lost.
  if (PlacesFiles(layout)) {
    lines.emplace_back(
        R"(place() { [[ -s $2 && ! $FIRST_START ]] || { cp "$1" "$2"; sync "$2"; }; })");
  }
  for (size_t i = 0; i < layout.nodes.size(); ++i) {
    const NodeLayout& node = layout.nodes[i];
    std::vector<std::string> own(node.preparation.begin(), node.preparation.end());
    // A node ends with its command. Signal 0 only asks whether the node has any other process.
    if (node.detaches) own.emplace_back(R"("$@" && while kill -0 -1; do sleep 0.2; done; exit 1)");
    if (own.empty()) continue;
    lines.push_back("if [ {id} = " + std::to_string(i + 1) + " ]; then " + Join(own, "; ") +
                    "; fi");
  }
  if (!lines.empty()) lines.emplace_back(R"(exec "$@")");
  return lines;
}

/// A role takes consecutive nodes, so this moves those with clients together.
void DraftRoles(std::vector<NodeLayout>* nodes, Draft* draft) {
  const auto serves = [](const NodeLayout& node) { return node.has_clients; };
  if (std::ranges::all_of(*nodes, serves)) return;
  const auto first = std::ranges::find_if(*nodes, serves);
  const auto rest = std::stable_partition(first, nodes->end(), serves);
  Json roles;
  if (first != nodes->begin()) roles["inner"] = first - nodes->begin();
  roles["front"] = rest - first;
  if (rest != nodes->end())
    roles[roles.contains("inner") ? "later" : "inner"] = nodes->end() - rest;
  draft->json["roles"] = roles;
  draft->json["serves"] = "front";
  draft->comments["roles"] = "Only the nodes in front took requests, so only they get clients.";
}

}  // namespace

std::string ProgramOfUser(const std::string& word, const Draft& draft) {
  const bool is_path = word.find('/') != std::string::npos;
  const std::filesystem::path found =
      is_path ? draft.folder / word : std::filesystem::path(FindUserProgram(word));
  if (access(found.c_str(), X_OK) != 0 || is_directory(found)) {
    throw UsageError("there is no executable program " + word +
                     (is_path ? " in " + draft.folder.string() : " in your PATH") +
                     ": build it first, and run `cleave init` where you would start it");
  }
  if (is_path) return word;
  const std::string usual = ":" + MinimalEnvironment({}).at("PATH") + ":";
  const bool known = usual.find(":" + found.parent_path().string() + ":") != std::string::npos;
  return known ? word : absolute(found).string();
}

void DraftStart(StoreLayout layout, Draft* draft) {
  Json& json = draft->json;
  DraftRoles(&layout.nodes, draft);
  const std::vector<std::string> preparation = PreparationOf(layout);
  Json starts = Json::array();
  draft->ports.clear();
  for (const NodeLayout& node : layout.nodes) {
    starts.push_back(StartOfNode(layout, node, !preparation.empty()));
    draft->ports.push_back(node.port);
  }
  draft->inputs = layout.inputs;
  json["nodes"] = layout.nodes.size();
  json["ports"]["port"] = draft->ports;
  json["start"] = SharedStart(starts, draft->ports);
  draft->ports.insert(draft->ports.end(), layout.inseparable.begin(), layout.inseparable.end());
  draft->comments.erase("start");
  if (!layout.once.empty())
    draft->comments["start"] = R"(The words under "first" are left out when a node starts again.)";
  if (layout.in_order) {
    json["start_in_order"] = "3s";
  } else {
    json.erase("start_in_order");
  }
  draft->comments["start_in_order"] = "The first node needs a moment to found the cluster.";
  for (const std::string& name : layout.secrets) json["environment"][name]["from"] = name;

  if (!preparation.empty()) layout.files["prepare"] = preparation;
  draft->comments["prepare"] =
      "This runs before each start of a server, so it must remove no data.";
  if (!layout.setup.empty()) {
    layout.files["calls"] = layout.setup;
    json["setup"] = Json::array({"bash", "{calls}"});
  }
  if (!layout.files.empty()) json["files"] = layout.files;
  if (!layout.inseparable.empty()) json["inseparable_ports"] = layout.inseparable;
  draft->comments["inseparable_ports"] =
      "No fault can separate these. Remove the key if they belong to one server.";
}

}  // namespace cleave

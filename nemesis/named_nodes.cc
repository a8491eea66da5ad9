// See named_nodes.h.
#include "nemesis/named_nodes.h"

#include <algorithm>
#include <set>
#include <vector>

#include "nemesis/choice.h"

namespace cleave {
namespace {

using Nodes = std::map<std::string, std::string>;

/// Calls `change` with each word that stands for a node. Leaves other types alone: the fault
/// reports them.
void ForEachWord(Json* parameters, const std::function<void(std::string* word)>& change) {
  const std::function<void(Json*)> in_list = [&](Json* list) {
    if (!list->is_array()) return;
    for (Json& item : *list) {
      if (!item.is_string()) {
        in_list(&item);  // a group
        continue;
      }
      std::string text = item.get<std::string>();
      const size_t arrow = text.find('>');
      std::string from = text.substr(0, arrow);
      change(&from);
      if (arrow != std::string::npos) {
        std::string to = text.substr(arrow + 1);
        change(&to);
        from += ">" + to;
      }
      item = from;
    }
  };
  if (!parameters->is_object()) return;
  for (const char* member : {"nodes", "groups", "links"}) {
    if (parameters->contains(member)) in_list(&(*parameters)[member]);
  }
}

void Substitute(const Nodes& nodes, Json* parameters) {
  ForEachWord(parameters, [&](std::string* word) {
    const auto node = nodes.find(*word);
    if (node != nodes.end()) *word = node->second;
  });
}

/// The roles and names in the parameters, in their order, each once.
std::vector<std::string> WordsFor(const NodeNameRoles& roles, Json parameters) {
  std::vector<std::string> words;
  ForEachWord(&parameters, [&](std::string* word) {
    if (!IsNodeRole(*word) && !roles.contains(*word)) return;
    if (std::count(words.begin(), words.end(), *word) == 0) words.push_back(*word);
  });
  return words;
}

}  // namespace

bool IsNodeRole(const std::string& word) { return word == "leader" || word == "follower"; }

bool HaveName(const NodeNameRoles& roles, const Json& parameters) {
  const std::vector<std::string> words = WordsFor(roles, parameters);
  return std::any_of(words.begin(), words.end(),
                     [&](const std::string& word) { return roles.contains(word); });
}

Json SupposeNodes(const NodeNameRoles& roles, int nodes, Json parameters) {
  std::set<std::string> mentioned;
  ForEachWord(&parameters, [&](std::string* word) { mentioned.insert(*word); });
  Nodes supposed;
  int next = 1;
  for (const std::string& word : WordsFor(roles, parameters)) {
    while (mentioned.contains("n" + std::to_string(next))) ++next;
    if (next > nodes) break;
    supposed[word] = "n" + std::to_string(next++);
  }
  Substitute(supposed, &parameters);
  return parameters;
}

asio::awaitable<Json> NamedNodes::PutNodes(FaultContext& context, Json parameters) {
  std::vector<std::string> words = WordsFor(roles_, parameters);
  if (chosen_.empty() && HaveName(roles_, parameters)) {
    Nodes chosen;
    for (const auto& [name, role] : roles_) chosen[name] = role;
    co_await Choose(context, &chosen);
    chosen_ = std::move(chosen);
  }
  std::erase_if(words, [&](const std::string& word) { return roles_.contains(word); });
  Nodes now;
  for (const std::string& word : words) now[word] = word;
  if (!now.empty()) co_await Choose(context, &now);
  now.insert(chosen_.begin(), chosen_.end());
  Substitute(now, &parameters);
  co_return parameters;
}

const std::string& NamedNodes::NodeOf(const std::string& word) const {
  const auto node = chosen_.find(word);
  return node == chosen_.end() ? word : node->second;
}

/// Replaces each role by a node. Followers are different nodes, and have no name yet if possible.
asio::awaitable<void> NamedNodes::Choose(FaultContext& context, Nodes* roles) {
  const std::optional<std::string> leader = co_await context.target.Leader();
  std::vector<std::string> followers;
  for (const int node : ShuffledNodes(context)) {
    const std::string& name = context.cluster.nodes()[node]->name();
    if (name != leader) followers.push_back(name);
  }
  std::stable_partition(followers.begin(), followers.end(), [&](const std::string& follower) {
    return std::any_of(chosen_.begin(), chosen_.end(),
                       [&](const auto& named) { return named.second == follower; });
  });
  for (auto& [name, role] : *roles) {
    if (role == "leader") {
      if (!leader) throw FaultError("no node is \"" + name + "\": the store names no leader now");
      role = *leader;
    } else {
      if (followers.empty()) throw FaultError("no node is left for \"" + name + "\"");
      role = followers.back();
      followers.pop_back();
    }
  }
}

}  // namespace cleave

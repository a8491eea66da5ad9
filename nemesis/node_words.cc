// See node_words.h.
#include "nemesis/node_words.h"

#include <algorithm>

#include "nemesis/choice.h"

namespace cleave {
namespace {

/// Whether the selector takes this node too. `list` has the nodes of the words before it, and
/// `own` counts those that the selector has taken.
bool SelectorTakes(const NodePool& pool, const std::string& word, const std::string& node,
                   NodeSet list, size_t own) {
  const auto in_group = [&pool](const std::string& one) { return pool.group.contains(one); };
  if (word == "one") return own == 0;
  if (word == kFollowerNodes) return in_group(node) && node != pool.leader;
  if (word == "majority") {
    const int members = static_cast<int>(std::ranges::count_if(pool.order, in_group));
    return in_group(node) && std::ranges::count_if(list, in_group) < MajorityOf(members);
  }
  list.insert(node);
  return word == "all" || pool.shape.LosesMajority(list) == nullptr;
}

/// Puts n2 before n10.
void AppendInClusterOrder(std::vector<std::string> nodes, Json* list) {
  std::ranges::sort(nodes, {}, [](const std::string& n) { return std::pair(n.size(), n); });
  for (const std::string& node : nodes) list->push_back(node);
}

/// `named` has the nodes that no selector may take any more.
Json ListWithSelected(const NodePool& pool, const Json& words, NodeSet* named) {
  Json put = Json::array();
  NodeSet list;
  for (const Json& item : words) {
    const std::string word = item.is_string() ? item.get<std::string>() : "";
    if (!IsSelector(word)) {
      if (std::ranges::contains(pool.order, word)) list.insert(word);
      put.push_back(item);
      continue;
    }
    std::vector<std::string> free = pool.order, taken;
    std::erase_if(free, [named](const std::string& node) { return named->contains(node); });
    for (const std::string& node : free) {
      if (!SelectorTakes(pool, word, node, list, taken.size())) continue;
      taken.push_back(node);
      list.insert(node);
    }
    // A group of one or two has no minority, but the fault needs a node.
    if (word == "minority" && list.empty() && !free.empty()) taken.push_back(free.front());
    named->insert(taken.begin(), taken.end());
    AppendInClusterOrder(std::move(taken), &put);
  }
  return put;
}

}  // namespace

bool IsSelector(const std::string& word) {
  return word == kFollowerNodes || (word != "leader" && std::ranges::contains(NodeShapes(), word));
}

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
  for (const char* member : {"nodes", "groups", "links", kExceptNodes}) {
    if (parameters->contains(member)) in_list(&(*parameters)[member]);
  }
}

void PutNames(const std::map<std::string, std::string>& names, Json* parameters) {
  ForEachWord(parameters, [&](std::string* word) {
    const auto node = names.find(*word);
    if (node != names.end()) *word = node->second;
  });
}

NodePool NodePool::InOrder(const std::vector<std::string>& nodes) {
  const NodeSet all(nodes.begin(), nodes.end());
  return {nodes, nodes, StoreShape::OneGroup(all), all};
}

NodePool NodePool::Shuffled(FaultContext& context, int first) {
  const auto nodes = context.cluster.nodes();
  std::vector<int> order = ShuffledNodes(context, first);
  if (first < 0) {
    std::ranges::stable_partition(order, [&](int i) { return !LiveProcesses(*nodes[i]).empty(); });
  }
  NodePool pool = {.shape = ShapeOfStore(context), .group = GroupInTurn(context).members};
  for (const int node : order) pool.order.push_back(nodes[node]->name());
  return pool;
}

void PutSelectors(const NodePool& pool, Json* parameters) {
  NodeSet named;
  ForEachWord(parameters, [&named](std::string* word) { named.insert(*word); });
  TakeMember(kExceptNodes, parameters);
  std::vector<Json*> lists;
  if (parameters->contains("nodes")) lists.push_back(&(*parameters)["nodes"]);
  if (parameters->contains("groups")) {
    for (Json& group : (*parameters)["groups"]) lists.push_back(&group);
  }
  std::erase_if(lists, [](const Json* list) { return !list->is_array(); });
  for (Json* list : lists) *list = ListWithSelected(pool, *list, &named);
  std::vector<std::string> left = pool.others;
  std::erase_if(left, [&named](const std::string& node) { return named.contains(node); });
  for (Json* list : lists) {
    const auto place = std::find(list->begin(), list->end(), Json(kOtherNodes));
    if (place == list->end()) continue;
    list->erase(place);
    AppendInClusterOrder(left, list);
  }
}

}  // namespace cleave

// A node loses its clients only if it has never served, and is of another kind than all that have.
#include "harness/init/learn/roles.h"

#include <re2/re2.h>

#include <algorithm>

namespace cleave {
namespace {

/// The program with its script. Numbers only tell its instances apart.
std::string KindOfProgram(const NodeLayout& node) {
  const std::vector<std::string>& words = node.words;
  const size_t at = words.size() > 2 && words[1] == "-jar" ? 2 : 1;
  std::string kind = words.front();
  if (at < words.size() && RE2::FullMatch(words[at], R"(.*\.(py|[cm]?js|ts|rb|jar))"))
    kind += " " + words[at];
  RE2::GlobalReplace(&kind, R"(\d+)", "");
  return kind;
}

/// By RFC 9110, the server has no such resource or method.
bool LacksRoute(int status) { return status == 404 || status == 405 || status == 501; }

}  // namespace

void LearnRoles(std::vector<ObservedCall>* calls, StoreLayout* layout) {
  const ResponseEvidence evidence = EvidenceOfCalls(*calls);
  std::set<std::string> serving, kinds;
  for (const SeenResponses* served : {&evidence.values, &evidence.stored, &evidence.arrived}) {
    for (const SeenResponse& seen : *served) serving.insert(seen.call->node);
  }
  if (serving.empty()) return;
  std::map<std::string, std::set<int>> statuses;  // of each node's writes
  std::set<int> of_serving;
  for (const ObservedCall& call : *calls) {
    if (call.written.empty()) continue;
    (serving.contains(call.node) ? of_serving : statuses[call.node])
        .insert(call.answer.response.status);
  }
  std::map<std::string, NodeLayout*> nodes;
  for (NodeLayout& node : layout->nodes)
    nodes.emplace("n" + std::to_string(nodes.size() + 1), &node);
  for (const std::string& name : serving) kinds.insert(KindOfProgram(*nodes.at(name)));
  const auto is_foreign = [&](int status) {
    return LacksRoute(status) && !of_serving.contains(status);
  };
  for (const auto& [name, node] : nodes) {
    const bool no_route =
        statuses.contains(name) && std::ranges::all_of(statuses[name], is_foreign);
    node->has_clients = !no_route && kinds.contains(KindOfProgram(*node));
  }
  std::erase_if(*calls,
                [&](const ObservedCall& call) { return !nodes.at(call.node)->has_clients; });
}

}  // namespace cleave

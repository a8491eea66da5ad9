// A node loses its clients only if it has never served, and is of another kind than all that have.
#include "harness/commands/init/learn/roles.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"

namespace cleave {
namespace {

/// By RFC 9110, the server has no such resource or method.
bool LacksRoute(int status) { return status == 404 || status == 405 || status == 501; }

}  // namespace

void LearnRoles(std::vector<ObservedCall>* calls, StoreLayout* layout) {
  const ResponseEvidence evidence = EvidenceOfCalls(*calls);
  std::set<std::string> serving;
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
  for (NodeLayout& node : layout->nodes) nodes.emplace(Format("n{}", nodes.size() + 1), &node);
  const auto is_foreign = [&](int status) {
    return LacksRoute(status) && !of_serving.contains(status);
  };
  for (const auto& [name, node] : nodes) {
    const bool no_route =
        statuses.contains(name) && std::ranges::all_of(statuses[name], is_foreign);
    const auto differs = [&, &kind = node->kind](const std::string& server) {
      return AreOtherPrograms(kind, nodes.at(server)->kind);
    };
    node->has_clients = node->has_clients && !no_route && !std::ranges::all_of(serving, differs);
  }
  std::erase_if(*calls,
                [&](const ObservedCall& call) { return !nodes.at(call.node)->has_clients; });
}

std::string NoteOnRoles(const StoreLayout& layout) {
  std::vector<std::string> ports;
  for (const NodeLayout& node : layout.nodes) {
    if (!node.has_clients) ports.push_back(std::to_string(node.port));
  }
  if (ports.empty()) return "";
  return "no written value came back from port " + Join(ports) +
         ", so no client goes there, and no verdict covers the reads of those servers. If they "
         R"(should serve reads, they may have started too early: try "start_in_order", without )"
         R"("roles" and "serves".)";
}

}  // namespace cleave

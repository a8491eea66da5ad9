// Chooses links by the shapes of shapes.h: see links.h.
#include "nemesis/network/links.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/run/live/store_view.h"
#include "nemesis/choice.h"
#include "nemesis/shapes.h"

namespace cleave {

Json LinksToJson(const Cluster& cluster, const std::vector<Link>& links) {
  Json json = Json::array();
  for (const auto& [from, to] : links) {
    json.push_back(cluster.nodes()[from]->name() + ">" + cluster.nodes()[to]->name());
  }
  return json;
}

std::vector<Link> LinksFromJson(const Cluster& cluster, const Json& json) {
  if (!json.is_array()) throw FaultError("\"links\" must be a list such as [\"n1>n3\"]");
  std::vector<Link> links;
  for (const Json& item : json) {
    const std::string text = item.is_string() ? item.get<std::string>() : "";
    const size_t arrow = text.find('>');
    if (arrow == std::string::npos)
      throw FaultError("a link must look like \"n1>n3\", not " + DumpJson(item));
    links.emplace_back(NodeIndex(cluster, text.substr(0, arrow)),
                       NodeIndex(cluster, text.substr(arrow + 1)));
    if (links.back().first == links.back().second)
      throw FaultError("a link from a node to itself: " + text);
  }
  std::sort(links.begin(), links.end());
  links.erase(std::unique(links.begin(), links.end()), links.end());
  return links;
}

namespace {

Shape ShapeOfGroups(const Cluster& cluster, const Json& parameters) {
  const auto groups = parameters.find("groups");
  if (groups == parameters.end() || !groups->is_array() || groups->size() < 2) {
    throw FaultError("\"groups\" must be two or more lists of node names");
  }
  std::vector<std::vector<int>> sides;
  std::vector<int> all;
  for (const Json& group : *groups) {
    sides.push_back(NodesFromJson(cluster, group, "groups"));
    for (int node : sides.back()) {
      if (std::count(all.begin(), all.end(), node) > 0) {
        throw FaultError("node " + cluster.nodes()[node]->name() + " is in two groups");
      }
      all.push_back(node);
    }
  }
  return Groups(std::move(sides));
}

/// Checks the types of all parameters, even of those that "links" makes redundant, because people
/// read them.
void RequireTypes(const Cluster& cluster, const Json& p, std::vector<std::string_view> known) {
  for (const char* member : {"shape", "groups", "links", "one-way", "nodes", "instead-of"}) {
    known.push_back(member);
  }
  RequireMembers(p, known);
  if (p.contains("shape") && !p["shape"].is_string()) {
    throw FaultError("\"shape\" must be a string");
  }
  if (p.contains("one-way") && !p["one-way"].is_boolean()) {
    throw FaultError("\"one-way\" must be true or false");
  }
  if (p.contains("groups")) ShapeOfGroups(cluster, p);
}

/// Fills in "shape" and "one-way", and turns {"shape": "halves-one-way"} into {"shape": "halves",
/// "one-way": true}.
void Normalize(Json* parameters) {
  Json& p = *parameters;
  if (!p.contains("shape")) p["shape"] = p.contains("groups") ? "groups" : "halves";
  std::string shape = p["shape"].get<std::string>();
  if (shape.ends_with(kOneWay)) {
    p["shape"] = shape.substr(0, shape.size() - kOneWay.size());
    p["one-way"] = true;
  }
  if (!p.contains("one-way")) p["one-way"] = false;
}

void RequireNodes(const std::string& fault, const std::string& shape, int n) {
  std::string known;
  for (const ShapeName& name : ShapeNames()) {
    known += std::string(name.name) + ", ";
    if (shape != name.name) continue;
    if (n >= name.fewest_nodes) return;
    throw FaultError(fault + " " + shape + " needs at least " + std::to_string(name.fewest_nodes) +
                     " nodes and there are " + std::to_string(n));
  }
  throw FaultError("there is no selector \"" + shape + "\": " + known + "or groups");
}

Shape MakeShape(const std::string& shape, const std::vector<int>& order, Random& random) {
  if (shape == "halves") return Halves(order);
  if (shape == "bridge") return Bridge(order);
  if (shape == "single-link") return SingleLink(order);
  if (shape == "majorities-ring") return MajoritiesRing(order);
  if (shape == "majority-minority") {
    const uint64_t largest = MinorityOf(static_cast<int>(order.size()));
    return MajorityMinority(order, 1 + static_cast<int>(random.Below(largest)));
  }
  return IsolateOne(order);
}

Json GroupsToJson(const Cluster& cluster, const Shape& shape) {
  Json groups = Json::array();
  for (std::vector<int> group : shape.groups) {
    std::sort(group.begin(), group.end());
    groups.push_back(NodeNames(cluster, group));
  }
  return groups;
}

/// The nodes that the shape is made of, in a random order with the leader first. All shapes but
/// "halves" and "one" are about a quorum, so they are made of the replica group whose turn it is.
/// Only the leader is cut off from all other nodes too, in every second turn of its group.
std::vector<int> OrderOfShape(FaultContext& context, const std::string& shape, int leader) {
  std::vector<int> all = ShuffledNodes(context, leader);
  if (!ShapeOfStore(context).grouped() || shape == "halves" || shape == "one") return all;
  std::vector<int> members = all;
  KeepGroupInTurn(context, &members);
  const auto is_it = [&shape](const ShapeName& known) { return shape == known.name; };
  const bool fits = std::ssize(members) >= std::ranges::find_if(ShapeNames(), is_it)->fewest_nodes;
  if (fits && (shape != "leader" || context.view->groups().within())) return members;
  std::iter_swap(all.begin(), std::ranges::find(all, members.front()));
  return all;
}

/// Chooses a random order of the nodes and, with `one_way`, a random direction to drop.
asio::awaitable<Shape> ChooseShape(FaultContext& context, const std::string& fault, bool one_way,
                                   Json* parameters) {
  std::string name = (*parameters)["shape"].get<std::string>();
  if (name == "groups") co_return ShapeOfGroups(context.cluster, *parameters);
  RequireNodes(fault, name, context.StoreNodes());
  int leader = -1;
  // Replicas may talk only to the leader, so a cut between two replicas may drop nothing. A run on
  // a user's store has no overtime to try again.
  const bool few_links = name == "single-link" || name == "bridge" || name == "majorities-ring";
  if (few_links && context.target.ClientsFollowLeader() &&
      context.cluster.nodes()[0]->site().remote) {
    leader = co_await LeaderIndex(context);
  }
  if (name == "leader") {
    leader = co_await LeaderIndex(context);
    if (leader < 0) {
      (*parameters)["shape"] = "one";
      (*parameters)["instead-of"] = "leader";
    }
  }
  const std::vector<int> order = OrderOfShape(context, name, leader);
  Shape shape = MakeShape(name, order, context.random);
  if (!few_links && !context.members.empty()) {
    for (const std::string& node : context.Coordinators()) {
      shape.groups.back().push_back(NodeIndex(context.cluster, node));
    }
    shape = Groups(shape.groups);
  }
  if (one_way && context.random.Chance(0.5)) shape = Reversed(std::move(shape));
  co_return shape;
}

/// One way: packets from an earlier node to a later one.
std::vector<Link> AllLinks(int n, bool one_way) {
  std::vector<Link> links;
  for (int from = 0; from < n; ++from) {
    for (int to = one_way ? from + 1 : 0; to < n; ++to) {
      if (from != to) links.emplace_back(from, to);
    }
  }
  return links;
}

/// The nodes that can no longer exchange packets with a majority of one of their replica groups.
std::vector<int> CutFromTheirGroups(const FaultContext& context, const std::vector<Link>& links) {
  const auto nodes = context.cluster.nodes();
  std::map<int, NodeSet> lost;
  for (const auto& [from, to] : links) {
    lost[from].insert(nodes[to]->name());
    lost[to].insert(nodes[from]->name());
  }
  const StoreShape shape = ShapeOfStore(context);
  std::vector<int> touched;
  for (const auto& one : lost) {
    const auto is_cut_from = [&](const ReplicaGroup& group) {
      return group.members.contains(nodes[one.first]->name()) &&
             !group.KeepsMajorityWithout(one.second);
    };
    if (std::ranges::any_of(shape.groups, is_cut_from)) touched.push_back(one.first);
  }
  return touched;
}

/// Coordinators and proxies are no part of the store's majority.
std::vector<int> TouchedByLinks(const FaultContext& context, const std::vector<Link>& links) {
  const int n = context.StoreNodes();
  std::vector<Link> inner = links;
  std::erase_if(inner, [n](const Link& link) { return std::max(link.first, link.second) >= n; });
  if (ShapeOfStore(context).grouped()) {
    if (std::vector<int> cut = CutFromTheirGroups(context, inner); !cut.empty()) return cut;
  }
  if (!inner.empty()) return TouchedNodes(inner, n);
  std::set<int> ends;
  for (const auto& [from, to] : links) ends.insert(std::min(from, to));
  return {ends.begin(), ends.end()};
}

}  // namespace

asio::awaitable<Json> ChooseLinks(FaultContext& context, const std::string& fault, Json parameters,
                                  std::vector<std::string_view> others) {
  const Cluster& cluster = context.cluster;
  RequireTypes(cluster, parameters, std::move(others));
  if (!parameters.contains("links") && parameters.value("shape", "") == kAllLinks) {
    parameters["links"] =
        LinksToJson(cluster, AllLinks(context.StoreNodes(), parameters.value("one-way", false)));
  } else if (!parameters.contains("links")) {
    Normalize(&parameters);
    const bool one_way = parameters["one-way"].get<bool>();
    const Shape shape = co_await ChooseShape(context, fault, one_way, &parameters);
    if (!shape.groups.empty()) parameters["groups"] = GroupsToJson(cluster, shape);
    parameters["links"] = LinksToJson(cluster, Links(shape, one_way));
  }
  const std::vector<Link> links = LinksFromJson(cluster, parameters["links"]);
  if (links.empty()) throw FaultError("the " + fault + " hits no link");
  parameters["nodes"] = NodeNames(cluster, TouchedByLinks(context, links));
  co_return parameters;
}

}  // namespace cleave

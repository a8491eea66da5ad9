// Functions that several faults share. All randomness comes from FaultContext::random.
#include "nemesis/choice.h"

#include <algorithm>
#include <numeric>

#include "harness/base/words.h"
#include "harness/run/live/store_view.h"
#include "nemesis/node_words.h"

namespace cleave {
namespace {

std::string ShapeOf(const Json& parameters) {
  const auto shape = parameters.find("shape");
  if (shape == parameters.end()) return "one";
  if (!shape->is_string()) throw FaultError(R"("shape" must be a string)");
  return shape->get<std::string>();
}

}  // namespace

int LargestMinority(int nodes) { return std::max(1, MinorityOf(nodes)); }

bool FitsEachGroup(const StoreShape& shape, const NodeSet& nodes) {
  return std::ranges::all_of(shape.groups, [&nodes](const ReplicaGroup& group) {
    return group.Among(nodes) <= LargestMinority(group.size());
  });
}

int NodesTaken(std::string_view shape, int nodes) {
  if (shape.ends_with(kOneWay)) shape.remove_suffix(kOneWay.size());
  if (shape.ends_with(kStrictShape)) shape.remove_suffix(kStrictShape.size());
  if (shape == "one" || shape == "leader" || shape == "single-link") return 1;
  if (shape == "halves") return nodes / 2;
  if (shape == "majority") return MajorityOf(nodes);
  if (shape == "all" || shape == kForGood) return nodes;
  return LargestMinority(nodes);
}

int NodeIndex(const Cluster& cluster, const std::string& name) {
  std::string known;
  const auto nodes = cluster.nodes();
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i]->name() == name) return static_cast<int>(i);
    known += (i > 0 ? ", " : "") + nodes[i]->name();
  }
  throw FaultError("there is no node \"" + name + "\"; the nodes are " + known);
}

Node& FindNode(const Cluster& cluster, const std::string& name) {
  return *cluster.nodes()[NodeIndex(cluster, name)];
}

Json NodeNames(const Cluster& cluster, const std::vector<int>& nodes) {
  Json names = Json::array();
  for (int node : nodes) names.push_back(cluster.nodes()[node]->name());
  return names;
}

std::vector<int> NodesFromJson(const Cluster& cluster, const Json& names, std::string_view member) {
  const auto wrong = [&] {
    return FaultError("\"" + std::string(member) +
                      "\" must be a list of different node names, not " + DumpJson(names));
  };
  if (!names.is_array()) throw wrong();
  std::vector<int> nodes;
  for (const Json& name : names) {
    if (!name.is_string()) throw wrong();
    nodes.push_back(NodeIndex(cluster, name.get<std::string>()));
    if (std::count(nodes.begin(), nodes.end(), nodes.back()) > 1) throw wrong();
  }
  return nodes;
}

std::vector<int> ShuffledNodes(FaultContext& context, int first) {
  std::vector<int> order(context.StoreNodes());
  std::iota(order.begin(), order.end(), 0);
  context.random.Shuffle(order);
  if (first >= 0) std::iter_swap(order.begin(), std::find(order.begin(), order.end(), first));
  return order;
}

StoreShape ShapeOfStore(const FaultContext& context) {
  if (context.view != nullptr) return context.view->groups().shape();
  NodeSet nodes;
  for (const auto& node : context.cluster.nodes().first(context.StoreNodes())) {
    nodes.insert(node->name());
  }
  return StoreShape::OneGroup(std::move(nodes));
}

ReplicaGroup GroupInTurn(const FaultContext& context) {
  return context.view != nullptr ? context.view->groups().turn() : ShapeOfStore(context).groups[0];
}

void KeepGroupInTurn(const FaultContext& context, std::vector<int>* nodes) {
  const NodeSet members = GroupInTurn(context).members;
  const auto all = context.cluster.nodes();
  std::erase_if(*nodes, [&](int node) { return !members.contains(all[node]->name()); });
}

asio::awaitable<int> LeaderIndex(FaultContext& context) {
  const std::optional<std::string> leader = co_await context.Leader();
  if (!leader) co_return -1;
  co_return NodeIndex(context.cluster, *leader);
}

const std::vector<std::string>& NodeShapes() {
  static const std::vector<std::string> kShapes = {"one", "minority", "majority", "all", "leader"};
  return kShapes;
}

asio::awaitable<Json> ChooseNodes(FaultContext& context, Json parameters) {
  if (parameters.is_null()) parameters = Json::object();
  RequireMembers(parameters, {"shape", "nodes", "instead-of"});
  if (parameters.contains("nodes")) {
    if (NodesFromJson(context.cluster, parameters["nodes"], "nodes").empty()) {
      throw FaultError("\"nodes\" is empty: name at least one node");
    }
    co_return parameters;
  }
  std::string shape = ShapeOf(parameters);
  const std::vector<std::string>& known = NodeShapes();
  if (std::find(known.begin(), known.end(), shape) == known.end()) {
    throw FaultError("there is no selector \"" + shape +
                     "\": one, minority, majority, all or leader");
  }
  const bool of_leader = shape == "leader";
  int leader = -1;
  if (of_leader) {
    leader = co_await LeaderIndex(context);
    if (leader < 0) parameters["instead-of"] = "leader";
    shape = "one";
  }
  parameters["shape"] = leader >= 0 ? "leader" : shape;
  NodePool pool = NodePool::Shuffled(context, leader);
  if (of_leader && leader < 0) {
    std::erase_if(pool.order, [&](const std::string& node) { return !pool.group.contains(node); });
  }
  parameters["nodes"] = Json::array({shape});
  PutSelectors(pool, &parameters);
  co_return parameters;
}

void RequireMembers(const Json& parameters, const std::vector<std::string_view>& known) {
  if (!parameters.is_object()) {
    throw FaultError("the parameters of a fault must be an object, not " + DumpJson(parameters));
  }
  for (const auto& [member, value] : parameters.items()) {
    if (std::find(known.begin(), known.end(), member) != known.end()) continue;
    throw FaultError("there is no parameter \"" + member + "\"; there are " +
                     Join({known.begin(), known.end()}));
  }
}

Json TakeMember(std::string_view name, Json* parameters) {
  Json value;
  if (!parameters->is_object() || !parameters->contains(name)) return value;
  value = std::move((*parameters)[name]);
  parameters->erase(std::string(name));
  return value;
}

void CompleteNumber(const Number& number, Random& random, Json* parameters) {
  Json& value = (*parameters)[number.name];
  if (value.is_null()) value = random.Between(number.low, number.high);
  const int64_t least = number.low > 0 ? 1 : 0;
  if (value.is_number_integer() && value >= least && value <= number.most) return;
  throw FaultError("\"" + std::string(number.name) + "\" must be a whole number from " +
                   std::to_string(least) + " to " + std::to_string(number.most) + ", not " +
                   DumpJson(value));
}

asio::awaitable<bool> AwaitReady(Target& target, Node& node, std::chrono::milliseconds patience) {
  constexpr std::chrono::milliseconds kPoll{20};
  const auto deadline = std::chrono::steady_clock::now() + patience;
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (node.Running() && std::chrono::steady_clock::now() < deadline) {
    const bool ready = co_await target.Ready(node);
    if (ready) co_return true;
    timer.expires_after(kPoll);
    co_await timer.async_wait(asio::use_awaitable);
  }
  co_return false;
}

bool IsStopped(const ProcessState& process) { return process.state == 'T'; }

bool HasStoppedProcess(const Node& node) {
  if (node.MeasureProcessor().time.count() > 0) return false;
  const std::vector<ProcessState> processes = LiveProcesses(node);
  return std::any_of(processes.begin(), processes.end(), IsStopped);
}

std::vector<ProcessState> LiveProcesses(const Node& node) {
  std::vector<ProcessState> processes = node.Processes();
  std::erase_if(processes, [](const ProcessState& p) { return p.state == 'Z' || p.state == 'X'; });
  return processes;
}

}  // namespace cleave

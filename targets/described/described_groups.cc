// See described_groups.h.
#include "targets/described/described_groups.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "harness/base/format.h"
#include "harness/base/json_at.h"

namespace cleave {
namespace {

constexpr char kGroupsExpected[] =
    R"(a list such as [{"name": "g1", "members": ["n1", "n2", "n3"]}], or {"ask": PROBE})";

ReplicaGroup ReadFixedGroup(const JsonReader& in, int nodes) {
  in.RequireKeys({"name", "members"}, {"name", "members"});
  ReplicaGroup group = {in.Text("name"), {}};
  const Json& members = At(in.json(), "members");
  const std::string what =
      R"(a list of different nodes, from "n1" to "n)" + std::to_string(nodes) + '"';
  static const RE2 kNode("n([1-9][0-9]*)");
  for (const std::string& node : in.Words("members", what, members)) {
    int id = 0;
    const bool exists = RE2::FullMatch(node, kNode, &id) && id <= nodes;
    if (!exists || !group.members.insert(node).second) in.Expect("members", what, members);
  }
  return group;
}

/// "" if the word names no node.
std::string NodeSpelledAs(const Json& word, const NodeSpellings& nodes) {
  static const RE2 kAddress(R"((?:\w+://)?([^:/]*)(:\d+)?.*)");
  std::string host, port;
  RE2::FullMatch(PlainText(word), kAddress, &host, &port);
  for (const std::string& part : {host, port, ":" + host}) {
    if (nodes.contains(part)) return nodes.at(part);
  }
  return "";
}

/// Gives each entry a name of its own. Entries that share one, like the partitions of a topic, are
/// numbered in their order. An entry that only repeats another is left out.
std::vector<std::pair<std::string, const Json*>> NamedEntries(const Json& list,
                                                              const ResponseValue& path) {
  std::map<std::string, std::vector<const Json*>> by_name;
  std::set<std::pair<std::string, std::string>> seen;
  for (const auto& item : list.items()) {
    // The key of an object names its group too, and so does the place in a list.
    const std::string name = PlainText(path.In(item.value()).value_or(Json(item.key())));
    if (seen.emplace(name, DumpJson(item.value())).second) by_name[name].push_back(&item.value());
  }
  std::vector<std::pair<std::string, const Json*>> named;
  for (const auto& [name, entries] : by_name) {
    for (size_t i = 0; i < entries.size(); ++i) {
      named.emplace_back(entries.size() == 1 ? name : Format("{}#{}", name, i), entries[i]);
    }
  }
  return named;
}

}  // namespace

DescribedGroups ReadGroups(const JsonReader& in, const ProbeReader& probes, int nodes) {
  DescribedGroups groups;
  const Json* const json = in.Find("groups");
  if (json == nullptr) return groups;
  if (!json->is_structured() || json->empty()) in.Expect("groups", kGroupsExpected, *json);
  if (json->is_object()) {
    const JsonReader part = in.Part("groups", *json);
    part.RequireKeys({"ask", "list", "name", "members", "leader", "term"}, {"ask"});
    groups.ask = probes.Read(part, "ask", kFieldOfGroups);
    const auto path = [&](const std::string& key, const char* usual) {
      return ReadResponseValue(part, key, json->value(key, Json(usual)));
    };
    groups.list = path("list", "$");
    groups.name = path("name", "$.name");
    groups.members = path("members", "$.members");
    groups.leader = path("leader", "$.leader");
    groups.term = path("term", "$.term");
    return groups;
  }
  if (nodes == 0) in.Fail(R"(a list of "groups" names nodes, so the file needs "nodes")");
  for (const Json& entry : *json) {
    const JsonReader part = in.Part(Format("groups[{}]", groups.fixed.size()), entry);
    ReplicaGroup group = ReadFixedGroup(part, nodes);
    if (group.name.empty() || std::ranges::contains(groups.fixed, group.name, &ReplicaGroup::name))
      part.Fail("each group needs a name of its own");
    groups.fixed.push_back(std::move(group));
  }
  std::ranges::sort(groups.fixed, {}, &ReplicaGroup::name);
  return groups;
}

std::vector<GroupPages::Told> GroupPages::Read(const ProbeAnswer& answer,
                                               const NodeSpellings& nodes) const {
  if (!answer.yes()) throw std::runtime_error(ProbeFailure(answer));
  if (!file_.ask.forms && answer.output.size() >= kLongestPageOfGroups) {
    throw std::runtime_error(
        Format("printed more than {} MiB: let it print only the names, members, leaders and terms",
               kLongestPageOfGroups >> 20));
  }
  const Json list = file_.list.In(ParseBody(answer.output)).value_or(Json());
  const auto lacks = [&answer](const std::string& what) {
    return std::runtime_error(Format("lacks {}: it {}", what, answer.Words()));
  };
  if (!list.is_structured() || list.empty())
    throw lacks(Format("a list at {}", file_.list.Words()));
  std::vector<Told> all;
  for (const auto& [name, entry] : NamedEntries(list, file_.name)) {
    // A shard that is new, or on its way out, has no members.
    const Json members = file_.members.In(*entry).value_or(Json());
    if (!members.is_array() || members.empty()) continue;
    Told& told = all.emplace_back();
    told.group.name = name;
    for (const Json& member : members) {
      const std::string node = NodeSpelledAs(member, nodes);
      if (node.empty())
        throw std::runtime_error(Format("lists the unknown node {}", DumpJson(member)));
      told.group.members.insert(node);
    }
    const std::string leader = NodeSpelledAs(file_.leader.In(*entry).value_or(Json()), nodes);
    if (told.group.members.contains(leader)) told.group.leader = leader;
    told.term = WholeNumber(NumberIfDigits(file_.term.In(*entry).value_or(Json()))).value_or(0);
  }
  if (all.empty()) throw lacks(Format("the members {}", file_.members.Words()));
  return all;
}

std::vector<ReplicaGroup> GroupPages::Take(const std::map<std::string, ProbeAnswer>& answers,
                                           const NodeSpellings& nodes) {
  using Rank = std::tuple<bool, uint64_t, bool, int>;
  std::map<std::string, Rank> best;                           // by group
  std::map<std::pair<std::string, std::string>, int> voices;  // by group and leader
  for (auto& [name, group] : known_) group.leader.clear();
  for (const auto& [node, answer] : answers) {
    try {
      for (const auto& [group, term] : Read(answer, nodes)) {
        // A node that is cut off may raise its term for ever, and knows no leader.
        const Rank rank = {!group.leader.empty(), term, group.members.contains(node),
                           ++voices[{group.name, group.leader}]};
        if (rank <= best[group.name]) continue;
        best[group.name] = rank;
        known_[group.name] = group;
      }
    } catch (const std::runtime_error& error) {
      failure_ = error.what();
    }
  }
  // A group that its own members no longer list is gone.
  const auto answered = [&](const std::string& node) {
    return answers.contains(node) && answers.at(node).yes();
  };
  std::erase_if(known_, [&](const auto& one) {
    return !best.empty() && !best.contains(one.first) &&
           std::ranges::all_of(one.second.members, answered);
  });
  std::vector<ReplicaGroup> groups;
  groups.reserve(known_.size());
  for (const auto& [name, group] : known_) groups.push_back(group);
  return groups;
}

std::string GroupPages::Warning() const {
  if (!known_.empty() || failure_.empty()) return "";
  return Format("no replica group was ever found: \"groups\" {}", failure_);
}

}  // namespace cleave

// See store_shape.h.
#include "harness/history/store_shape.h"

#include <algorithm>
#include <map>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

Json EventOfGroup(const ReplicaGroup& group, StoreShape::Source source) {
  Json event = {{"name", group.name},
                {"members", group.members},
                {"leader", group.leader.empty() ? Json() : Json(group.leader)},
                {"source", source == StoreShape::kLearnt ? "learnt" : "declared"}};
  if (group.guessed) event["guessed"] = true;
  return event;
}

}  // namespace

int ReplicaGroup::Among(const NodeSet& nodes) const {
  const auto is_member = [this](const std::string& node) { return members.contains(node); };
  return static_cast<int>(std::ranges::count_if(nodes, is_member));
}

const ReplicaGroup* StoreShape::Find(const std::string& name) const {
  const auto group = std::ranges::find(groups, name, &ReplicaGroup::name);
  return group == groups.end() ? nullptr : &*group;
}

const ReplicaGroup* StoreShape::LosesMajority(const NodeSet& away) const {
  for (const ReplicaGroup& group : groups) {
    if (!group.KeepsMajorityWithout(away)) return &group;
  }
  return nullptr;
}

int StoreShape::Tolerates() const {
  int most = groups.empty() ? 0 : INT32_MAX;
  for (const ReplicaGroup& group : groups) most = std::min(most, MinorityOf(group.size()));
  return most;
}

const ReplicaGroup* StoreShape::GroupWith(const NodeSet& nodes) const {
  const auto has_all = [&nodes](const ReplicaGroup& group) {
    return std::ranges::includes(group.members, nodes);
  };
  if (std::ranges::count_if(groups, has_all) != 1) return nullptr;
  return &*std::ranges::find_if(groups, has_all);
}

std::vector<std::string> StoreShape::Names() const {
  std::vector<std::string> names(groups.size());
  std::ranges::transform(groups, names.begin(), &ReplicaGroup::name);
  return names;
}

std::vector<Json> GroupEvents(const StoreShape& before, const StoreShape& after) {
  std::vector<Json> events;
  for (const ReplicaGroup& group : before.groups) {
    if (!before.grouped() || after.Find(group.name) != nullptr) continue;
    events.push_back(EventOfGroup({group.name, {}}, after.source));
  }
  for (const ReplicaGroup& group : after.groups) {
    const ReplicaGroup* const old = before.Find(group.name);
    const bool same = old != nullptr && *old == group && before.source == after.source;
    if (after.grouped() && !same) events.push_back(EventOfGroup(group, after.source));
  }
  return events;
}

const RecordedShape::Change& RecordedShape::Take(int64_t time, const Json& value) {
  ReplicaGroup group = {TextAt(value, "name"), {}, TextAt(value, "leader")};
  group.guessed = cleave::At(value, "guessed") == true;
  for (const Json& node : ListAt(value, "members")) {
    if (node.is_string()) group.members.insert(node.get<std::string>());
  }
  const bool learnt = TextAt(value, "source") == "learnt";
  changes_.push_back(
      {time, std::move(group), learnt ? StoreShape::kLearnt : StoreShape::kDeclared});
  return changes_.back();
}

StoreShape RecordedShape::At(int64_t time) const {
  std::map<std::string, const Change*> latest;
  for (const Change& change : changes_) {
    if (change.time <= time) latest[change.group.name] = &change;
  }
  StoreShape shape;
  for (const auto& [name, change] : latest) {
    if (change->group.members.empty()) continue;
    shape.groups.push_back(change->group);
    shape.source = change->source;
  }
  return shape;
}

}  // namespace cleave

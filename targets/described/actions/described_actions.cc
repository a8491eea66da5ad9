// See described_actions.h.
#include "targets/described/actions/described_actions.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/run/faults/membership_action.h"
#include "targets/described/node_values.h"

namespace cleave {
namespace {

void ReadPlaceOfAction(const JsonReader& in, const UserDescription& store, StoreAction* action) {
  constexpr int kMostActionNodes = 50;
  std::vector<std::string> places = {"leader", "follower"};
  for (const NodeRole& role : store.roles) places.push_back(role.name);
  action->on = in.Text("on");
  if (!action->on.empty() && !std::ranges::contains(places, action->on)) {
    in.Fail(UnknownWord("node in \"on\"", action->on, places));
  }
  const bool by_leader = action->on == "leader" || action->on == "follower";
  if (by_leader && !store.HasLeader()) {
    in.Fail(Format("\"on\": \"{}\" needs the field \"leader\", which says who leads", action->on));
  }
  if (const Json* nodes = in.Find("nodes")) {
    action->nodes = in.Number("nodes", *nodes, kMostActionNodes);
  }
  if (action->on == "follower") action->nodes = std::max(action->nodes, 2);
}

void ReadEndOfAction(const JsonReader& in, const UserDescription& store, StoreAction* action) {
  const std::string then = in.Text("then");
  if (then.empty()) return;
  if (then != "start" && then != "replace") in.Expect("then", R"("start" or "replace")", then);
  if ((then == "start" ? store.start : store.replace).empty()) {
    in.Fail(Format("\"then\": \"{}\" needs the field \"{}\"", then, then));
  }
  action->then = then == "start" ? StoreAction::kStart : StoreAction::kReplace;
  action->disrupts = true;
  if (then == "replace") action->nodes = std::max(action->nodes, 2);
}

void ReadTimeoutOfAction(const JsonReader& in, const std::string& field, StoreAction* action) {
  const std::string what = R"(a time from "1ms" to "1h", e.g. "2m")";
  const Json* json = in.Find(field);
  if (json == nullptr) return;
  try {
    action->timeout =
        std::chrono::milliseconds(ParseDuration(json->get<std::string>()) / 1'000'000);
  } catch (const std::exception&) {
    in.Expect(field, what, *json);
  }
  if (action->timeout.count() < 1 || action->timeout > std::chrono::hours(1)) {
    in.Expect(field, what, *json);
  }
}

/// A running store has none of these folders.
bool NeedsFoldersOfNode(const Command& command) {
  return std::ranges::any_of(command, [](const std::string& word) {
    const std::vector<std::string> names = PlaceholdersIn(word);
    return std::ranges::count(names, "data") + std::ranges::count(names, "logs") > 0;
  });
}

void ReadMembership(const DescriptionReader& in, UserDescription* out) {
  const ProbeReader probes(in, out->environment);
  const NodeProbe join = probes.Read("join"), leave = probes.Read("leave");
  out->stop_before_leave = in.Flag("stop_before_leave");
  const bool has_details = in.Find("membership_timeout") != nullptr || out->stop_before_leave ||
                           !out->outsider_exits.empty();
  if (join.empty() && leave.empty() && !has_details) return;
  if (join.empty() || leave.empty() || out->start.empty()) {
    in.Fail(R"(changes of members need all of "join", "leave" and "start")");
  }
  if (std::ranges::contains(out->actions, kMembership, &StoreAction::name)) {
    in.Fail(R"("join" and "leave" make the fault membership: rename the action "membership")");
  }
  StoreAction& action = out->actions.emplace_back(MembershipAction());
  ReadTimeoutOfAction(in, "membership_timeout", &action);
  out->action_commands["join"] = join;
  out->action_commands["leave"] = leave;
}

const std::vector<std::string> kKeysOfAction = {
    "do", "undo", "summary", "on", "nodes", "timeout", "disrupts", "group", "then", "not_with"};

/// An action may be written as its command or its request alone.
Json WholeAction(const Json& value) {
  if (!value.is_object()) return {{"do", value}};
  if (!value.contains("url") && !value.contains("command")) return value;
  Json whole;
  for (const auto& [key, part] : value.items()) {
    (std::ranges::contains(kKeysOfAction, key) && key != "do" ? whole : whole["do"])[key] = part;
  }
  return whole;
}

}  // namespace

void ReadActions(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(commands by their names, e.g. {"compact": ["./admin", "compact", )"
                           R"("{ip}"], "drain": {"do": […], "undo": […]}})";
  static const RE2 kActionName("[a-z][a-z0-9_-]{0,39}");
  for (const auto& [name, value] : in.Object("actions", what).items()) {
    if (!RE2::FullMatch(name, kActionName)) {
      in.Expect("actions", "names of small letters, digits, '-' and '_'", name);
    }
    if (!value.is_structured() && !IsRequestForm(value)) in.Expect("actions", what, value);
    const Json whole = WholeAction(value);
    const JsonReader part = in.Part("actions." + name, whole);
    part.RequireKeys(kKeysOfAction, {"do"});
    StoreAction& action = out->actions.emplace_back();
    action.name = name;
    action.undo = whole.contains("undo");
    action.disrupts = part.Flag("disrupts");
    action.group = part.Text("group");
    action.not_with = part.Texts("not_with");
    for (const std::string& type : action.not_with) {
      if (std::ranges::contains(out->offers, type, &Offer::interface)) continue;
      part.Fail(Format("\"not_with\" names {}, which is not in \"offers\"", type));
    }
    ReadPlaceOfAction(part, *out, &action);
    ReadEndOfAction(part, *out, &action);
    ReadTimeoutOfAction(part, "timeout", &action);
    action.on_running_store = action.then == StoreAction::kNothing && !out->connect.LeavesOut(name);
    for (const std::string step : {"do", "undo"}) {
      if (!whole.contains(step)) continue;
      const std::string field = FieldOfAction(action, step == "undo");
      const NodeProbe probe = ProbeReader(in, out->environment).Read(part, step, field);
      out->action_commands[field] = probe;
      if (NeedsFoldersOfNode(probe.needs)) action.on_running_store = false;
    }
    const NodeProbe& probe = out->action_commands[FieldOfAction(action, false)];
    action.summary =
        part.Text("summary", probe.forms ? Format("sends {}", probe.forms->back().title)
                                         : Format("runs {}", Join(probe.command, " ")));
  }
  ReadMembership(in, out);
  const NodeProbe repair = ProbeReader(in, out->environment).Read("repair");
  if (!repair.empty()) out->action_commands["repair"] = repair;
}

Placeholders ValuesOfChange(const UserDescription& description, Placeholders node,
                            Placeholders leader) {
  std::vector<std::string> names = {"node", "id", "ip"};
  for (const auto& [name, port] : description.ports) names.push_back(name);
  for (const std::string& name : names) node["leader_" + name] = leader[name];
  return node;
}

void MarkMoves(UserDescription* out) {
  for (StoreAction& action : out->actions) {
    const std::set<std::string> open = OpenPartsOfMove(*out, action);
    action.moves = !open.empty() || action.group == kMovesGroup;
    if (action.moves && action.group.empty()) action.group = kMovesGroup;
    // On a running store, the keys have a prefix that only the clients know.
    if (open.contains("key")) action.on_running_store = false;
  }
}

std::set<std::string> OpenPartsOfMove(const UserDescription& description,
                                      const StoreAction& action) {
  const Placeholders of_move = ValuesOfMove(description, {}, {});
  std::set<std::string> open;
  for (const bool undo : {false, true}) {
    const auto probe = description.action_commands.find(FieldOfAction(action, undo));
    if (probe == description.action_commands.end()) continue;
    for (const std::string& text : probe->second.needs) {
      for (const std::string& name : PlaceholdersIn(text)) {
        if (of_move.contains(name)) open.insert(name.substr(0, name.find('_')));
      }
    }
  }
  return open;
}

std::vector<std::string> WarningsOfShellVariables(const UserDescription& description) {
  const Placeholders of_move = ValuesOfMove(description, {}, {});
  std::vector<std::string> warnings;
  for (const auto& [field, probe] : description.action_commands) {
    std::string text = Join(probe.command, " ");
    for (const RequestForm& form : probe.requests()) text += " " + Join(form.command, " ");
    for (const auto& [name, none] : of_move) {
      const std::string variable = "${" + name + "}";
      if (!field.starts_with("actions.") || !text.contains(variable)) continue;
      warnings.push_back(Join({"in \"", field, "\", ", variable, " is a $ and the placeholder {",
                               name, "} of a move: write ${{", name, "}} for the shell's variable"},
                              ""));
    }
  }
  return warnings;
}

Placeholders ValuesOfMove(const UserDescription& description, const ShardMove& move,
                          const std::map<std::string, Placeholders>& values) {
  Placeholders all = {{"from", move.from}, {"to", move.to}, {"key", move.key}};
  std::vector<std::string> names = {"node", "id", "ip"};
  for (const auto& [name, port] : description.ports) names.push_back(name);
  for (const auto& [party, node] :
       {std::pair("from_", move.from_node), std::pair("to_", move.to_node)}) {
    Placeholders of_node = values.contains(node) ? values.at(node) : Placeholders();
    for (const std::string& name : names) all[party + name] = of_node[name];
  }
  std::erase_if(all, [&description](const auto& one) {
    return DefinesPlaceholder(description, one.first) ||
           description.environment.contains(one.first);
  });
  return all;
}

void SetJoining(const UserDescription& description, const std::string& node,
                const std::vector<std::string>& members,
                std::map<std::string, Placeholders>* values) {
  std::vector<std::string> peers;
  peers.reserve(members.size());
  for (const std::string& name : members) peers.push_back(Fill(description.peer, values->at(name)));
  values->at(node)["members"] = Join(peers, description.separator);
  values->at(node)["joining"] = "true";
}

std::string FieldOfAction(const StoreAction& action, bool undo) {
  return Format("actions.{}{}", action.name, undo ? ".undo" : ".do");
}

}  // namespace cleave

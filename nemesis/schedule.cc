// Parses schedule.json, with errors that name the place of a mistake, and formats it.
#include "nemesis/schedule.h"

#include <cmath>

#include "harness/base/check.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/requested_fault.h"
#include "nemesis/registry.h"
#include "nemesis/rehearsal.h"

namespace cleave {
namespace {

constexpr int64_t kMicrosecond = 1000;
constexpr double kLongest = 1e9;  // seconds; beyond it nanoseconds overflow

Json FaultToJson(const ScheduledFault& fault) {
  Json json;
  if (fault.after) {
    json["after"] = ToJson(*fault.after);
  } else {
    json["at"] = static_cast<double>(fault.at / kMicrosecond) / 1e6;
  }
  json["f"] = fault.f;
  if (!fault.value.is_null()) json["value"] = fault.value;
  if (!fault.leader.empty()) json["leader"] = fault.leader;
  if (fault.early) json["early"] = true;
  return json;
}

/// Whether a cluster may have a node with this name: "n1", "n2", …
bool IsNode(const std::string& name) {
  return name.size() > 1 && name[0] == 'n' &&
         name.find_first_not_of("0123456789", 1) == std::string::npos;
}

/// Reads members of the JSON, and throws ScheduleError with the place of the first mistake.
class Reader {
 public:
  explicit Reader(std::string name) : name_(std::move(name)) {}

  [[noreturn]] void Fail(const std::string& where, const std::string& what) const {
    throw ScheduleError(name_ + ": " + (where.empty() ? "" : where + ": ") + what);
  }

  Json Parse(std::string_view text) const {
    try {
      return ParseUserJson(std::string(text), name_);
    } catch (const std::runtime_error& error) {
      throw ScheduleError(error.what());
    }
  }

  void RequireMembers(const Json& json, const std::string& where,
                      std::initializer_list<std::string_view> known) const {
    if (!json.is_object()) Fail(where, "must be an object, not " + DumpJson(json));
    for (const auto& [member, value] : json.items()) {
      if (std::find(known.begin(), known.end(), member) != known.end()) continue;
      Fail(where,
           "unknown member \"" + member + "\"; there are " + Join({known.begin(), known.end()}));
    }
  }

  int Nodes(const Json& json) const {
    if (!json.contains("nodes")) return 0;
    const Json& nodes = json["nodes"];
    if (!nodes.is_number_unsigned())
      Fail("nodes", "must be a whole number, not " + DumpJson(nodes));
    if (nodes.get<uint64_t>() > 1'000'000) Fail("nodes", "too many: " + DumpJson(nodes));
    return nodes.get<int>();
  }

  int64_t At(const Json& fault, const std::string& where) const {
    if (!fault.contains("at")) Fail(where, "\"at\" or \"after\" is missing");
    const Json& at = fault["at"];
    if (!at.is_number()) Fail(where + ".at", "must be a number of seconds, not " + DumpJson(at));
    const double seconds = at.get<double>();
    if (!(seconds >= 0 && seconds <= kLongest))
      Fail(where + ".at", "must be 0 to 1e9 seconds, not " + DumpJson(at));
    return std::llround(seconds * 1e6) * kMicrosecond;
  }

  Cue After(const Json& fault, const std::string& where) const {
    try {
      return CueFromJson(fault["after"]);
    } catch (const std::invalid_argument& error) {
      Fail(where + ".after", error.what());
    }
  }

  NodeNameRoles Names(const Json& json) const {
    NodeNameRoles names;
    if (!json.contains("names")) return names;
    if (!json["names"].is_object())
      Fail("names", "must be an object such as {\"old\": \"leader\"}");
    for (const auto& [name, role] : json["names"].items()) {
      if (IsNodeRole(name) || IsNode(name)) {
        Fail("names", "\"" + name + "\" already stands for a node: choose another name");
      }
      if (!role.is_string() || !IsNodeRole(role)) {
        Fail("names." + name, "must be \"leader\" or \"follower\", not " + DumpJson(role));
      }
      names[name] = role;
    }
    return names;
  }

  bool Repeat(const Json& json) const {
    const Json repeat = json.value("repeat", Json(false));
    if (!repeat.is_boolean()) Fail("repeat", "must be true or false, not " + DumpJson(repeat));
    return repeat.get<bool>();
  }

  std::string Function(const Json& fault, const std::string& where) const {
    if (!fault.contains("f")) Fail(where, "\"f\" is missing");
    const Json& f = fault["f"];
    const auto operation =
        f.is_string() ? FaultOperation::Parse(f.get<std::string>()) : std::nullopt;
    std::vector<std::string> known;
    for (const FaultInfo& info : Faults()) {
      for (const bool starts : {true, false}) {
        known.push_back(FaultOperation{starts, info.name}.name());
        if (f == known.back()) return known.back();
      }
      if (!operation || operation->which.empty() || operation->fault != info.name) continue;
      if (MayBeSeveral(info)) return operation->name();
      Fail(where + ".f", "only one " + info.name + " can be in force: name all its links in one");
    }
    Fail(where + ".f", "must be one of " + Join(known) + ", not " + DumpJson(f));
  }

 private:
  std::string name_;
};

ScheduledFault ReadFault(const Reader& reader, const Json& json, const std::string& where) {
  reader.RequireMembers(json, where, {"at", "after", "f", "value", "leader", "early"});
  ScheduledFault fault;
  if (json.contains("after")) {
    if (json.contains("at")) reader.Fail(where, "has \"at\" and \"after\": choose one");
    fault.after = reader.After(json, where);
  } else {
    fault.at = reader.At(json, where);
  }
  fault.f = reader.Function(json, where);
  if (json.contains("value")) fault.value = json["value"];
  if (!fault.value.is_null() && !fault.value.is_object()) {
    reader.Fail(where + ".value", "must be an object, not " + DumpJson(fault.value));
  }
  const Json leader = json.value("leader", Json("")), early = json.value("early", Json(false));
  if (!leader.is_string()) reader.Fail(where + ".leader", "must be a node");
  if (!early.is_boolean()) reader.Fail(where + ".early", "must be true or false");
  fault.leader = leader.get<std::string>();
  fault.early = early.get<bool>();
  return fault;
}

void PutNodes(const std::vector<NodeRole>& roles, Json* parameters) {
  if (!parameters->is_structured()) return;
  for (Json& value : *parameters) PutNodes(roles, &value);
  if (!parameters->is_array()) return;
  Json put = Json::array();
  for (const Json& value : *parameters) {
    const size_t before = put.size();
    for (size_t i = 0; i < roles.size(); ++i) {
      if (value == roles[i].name) put.push_back("n" + std::to_string(i + 1));
    }
    if (put.size() == before) put.push_back(value);
  }
  *parameters = std::move(put);
}

}  // namespace

std::string ToText(const Schedule& schedule) {
  std::string text = "{\"nodes\": " + std::to_string(schedule.nodes);
  if (!schedule.names.empty()) text += ", \"names\": " + DumpJson(schedule.names);
  if (schedule.repeat) text += ", \"repeat\": true";
  text += ", \"faults\": [";
  const char* separator = "\n  ";
  for (const ScheduledFault& fault : schedule.faults) {
    text += separator + DumpJson(FaultToJson(fault));
    separator = ",\n  ";
  }
  return text + "\n]}\n";
}

Schedule ParseSchedule(std::string_view text, const std::string& name) {
  const Reader reader(name);
  Json json = reader.Parse(text);
  if (json.is_object()) json.erase("seed");  // old runs wrote it here, too; test.json has it
  reader.RequireMembers(json, "", {"nodes", "names", "repeat", "faults"});
  Schedule schedule;
  schedule.nodes = reader.Nodes(json);
  schedule.names = reader.Names(json);
  schedule.repeat = reader.Repeat(json);
  int64_t last = 0;
  if (!json.contains("faults")) reader.Fail("", "\"faults\" is missing");
  if (!json["faults"].is_array()) reader.Fail("faults", "must be a list");
  for (const Json& item : json["faults"]) {
    const std::string where = "faults[" + std::to_string(schedule.faults.size()) + "]";
    ScheduledFault fault = ReadFault(reader, item, where);
    if (!fault.after && fault.at < last) {
      reader.Fail(where + ".at", "is earlier than the fault before it");
    }
    last = std::max(last, fault.at);
    schedule.faults.push_back(std::move(fault));
  }
  return schedule;
}

Schedule ReadSchedule(const std::filesystem::path& file) {
  return ParseSchedule(DumpJson(ReadUserJson(file)), file.string());
}

void PutNodesForRoles(const std::vector<NodeRole>& roles, Schedule* schedule) {
  for (ScheduledFault& fault : schedule->faults) PutNodes(roles, &fault.value);
}

void ValidateSchedule(const Schedule& schedule, int nodes, const std::string& name) {
  const auto followers = std::count_if(schedule.names.begin(), schedule.names.end(),
                                       [](const auto& role) { return role.second == "follower"; });
  if (followers > 0 && followers >= nodes) {
    Reader(name).Fail("names", std::to_string(followers) +
                                   " followers and a leader need more than " +
                                   std::to_string(nodes) + " nodes");
  }
  std::vector<std::string> names;
  for (int node = 1; node <= nodes; ++node) names.push_back("n" + std::to_string(node));
  bool chosen = false;  // whether the nodes behind the names are known
  for (size_t i = 0; i < schedule.faults.size(); ++i) {
    const ScheduledFault& fault = schedule.faults[i];
    const std::string place = "faults[" + std::to_string(i) + "]";
    const std::string watched = fault.after ? fault.after->node : "";
    const bool known = std::count(names.begin(), names.end(), watched) > 0;
    if (!watched.empty() && !known && !schedule.names.contains(watched)) {
      Reader(name).Fail(place + ".after", "there is no node \"" + watched + "\"");
    }
    if (!watched.empty() && !known && !chosen) {
      Reader(name).Fail(place + ".after",
                        "no fault before it has chosen a node for \"" + watched + "\"");
    }
    chosen = chosen || HaveName(schedule.names, fault.value);
    const auto operation = FaultOperation::Parse(fault.f);
    if (!operation || !operation->starts) continue;
    if (fault.value.contains(kAsLeader) &&
        std::none_of(names.begin(), names.end(), [&](const std::string& node) {
          return fault.value[kAsLeader] == Json(node);
        })) {
      Reader(name).Fail(place + ".value", "\"as-leader\" must be one of " + Join(names));
    }
    const FaultInfo* info = FindFault(operation->fault);
    CHECK(info != nullptr) << fault.f << " was read from a schedule";
    const auto problem = Rehearse(*info, SupposeNodes(schedule.names, nodes, fault.value), nodes);
    if (problem) Reader(name).Fail(place + ".value", *problem);
  }
}

}  // namespace cleave

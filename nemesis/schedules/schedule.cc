// Parses schedule.json, with errors that name the place of a mistake, and formats it.
#include "nemesis/schedules/schedule.h"

#include <cmath>

#include "harness/base/check.h"
#include "harness/base/json_at.h"
#include "harness/base/json_reader.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/drawing_fault.h"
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
  if (fault.served) json["served-ms"] = *fault.served / kMillisecond;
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

int64_t ReadFaultTime(const JsonReader& in) {
  const Json* at = in.Find("at");
  if (at == nullptr) in.Fail("\"at\" or \"after\" is missing");
  if (!at->is_number() || *at < 0 || *at > kLongest) in.Expect("at", "0 to 1e9 seconds", *at);
  return std::llround(at->get<double>() * 1e6) * kMicrosecond;
}

NodeNameRoles ReadNodeNames(const JsonReader& file) {
  const JsonReader in =
      file.Part("names", file.Object("names", R"(an object such as {"old": "leader"})"));
  NodeNameRoles names;
  for (const auto& [name, role] : in.json().items()) {
    if (IsNodeRole(name) || IsNode(name)) {
      in.Fail("\"" + name + "\" already stands for a node: choose another name");
    }
    if (!role.is_string() || !IsNodeRole(role)) in.Expect(name, R"("leader" or "follower")", role);
    names[name] = role;
  }
  return names;
}

std::string ReadFaultFunction(const JsonReader& in) {
  const Json& f = in.json().at("f");
  const auto operation = f.is_string() ? FaultOperation::Parse(f.get<std::string>()) : std::nullopt;
  std::vector<std::string> known;
  for (const FaultInfo& info : FaultsAndActions()) {
    for (const bool starts : {true, false}) {
      known.push_back(FaultOperation{starts, info.name}.name());
      if (f == known.back()) return known.back();
    }
    if (!operation || operation->which.empty() || operation->fault != info.name) continue;
    if (MayBeSeveral(info)) return operation->name();
    if (IsAction(info)) in.Fail("an admin operation cannot overlap itself: write it without #");
    in.Fail("only one " + info.name + " can be in force: name all its links in one");
  }
  in.Expect("f", "one of " + Join(known), f);
}

ScheduledFault ReadFault(const JsonReader& in) {
  in.RequireKeys({"at", "after", "f", "value", "leader", "early", "served-ms"}, {"f"});
  ScheduledFault fault;
  if (const Json* after = in.Find("after")) {
    if (in.Find("at")) in.Fail("has \"at\" and \"after\": choose one");
    fault.after = ReadCue(in.Part("after", *after));
  } else {
    fault.at = ReadFaultTime(in);
  }
  if (const Json* served = in.Find("served-ms")) {
    if (fault.after) in.Fail("\"served-ms\" needs \"at\", not \"after\"");
    fault.served = in.Number("served-ms", *served, 3'600'000, 0) * kMillisecond;
  }
  fault.f = ReadFaultFunction(in);
  if (in.Find("value") && *in.Find("value") != nullptr)
    fault.value = in.Object("value", "an object");
  if (in.Find("leader") && *in.Find("leader") != "") fault.leader = in.Text("leader");
  fault.early = in.Flag("early");
  return fault;
}

/// Rewrites what older releases stored or accepted. No other code knows the old forms.
void UpgradeSchedule(Json* file) {
  if (!file->is_object()) return;
  file->erase("seed");  // test.json has it.
  if (ListAt(*file, "faults").empty()) return;
  for (Json& step : (*file)["faults"]) {
    if (!At(step, "value").is_object()) continue;
    Json& value = step["value"];
    // Every storm of leaders implies these two.
    if (TextAt(value, "shape") == "leaders") {
      for (const char* key : {"wide", "reorders"}) value.erase(key);
    }
    if (!value.contains("which")) continue;
    Json shape = TakeMember("which", &value);
    if (!value.contains("shape")) value["shape"] = std::move(shape);
  }
}

/// The nodes with this role. Any other word stands for itself.
std::vector<std::string> NodesOfWord(const std::vector<NodeRole>& roles, const std::string& word) {
  std::vector<std::string> nodes;
  for (size_t i = 0; i < roles.size(); ++i) {
    if (word == roles[i].name) nodes.push_back("n" + std::to_string(i + 1));
  }
  if (nodes.empty()) nodes.push_back(word);
  return nodes;
}

/// Appends the nodes for which a word stands, or the links for which "app>db" does.
void AppendNodesOf(const std::vector<NodeRole>& roles, const std::string& word, Json* list) {
  const size_t arrow = word.find('>');
  const std::vector<std::string> senders = NodesOfWord(roles, word.substr(0, arrow));
  for (const std::string& from : senders) {
    if (arrow == std::string::npos) {
      list->push_back(from);
      continue;
    }
    const std::vector<std::string> receivers = NodesOfWord(roles, word.substr(arrow + 1));
    for (const std::string& to : receivers) {
      // A link from a node to itself is a mistake only if the user has written it.
      if (from != to || senders.size() * receivers.size() == 1)
        list->push_back(Join({from, to}, ">"));
    }
  }
}

void PutNodes(const std::vector<NodeRole>& roles, Json* parameters) {
  if (!parameters->is_structured()) return;
  for (const auto& member : parameters->items()) {
    if (member.key() != "lines" && member.key() != kDrawnCourse) PutNodes(roles, &member.value());
  }
  if (!parameters->is_array()) return;
  Json put = Json::array();
  for (const Json& value : *parameters) {
    if (value.is_string()) {
      AppendNodesOf(roles, value.get<std::string>(), &put);
    } else {
      put.push_back(value);
    }
  }
  *parameters = std::move(put);
}

}  // namespace

std::string ToText(const Schedule& schedule) {
  std::string text = "{\"nodes\": " + std::to_string(schedule.nodes);
  if (!schedule.names.empty()) text += ", \"names\": " + DumpJson(schedule.names);
  if (schedule.from_start) text += ", \"from-start\": true";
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
  Json json;
  try {
    json = ParseUserJson(std::string(text), name);
  } catch (const std::runtime_error& error) {
    throw ScheduleError(error.what());
  }
  UpgradeSchedule(&json);
  const JsonReader in(json, name, [](const Json& value) { return DumpJson(value); });
  in.RequireKeys({"nodes", "names", "repeat", "from-start", "faults"}, {"faults"});
  Schedule schedule;
  if (const Json* nodes = in.Find("nodes"))
    schedule.nodes = in.Number("nodes", *nodes, 1'000'000, 0);
  schedule.names = ReadNodeNames(in);
  schedule.repeat = in.Flag("repeat");
  schedule.from_start = in.Flag("from-start");
  int64_t last = 0;
  if (!json["faults"].is_array()) in.Expect("faults", "a list", json["faults"]);
  for (const Json& item : json["faults"]) {
    const JsonReader part = in.Part("faults[" + std::to_string(schedule.faults.size()) + "]", item);
    ScheduledFault fault = ReadFault(part);
    if (!fault.after && fault.at < last) part.Fail("\"at\" is earlier than the fault before it");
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
  const auto fail = [&name](const std::string& place, const std::string& words) {
    throw ScheduleError(name + ": " + place + ": " + words);
  };
  const auto followers = std::count_if(schedule.names.begin(), schedule.names.end(),
                                       [](const auto& role) { return role.second == "follower"; });
  if (followers > 0 && followers >= nodes) {
    fail("names", std::to_string(followers) + " followers and a leader need more than " +
                      std::to_string(nodes) + " nodes");
  }
  std::vector<std::string> names;
  for (int node = 1; node <= nodes; ++node) names.push_back("n" + std::to_string(node));
  bool chosen = false;  // whether the nodes behind the names are known
  for (size_t i = 0; i < schedule.faults.size(); ++i) {
    const ScheduledFault& fault = schedule.faults[i];
    const std::string place = "faults[" + std::to_string(i) + "]";
    if (fault.after && fault.after->AwaitsFailover() && nodes < 2) {
      fail(place + ".after", "a wait for a failover needs two nodes or more");
    }
    const std::string watched = fault.after ? fault.after->node : "";
    const bool known = std::count(names.begin(), names.end(), watched) > 0;
    if (!watched.empty() && !known && !schedule.names.contains(watched)) {
      fail(place + ".after", "there is no node \"" + watched + "\"");
    }
    if (!watched.empty() && !known && !chosen) {
      fail(place + ".after", "no fault before it has chosen a node for \"" + watched + "\"");
    }
    chosen = chosen || HaveName(schedule.names, fault.value);
    const auto operation = FaultOperation::Parse(fault.f);
    if (!operation || !operation->starts) continue;
    if (fault.value.contains(kAsLeader) &&
        std::none_of(names.begin(), names.end(), [&](const std::string& node) {
          return fault.value[kAsLeader] == Json(node);
        })) {
      fail(place + ".value", "\"as-leader\" must be one of " + Join(names));
    }
    const auto is_node = [&](const Json& word) {
      const std::string text = word.is_string() ? word.get<std::string>() : "";
      return IsNodeRole(text) || schedule.names.contains(text) ||
             std::ranges::count(names, text) > 0;
    };
    const Json& except = At(fault.value, kExceptNodes);
    if (!except.is_null() &&
        !(except.is_array() && std::all_of(except.begin(), except.end(), is_node))) {
      fail(place + ".value", "\"except\" must be a list of nodes, not " + DumpJson(except));
    }
    const FaultInfo* info = FindFault(operation->fault);
    CHECK(info != nullptr) << fault.f << " was read from a schedule";
    const auto problem = Rehearse(*info, SupposeNodes(schedule.names, nodes, fault.value), nodes);
    if (problem) fail(place + ".value", *problem);
  }
}

}  // namespace cleave

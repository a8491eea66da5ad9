// See node_starts.h.
#include "targets/described/node_starts.h"

#include "harness/base/format.h"

namespace cleave {
namespace {

StartCommand ReadStartCommand(const DescriptionReader& in, const Json& json) {
  if (!json.is_array() || json.empty() || !json[0].is_string() || json[0] == "") {
    in.Expect("start", kCommandExpected, json);
  }
  StartCommand command;
  for (const Json& word : json) {
    if (word.is_string()) {
      command.first.push_back(word.get<std::string>());
      command.later.push_back(command.first.back());
      continue;
    }
    if (!word.is_object()) in.Expect("start", kCommandExpected, json);
    const JsonReader part = in.Part("start", word);
    part.RequireKeys({"first"}, {"first"});
    const Command once =
        part.Words("first", R"(a list of words, e.g. ["--bootstrap"])", word["first"]);
    command.first.append_range(once);
  }
  return command;
}

}  // namespace

void ReadStartsAndPorts(const DescriptionReader& in, int most_nodes, UserDescription* out) {
  std::string counted_by = "\"nodes\"";
  const auto count_nodes = [&](const std::string& list, size_t entries) {
    const int nodes = static_cast<int>(entries);
    const std::string has = Format("{} has a list of {}", list, nodes);
    if (nodes > most_nodes) in.Fail(Format("{}, and the most nodes are {}", has, most_nodes));
    if (out->nodes != 0 && out->nodes != nodes) {
      in.Fail(Format("{}, but {} asks for {}: give one entry for each node", has, counted_by,
                     out->nodes));
    }
    if (out->nodes == 0) counted_by = list;
    out->nodes = nodes;
  };
  if (const Json* start = in.Find("start")) {
    if (start->is_array() && !start->empty() && start->front().is_array()) {
      for (const Json& command : *start) out->starts.push_back(ReadStartCommand(in, command));
      count_nodes("\"start\"", start->size());
    } else {
      out->starts = {ReadStartCommand(in, *start)};
    }
  }
  for (const StartCommand& command : out->starts) {
    out->start.append_range(command.first);
  }
  out->ports = in.Ports(&out->port_steps, &out->port_lists);
  for (const auto& [name, list] : out->port_lists) {
    count_nodes("{" + name + "} in \"ports\"", list.size());
  }
}

}  // namespace cleave

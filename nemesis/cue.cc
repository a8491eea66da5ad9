// Reads what a fault waits for. See cue.h.
#include "nemesis/cue.h"

#include <cmath>
#include <regex>
#include <stdexcept>

#include "harness/base/words.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

constexpr double kLongestCue = 1e9;  // milliseconds

[[noreturn]] void Wrong(const std::string& member, const std::string& must, const Json& value) {
  throw std::invalid_argument("\"" + member + "\" must be " + must + ", not " + DumpJson(value));
}

std::string Text(const std::string& member, const Json& value) {
  if (!value.is_string() || value == "") Wrong(member, "a text", value);
  return value.get<std::string>();
}

void RequireExpression(const std::string& text) {
  try {
    const std::regex expression(text);
  } catch (const std::regex_error& error) {
    throw std::invalid_argument("\"log\" is no regular expression: " + std::string(error.what()));
  }
}

void Read(const std::string& member, const Json& value, Cue* cue) {
  if (member == "ok") {
    if (!value.is_number_unsigned() || value < 1) Wrong(member, "a whole number from 1", value);
    cue->ok = value.get<int64_t>();
  } else if (member == "f") {
    cue->f = Text(member, value);
  } else if (member == "leader") {
    if (value != "new") Wrong(member, "\"new\"", value);
    cue->new_leader = true;
  } else if (member == "log") {
    cue->log = Text(member, value);
    RequireExpression(cue->log);
  } else if (member == "snapshot") {
    if (value != "needed") Wrong(member, "\"needed\"", value);
    cue->needs_snapshot = true;
  } else if (member == "node") {
    cue->node = Text(member, value);
  } else if (member == "ms") {
    if (!value.is_number() || !(value >= 0 && value <= kLongestCue)) {
      Wrong(member, "0 to 1e9 milliseconds", value);
    }
    cue->delay = std::llround(value.get<double>() * kMillisecond);
  } else {
    throw std::invalid_argument("unknown member \"" + member +
                                "\"; there are ok, f, leader, log, snapshot, node, ms");
  }
}

}  // namespace

Cue CueFromJson(const Json& json) {
  if (!json.is_object()) throw std::invalid_argument("must be an object, not " + DumpJson(json));
  Cue cue;
  for (const auto& [member, value] : json.items()) Read(member, value, &cue);
  const int events = (cue.ok > 0) + cue.new_leader + !cue.log.empty() + cue.needs_snapshot;
  if (events > 1) {
    throw std::invalid_argument("name only one of \"ok\", \"leader\", \"log\" and \"snapshot\"");
  }
  if (json.empty()) {
    throw std::invalid_argument(
        "is empty: name \"ok\", \"leader\", \"log\", \"snapshot\" or \"ms\"");
  }
  if (!cue.f.empty() && cue.ok == 0) throw std::invalid_argument("\"f\" needs \"ok\"");
  if (!cue.node.empty() && (events == 0 || cue.new_leader)) {
    throw std::invalid_argument("\"node\" needs \"ok\", \"log\" or \"snapshot\"");
  }
  return cue;
}

Json ToJson(const Cue& cue) {
  Json json = Json::object();
  if (cue.ok > 0) json["ok"] = cue.ok;
  if (!cue.f.empty()) json["f"] = cue.f;
  if (cue.new_leader) json["leader"] = "new";
  if (!cue.log.empty()) json["log"] = cue.log;
  if (cue.needs_snapshot) json["snapshot"] = "needed";
  if (!cue.node.empty()) json["node"] = cue.node;
  if (cue.delay > 0 || json.empty()) json["ms"] = cue.delay / kMillisecond;
  if (cue.delay % kMillisecond != 0) json["ms"] = static_cast<double>(cue.delay) / kMillisecond;
  return json;
}

}  // namespace cleave

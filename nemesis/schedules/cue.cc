// Reads what a fault waits for. See cue.h.
#include "nemesis/schedules/cue.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <stdexcept>

#include "harness/run/generator.h"
#include "nemesis/logs/log_pattern.h"

namespace cleave {
namespace {

constexpr double kLongestCue = 1e9;                                     // milliseconds
constexpr std::array kLeaderWords = {"", "new", "replaced", "steady"};  // by Cue::Leader

void RequireExpression(const JsonReader& in, const std::string& text) {
  try {
    const LogPattern pattern(text);
  } catch (const std::invalid_argument& error) {
    in.Fail("\"log\" is no regular expression: " + std::string(error.what()));
  }
}

/// Whether the key is there. `only` is the one value that it can have.
bool HasWord(const JsonReader& in, const std::string& key, const std::string& only) {
  const Json* found = in.Find(key);
  if (found != nullptr && *found != only) in.Expect(key, '"' + only + '"', *found);
  return found != nullptr;
}

Cue::Leader ReadAwaitedLeader(const JsonReader& in) {
  const Json* found = in.Find("leader");
  if (found == nullptr) return Cue::kAnyLeader;
  const auto word = std::find(kLeaderWords.begin() + 1, kLeaderWords.end(), *found);
  if (word == kLeaderWords.end()) in.Expect("leader", R"("new", "replaced" or "steady")", *found);
  return static_cast<Cue::Leader>(word - kLeaderWords.begin());
}

/// Returns nanoseconds, and 0 if the key is absent.
int64_t ReadTimeOfCue(const JsonReader& in, const std::string& key, int least) {
  const Json* ms = in.Find(key);
  if (ms == nullptr) return 0;
  if (!ms->is_number() || *ms < least || *ms > kLongestCue) {
    in.Expect(key, std::to_string(least) + " to 1e9 milliseconds", *ms);
  }
  return std::llround(ms->get<double>() * kMillisecond);
}

Json TimeOfCueToJson(int64_t time) {
  if (time % kMillisecond == 0) return time / kMillisecond;
  return static_cast<double>(time) / kMillisecond;
}

}  // namespace

Cue ReadCue(const JsonReader& in) {
  in.RequireKeys({"ok", "f", "leader", "log", "snapshot", "action", "call", "file", "following",
                  "count", "node", "ms", "within-ms"});
  Cue cue;
  if (const Json* ok = in.Find("ok")) {
    if (WholeNumber(*ok).value_or(0) < 1) in.Expect("ok", "a whole number from 1", *ok);
    cue.ok = ok->get<int64_t>();
  }
  cue.f = in.Text("f");
  cue.leader = ReadAwaitedLeader(in);
  cue.log = in.Text("log");
  RequireExpression(in, cue.log);
  cue.needs_snapshot = HasWord(in, "snapshot", "needed");
  cue.call = ReadCallAim(in);
  cue.node = in.Text("node");
  cue.action = in.Text("action");
  cue.delay = ReadTimeOfCue(in, "ms", 0);
  cue.limit = ReadTimeOfCue(in, "within-ms", 1);
  const size_t times = in.json().count("ms") + in.json().count("within-ms");
  if (!cue.action.empty() && in.json().size() > times + 1) {
    in.Fail(R"(only "ms" and "within-ms" can be combined with "action")");
  }
  const int events =
      (cue.ok > 0) + (cue.leader != Cue::kAnyLeader) + !cue.log.empty() + cue.needs_snapshot;
  if (!cue.call.empty() && events > 0) in.Fail("a call cannot be combined with another event");
  if (events > 1) {
    in.Fail("name only one of \"ok\", \"leader\", \"log\" and \"snapshot\"");
  }
  if (in.json().empty()) {
    in.Fail("is empty: name \"ok\", \"leader\", \"log\", \"snapshot\" or \"ms\"");
  }
  if (!cue.f.empty() && cue.ok == 0) in.Fail("\"f\" needs \"ok\"");
  if (cue.limit > 0 && !cue.HasEvent()) in.Fail(R"("within-ms" needs an event to wait for)");
  const bool of_store = cue.leader == Cue::kNew || cue.leader == Cue::kSteady;
  if (!cue.node.empty() && (!cue.HasEvent() || of_store)) {
    in.Fail(R"("node" needs "ok", "log", "snapshot", a call or "leader": "replaced")");
  }
  return cue;
}

Json ToJson(const Cue& cue) {
  Json json = Json::object();
  if (cue.ok > 0) json["ok"] = cue.ok;
  if (!cue.f.empty()) json["f"] = cue.f;
  if (cue.leader != Cue::kAnyLeader) json["leader"] = kLeaderWords[cue.leader];
  if (!cue.log.empty()) json["log"] = cue.log;
  if (cue.needs_snapshot) json["snapshot"] = "needed";
  if (!cue.action.empty()) json["action"] = cue.action;
  cue.call.WriteInto(&json);
  if (!cue.node.empty()) json["node"] = cue.node;
  if (cue.delay > 0 || json.empty()) json["ms"] = TimeOfCueToJson(cue.delay);
  if (cue.limit > 0) json["within-ms"] = TimeOfCueToJson(cue.limit);
  return json;
}

}  // namespace cleave

// See log_fields.h.
#include "targets/described/log_fields.h"

#include <re2/re2.h>

#include "harness/base/format.h"

namespace cleave {
namespace {

void ReadExits(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(a list of the exits that are by design, e.g. [{"code": 7}, )"
                           R"({"signal": "SIGABRT", "log": "lost the lease"}, )"
                           R"({"log": "removed", "member": false}], or true)";
  const Json* json = in.Find("exits");
  if (json == nullptr) return;
  if (*json == true) {
    constexpr int kFirstCodeOfSignal = 128;  // by which a shell reports a crash
    for (int code = 0; code < kFirstCodeOfSignal; ++code) out->exits.push_back({code});
    return;
  }
  if (!json->is_array()) in.Expect("exits", what, *json);
  for (const Json& item : *json) {
    const bool both = item.contains("code") && item.contains("signal");
    const bool outside = item.contains("member");
    const bool says_nothing = item.size() == (outside ? 1 : 0);
    if (!item.is_object() || says_nothing || both) in.Expect("exits", what, item);
    in.Part("exits", item).RequireKeys({"code", "signal", "log", "member"});
    ExpectedExit& exit = (outside ? out->outsider_exits : out->exits).emplace_back();
    for (const auto& [name, value] : item.items()) {
      const std::string text = value.is_string() ? value.get<std::string>() : "";
      if (name == "code" && WholeNumber(value) && value <= 255) {
        exit.code = value.get<int>();
      } else if (name == "signal" && SignalNamed(text) != 0) {
        exit.signal = SignalNamed(text);
      } else if (name == "log" && !text.empty()) {
        exit.log = text;
      } else if (name != "member" || value != false) {
        in.Expect("exits", what, item);
      }
    }
  }
}

void ReadFailures(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"(a list of texts that mark a failure in a line of a log, e.g. ["panic:"])";
  const Json* json = in.Find("failures");
  if (json == nullptr || *json == Json::array()) return;
  out->failures = in.Words("failures", what, *json);
  for (const std::string& text : out->failures) {
    if (text.empty() || text.contains('\n')) in.Expect("failures", what, *json);
  }
}

void ReadEffects(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"json(a pattern for each function, e.g. {"dequeue": "done job ([0-9]+)"})json";
  const Json& json = in.Object("effects", what);
  const JsonReader effects = in.Part("effects", json);
  for (const auto& [function, text] : json.items()) {
    if (!DescriptionReader::IsName(function) || !text.is_string() || text == "")
      in.Expect("effects", what, json);
    const RE2 pattern(text.get<std::string>(), RE2::Quiet);
    if (!pattern.ok()) effects.Fail(Format("\"{}\" is no pattern: {}", function, pattern.error()));
    for (const auto& [name, group] : pattern.NamedCapturingGroups()) {
      if (name != "key" && name != "value")
        effects.Fail(UnknownWord("name of a group", name, {"key", "value"}));
    }
    const auto& named = pattern.NamedCapturingGroups();
    if (named.empty() && pattern.NumberOfCapturingGroups() > 1) {
      effects.Fail('"' + function +
                   R"(" has several groups: name them, as in (?P<key>…) and (?P<value>…))");
    }
    if (function == "dequeue" &&
        pattern.NumberOfCapturingGroups() == (named.contains("key") ? 1 : 0)) {
      effects.Fail(
          R"json("dequeue" needs a group for the job's number, as in "done ([0-9]+)")json");
    }
    out->effects[function] = pattern.pattern();
  }
  if (json.contains("acquire") != json.contains("release"))
    effects.Fail(R"("acquire" and "release" need each other)");
}

}  // namespace

void ReadLogFields(const DescriptionReader& in, UserDescription* out) {
  ReadExits(in, out);
  ReadFailures(in, out);
  ReadEffects(in, out);
}

}  // namespace cleave

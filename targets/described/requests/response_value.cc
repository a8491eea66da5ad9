// See response_value.h. The paths are the part of JSONPath (RFC 9535) that has no logic.
#include "targets/described/requests/response_value.h"

#include <re2/re2.h>

#include <algorithm>
#include <span>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"

namespace cleave {
namespace {

constexpr const char* kPathExpected =
    R"(a path such as "$", "$.item.value", "$[0]", "$.rows[*].id" or "$['a.b']")";

std::vector<Json> StepsOfPath(const JsonReader& in, const std::string& key, const Json& json) {
  static const RE2 kEach(R"(\[\*\]|\.\*)"), kIndex(R"(\[(\d{1,9})\])");
  static const RE2 kMember(R"(\.([^.\[\]\s]+))"), kQuoted(R"(\['([^']*)'\])");
  const std::string path = json.is_string() ? json.get<std::string>() : "";
  if (!path.starts_with('$')) in.Expect(key, kPathExpected, json);
  std::vector<Json> steps;
  re2::StringPiece rest(path.data() + 1, path.size() - 1);
  while (!rest.empty()) {
    std::string name;
    size_t index = 0;
    if (RE2::Consume(&rest, kEach)) {
      steps.emplace_back(nullptr);
    } else if (RE2::Consume(&rest, kIndex, &index)) {
      steps.emplace_back(index);
    } else if (RE2::Consume(&rest, kMember, &name) || RE2::Consume(&rest, kQuoted, &name)) {
      steps.emplace_back(name);
    } else {
      in.Expect(key, kPathExpected, json);
    }
  }
  return steps;
}

Json AllMatches(const std::string& text, const RE2& pattern) {
  Json all = Json::array();
  re2::StringPiece parts[2];
  size_t at = 0;
  while (at < text.size() && pattern.Match(text, at, text.size(), RE2::UNANCHORED, parts, 2)) {
    if (!parts[1].empty()) all.push_back(NumberIfDigits(std::string(parts[1])));
    at = parts[0].data() - text.data() + std::max<size_t>(parts[0].size(), 1);
  }
  return all;
}

bool ConvertFound(const ResponseValue& how, Json* found) {
  if (found->is_null()) return !how.otherwise && !how.match;
  if (how.base64) {
    const std::optional<std::string> bytes = Base64Decode(PlainText(*found));
    if (!bytes) return false;
    *found = *bytes;
  }
  if (how.match && how.all) {
    *found = AllMatches(PlainText(*found), *how.match);
  } else if (how.match) {
    std::string group;
    if (!RE2::PartialMatch(PlainText(*found), *how.match, &group)) return false;
    *found = group;
  }
  *found = NumberIfDigits(std::move(*found));
  return true;
}

bool FollowSteps(const ResponseValue& how, std::span<const Json> steps, const Json& from,
                 Json* found) {
  if (steps.empty()) {
    *found = from;
    return ConvertFound(how, found);
  }
  const Json& step = steps.front();
  if (step.is_string()) {
    const auto member = from.find(step.get_ref<const std::string&>());
    return member != from.end() && FollowSteps(how, steps.subspan(1), *member, found);
  }
  if (step.is_number()) {
    const auto index = step.get<size_t>();
    return from.is_array() && index < from.size() &&
           FollowSteps(how, steps.subspan(1), from[index], found);
  }
  // Go writes an empty list as null.
  if (!from.is_structured() && !from.is_null()) return false;
  *found = Json::array();
  for (const Json& element : from) {
    Json one;
    if (!FollowSteps(how, steps.subspan(1), element, &one)) {
      // The default stands for the whole list, so it must not hide the other elements.
      *found = Json(Json::value_t::discarded);
      return false;
    }
    found->push_back(std::move(one));
  }
  return true;
}

}  // namespace

std::optional<Json> ResponseValue::In(const Json& body) const {
  if (body.is_discarded()) return otherwise;
  Json found;
  if (FollowSteps(*this, steps, body, &found)) return std::optional<Json>(std::in_place, found);
  const bool garbled = !found.is_null() || body.is_string();
  return garbled ? std::nullopt : otherwise;
}

std::string ResponseValue::Words() const {
  if (!header.empty()) return Format("the header {}", header);
  if (!match) return path;
  return (steps.empty() ? "" : path + ", ") + DumpJson(match->pattern());
}

ResponseValue ReadResponseValue(const JsonReader& in, const std::string& key, const Json& json) {
  ResponseValue value;
  if (!json.is_object()) {
    value.steps = StepsOfPath(in, key, json);
    value.path = json.get<std::string>();
    return value;
  }
  const JsonReader part = in.Part(key, json);
  part.RequireKeys({"path", "match", "all", "base64", "default", "header", "stderr"});
  if (const Json* path = part.Find("path")) value = ReadResponseValue(part, "path", *path);
  value.header = Lowercase(part.Text("header"));
  value.of_errors = part.Flag("stderr");
  value.base64 = part.Flag("base64");
  if (json.contains("default")) value.otherwise.emplace(At(json, "default"));
  value.all = part.Flag("all");
  if (value.all && part.Find("match") == nullptr) part.Fail(R"("all" needs "match")");
  if (part.Find("match") == nullptr) return value;
  value.match = std::make_shared<RE2>(part.Text("match"), RE2::Quiet);
  if (!value.match->ok() || value.match->NumberOfCapturingGroups() != 1) {
    part.Expect("match", R"re(a regular expression with one group, e.g. "term=([0-9]+)")re",
                At(json, "match"));
  }
  return value;
}

Json ParseBody(const std::string& body) {
  Json json = TryParseJson(body);
  const std::string_view text = WithoutBlanksAround(body);
  if (json.is_discarded() && !text.empty()) json = std::string(text);
  return json;
}

Json NumberIfDigits(Json value) {
  static const RE2 kWhole("0|-?[1-9][0-9]{0,19}");
  if (!value.is_string() || !RE2::FullMatch(value.get_ref<const std::string&>(), kWhole)) {
    return value;
  }
  Json number = ParseJson(value.get_ref<const std::string&>());
  return number.is_number_integer() ? number : value;
}

std::string PlainText(const Json& value) {
  if (value.is_discarded()) return "";
  return value.is_string() ? value.get<std::string>() : DumpJson(value);
}

}  // namespace cleave

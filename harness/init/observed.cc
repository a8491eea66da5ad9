// See observed.h.
#include "harness/init/observed.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/base/base64.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"

namespace cleave {
namespace {

using ObservedCalls = std::vector<const ObservedCall*>;

/// A regular expression for this text, with any key and any numbers.
std::string PatternOfText(std::string text, const std::string& key) {
  RE2::GlobalReplace(&text, R"([\\^$.|?*+()\[\]{}])", R"(\\\0)");
  RE2::GlobalReplace(&text, "\\b" + key + "\\b", "{key}");
  RE2::GlobalReplace(&text, R"(\d+)", R"(\\d+)");
  RE2::GlobalReplace(&text, R"(\s*[\r\n]\s*)", R"(\\s+)");
  return text;
}

/// The pattern of the last few words before the value; "" if the text lacks the value.
std::string PatternOfValue(const std::string& text, const std::string& key,
                           const std::string& value) {
  std::string before, after, words;
  if (!RE2::PartialMatch(text, R"((?m)^(|.*[^\d\n]))" + value + R"((|[^\d\n].*)$)", &before,
                         &after))
    return "";
  if (WithoutBlanksAround(before).empty()) {
    return R"((?m)^\s*(\d+))" + PatternOfText(WithoutLastBlanks(after), key) + R"(\s*$)";
  }
  RE2::PartialMatch(before, R"(((?:\w+\W*){1,2}|^\W+)$)", &words);
  return PatternOfText(words, key) + R"((\d+))";
}

/// As the key "value" of a request has it; null if the value is not there. `whole`: only if it is
/// all of some field.
Json PlaceBelow(const Json& json, const std::string& path, const std::string& key,
                const std::string& value, bool whole) {
  if (!json.is_structured()) {
    const std::string text = PlainText(json);
    if (text == value) return path;
    if (text == Base64Encode(value)) return {{"path", path}, {"base64", true}};
    const std::string pattern = whole || !json.is_string() ? "" : PatternOfValue(text, key, value);
    if (pattern.empty()) return nullptr;
    return path == "$" ? Json{{"match", pattern}} : Json{{"path", path}, {"match", pattern}};
  }
  for (const auto& [name, part] : json.items()) {
    std::string step = RE2::FullMatch(name, R"([\w-]+)") ? "." + name : "['" + name + "']";
    RE2::Replace(&step, "\\b" + key + "\\b", "{key}");
    if (json.is_array()) step = "[" + name + "]";
    Json place = PlaceBelow(part, path + step, key, value, whole);
    if (!place.is_null()) return place;
  }
  return nullptr;
}

Json PlaceOfValue(const ObservedCall& read, const std::string& value) {
  if (read.answer.response.sense > Response::kUntold) return nullptr;
  for (const bool whole : {true, false}) {
    Json place = PlaceBelow(read.answer.body, "$", read.key, value, whole);
    if (!place.is_null()) return place;
  }
  const std::string pattern = PatternOfValue(read.answer.response.errors, read.key, value);
  return pattern.empty() ? Json() : Json{{"stderr", true}, {"match", pattern}};
}

/// The fields that all these responses have alike, as "expect" has them.
Json CommonFields(const ObservedCalls& calls) {
  Json common = At(RuleFor(calls.front()->answer, calls.front()->key), "where");
  if (!calls.front()->answer.body.is_object() || common.contains("$")) return nullptr;
  for (const ObservedCall* call : calls) {
    const Json own = At(RuleFor(call->answer, call->key), "where"), before = common;
    for (const auto& [path, value] : before.items()) {
      if (At(own, path) != value) common.erase(path);
    }
  }
  return common;
}

/// An error may have the status of a success, under faults if not in the rehearsal.
Json SignOfSuccess(const ObservedCalls& writes) {
  if (writes.front()->answer.body.is_structured()) {
    Json fields = CommonFields(writes);
    const auto has_error = [](auto* write) { return write->answer.body.contains("error"); };
    if (fields.empty() && std::ranges::none_of(writes, has_error)) fields["$.error"] = nullptr;
    return fields;
  }
  std::set<std::string> patterns;
  for (const ObservedCall* write : writes) {
    const Response& response = write->answer.response;
    const bool silent = WithoutBlanksAround(response.body).empty();
    const std::string text(WithoutBlanksAround(silent ? response.errors : response.body));
    patterns.insert("^" + PatternOfText(text, write->key) + "$");
  }
  std::string either;
  for (const std::string& pattern : patterns) either += (either.empty() ? "" : "|") + pattern;
  return either;
}

/// The path of a field that only the first body has; "" if there is none.
std::string FieldOnlyIn(const Json& body, const Json& other, const std::string& path = "$") {
  if (!body.is_object()) return "";
  for (const auto& [name, part] : body.items()) {
    if (part.is_null() || !RE2::FullMatch(name, R"([A-Za-z_-]+)")) continue;
    std::string field = std::string(path).append(".").append(name);
    if (!At(other, name).is_null()) field = FieldOnlyIn(part, other[name], field);
    if (!field.empty()) return field;
  }
  return "";
}

void AddAnswer(Json rule, const char* means, Json* request) {
  for (Json known : ListAt(*request, "answers")) {
    known.erase("means");
    if (known == rule) return;
  }
  rule["means"] = means;
  (*request)["answers"].push_back(rule);
}

/// A refusal may look like an absent key with one more field, such as the leader's address.
void AddAbsence(const ObservedCall& absent, const ObservedCalls& refusals, Json* read) {
  const Json broad = RuleFor(absent.answer, absent.key);
  Json rule = broad;
  for (const ObservedCall* refusal : refusals) {
    const std::string field = FieldOnlyIn(refusal->answer.body, absent.answer.body);
    if (!field.empty() && RuleFor(refusal->answer, refusal->key) == broad) {
      rule["where"][field] = nullptr;
    }
  }
  AddAnswer(rule, "absent", read);
  if (rule != broad) AddAnswer(broad, "crash", read);
}

void SetExpectation(const Json& expect, Json* request) {
  request->erase("expect");
  if (!expect.empty()) (*request)["expect"] = expect;
}

}  // namespace

bool FillInObserved(const std::vector<ObservedCall>& calls, Json* requests) {
  ObservedCalls hits, shown_writes;
  std::set<std::string> readers, writers, written_keys;
  Json place;
  for (const ObservedCall& write : calls) {
    if (write.written.empty()) continue;
    for (const ObservedCall& read : calls) {
      if (!read.written.empty() || read.key != write.key) continue;
      const Json found = PlaceOfValue(read, write.written);
      if (found.is_null() || write.answer.means != "ok") continue;
      if (place.is_null()) place = found;
      hits.push_back(&read);
      shown_writes.push_back(&write);
      readers.insert(read.node);
      writers.insert(write.node);
    }
  }
  if (hits.empty()) return false;

  Json &read = (*requests)["read"], &write = (*requests)["write"];
  read["value"] = place;
  Json of_read = CommonFields(hits);
  if (place == "$") of_read = R"(^"?\d+"?$)";
  if (place.contains("match") && !place.contains("path")) of_read = place["match"];
  SetExpectation(of_read, &read);
  SetExpectation(SignOfSuccess(shown_writes), &write);

  // Only a node that has shown a value can tell how an absent key looks. The others may refuse.
  ObservedCalls refusals;
  for (const ObservedCall& call : calls) {
    if (call.written.empty() && !readers.contains(call.node)) refusals.push_back(&call);
  }
  for (const ObservedCall& call : calls) {
    if (!call.written.empty()) written_keys.insert(call.key);
    if (written_keys.contains(call.key) || !readers.contains(call.node)) continue;
    if (writers.contains(call.node) || LooksAbsent(call.answer)) AddAbsence(call, refusals, &read);
  }
  for (const ObservedCall& call : calls) {
    const bool reads = call.written.empty();
    const bool unguarded = call.answer.means == "ok" && call.answer.body.is_structured() &&
                           CommonFields(reads ? hits : shown_writes).empty();
    if (!unguarded || (reads ? readers : writers).contains(call.node)) continue;
    AddAnswer(RuleFor(call.answer, call.key), "crash", reads ? &read : &write);
  }
  return true;
}

}  // namespace cleave

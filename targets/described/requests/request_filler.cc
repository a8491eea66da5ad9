// See request_filler.h.
#include "targets/described/requests/request_filler.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"
#include "harness/run/client.h"

namespace cleave {
namespace {

std::string Encoded(const std::string& plain, std::string encoded) {
  if (encoded != plain && Redact(plain) != plain) AddSecret(encoded);
  return encoded;
}

std::string EscapedValue(const std::string& text, RequestFiller::Escape escape) {
  if (escape == RequestFiller::kAsItIs) return text;
  if (escape == RequestFiller::kForUrl) return Encoded(text, PercentEncoded(text));
  const std::string quoted = DumpJson(text);
  return Encoded(text, quoted.substr(1, quoted.size() - 2));
}

/// For a store whose keys are numbers.
uint64_t NumberOfKey(const std::string& key) {
  static const RE2 kKey(R"(k?(\d+))");
  if (uint64_t number = 0; RE2::FullMatch(key, kKey, &number)) return number;
  throw EnvironmentError(
      Format("the key {} cannot become a number. On a running store, a number could not keep the "
             "run away from your data",
             key));
}

size_t LineBreaksIn(const std::string& text) {
  return std::ranges::count(text, '\n') + std::ranges::count(text, '\r');
}

}  // namespace

Json RequestFiller::Value(const std::string& placeholder) const {
  const auto [name, conversion] = SplitConversion(placeholder);
  Json value = given_.contains(name) ? given_[name] : Json(node_.at(name));
  if (conversion.empty()) return value;
  if (conversion == "number") return NumberIfDigits(value);
  const std::string text = PlainText(value);
  if (conversion == "digits") return NumberOfKey(text);
  if (conversion == "length") return text.size();
  return conversion == "base64" ? Encoded(text, Base64Encode(text)) : text;
}

bool RequestFiller::LacksValue(const Json& text) const {
  if (!text.is_string()) return false;
  return std::ranges::any_of(PlaceholdersIn(text), [this](const std::string& placeholder) {
    const auto value = given_.find(SplitConversion(placeholder).first);
    return value != given_.end() && value->is_discarded();
  });
}

std::string RequestFiller::Text(const std::string& text, Escape escape) const {
  if (!text.contains('{')) return text;
  Placeholders filled;
  for (const std::string& name : PlaceholdersIn(text)) {
    const bool raw = SplitConversion(name).second == "raw";
    filled[name] = EscapedValue(PlainText(Value(name)), raw ? kAsItIs : escape);
  }
  return Fill(text, filled);
}

std::string RequestFiller::InBase64(const std::string& text) const {
  const std::string filled = Text(text);
  return Encoded(filled, Base64Encode(filled));
}

Json RequestFiller::Typed(const Json& json) const {
  if (json.is_string()) {
    const auto& text = json.get_ref<const std::string&>();
    const std::vector<std::string> names = PlaceholdersIn(text);
    if (names.size() != 1 || text.size() != names[0].size() + 2) return Text(text);
    Json value = Value(names[0]);
    return value.is_discarded() ? Json() : value;
  }
  if (!json.is_structured()) return json;
  Json all = json.is_array() ? Json::array() : Json::object();
  for (const auto& [name, part] : json.items()) {
    if (json.is_array()) all.push_back(Typed(part));
    if (json.is_object() && !LacksValue(part)) all[Text(name)] = Typed(part);
  }
  return all;
}

std::map<std::string, std::string> RequestFiller::Headers(const RequestForm& form) const {
  const auto awaited = [&](const std::string& placeholder) {
    return form.from_setup.contains(SplitConversion(placeholder).first) && Value(placeholder) == "";
  };
  std::map<std::string, std::string> headers;
  for (const auto& [name, text] : form.headers) {
    if (LacksValue(text) || std::ranges::any_of(PlaceholdersIn(text), awaited)) continue;
    headers[name] = Text(text);
    if (LineBreaksIn(headers[name]) == 0) continue;
    throw StoreError("malformed-request", Format("the header {} has a line break", name), true);
  }
  return headers;
}

std::string RequestFiller::Lines(const RequestForm& form) const {
  std::string all;
  for (const Json& line : form.lines) {
    const std::string text = line.is_string() ? Text(line) : DumpJson(Typed(line));
    if (LineBreaksIn(text) != LineBreaksIn(PlainText(line))) {
      throw StoreError("malformed-request", "a value in a line has a line break", true);
    }
    all += text;
    // A second end would be an empty request, whose response would answer the next one.
    if (!text.ends_with('\n')) all += form.framing.newline;
  }
  return all;
}

std::string RequestFiller::Key() const {
  return given_.contains("key") ? PlainText(given_["key"]) : "";
}

}  // namespace cleave

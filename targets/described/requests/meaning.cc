// See meaning.h.
#include "targets/described/requests/meaning.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kQuotedBytes = 300, kSearchedBytes = 4096;

/// A proxy or a login page may say 200, although the store has never seen the request.
bool IsWebPage(const Response& response) {
  static const RE2 kPage(R"((?i)^\s*<(!doctype html|html))");
  const auto type = response.headers.find("content-type");
  const bool html = type != response.headers.end() && type->second.starts_with("text/html");
  return RE2::PartialMatch(response.body, kPage) || (html && response.body.starts_with('<'));
}

std::string WithKey(std::string text, const std::string& key) {
  for (size_t at = 0; (at = text.find("{key}", at)) != std::string::npos; at += key.size()) {
    text.replace(at, std::string_view("{key}").size(), key);
  }
  return text;
}

class Interpreter {
 public:
  Interpreter(const RequestForm& form, const RequestFiller& filler, RequestAnswer* answer)
      : form_(form), filler_(filler), answer_(*answer), response_(answer->response) {}

  void Decide() {
    const auto rule = std::ranges::find_if(form_.answers, [this](auto& r) { return Applies(r); });
    if (rule != form_.answers.end()) {
      answer_.means = rule->means;
      answer_.by_guess = rule->guessed && rule->means != "ok" && MaySucceed();
    } else if (MaySucceed()) {
      const std::string unmet = WhyNoSuccess();
      answer_.by_guess = form_.guessed && !unmet.empty() && !answer_.web_page;
      if (unmet.empty()) answer_.means = "ok";
      if (!unmet.empty()) answer_.why += Format(", but {}", Redact(unmet));
    }
    for (const auto& [key, place] : form_.taken) {
      // These are paths within each object of a dump.
      if (form_.taken.contains("each") && (key == "name" || key == "value")) continue;
      Take(key, place, &answer_.taken);
    }
    for (const auto& [name, place] : form_.values) Take(name, place, &answer_.values);
  }

 private:
  bool MaySucceed() const { return response_.sense <= Response::kUntold; }

  /// proto3 does not tell these values from a field that is missing.
  bool IsLeftOut(const Json& value) const {
    return form_.grpc && (value == "" || value == 0 || value == false || value == Json::array());
  }

  std::shared_ptr<const RE2> Filled(const std::shared_ptr<const RE2>& pattern) const {
    if (!pattern || !pattern->pattern().contains("{key}")) return pattern;
    return std::make_shared<RE2>(WithKey(pattern->pattern(), RE2::QuoteMeta(filler_.Key())));
  }

  std::optional<Json> Find(ResponseValue place, bool with_default) const {
    for (Json& step : place.steps) {
      if (step.is_string()) step = filler_.Text(step);
    }
    place.match = Filled(place.match);
    if (!with_default) place.otherwise.reset();
    const bool in_error = !place.steps.empty() && !answer_.FieldsOfError().is_null();
    if (place.of_errors || in_error) return place.In(ParseBody(response_.errors));
    if (place.header.empty()) return place.In(answer_.body);
    const auto header = response_.headers.find(place.header);
    return header == response_.headers.end() ? place.otherwise : place.In(header->second);
  }

  /// Whether the pattern stops amid a number, and so would invent a value.
  bool CutsNumber(ResponseValue place) const {
    const std::shared_ptr<const RE2> pattern = Filled(std::exchange(place.match, nullptr));
    if (!pattern) return false;
    const std::string text = PlainText(Find(place, false).value_or(""));
    re2::StringPiece taken;
    if (!RE2::PartialMatch(text, *pattern, &taken) || taken.empty()) return false;
    static const RE2 kDigits(R"(\d\d)");
    const size_t end = static_cast<size_t>(taken.data() - text.data()) + taken.size();
    return RE2::FullMatch(text.substr(end - 1, 2), kDigits);
  }

  void Take(const std::string& name, const ResponseValue& place, Json* into) {
    std::optional<Json> value = answer_.means == "absent" ? place.otherwise : Find(place, false);
    if (answer_.means == "ok" && place.otherwise && (!value || value->is_null())) {
      answer_.by_default = answer_.by_default || !value;
      value = Find(place, true);
    }
    if (answer_.means == "ok" && place.otherwise && value && IsLeftOut(*value))
      value = place.otherwise;
    if (answer_.means == "ok" && (name == "value" || name == "before") && CutsNumber(place)) {
      answer_.lacks = Format("\"{}\" ({} takes a part of a longer number)", name, place.Words());
    }
    if (value) (*into)[name] = std::move(*value);
    if (!value && answer_.means == "ok" && answer_.lacks.empty()) {
      answer_.lacks = Format("\"{}\" ({})", name, place.Words());
    }
  }

  /// "" if all conditions hold. A field that is missing counts as null.
  std::string Unmet(const std::vector<FieldCondition>& conditions) const {
    const Json& body = answer_.body;
    for (const FieldCondition& condition : conditions) {
      const Json found = Find(condition.field, false).value_or(Json());
      // A store's own object may have the key "match", and then the file means that object.
      if (condition.match && !found.contains("match")) {
        const bool there =
            !found.is_null() || (body.is_discarded() && condition.field.steps.empty());
        const std::string text = found.is_null() ? "" : PlainText(found);
        if (there && RE2::PartialMatch(text, *Filled(condition.match))) continue;
        return Format("{} does not match {}", condition.field.path,
                      DumpJson(condition.match->pattern()));
      }
      const Json wanted = condition.other ? Find(*condition.other, false).value_or(Json())
                                          : NumberIfDigits(filler_.Typed(condition.wanted));
      const bool both_missing = condition.other && found.is_null();
      if (found == wanted && !both_missing && (!body.is_string() || !found.is_null())) continue;
      if (wanted.is_null() && !condition.other && IsLeftOut(found)) continue;
      if (body.is_discarded() && condition.field.steps.empty() && wanted == "") continue;
      return Format("{} is {}, and not {}", condition.field.path,
                    FirstBytes(Redact(DumpJson(found)), kQuotedBytes), DumpJson(wanted));
    }
    return "";
  }

  bool Matches(const std::shared_ptr<const RE2>& pattern) const {
    const auto within = [filled = Filled(pattern)](const std::string& text) {
      return RE2::PartialMatch(std::string(WithoutBlanksAround(text)), *filled);
    };
    return within(response_.body) || (!response_.errors.empty() && within(response_.errors));
  }

  bool Applies(const AnswerRule& rule) const {
    const auto has_status = [this](const auto& range) {
      return range.first <= response_.status && response_.status <= range.second;
    };
    const bool by_words = !rule.text.empty() || rule.match;
    // Without a status, fields say nothing about an error, whose body has other fields.
    const bool any_status = rule.statuses.empty() && (MaySucceed() || by_words);
    if (!any_status && std::ranges::none_of(rule.statuses, has_status)) return false;
    const std::string text = WithKey(rule.text, filler_.Key());
    if (!response_.body.contains(text) && !response_.errors.contains(text)) {
      return false;
    }
    if ((rule.match && !Matches(rule.match)) || !Unmet(rule.where).empty()) return false;
    // A proxy's 404 does not say that the key is absent.
    return !answer_.web_page || by_words || (rule.means != "absent" && rule.means != "ok");
  }

  std::string WhyNoSuccess() const {
    if (answer_.web_page) return "it is a web page";
    if (form_.expect_text && !Matches(form_.expect_text)) {
      return Format("it does not match {}", DumpJson(form_.expect_text->pattern()));
    }
    const bool expects = form_.expect_text || !form_.expect.empty();
    if (expects || response_.sense == Response::kSuccess) return Unmet(form_.expect);
    const auto shows = [this](const auto& value) {
      return value.second.Picks() && Find(value.second, false).has_value();
    };
    if (std::ranges::any_of(form_.taken, shows) || std::ranges::any_of(form_.values, shows)) {
      return "";
    }
    return "the file does not call it a success";
  }

  const RequestForm& form_;
  const RequestFiller& filler_;
  RequestAnswer& answer_;
  const Response& response_;
};

void HideAllTexts(Json* json) {
  if (json->is_string() || json->is_number()) *json = kRedacted;
  if (!json->is_structured()) return;
  for (Json& part : *json) HideAllTexts(&part);
}

/// A status page may show a token that Cleave has never been given.
std::string WithoutSecretMembers(std::string text) {
  static const RE2 kMember(R"re("([\w-]+)"\s*:\s*"((?:[^"\\]|\\.)+))re");
  re2::StringPiece rest(text), value;
  for (std::string name; RE2::FindAndConsume(&rest, kMember, &name, &value);) {
    const auto at = static_cast<size_t>(value.data() - text.data());
    if (IsSecretName(name)) text.replace(at, value.size(), value.size(), '*');
  }
  return text;
}

/// The longest run of words without a digit, because those tend to change.
std::string SteadyWordsOf(std::string text, const std::string& key) {
  static const RE2 kWords(R"(\b([A-Za-z_]+(?: [A-Za-z_]+){0,5})\b)"), kTags("<[^>]*>");
  static const RE2 kTelling("(?i)\\b(not|no|nil|null|none|missing|unknown)\\b|found");
  if (!key.empty()) RE2::GlobalReplace(&text, RE2::QuoteMeta(key), "0");
  if (text.starts_with("<") && text.contains("</")) RE2::GlobalReplace(&text, kTags, "\n");
  const auto rank = [](const std::string& words) {
    return std::pair(RE2::PartialMatch(words, kTelling), words.size());
  };
  re2::StringPiece rest(text);
  std::string best;
  for (std::string words; RE2::FindAndConsume(&rest, kWords, &words);) {
    if (rank(words) > rank(best)) best = words;
  }
  return best;
}

/// The fields that say how a request has ended, and not who has answered, or when.
Json TellingFields(const Json& body, const std::string& key) {
  static const RE2 kOfOutcome("(?i)status.*|result|message|msg|err.*|code|ok|success|reason|val.*");
  static const RE2 kOfNode("(?i).*(leader|primary|master|cache|local|forward).*|.*[^\\w-].*");
  Json fields;
  if (!body.is_object()) return fields;
  for (const auto& [name, member] : body.items()) {
    Json value = member;
    bool steady = value.is_boolean() || value.empty() || value == "";
    if (value.is_string() && !steady) {
      std::string text = WithoutPlaceholders(value.get<std::string>());
      if (!key.empty()) RE2::GlobalReplace(&text, RE2::QuoteMeta(key), "{key}");
      const bool named = name == key || RE2::FullMatch(name, kOfOutcome);
      steady = named && text.find_first_of("0123456789=") == std::string::npos;
      value = text;
    }
    if (value.is_number()) steady = IsNameOfCode(name);
    if (Lowercase(name).starts_with("val") && RE2::FullMatch(PlainText(value), "0|-1"))
      steady = true;
    if (!steady || IsSecretName(name) || RE2::FullMatch(name, kOfNode)) continue;
    fields["$." + (name == key ? "{key}" : name)] = value;
  }
  return fields;
}

}  // namespace

Json RequestAnswer::FieldsOfError() const {
  if (!body.is_discarded() || response.sense <= Response::kUntold) return nullptr;
  Json fields = TryParseJson(response.errors);
  return fields.is_object() ? fields : Json();
}

std::string RequestAnswer::Quote() const {
  if (secret && response.sense <= Response::kUntold && !body.is_discarded()) {
    Json shape = body;
    HideAllTexts(&shape);
    return FirstBytes(PlainText(shape), kQuotedBytes);
  }
  const std::string both =
      Format("{} {}", WithoutLastBlanks(FirstBytes(response.body, kSearchedBytes)),
             FirstBytes(response.errors, kSearchedBytes));
  std::string text = WithoutSecretMembers(Redact(std::string(WithoutBlanksAround(both))));
  if (text.empty()) return "an empty body";
  static const RE2 kBreaks(R"([\x00-\x1f]\s*)", RE2::Latin1);
  RE2::GlobalReplace(&text, kBreaks, " ");
  return FirstBytes(text, kQuotedBytes) + (text.size() > kQuotedBytes ? "…" : "");
}

RequestAnswer Interpret(const RequestForm& form, const RequestFiller& filler, Response response) {
  RequestAnswer answer;
  answer.response = std::move(response);
  answer.body = ParseBody(answer.response.body);
  answer.why = Format("got {}", answer.response.status_words);
  answer.web_page = !form.bare && IsWebPage(answer.response);
  answer.secret = form.hides_values;
  Interpreter(form, filler, &answer).Decide();
  return answer;
}

Json RuleFor(const RequestAnswer& answer, const std::string& key) {
  const Response& response = answer.response;
  Json rule = Json::object();
  if (!response.status_in_file.is_null()) rule["status"] = response.status_in_file;
  if (response.sense == Response::kNotFound && !answer.web_page) return rule;

  const bool success = response.sense <= Response::kUntold;
  if (answer.body.is_discarded() && (success || response.errors.empty())) {
    rule["where"]["$"] = "";
    return rule;
  }
  if (Json fields = TellingFields(answer.body, key); success && !fields.is_null()) {
    rule["where"] = std::move(fields);
    return rule;
  }
  const std::string words = SteadyWordsOf(answer.Quote(), key);
  if (!words.empty()) rule["text"] = words;
  if (words.empty()) rule["where"]["$"] = ParseBody(answer.Quote());
  return rule;
}

bool IsNameOfCode(const std::string& name) {
  static const RE2 kCode("(?i)status.*|code|err.*|ok|success");
  return RE2::FullMatch(name, kCode);
}

bool RefusesLogin(const RequestAnswer& answer, bool untried_secret) {
  if (answer.means == "ok" || answer.means == "absent") return false;
  if (answer.means == "temporarily-unavailable") return false;
  const Response::Sense sense = answer.response.sense;
  return sense == Response::kBadLogin || (sense == Response::kForbidden && untried_secret);
}

bool LooksAbsent(const RequestAnswer& answer) {
  static const RE2 kAbsent(R"((?i)not.?found|no.?such|n.t.?exist|no.?key|unknown.?key|)"
                           R"re(^\W*(nil|null|none)\W*$|"(found|exists?)":\s*false)re");
  static const RE2 kOfSomethingElse("(?i)leader|primary|master|host|peer");
  const Response::Sense sense = answer.response.sense;
  if (sense == Response::kUntold && answer.body.is_discarded()) return true;
  const std::string text = answer.Quote();
  if (sense == Response::kUnavailable || RE2::PartialMatch(text, kOfSomethingElse)) return false;
  return sense == Response::kNotFound || RE2::PartialMatch(text, kAbsent);
}

}  // namespace cleave

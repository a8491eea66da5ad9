// See request_form.h.
#include "targets/common/user/http/request_form.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/run/logins/secrets.h"
#include "targets/common/user/description.h"
#include "targets/common/user/description_reader.h"
#include "targets/common/user/errors.h"

namespace cleave {
namespace {

const std::vector<std::string> kConversions = {"text", "number", "base64", "raw"};

class RequestReader {
 public:
  explicit RequestReader(RequestForm* form) : form_(*form) {}

  void ReadUrl(const JsonReader& in) {
    static const RE2 kUrl(R"((https?)://(\{\w+\})(?::([1-9]\d{0,4}|\{\w+\}))?(/[!-"$-~]*)?)");
    const std::vector<std::string> methods = {"GET", "POST", "PUT", "PATCH", "DELETE"};
    const std::string url = in.Text("url");
    std::string scheme;
    if (!RE2::FullMatch(url, kUrl, &scheme, &form_.host, &form_.port, &form_.path)) {
      in.Expect("url",
                R"(a URL without blanks whose host is a placeholder, e.g. "http://{ip}:{port}/kv")",
                url);
    }
    form_.https = scheme == "https";
    if (form_.port.empty()) form_.port = form_.https ? "443" : "80";
    if (form_.path.empty()) form_.path = "/";
    for (std::string* part : {&form_.host, &form_.port, &form_.path}) *part = Template(in, *part);
    form_.method = Uppercase(in.Text("method", in.Find("body") != nullptr ? "POST" : "GET"));
    if (std::ranges::count(methods, form_.method) == 0) {
      in.Fail(UnknownWord("\"method\"", form_.method, methods));
    }
    form_.title = form_.method + " " + url;
  }

  /// Those that were read earlier win.
  void ReadHeaders(const JsonReader& in) {
    static const RE2 kName(R"([\w-]+)"), kOwn("(?i)content-length|transfer-encoding");
    const std::string what = R"(a text for each header, e.g. {"X-Token": "{TOKEN}"})";
    for (const auto& [name, value] : in.Object("headers", what).items()) {
      if (!value.is_string() || !RE2::FullMatch(name, kName)) in.Expect("headers", what, name);
      if (RE2::FullMatch(name, kOwn))
        in.Fail("remove " + name + " from \"headers\": Cleave sets it");
      const std::string text = Template(in, value.get<std::string>());
      if (Lowercase(name) == "authorization" && PlaceholdersIn(text).empty()) {
        AddSecret(text.substr(text.rfind(' ') + 1));
      }
      form_.headers.emplace(Lowercase(name), text);
    }
  }

  /// Those that were read earlier are tried first.
  void ReadAnswers(const JsonReader& in) {
    const Json* list = in.Find("answers");
    if (list == nullptr) return;
    if (!list->is_array()) {
      in.Expect("answers", R"(a list such as [{"status": 404, "means": "absent"}])", *list);
    }
    for (size_t i = 0; i < list->size(); ++i) {
      form_.answers.push_back(Rule(in.Part("answers[" + std::to_string(i) + "]", (*list)[i])));
    }
  }

  std::vector<FieldCondition> Conditions(const JsonReader& in, const std::string& key) {
    std::vector<FieldCondition> conditions;
    const std::string what = R"(a value for each path, e.g. {"$.role": "leader"})";
    for (const auto& [path, wanted] : in.Object(key, what).items()) {
      FieldCondition& condition = conditions.emplace_back();
      condition.field = ReadResponseValue(in, key, path);
      condition.wanted = Templates(in, wanted);
      const std::string text = wanted.is_string() ? wanted.get<std::string>() : "";
      if (text.starts_with("$.") || text.starts_with("$[")) {
        condition.other = ReadResponseValue(in, key, wanted);
      }
    }
    return conditions;
  }

  void ReadTaken(const JsonReader& in, const std::string& key) {
    const Json* json = in.Find(key);
    if (json == nullptr) return;
    if (key != "values") {
      form_.taken[key] = ReadResponseValue(in, key, *json);
      return;
    }
    const Json& values = in.Object(key, R"(a path for each name, e.g. {"token": "$.token"})");
    for (const auto& [name, path] : values.items()) {
      form_.taken["values." + name] = ReadResponseValue(in.Part(key, values), name, path);
    }
  }

  void ReadTlsFiles(const JsonReader& in) {
    form_.tls = {Template(in, in.Text("cacert")), Template(in, in.Text("cert")),
                 Template(in, in.Text("key"))};
  }

  Json Templates(const JsonReader& in, const Json& json) {
    if (json.is_string()) return Template(in, json.get<std::string>());
    if (!json.is_structured()) return json;
    Json all = json.is_array() ? Json::array() : Json::object();
    for (const auto& [name, part] : json.items()) {
      if (json.is_array()) all.push_back(Templates(in, part));
      if (json.is_object()) all[Template(in, name)] = Templates(in, part);
    }
    return all;
  }

 private:
  std::string Template(const JsonReader& in, std::string text) {
    static const RE2 kConverted(R"(\{([A-Za-z]\w*):(text|number|base64|raw)\})");
    static const RE2 kAlmost(R"(\{[A-Za-z]\w*:(\w+)\})");
    RE2::GlobalReplace(&text, kConverted, R"({\1__\2})");
    if (std::string word; RE2::PartialMatch(text, kAlmost, &word)) {
      if (!Nearest(word, kConversions).empty()) {
        in.Fail(UnknownWord("conversion of a placeholder", word, kConversions));
      }
    }
    for (const std::string& name : PlaceholdersIn(text)) {
      form_.placeholders.push_back(SplitConversion(name).first);
    }
    return text;
  }

  static std::pair<int, int> StatusRange(const JsonReader& in, const Json& status) {
    static const RE2 kStatus("[2-5]([0-9][0-9]|xx)");
    const std::string text = PlainText(status);
    if (!RE2::FullMatch(text, kStatus)) {
      in.Expect("status", R"(a status such as 404 or "5xx", or a list of these)", status);
    }
    return {std::stoi(WithReplaced(text, 'x', '0')), std::stoi(WithReplaced(text, 'x', '9'))};
  }

  AnswerRule Rule(const JsonReader& in) {
    in.RequireKeys({"status", "text", "where", "means"}, {"means"});
    AnswerRule rule;
    for (const Json& status : At(in.json(), "status")) {
      rule.statuses.push_back(StatusRange(in, status));
    }
    rule.text = in.Text("text");
    rule.where = Conditions(in, "where");
    if (rule.statuses.empty() && rule.text.empty() && rule.where.empty()) {
      in.Fail(R"(it would apply to every response: add "status", "text" or "where")");
    }
    rule.means = in.Text("means");
    std::vector<std::string> meanings = {"ok", "absent"};
    for (const UserError& error : UserErrors()) meanings.emplace_back(error.code);
    if (std::ranges::count(meanings, rule.means) == 0) {
      in.Fail(UnknownWord("meaning in \"means\"", rule.means, meanings));
    }
    return rule;
  }

  RequestForm& form_;
};

}  // namespace

bool IsRequestForm(const Json& json) {
  return json.is_object() || (json.is_string() && json.get<std::string>().starts_with("http"));
}

Command ReadRequest(const JsonReader& in, const std::string& key, const Json& json,
                    const std::string& field, const RequestUse& use, UserDescription* out) {
  if (!IsRequestForm(json)) {
    in.Expect(key, R"(a request, e.g. {"method": "PUT", "url": "http://{ip}:{port}/kv"})", json);
  }
  const Json whole = json.is_string() ? Json{{"url", json}} : json;
  const JsonReader part = in.Part(key, whole);
  std::vector<std::string> keys = {"url", "method", "headers", "body", "expect", "answers"};
  keys.insert(keys.end(), use.takes.begin(), use.takes.end());
  part.RequireKeys(keys, {"url"});

  RequestForm& form = out->requests[field];
  form.of_operation = use.of_operation;
  RequestReader reader(&form);
  reader.ReadUrl(part);
  reader.ReadHeaders(part);
  form.body = reader.Templates(part, At(whole, "body"));
  form.expect = reader.Conditions(part, "expect");
  reader.ReadAnswers(part);
  for (const std::string& taken : use.takes) reader.ReadTaken(part, taken);

  const DescriptionReader file(out->file, out->json);
  const JsonReader shared = file.Part("http", file.Object("http", "what all requests share"));
  shared.RequireKeys({"headers", "answers", "cacert", "cert", "key"});
  reader.ReadHeaders(shared);
  reader.ReadAnswers(shared);
  reader.ReadTlsFiles(shared);

  Command command = {kMarkOfRequest};
  for (const std::string& name : form.placeholders) {
    if (std::ranges::count(use.of_operation, name) > 0) continue;
    const auto variable = out->environment.find(name);
    command.push_back(variable == out->environment.end() ? "{" + name + "}" : variable->second);
  }
  return command;
}

Command ReadCommandOrRequest(const JsonReader& in, const std::string& key, const RequestUse& use,
                             UserDescription* out) {
  const Json* json = in.Find(key);
  if (json == nullptr) return {};
  if (IsRequestForm(*json)) return ReadRequest(in, key, *json, key, use, out);
  return DescriptionReader(out->file, out->json).CommandOf(key, *json);
}

bool IsRequest(const Command& command) { return !command.empty() && command[0] == kMarkOfRequest; }

std::pair<std::string, std::string> SplitConversion(const std::string& placeholder) {
  for (const std::string& conversion : kConversions) {
    if (!placeholder.ends_with("__" + conversion)) continue;
    return {placeholder.substr(0, placeholder.size() - conversion.size() - 2), conversion};
  }
  return {placeholder, ""};
}

}  // namespace cleave

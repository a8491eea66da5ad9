// See request_sender.h.
#include "targets/common/user/http/request_sender.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>

#include "harness/base/base64.h"
#include "harness/base/text.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/logins/store_url.h"

namespace cleave {
namespace {

using EscapeValue = std::string (*)(const std::string& text);

std::string Unescaped(const std::string& text) { return text; }

std::string EscapedForUrl(const std::string& text) { return PercentEncoded(text); }

std::string EscapedForJson(const std::string& text) {
  const std::string quoted = DumpJson(text);
  return quoted.substr(1, quoted.size() - 2);
}

class RequestFiller {
 public:
  RequestFiller(const Placeholders& values, const Json& operation)
      : values_(values), operation_(operation) {}

  std::string Text(const std::string& text, EscapeValue escape = Unescaped) const {
    Placeholders filled;
    for (const std::string& name : PlaceholdersIn(text)) {
      const std::string value = PlainText(Value(name));
      filled[name] = SplitConversion(name).second == "raw" ? value : escape(value);
    }
    return Fill(text, filled);
  }

  /// A text that is nothing but a placeholder takes the type of its value.
  Json Typed(const Json& json) const {
    if (json.is_string()) {
      const auto& text = json.get_ref<const std::string&>();
      const std::vector<std::string> names = PlaceholdersIn(text);
      const bool alone = names.size() == 1 && text.size() == names[0].size() + 2;
      return alone ? Value(names[0]) : Json(Text(text));
    }
    if (!json.is_structured()) return json;
    Json all = json.is_array() ? Json::array() : Json::object();
    for (const auto& [name, part] : json.items()) {
      if (json.is_array()) all.push_back(Typed(part));
      if (json.is_object()) all[Text(name)] = Typed(part);
    }
    return all;
  }

 private:
  Json Value(const std::string& placeholder) const {
    const auto [name, conversion] = SplitConversion(placeholder);
    Json value = operation_.contains(name) ? operation_[name] : Json(values_.at(name));
    if (conversion == "number") return NumberIfDigits(value);
    if (conversion == "base64") return Base64Encode(PlainText(value));
    return conversion.empty() ? value : Json(PlainText(value));
  }

  const Placeholders& values_;
  const Json& operation_;
};

std::map<std::string, std::string> HeadersOf(const RequestForm& form, const RequestFiller& filler) {
  std::map<std::string, std::string> headers;
  for (const auto& [name, text] : form.headers) {
    const std::string& value = headers[name] = filler.Text(text);
    if (value.find_first_of("\r\n") == std::string::npos) continue;
    throw StoreError("malformed-request", "the header " + name + " has a line break", true);
  }
  if (form.body.is_string()) headers.emplace("content-type", "text/plain");
  return headers;
}

std::string BodyOf(const RequestForm& form, const RequestFiller& filler) {
  if (form.body.is_null()) return "";
  if (!form.body.is_string()) return DumpJson(filler.Typed(form.body));
  const auto header = form.headers.find("content-type");
  const std::string type = header == form.headers.end() ? "" : header->second;
  EscapeValue escape = Unescaped;
  if (type.find("json") != std::string::npos) escape = EscapedForJson;
  if (type.find("urlencoded") != std::string::npos) escape = EscapedForUrl;
  return filler.Text(form.body.get<std::string>(), escape);
}

/// "" if all conditions hold. A field that is missing counts as null.
std::string UnmetCondition(const std::vector<FieldCondition>& conditions, const Json& body,
                           const RequestFiller& filler) {
  for (const FieldCondition& condition : conditions) {
    const Json found = condition.field.In(body).value_or(Json());
    const Json wanted = condition.other ? condition.other->In(body).value_or(Json())
                                        : NumberIfDigits(filler.Typed(condition.wanted));
    const bool both_missing = condition.other && found.is_null();
    if (found == wanted && !both_missing && (!body.is_string() || !found.is_null())) continue;
    return condition.field.path + " is " + DumpJson(found) + ", and not " + DumpJson(wanted);
  }
  return "";
}

/// A proxy or a login page may say 200, although the store has never seen the request.
bool IsWebPage(const HttpReply& reply) {
  static const RE2 kPage(R"((?i)^\s*<(!doctype html|html))");
  return RE2::PartialMatch(reply.body, kPage) ||
         (reply.content_type.starts_with("text/html") && reply.body.starts_with('<'));
}

void Interpret(const RequestForm& form, const RequestFiller& filler, RequestAnswer* answer) {
  const int status = answer->reply.status;
  const bool success = status / 100 == 2;
  const bool page = IsWebPage(answer->reply);
  answer->why = "got status " + std::to_string(status);
  for (const AnswerRule& rule : form.answers) {
    const auto has_status = [status](const auto& range) {
      return range.first <= status && status <= range.second;
    };
    // Without a status, fields say nothing about an error, whose body has other fields.
    const bool any_status = rule.statuses.empty() && (success || !rule.text.empty());
    if (!any_status && std::ranges::none_of(rule.statuses, has_status)) continue;
    if (answer->reply.body.find(rule.text) == std::string::npos) continue;
    if (!UnmetCondition(rule.where, answer->body, filler).empty()) continue;
    // A proxy's 404 does not say that the key is absent.
    if (page && rule.text.empty() && (rule.means == "absent" || rule.means == "ok")) continue;
    answer->means = rule.means;
    return;
  }
  if (!success) return;
  const std::string unmet =
      page ? "it is a web page" : UnmetCondition(form.expect, answer->body, filler);
  if (unmet.empty()) answer->means = "ok";
  if (!unmet.empty()) answer->why += ", but " + Redact(unmet);
}

}  // namespace

std::string RequestAnswer::Quote() const {
  constexpr size_t kQuotedBytes = 300;
  const std::string text = Redact(std::string(WithoutBlanksAround(FirstBytes(reply.body, 4096))));
  if (text.empty()) return "an empty body";
  return WithReplaced(FirstBytes(text, kQuotedBytes), '\n', ' ') +
         (text.size() > kQuotedBytes ? "…" : "");
}

RequestSender RequestSender::Another() const {
  RequestSender other(folder_);
  other.tls_ = tls_;
  return other;
}

HttpClient RequestSender::Connection(const RequestForm& form, const Placeholders& values,
                                     const std::string& host, uint16_t port) {
  const Json none;
  const RequestFiller filler(values, none);
  const auto file = [&](const std::string& name) {
    return name.empty() ? name : (folder_ / filler.Text(name)).string();
  };
  TlsFiles files = {file(form.tls.authorities), file(form.tls.certificate), file(form.tls.key)};
  StoreUrl url;
  if (values.contains(kUrlOfConnect)) url = ParseStoreUrls(values.at(kUrlOfConnect)).at(0);
  // The user's URL decides for its own server, whose certificate has the name in that URL.
  const bool named = !url.host.empty() && (host == url.host || host == values.at("ip"));
  const bool https = form.https || (named && url.scheme == "https" && url.port == port);
  if (url.parameters.contains("cacert")) files.authorities = url.Parameter("cacert");
  if (url.parameters.contains("cert"))
    files = {files.authorities, url.Parameter("cert"), url.Parameter("key")};
  TlsContext tls;
  if (https) {
    TlsContext& known = (*tls_)[Join({files.authorities, files.certificate, files.key}, "\n")];
    if (!known) known = MakeTlsContext(files);
    tls = known;
  }
  HttpClient http(named && https ? url.host : host, port, std::nullopt, tls);
  const bool logs_in = named && url.port == port && !url.user.empty() && !url.password.empty();
  if (logs_in && !form.headers.contains("authorization")) {
    http.SetAuthorization("Basic " + Base64Encode(url.user + ":" + url.password));
  }
  return http;
}

asio::awaitable<RequestAnswer> RequestSender::Send(const RequestForm& form,
                                                   const Placeholders& values,
                                                   const Json& operation) {
  const RequestFiller filler(values, operation);
  const std::string host = filler.Text(form.host), digits = filler.Text(form.port);
  const int port = std::atoi(digits.c_str());
  if (port < 1 || port > UINT16_MAX) {
    throw EnvironmentError(form.title + " has no port, but '" + digits + "'");
  }
  const std::string path = filler.Text(form.path, EscapedForUrl), body = BodyOf(form, filler);
  auto headers = HeadersOf(form, filler);

  const std::string origin = (form.https ? "https " : "http ") + host + " " + digits;
  auto idle = idle_.extract(origin);
  HttpClient http =
      idle ? std::move(idle.mapped()) : Connection(form, values, host, static_cast<uint16_t>(port));
  http.SetHeaders(std::move(headers));
  RequestAnswer answer;
  answer.reply = co_await http.Request(form.method, path, body);
  idle_.emplace(origin, std::move(http));

  answer.body = ParseBody(answer.reply.body);
  Interpret(form, filler, &answer);
  co_return answer;
}

}  // namespace cleave

// Reads a request from a target file. Every mistake is reported before a server starts.
#include "targets/described/requests/request_form.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"
#include "targets/described/description_reader.h"
#include "targets/described/errors.h"
#include "targets/described/placeholders.h"
#include "targets/described/requests/grpc/grpc_method.h"

namespace cleave {
namespace {

const std::vector<std::string> kConversions = {"text", "number", "base64",
                                               "raw",  "length", "digits"};

/// What the requests of one transport share.
JsonReader SharedPart(const JsonReader& file, const std::string& key) {
  return file.Part(key, file.Object(key, "what all requests share"));
}

std::shared_ptr<const RE2> PatternAt(const JsonReader& in, const std::string& key) {
  if (in.Find(key) == nullptr) return nullptr;
  auto pattern = std::make_shared<RE2>(in.Text(key), RE2::Quiet);
  if (!pattern->ok()) in.Expect(key, R"(a regular expression, e.g. "^OK")", *in.Find(key));
  return pattern;
}

/// Go and its tools spell NOT_FOUND as NotFound. -1 for an unknown name.
int GrpcStatusNamed(const std::string& text) {
  for (int code = 0; code < std::ssize(GrpcStatusNames()); ++code) {
    std::string name = GrpcStatusNames()[code];
    if (Uppercase(text) == name || text == std::to_string(code)) return code;
    std::erase(name, '_');
    if (Uppercase(text) == name) return code;
  }
  return -1;
}

class RequestReader {
 public:
  RequestReader(const JsonReader& file, RequestForm* form) : file_(file), form_(*form) {
    for (const auto& value : At(file.json(), "from_setup").items()) {
      form_.from_setup.insert(value.key());
    }
  }

  void Read(const JsonReader& in, const std::vector<std::string>& takes,
            const std::filesystem::path& folder) {
    takes_ = takes;
    form_.replaces = in.Find("replaces") == nullptr || in.Flag("replaces");
    form_.retries = in.Flag("retry");
    if (in.Find("command") != nullptr) return ReadCommand(in);
    const std::string url = TextAt(in.json(), "url");
    if (url.starts_with("tcp://") || url.starts_with("tls://")) return ReadLines(in);
    if (url.starts_with("grpc")) return ReadGrpc(in, folder);
    ReadHttp(in);
  }

  bool ReadBare(const std::string& url) {
    static const RE2 kUrl(R"(http://(\{ip\}):(\d+|\{\w+\})(/.*))");
    if (!RE2::FullMatch(url, kUrl, &form_.host, &form_.port, &form_.path)) return false;
    form_.bare = true;
    form_.method = "GET";
    form_.title = "GET " + url;
    for (const std::string& name : PlaceholdersIn(url)) form_.needed.insert(name);
    form_.sent = form_.needed;
    ReadHeaders(SharedPart(file_, "http"));
    ReadTls(SharedPart(file_, "http"));
    return true;
  }

 private:
  void RequireKeys(const JsonReader& in, std::vector<std::string> keys) const {
    keys.insert(keys.end(), {"expect", "guessed", "answers"});
    if (form_.given.contains("key") && form_.given.contains("value")) keys.emplace_back("replaces");
    if (form_.given.contains("value")) keys.emplace_back("retry");
    keys.append_range(takes_);
    in.RequireKeys(keys, {keys.front()});
  }

  void ReadHttp(const JsonReader& in) {
    const std::vector<std::string> methods = {"GET", "POST", "PUT", "PATCH", "DELETE"};
    RequireKeys(in, {"url", "method", "headers", "body"});
    ReadUrl(in);
    if (form_.path.empty()) form_.path = "/";
    form_.method = Uppercase(in.Text("method", in.Find("body") != nullptr ? "POST" : "GET"));
    if (!std::ranges::contains(methods, form_.method)) {
      in.Fail(UnknownWord("\"method\"", form_.method, methods));
    }
    form_.title.insert(0, form_.method + " ");
    ReadHeaders(in);
    form_.body = Templates(in, At(in.json(), "body"));

    const JsonReader shared = SharedPart(file_, "http");
    shared.RequireKeys({"headers", "answers", "cacert", "cert", "key", "self_signed"});
    ReadMeanings(in, shared);
    ReadHeaders(shared);
    ReadTls(shared);
  }

  void ReadGrpc(const JsonReader& in, const std::filesystem::path& folder) {
    form_.transport = Transport::kGrpc;
    RequireKeys(in, {"url", "headers", "metadata", "body"});
    ReadUrl(in);
    for (const char* key : {"metadata", "headers"}) ReadHeaders(in, key);
    form_.body = Templates(in, At(in.json(), "body"));

    const JsonReader shared = SharedPart(file_, "grpc");
    shared.RequireKeys({"proto", "descriptor_set", "imports", "headers", "metadata", "answers",
                        "cacert", "cert", "key", "self_signed"});
    ReadMeanings(in, shared);
    for (const char* key : {"metadata", "headers"}) ReadHeaders(shared, key);
    ReadTls(shared);
    form_.grpc = ReadGrpcMethod(in, shared, folder, form_.path.empty() ? "" : form_.path.substr(1));
    form_.grpc->Fit(in, &form_);
  }

  void ReadLines(const JsonReader& in) {
    form_.transport = Transport::kLines;
    RequireKeys(in, {"url", "send", "newline", "end", "more"});
    ReadUrl(in);
    if (form_.port.empty() || !form_.path.empty() || !form_.login.empty()) {
      in.Expect("url", R"(a host and a port, e.g. "tcp://{ip}:{port}")", At(in.json(), "url"));
    }
    ReadInput(in, "send");

    const JsonReader shared = SharedPart(file_, "lines");
    shared.RequireKeys({"newline", "end", "greeting", "closes", "may_close", "answers", "cacert",
                        "cert", "key", "self_signed"});
    LineFraming& framing = form_.framing;
    for (const JsonReader* place : {&shared, &in}) {
      ReadMark(*place, "end", &framing.end);
      ReadMark(*place, "newline", &framing.newline);
    }
    framing.may_close = shared.Flag("may_close");
    framing.more = PatternAt(in, "more");
    framing.greeting = shared.Text("greeting");
    framing.closes = shared.Flag("closes") || framing.end.empty();
    ReadMeanings(in, shared);
    ReadTls(shared);
    if (form_.lines.empty()) form_.answers.clear();
    if (!form_.lines.empty()) RequireSignOfSuccess(in);
  }

  void ReadCommand(const JsonReader& in) {
    form_.transport = Transport::kCommand;
    RequireKeys(in, {"command", "input"});
    if (in.Find("command")->is_string()) {
      form_.title = in.Text("command");
      form_.command = {"bash", "-c", Template(in, form_.title)};
      form_.by_bash = true;
    } else {
      const auto words = in.Words("command", kCommandExpected, *in.Find("command"));
      for (const std::string& word : words) form_.command.push_back(Template(in, word));
      form_.title = Join(words, " ");
    }
    ReadInput(in, "input");

    const JsonReader shared = SharedPart(file_, "commands");
    shared.RequireKeys({"answers"});
    ReadMeanings(in, shared);
    // An interactive client exits with 0 whatever became of its input.
    if (!form_.lines.empty()) RequireSignOfSuccess(in);
  }

  static void ReadMark(const JsonReader& in, const std::string& key, std::string* mark) {
    *mark = At(in.json(), key) == "" ? "" : in.Text(key, *mark);
  }

  void RequireSignOfSuccess(const JsonReader& in) const {
    const auto picks = [](const auto& value) { return value.second.Picks(); };
    if (form_.expect_text || !form_.expect.empty() || std::ranges::any_of(form_.taken, picks) ||
        std::ranges::any_of(form_.values, picks) ||
        std::ranges::contains(form_.answers, "ok", &AnswerRule::means)) {
      return;
    }
    in.Fail(R"(any text could be an error: say what success looks like, e.g. "expect": "^OK")");
  }

  void ReadUrl(const JsonReader& in) {
    static const RE2 kUrl(R"((https?|grpcs?|tcp|tls)://(?:([^/@\s]+)@)?)"
                          R"((\{\w+\}|localhost|127\.0\.0\.1))"
                          R"((?::([1-9]\d{0,4}|\{\w+\}))?(/[!-"$-~]*)?)");
    const std::string url = in.Text("url");
    std::string scheme, login;
    if (!RE2::FullMatch(url, kUrl, &scheme, &login, &form_.host, &form_.port, &form_.path) ||
        (!form_.host.starts_with('{') && At(file_.json(), "localhost") != true)) {
      in.Expect("url",
                R"(a URL without blanks whose host is a placeholder, e.g. "http://{ip}:{port}/kv")",
                url);
    }
    if (!form_.host.starts_with('{')) form_.server_name = std::exchange(form_.host, "{ip}");
    form_.encrypted = scheme.ends_with('s');
    form_.title = login.empty() ? url : Format("{}://{}", scheme, url.substr(url.find('@') + 1));
    if (!login.empty() && !login.contains(':')) login += ':';
    form_.login = Template(in, PercentDecoded(login));
    for (std::string* part : {&form_.host, &form_.port, &form_.path}) *part = Template(in, *part);
  }

  /// A line is a text or an object. Several are a list.
  void ReadInput(const JsonReader& in, const std::string& key) {
    const Json* json = in.Find(key);
    if (json == nullptr) return;
    const Json lines = json->is_array() ? *json : Json::array({*json});
    const auto is_line = [](const Json& line) { return line.is_string() || line.is_structured(); };
    if (lines.empty() || !std::ranges::all_of(lines, is_line)) {
      in.Expect(key, R"(a line or a list of lines, e.g. "GET {key}")", *json);
    }
    for (const Json& line : lines) form_.lines.push_back(Templates(in, line));
    form_.title += " < " + PlainText(lines.front());
  }

  /// Those that were read earlier win.
  void ReadHeaders(const JsonReader& in, const std::string& key = "headers") {
    static const RE2 kName(R"([\w-]+)"), kOwn("(?i)content-length|transfer-encoding");
    const std::string what = R"(a text for each header, e.g. {"X-Token": "{TOKEN}"})";
    for (const auto& [name, value] : in.Object(key, what).items()) {
      if (!value.is_string() || !RE2::FullMatch(name, kName)) in.Expect(key, what, name);
      if (RE2::FullMatch(name, kOwn))
        in.Fail(Format("remove {} from \"headers\": Cleave sets it", name));
      const std::string text = Template(in, value.get<std::string>());
      if (Lowercase(name) == "authorization" && PlaceholdersIn(text).empty()) {
        AddSecret(text.substr(text.rfind(' ') + 1));
      }
      form_.headers.emplace(Lowercase(name), text);
    }
  }

  void ReadTls(const JsonReader& in) {
    form_.tls = {Template(in, in.Text("cacert")), Template(in, in.Text("cert")),
                 Template(in, in.Text("key")), in.Flag("self_signed")};
  }

  /// Everything that the request itself sends must have been read.
  void ReadMeanings(const JsonReader& in, const JsonReader& shared) {
    form_.sent = form_.needed;
    if (At(in.json(), "expect") == kMeaningToFillIn) {
      in.Fail(R"(`cleave init` could not learn what the responses mean, so this draft does not )"
              R"(fit: run it again, or say what success looks like in place of the "?")");
    }
    form_.guessed = in.Flag("guessed");
    if (At(in.json(), "expect").is_string()) {
      form_.expect_text = PatternAt(in, "expect");
    } else {
      form_.expect = Conditions(in, "expect");
    }
    for (const std::string& key : takes_) {
      if (key != "values" && in.Find(key)) form_.taken[key] = Place(in, key, *in.Find(key));
    }
    const Json& values = in.Object("values", R"(a path for each name, e.g. {"token": "$.token"})");
    for (const auto& [name, path] : values.items()) {
      form_.values[name] = Place(in.Part("values", values), name, path);
    }
    ReadAnswers(in, false);
    ReadAnswers(shared, true);
  }

  ResponseValue Place(const JsonReader& in, const std::string& key, const Json& json) {
    ResponseValue place = ReadResponseValue(in, key, json);
    for (Json& step : place.steps) step = Templates(in, step);
    return place;
  }

  std::vector<FieldCondition> Conditions(const JsonReader& in, const std::string& key) {
    std::vector<FieldCondition> conditions;
    const std::string what = R"(a value for each path, e.g. {"$.role": "leader"})";
    for (const auto& [path, wanted] : in.Object(key, what).items()) {
      FieldCondition& condition = conditions.emplace_back();
      condition.field = Place(in, key, path);
      if (wanted.size() == 1 && At(wanted, "match").is_string()) {
        condition.match = PatternAt(in.Part(key, wanted), "match");
      }
      condition.wanted = condition.match ? wanted : Templates(in, wanted);
      const std::string text = wanted.is_string() ? wanted.get<std::string>() : "";
      if (text.starts_with("$.") || text.starts_with("$["))
        condition.other = Place(in, key, wanted);
    }
    return conditions;
  }

  /// Those that were read earlier are tried first.
  void ReadAnswers(const JsonReader& in, bool shared) {
    const Json* list = in.Find("answers");
    if (list == nullptr) return;
    if (!list->is_array()) {
      in.Expect("answers", R"(a list such as [{"status": 404, "means": "absent"}])", *list);
    }
    for (size_t i = 0; i < list->size(); ++i) {
      form_.answers.push_back(Rule(in.Part(Format("answers[{}]", i), (*list)[i])));
      form_.answers.back().shared = shared;
    }
  }

  std::pair<int, int> StatusRange(const JsonReader& in, const Json& status) const {
    static const RE2 kStatus("[2-5]([0-9][0-9]|xx)");
    if (form_.transport == Transport::kLines) in.Fail(R"(a line has no "status": use "text")");
    if (form_.transport == Transport::kCommand) {
      const int code = in.Number("status", status, 255, 0);
      return {code, code};
    }
    const std::string text = PlainText(status);
    if (form_.transport == Transport::kGrpc) {
      const int code = GrpcStatusNamed(text);
      if (code < 0) in.Fail(UnknownWord("status of gRPC", text, GrpcStatusNames()));
      return {code, code};
    }
    if (!RE2::FullMatch(text, kStatus)) {
      in.Expect("status", R"(a status such as 404 or "5xx", or a list of these)", status);
    }
    return {std::stoi(WithReplaced(text, 'x', '0')), std::stoi(WithReplaced(text, 'x', '9'))};
  }

  AnswerRule Rule(const JsonReader& in) {
    in.RequireKeys({"status", "text", "match", "where", "means", "guessed"}, {"means"});
    AnswerRule rule;
    rule.guessed = in.Flag("guessed");
    for (const Json& status : At(in.json(), "status")) {
      rule.statuses.push_back(StatusRange(in, status));
    }
    rule.text = in.Text("text");
    rule.match = PatternAt(in, "match");
    rule.where = Conditions(in, "where");
    if (rule.statuses.empty() && rule.text.empty() && !rule.match && rule.where.empty()) {
      in.Fail(R"(it would apply to every response: add "status", "text" or "where")");
    }
    rule.means = in.Text("means");
    if (rule.means == kMeaningToFillIn) {
      in.Fail(R"(`cleave init` could not tell what this response means: write "ok", "absent", )"
              R"(or "crash" for an error, in place of the "?")");
    }
    std::vector<std::string> meanings = {"ok", "absent"};
    for (const UserError& error : UserErrors()) meanings.emplace_back(error.code);
    if (!std::ranges::contains(meanings, rule.means)) {
      in.Fail(UnknownWord("meaning in \"means\"", rule.means, meanings));
    }
    return rule;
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

  std::string Template(const JsonReader& in, std::string text) {
    static const RE2 kConverted(R"(\{([A-Za-z]\w*):(text|number|base64|raw|length|digits)\})");
    static const RE2 kAlmost(R"(\{[A-Za-z]\w*:(\w+)\})");
    RE2::GlobalReplace(&text, kConverted, R"({\1__\2})");
    if (std::string word; RE2::PartialMatch(text, kAlmost, &word)) {
      if (!Nearest(word, kConversions).empty()) {
        in.Fail(UnknownWord("conversion of a placeholder", word, kConversions));
      }
    }
    for (const std::string& name : PlaceholdersIn(text)) {
      form_.needed.insert(SplitConversion(name).first);
    }
    return text;
  }

  const JsonReader& file_;
  RequestForm& form_;
  std::vector<std::string> takes_;
};

}  // namespace

RequestForm ReadRequestForm(const JsonReader& in, const JsonReader& file,
                            const std::vector<std::string>& takes, std::set<std::string> given,
                            const std::filesystem::path& folder) {
  RequestForm form;
  form.given = std::move(given);
  RequestReader(file, &form).Read(in, takes, folder);
  return form;
}

std::optional<RequestForm> BareUrlRequest(const std::string& url, const JsonReader& file) {
  RequestForm form;
  if (!RequestReader(file, &form).ReadBare(url)) return std::nullopt;
  return form;
}

std::pair<std::string, std::string> SplitConversion(const std::string& placeholder) {
  const size_t mark = placeholder.rfind("__");
  if (mark == std::string::npos) return {placeholder, ""};
  const std::string conversion = placeholder.substr(mark + 2);
  if (!std::ranges::contains(kConversions, conversion)) return {placeholder, ""};
  return {placeholder.substr(0, mark), conversion};
}

}  // namespace cleave

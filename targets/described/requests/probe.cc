// See probe.h.
#include "targets/described/requests/probe.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/description_reader.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

bool IsUrlOfRequest(const Json& json) {
  return json.is_string() && json.get<std::string>().find("://") <= std::size("https");
}

bool IsListOfRequests(const Json& json) {
  return json.is_array() && !json.empty() && (json[0].is_structured() || IsUrlOfRequest(json[0]));
}

/// Where a request goes must not depend on a response, or the plan could not name the address.
void RequireFixedAddress(const JsonReader& in, const RequestForm& form) {
  for (const std::string& name : PlaceholdersIn(form.host + form.port)) {
    if (form.given.contains(name)) in.Fail("the host and the port cannot come from {" + name + "}");
  }
}

}  // namespace

bool NodeProbe::OnlyConnects() const { return forms && forms->back().OnlyConnects(); }

std::string ProbeAnswer::Words() const {
  constexpr size_t kShownBytes = 1000;
  std::string text = Redact(WithoutLastBlanks(output));
  if (text.size() > kShownBytes) text = "…" + text.substr(text.size() - kShownBytes);
  for (size_t at = 0; (at = text.find('\n', at)) != std::string::npos;) text.insert(++at, "  ");
  return text.empty() ? ending : Format("{}: {}", ending, text);
}

std::string ProbeFailure(const ProbeAnswer& answer) {
  if (answer.kind != ProbeAnswer::kLate) return answer.Words();
  return answer.Words().insert(answer.ending.size(), R"( ("probe_timeout" raises this limit))");
}

bool IsRequestForm(const Json& json) {
  return json.is_object() || IsUrlOfRequest(json) || IsListOfRequests(json);
}

ProbeReader::ProbeReader(const DescriptionReader& file,
                         const std::map<std::string, std::string>& variables)
    : file_(file), variables_(variables), folder_(file.Folder()) {}

std::vector<RequestForm> ProbeReader::ReadSteps(const JsonReader& in, const std::string& key,
                                                const ProbeUse& use) const {
  const Json& json = *in.Find(key);
  if (use.bare_url && json.is_string()) {
    if (std::optional<RequestForm> bare = BareUrlRequest(json, file_)) return {std::move(*bare)};
  }
  const Json steps = IsListOfRequests(json) ? json : Json::array({json});
  std::vector<RequestForm> forms;
  std::set<std::string> given = use.given;
  for (Json step : steps) {
    const std::string place = steps.size() > 1 ? Format("[{}]", forms.size()) : "";
    if (IsUrlOfRequest(step)) step = {{"url", step}};
    if (step.is_array()) step = {{"command", step}};
    if (!step.is_object()) {
      in.Expect(key, R"(a request, e.g. {"method": "PUT", "url": "http://{ip}:{port}/kv"})", step);
    }
    std::vector<std::string> takes = use.takes;
    const bool last = forms.size() + 1 == steps.size();
    if (!last) std::erase_if(takes, [](const auto& taken) { return taken != "before"; });
    if (!last) takes.emplace_back("values");

    const JsonReader part = in.Part(key + place, step);
    RequestForm& form = forms.emplace_back(ReadRequestForm(part, file_, takes, given, folder_));
    RequireFixedAddress(part, form);
    form.field = place;
    if (use.of_client && std::ranges::contains(takes, "value")) form.taken.try_emplace("value");
    for (const auto& [name, where] : form.values) {
      if (!last && (use.given.contains(name) || name == "prefix")) {
        part.Fail("{" + name + R"(} is a placeholder already: choose another name in "values")");
      }
      given.insert(name);
      form.hides_values = form.hides_values || (!last && IsSecretName(name)) ||
                          At(At(file_.json(), "from_setup"), name) == "secret";
    }
  }
  return forms;
}

NodeProbe ProbeReader::Read(const JsonReader& in, const std::string& key, std::string field,
                            const ProbeUse& use) const {
  NodeProbe probe = {std::move(field)};
  const Json* json = in.Find(key);
  if (json == nullptr) return probe;
  if (!use.of_client && !IsRequestForm(*json)) {
    probe.needs = probe.sends = probe.command = in.Words(key, kCommandExpected, *json);
    return probe;
  }
  std::vector<RequestForm> forms = ReadSteps(in, key, use);
  for (RequestForm& form : forms) {
    form.field.insert(0, probe.field);
    for (const std::string& name : form.needed) {
      if (form.given.contains(name)) continue;
      const bool counted = use.of_client && (name == kClientNumber || name == kRequestNumber);
      if (counted && !variables_.contains(name)) continue;
      probe.needs.push_back(variables_.contains(name) ? variables_.at(name) : "{" + name + "}");
      if (form.sent.contains(name)) probe.sends.push_back(probe.needs.back());
    }
  }
  probe.forms = std::make_shared<const std::vector<RequestForm>>(std::move(forms));
  return probe;
}

}  // namespace cleave

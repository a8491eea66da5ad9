// See client_table.h.
#include "targets/described/requests/client_table.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

struct FunctionOfType {
  std::string type, name;
  std::set<std::string> placeholders;  // it must use all of them
  bool optional = false;
  Json absent = nullptr;
  std::string unneeded = {};  // a placeholder that it may do without
};

const std::vector<FunctionOfType>& FunctionsOfTypes() {
  static const std::vector<FunctionOfType> kFunctions = {
      {"register", "read", {"key"}},
      {"register", "write", {"key", "value"}},
      {"register", "cas", {"key", "old", "new"}, true},
      {"register", "delete", {"key"}, true},
      {"register", "create", {"key", "new"}, true},
      {"append", "txn", {"steps"}},
      {"wr", "txn", {"steps"}},
      {"set", "add", {"value"}},
      {"set", "read", {}, false, Json::array()},
      {"counter", "add", {"value"}, false, nullptr, "value"},
      {"counter", "read", {}, false, 0},
      {"queue", "enqueue", {"key", "value"}, false, nullptr, "key"},
      {"ids", "generate", {}}};
  return kFunctions;
}

/// A request that may be the one counts as it, because a wrong guess only makes outcomes unknown.
size_t WriterAmong(std::span<const RequestForm> forms, const std::string& function) {
  const auto writes = [&](const RequestForm& form) {
    if (function == "delete") return form.values.empty() || form.method == "DELETE";
    if (function == "txn") return form.sent.contains("steps");
    return form.sent.contains("value") || form.sent.contains("new");
  };
  return std::ranges::find_if(forms.first(forms.size() - 1), writes) - forms.begin();
}

bool TakesBefore(const RequestForm& form) { return form.taken.contains("before"); }

void RequireComparison(const JsonReader& in, const TableFunction& cas) {
  const auto forms = cas.probe.requests();
  const RequestForm& writer = forms[cas.writer];
  const auto may_fail = [&](const RequestForm& form) {
    return TakesBefore(form) ||
           std::ranges::contains(form.answers, "mismatch", &AnswerRule::means);
  };
  if (writer.needed.contains("old")) {
    if (may_fail(writer)) return;
    in.Fail(R"("cas" could never fail: add "before", or an answer that means "mismatch")");
  }
  if (cas.writer == 0) in.Fail(R"("cas" must send {old}, in its URL or its body)");
  if (std::ranges::none_of(forms.first(cas.writer), TakesBefore)) {
    in.Fail(R"("cas" compares nothing: add "before" to the request that reads the value)");
  }
  for (const RequestForm& earlier : forms.first(cas.writer)) {
    for (const auto& [name, place] : earlier.values) {
      if (writer.sent.contains(name)) return;
    }
  }
  in.Fail(R"("cas" would not be atomic: its write must send a version from earlier "values")");
}

TableFunction ReadTableFunction(const JsonReader& in, const FunctionOfType& known,
                                const ProbeReader& probes) {
  ProbeUse use = {.given = known.placeholders, .of_client = true};
  if (AnswerShapeOf(known.type, known.name) != AnswerShape::kNothing) use.takes = {"value"};
  if (known.name == "cas") use.takes = {"before"};
  const NodeProbe probe =
      probes.Read(in, known.name, Format("client.{}.{}", known.type, known.name), use);
  TableFunction function = {known.type, known.name, probe,
                            WriterAmong(probe.requests(), known.name), known.absent};

  for (const std::string& name : known.placeholders) {
    const auto uses = [&](const RequestForm& form) { return form.needed.contains(name); };
    if (name == "old" || name == known.unneeded || std::ranges::any_of(probe.requests(), uses))
      continue;
    in.Fail(Join({"\"", known.name, "\" must send {", name, "}, in its URL or its body"}, ""));
  }
  if (probe.OnlyConnects()) in.Fail("\"" + known.name + R"(" needs a line in "send")");
  const bool retries = std::ranges::any_of(probe.requests(), &RequestForm::retries);
  // A repeated cas would find its own value, and a repeated read is just another one.
  if (retries && known.name != "add" && known.name != "enqueue")
    in.Fail("\"" + known.name + R"(" takes no "retry": only "add" and "enqueue" do)");
  if (known.name == "cas") RequireComparison(in, function);
  if (known.name == "txn") function.steps.emplace(in, known.type);
  if (known.name == "create") {
    const auto& answers = probe.requests()[function.writer].answers;
    if (!std::ranges::contains(answers, "mismatch", &AnswerRule::means)) {
      in.Fail(R"("create" could never fail: add an answer that means "mismatch")");
    }
    if (in.Find("cas") == nullptr) in.Fail(R"("create" needs "cas")");
  }
  return function;
}

bool SendsPrefix(const RequestForm& form) { return form.sent.contains("prefix"); }

void ReadTableOfType(const JsonReader& in, const std::string& type, const ProbeReader& probes,
                     ClientTable* table) {
  std::vector<std::string> known, required;
  for (const FunctionOfType& function : FunctionsOfTypes()) {
    if (function.type != type) continue;
    known.push_back(function.name);
    if (!function.optional) required.push_back(function.name);
  }
  if (known.front() == "txn") known.insert(known.end(), {"steps", "result"});
  in.RequireKeys(known, required);
  std::set<bool> with_prefix;
  for (const FunctionOfType& function : FunctionsOfTypes()) {
    if (function.type != type || in.Find(function.name) == nullptr) continue;
    table->push_back(ReadTableFunction(in, function, probes));
    for (const RequestForm& form : table->back().probe.requests()) {
      with_prefix.insert(SendsPrefix(form));
    }
  }
  if (with_prefix.size() > 1) {
    in.Fail("only some requests have {prefix}, so the others could touch your data: add it to all");
  }
}

}  // namespace

ClientTable ReadClientTable(const JsonReader& file, const ProbeReader& probes) {
  const Json& json = At(file.json(), "client");
  if (!json.is_object() || json.contains("url") || json.contains("definite")) return {};
  const JsonReader types = file.Part("client", json);
  types.RequireKeys({"register", "append", "wr", "set", "counter", "queue", "ids"});
  if (json.empty()) types.Fail(R"(it needs the requests of a data type, such as "register")");
  if (file.Find("offers") != nullptr) file.Fail(R"(remove "offers": it follows from "client")");
  ClientTable table;
  for (const auto& [type, requests] : json.items()) {
    ReadTableOfType(types.Part(type, requests), type, probes, &table);
  }
  return table;
}

/// A list that may be empty fits every text, also that of an error with the status 200.
static bool TakesErrorsForLists(const RequestForm& form) {
  const auto fits_anything = [](const auto& value) {
    const ResponseValue& place = value.second;
    return place.all || (place.otherwise && place.otherwise->is_array());
  };
  return !form.expect_text && form.expect.empty() && !form.grpc &&
         std::ranges::any_of(form.taken, fits_anything);
}

std::vector<Offer> OffersOf(const ClientTable& table) {
  std::vector<Offer> offers;
  for (const TableFunction& function : table) {
    const bool first = offers.empty() || offers.back().interface != function.type;
    if (first) offers.push_back({function.type, {}});
    offers.back().functions.push_back(function.name);
    for (const RequestForm& form : function.probe.requests()) {
      if (!TakesErrorsForLists(form)) continue;
      offers.back().refusal = form.field + ": an error would read as an empty list. Say what a " +
                              R"(whole listing looks like, e.g. "expect": "<IsTruncated>false")";
    }
  }
  return offers;
}

bool TableGetsPrefix(const ClientTable& table, const std::string& type) {
  const auto function = std::ranges::find(table, type, &TableFunction::type);
  return function != table.end() && SendsPrefix(function->probe.requests().front());
}

}  // namespace cleave

// See table_client.h. Invariant: a write fails only if nothing was sent, or if the file calls the
// answer definite.
#include "targets/common/user/http/table_client.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "targets/common/user/errors.h"
#include "targets/common/user/http/request_command.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

struct TableFunction {
  std::string type, name;
  std::vector<std::string> placeholders;  // it must use all of them
  bool optional = false;
  Json absent = nullptr;  // what a read returns if the store has no such object
};

const std::vector<TableFunction>& TableFunctions() {
  static const std::vector<TableFunction> kFunctions = {
      {"register", "read", {"key"}},
      {"register", "write", {"key", "value"}},
      {"register", "cas", {"key", "old", "new"}, true},
      {"register", "delete", {"key"}, true},
      {"set", "add", {"value"}},
      {"set", "read", {}, false, Json::array()},
      {"counter", "add", {"value"}},
      {"counter", "read", {}, false, 0},
      {"ids", "generate", {}}};
  return kFunctions;
}

std::string FieldOfFunction(const std::string& type, const std::string& function) {
  return "client." + type + "." + function;
}

bool UsesInRequest(const RequestForm& form, const std::string& placeholder) {
  return std::ranges::count(form.placeholders, placeholder) > 0;
}

bool ReturnsValue(const TableFunction& function) {
  return AnswerShapeOf(function.type, function.name) != AnswerShape::kNothing;
}

void ReadTableFunction(const JsonReader& in, const TableFunction& function, UserDescription* out) {
  const std::string field = FieldOfFunction(function.type, function.name);
  RequestUse use = {.of_operation = function.placeholders};
  if (ReturnsValue(function)) use.takes = {"value"};
  if (function.name == "cas") use.takes = {"before"};
  const Command words = ReadRequest(in, function.name, *in.Find(function.name), field, use, out);
  out->client.insert(out->client.end(), words.begin(), words.end());

  RequestForm& form = out->requests.at(field);
  for (const std::string& name : function.placeholders) {
    if (UsesInRequest(form, name)) continue;
    in.Fail(Join({"\"", function.name, "\" must send {", name, "}, in its URL or its body"}, ""));
  }
  if (ReturnsValue(function)) form.taken.try_emplace("value");
  const auto mismatch = [](const AnswerRule& rule) { return rule.means == "mismatch"; };
  if (function.name == "cas" && form.taken.empty() &&
      std::ranges::none_of(form.answers, mismatch)) {
    in.Fail(R"("cas" could never fail: add "before", or an answer that means "mismatch")");
  }
}

Offer ReadTableOfType(const JsonReader& in, const std::string& type, UserDescription* out) {
  std::vector<std::string> known, required;
  for (const TableFunction& function : TableFunctions()) {
    if (function.type != type) continue;
    known.push_back(function.name);
    if (!function.optional) required.push_back(function.name);
  }
  in.RequireKeys(known, required);
  Offer offer = {type, {}};
  size_t with_prefix = 0;
  for (const TableFunction& function : TableFunctions()) {
    if (function.type != type || in.Find(function.name) == nullptr) continue;
    ReadTableFunction(in, function, out);
    offer.functions.push_back(function.name);
    with_prefix += UsesInRequest(out->requests.at(FieldOfFunction(type, function.name)), "prefix");
  }
  if (with_prefix != 0 && with_prefix != offer.functions.size()) {
    in.Fail("only some requests have {prefix}, so the others could touch your data: add it to all");
  }
  return offer;
}

Json PlaceholdersOfCall(const Invocation& call) {
  Json operation = {{"key", call.key}, {"value", call.value}};
  if (call.f != "cas") return operation;
  operation["old"] = call.value.at(0);
  operation["new"] = call.value.at(1);
  return operation;
}

/// Throws like TakeValue, also for a value of the wrong type.
Json TakeShapedValue(const RequestForm& form, const std::string& key, AnswerShape shape,
                     const RequestAnswer& answer) {
  Json value = TakeValue(form, key, answer);
  const auto plain = [](const Json& one) { return one.is_number_integer() || one.is_string(); };
  const char* wanted = nullptr;
  if (shape == AnswerShape::kList) {
    if (!value.is_array() || !std::ranges::all_of(value, plain)) wanted = "a list of elements";
    for (Json& element : value) element = NumberIfDigits(std::move(element));
  } else if (shape == AnswerShape::kNumber) {
    if (!value.is_number_integer()) wanted = "a whole number";
  } else if (!plain(value) && !(shape == AnswerShape::kAny && value.is_null())) {
    wanted = "a number or a text";
  }
  if (wanted == nullptr) return value;
  throw StoreError("nonsense", "\"" + key + "\" (" + form.taken.at(key).path + ") is not " +
                                   wanted + " in the response: " + answer.Quote());
}

Completion MismatchOf(Json observed) {
  Completion completion = Refused("mismatch");
  completion.observed.emplace(std::move(observed));
  return completion;
}

Completion CompletionOfAnswer(const TableFunction& function, const RequestForm& form,
                              const Invocation& call, const RequestAnswer& answer) {
  const bool reads = IsReadFunction(call.f);
  if (answer.means == "ok" && form.taken.contains("before")) {
    const Json before = TakeShapedValue(form, "before", AnswerShape::kAny, answer);
    return before == call.value.at(0) ? Succeeded(nullptr) : MismatchOf(before);
  }
  if (answer.means == "ok") {
    if (!ReturnsValue(function)) return Succeeded(nullptr);
    const AnswerShape shape = AnswerShapeOf(function.type, call.f).value_or(AnswerShape::kAny);
    return Succeeded(TakeShapedValue(form, "value", shape, answer));
  }
  if (answer.means == "absent" && (reads || call.f == "delete")) return Succeeded(function.absent);
  if (answer.means == "absent" && call.f == "cas") return MismatchOf(nullptr);

  const UserError* const known = FindUserError(answer.means);
  const std::string text = answer.why + ": " + answer.Quote();
  if (known == nullptr && answer.reply.status / 100 == 2) throw StoreError("nonsense", text);
  const std::string code =
      known != nullptr ? answer.means : "status-" + std::to_string(answer.reply.status);
  Completion completion = Refused(code, text);
  if (!reads && (known == nullptr || !known->definite)) completion.outcome = Outcome::kInfo;
  completion.served = known != nullptr && known->answered;
  return completion;
}

}  // namespace

struct TableClients::State {
  struct Tally {
    int64_t understood = 0, mistakes = 0;
    std::string last_mistake;
  };

  std::string Mistake(const std::string& function) const {
    const std::string field = FieldOfFunction(interface, function);
    return description->file.filename().string() + ": \"" + field + "\" does not fit " +
           CountOf(tallies.at(function).mistakes, "response") + " to " +
           description->requests.at(field).title + "; the last time, " +
           tallies.at(function).last_mistake;
  }

  std::shared_ptr<const UserDescription> description;
  std::string interface;
  RequestSender sender;
  std::map<std::string, Tally> tallies = {};  // by function
  bool hopeless = false;
};

namespace {

class TableClient : public Client {
 public:
  TableClient(std::shared_ptr<TableClients::State> state, Placeholders values)
      : state_(std::move(state)), values_(std::move(values)), sender_(state_->sender.Another()) {}

  asio::awaitable<Completion> Invoke(const Invocation& call) override {
    constexpr int64_t kMistakesOfAWrongFile = 10;
    const auto function = std::ranges::find_if(TableFunctions(), [&](const TableFunction& one) {
      return one.type == state_->interface && one.name == call.f;
    });
    const auto& requests = state_->description->requests;
    const auto form = requests.find(FieldOfFunction(state_->interface, call.f));
    if (form == requests.end()) throw EnvironmentError("\"client\" has no request for " + call.f);
    Json operation;
    const Json all = PlaceholdersOfCall(call);
    for (const std::string& name : function->placeholders) operation[name] = all[name];

    const RequestAnswer answer = co_await sender_.Send(form->second, values_, operation);
    TableClients::State::Tally& tally = state_->tallies[call.f];
    try {
      Completion completion = CompletionOfAnswer(*function, form->second, call, answer);
      tally.understood += answer.means == "ok";
      co_return completion;
    } catch (const StoreError& mistake) {
      tally.last_mistake = mistake.what();
      ++tally.mistakes;
      if (tally.understood > 0 || tally.mistakes < kMistakesOfAWrongFile) throw;
      state_->hopeless = true;
      throw EnvironmentError(state_->Mistake(call.f));
    }
  }

 private:
  const std::shared_ptr<TableClients::State> state_;
  const Placeholders values_;
  RequestSender sender_;
};

}  // namespace

bool HasClientTable(const DescriptionReader& in) {
  const Json& client = At(in.json(), "client");
  return client.is_object() && !client.contains("url") && !client.contains("definite");
}

void ReadClientTable(const DescriptionReader& in, UserDescription* out) {
  const Json& table = At(in.json(), "client");
  const JsonReader types = in.Part("client", table);
  types.RequireKeys({"register", "set", "counter", "ids"});
  if (table.empty()) types.Fail(R"(it needs the requests of a data type, such as "register")");
  if (in.Find("offers") != nullptr) in.Fail(R"(remove "offers": it follows from "client")");
  for (const auto& [type, requests] : table.items()) {
    out->offers.push_back(ReadTableOfType(types.Part(type, requests), type, out));
  }
}

bool TableGetsPrefix(const UserDescription& description, const std::string& interface) {
  return std::ranges::any_of(description.requests, [&](const auto& request) {
    return request.first.starts_with(FieldOfFunction(interface, "")) &&
           UsesInRequest(request.second, "prefix");
  });
}

TableClients::TableClients(std::shared_ptr<const UserDescription> description,
                           std::string interface) {
  RequestSender sender(description->file.parent_path());
  state_ = std::make_shared<State>(
      State{std::move(description), std::move(interface), std::move(sender)});
}

std::unique_ptr<Client> TableClients::Open(Placeholders values) const {
  return std::make_unique<TableClient>(state_, std::move(values));
}

std::vector<std::string> TableClients::Warnings() const {
  std::vector<std::string> lines;
  for (const auto& [function, tally] : state_->tallies) {
    if (tally.mistakes > 0 && !state_->hopeless) lines.push_back(state_->Mistake(function));
  }
  return lines;
}

}  // namespace cleave

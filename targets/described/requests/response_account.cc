// See response_account.h.
#include "targets/described/requests/response_account.h"

#include <cctype>

#include "harness/base/format.h"
#include "harness/record/logins/secrets.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

constexpr size_t kLongestTrait = 400, kMostBranches = 6;

/// Appends the text without its numbers, ids and base64.
void AddSteadyWords(std::string_view text, std::string* words) {
  std::string word;
  bool steady = true;
  for (const char c : Format("{} ", text.substr(0, kLongestTrait))) {
    const bool changes = (c >= '0' && c <= '9') || c == '=';
    if (changes || std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_') {
      word += c;
      steady = steady && !changes;
      continue;
    }
    if (steady && words->size() < kLongestTrait) *words += word;
    word.clear();
    steady = true;
  }
}

/// A list counts as its first element.
void AddShape(const Json& json, std::string* shape, std::string* words) {
  if (shape->size() > kLongestTrait) return;
  *shape += json.is_boolean() && json.get<bool>() ? 't' : json.type_name()[2];
  if (json.is_string()) AddSteadyWords(json.get_ref<const std::string&>(), words);
  if (json.is_array() && !json.empty()) AddShape(json.front(), shape, words);
  if (!json.is_object()) return;
  for (const auto& [name, member] : json.items()) {
    const size_t before = shape->size();
    AddSteadyWords(name, shape);
    const bool named_by_data = shape->size() == before;
    if (member.is_number() && IsNameOfCode(name)) *shape += DumpJson(member);
    AddShape(member, shape, words);
    if (named_by_data) break;
  }
}

}  // namespace

size_t ResponseAccount::Count(const Sent& sent, const Understanding& understood,
                              const std::vector<std::string>& traits) {
  std::string name = Format("{}\n{}", sent.form.field, understood.words);
  bool various = false;
  for (const std::string& trait : traits) {
    std::set<std::string>& known = branches_[name];
    various = known.size() == kMostBranches && !known.contains(trait);
    if (various) break;
    known.insert(trait);
    name += "\n" + trait;
  }
  const auto [place, fresh] = places_.try_emplace(name, kinds_.size());
  if (fresh) kinds_.emplace_back();
  ResponseKind& kind = kinds_[place->second];
  ++kind.count;
  kind.nodes.insert(sent.node);
  if (sent.operation != nullptr && of_operation) of_operation(*sent.operation, place->second);
  if (!fresh) return place->second;

  kind.field = sent.form.field;
  kind.request = sent.form.title;
  kind.of_client = sent.operation != nullptr;
  kind.of_read = kind.of_client && IsReadFunction(sent.operation->f);
  kind.by_command = sent.form.transport == Transport::kCommand;
  kind.understood = understood;
  if (various) kind.status = "various others, such as ";
  return place->second;
}

void ResponseAccount::Note(const Sent& sent, const RequestAnswer& answer,
                           const Understanding& understood) {
  if (of_answer) of_answer(sent, answer);
  const Response& response = answer.response;
  if (sent.operation != nullptr) {
    const bool refused = RefusesLogin(answer, true);
    admitted_ = admitted_ || !refused;
    if (refused && !first_refused_login_) first_refused_login_ = std::chrono::steady_clock::now();
  }
  std::string shape = response.status_words, words;
  // The pages of probes are large, and tell nothing new as long as they fit.
  if (sent.operation != nullptr || understood.grade != Understanding::kOk) {
    AddShape(answer.body, &shape, &words);
    AddSteadyWords(response.errors, &words);
  }
  const size_t place = Count(sent, understood, {shape, words});
  ResponseKind& kind = kinds_[place];
  if (kind.of_read)
    strays.NoteRead(*sent.operation, answer, understood.grade == Understanding::kOk, place);
  if (kind.count > 1) return;
  const bool only_connects = sent.form.OnlyConnects();
  if (!response.status_in_file.is_null() || only_connects) kind.status += response.status_words;
  if (!only_connects) kind.example = answer.Quote();
}

void ResponseAccount::NoteSilence(const Sent& sent, const StoreError& error) {
  const Understanding silence = {Understanding::kNoResponse,
                                 error.definite ? "not sent" : "no response"};
  ResponseKind& kind = kinds_[Count(sent, silence, {error.symbol})];
  if (kind.count == 1) kind.example = error.what();
}

std::chrono::nanoseconds ResponseAccount::TimeOfRefusedLogin() const {
  if (admitted_ || !first_refused_login_) return {};
  return std::chrono::steady_clock::now() - *first_refused_login_;
}

std::vector<ResponseKind> ResponseAccount::Kinds() const {
  std::vector<ResponseKind> kinds = kinds_;
  for (const size_t place : strays.Kinds()) {
    kinds[place].understood = {
        Understanding::kMisfit, "has a written value, but not as the file expects it",
        R"(if it is no damaged or misdirected value, correct "expect" and "value", )"
        R"(or name it in "answers")"};
  }
  for (ResponseKind& kind : kinds) {
    if (FieldHasGrade(kinds, kind.field, Understanding::kAbsent)) {
      if (kind.understood.words == kMayBeAbsence) {
        kind.understood = {Understanding::kUnexplained, "failed"};
      }
      // To call this error an absent key too would cause false alarms.
      if (kind.understood.grade == Understanding::kUnexplained &&
          kind.understood.mend.starts_with(kIfAbsent)) {
        kind.understood.mend.clear();
      }
    }
    for (std::string* text : {&kind.request, &kind.example, &kind.understood.mend}) {
      *text = Redact(*text);
    }
  }
  return kinds;
}

}  // namespace cleave

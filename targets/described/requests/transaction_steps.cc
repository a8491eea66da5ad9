// See transaction_steps.h.
#include "targets/described/requests/transaction_steps.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "targets/described/requests/request_filler.h"

namespace cleave {
namespace {

/// Returns the template in the form that RequestFiller takes.
Json TemplateOfStep(const JsonReader& in, const std::string& function) {
  static const RE2 kConverted(R"(\{(key|value):(text|number|digits|base64)\})");
  static const RE2 kOwn(R"((key|value)(__\w+)?)");
  std::string text = DumpJson(*in.Find(function));
  RE2::GlobalReplace(&text, kConverted, R"({\1__\2})");
  std::set<std::string> used;
  for (const std::string& placeholder : PlaceholdersIn(text)) {
    std::string name = placeholder;
    RE2::FullMatch(placeholder, kOwn, &name);
    used.insert(name);
  }
  const bool reads = function == "r";
  if (used != (reads ? std::set<std::string>{"key"} : std::set<std::string>{"key", "value"})) {
    in.Fail(Format("{} {}, and no other placeholder", DumpJson(function),
                   reads ? "must have {key}" : "must have {key} and {value}"));
  }
  return ParseJson(text);
}

}  // namespace

TransactionSteps::TransactionSteps(const JsonReader& in, const std::string& type)
    : of_lists_(type == "append") {
  const std::string write = of_lists_ ? "append" : "w";
  const Json* const own = in.Find("steps");
  templates_["r"] = Json::array({"r", "{key}", nullptr});
  templates_[write] = Json::array({write, "{key}", "{value}"});
  if (own != nullptr) {
    const JsonReader steps = in.Part("steps", *own);
    steps.RequireKeys({"r", write}, {"r", write});
    for (const std::string& f : {std::string("r"), write}) templates_[f] = TemplateOfStep(steps, f);
  }
  const Json usual = own != nullptr ? "$" : "$[2]";
  result_ = ReadResponseValue(in, "result", in.Find("result") ? *in.Find("result") : usual);
}

Json TransactionSteps::Fill(const Json& steps) const {
  const Placeholders none;
  Json filled = Json::array();
  for (const Json& step : steps) {
    const Json given = {{"key", step.at(1)}, {"value", step.at(2)}};
    const Json& form = templates_.at(step.at(0).get<std::string>());
    filled.push_back(RequestFiller(none, given).Typed(form));
  }
  return filled;
}

std::optional<Json> TransactionSteps::ValueIn(const Json& result) const {
  const auto plain = [](const Json& one) { return one.is_number_integer() || one.is_string(); };
  std::optional<Json> value = result_.In(result);
  if (!value || value->is_null() || (!of_lists_ && plain(*value))) return value;
  if (!of_lists_ || !value->is_array() || !std::ranges::all_of(*value, plain)) return std::nullopt;
  for (Json& element : *value) element = NumberIfDigits(std::move(element));
  return value;
}

std::optional<Json> TransactionSteps::Answered(Json steps, const Json& results) const {
  const auto reads = [](const Json& step) { return step.at(0) == "r"; };
  const bool of_each_step = results.size() == steps.size();
  const auto count = static_cast<size_t>(std::ranges::count_if(steps, reads));
  // Go writes an empty list as null.
  if (!results.is_array() && !results.is_null()) return std::nullopt;
  if (!of_each_step && results.size() != count) return std::nullopt;
  size_t place = 0;
  for (Json& step : steps) {
    if (reads(step)) {
      std::optional<Json> value = ValueIn(results[place]);
      if (!value) return std::nullopt;
      step[2] = std::move(*value);
    }
    place += of_each_step || reads(step);
  }
  return std::optional<Json>(std::in_place, std::move(steps));
}

std::string TransactionSteps::Wanted() const {
  return Format("a list with an entry for each step or for each read, which has {} or null at {}",
                of_lists_ ? "a list" : "a value", result_.Words());
}

}  // namespace cleave

// See findings.h.
#include "checkers/findings.h"

#include <algorithm>
#include <charconv>

#include "checkers/by_key.h"
#include "checkers/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// Both parts of an explanation are sentences, and many begin with "process".
std::string WithCapitals(const std::string& explanation) {
  const std::string why = WhyItIsWrong(explanation);
  return Capital(WhatHappened(explanation)) + (why.empty() ? "" : "\n" + Capital(why));
}

}  // namespace

bool Findings::Counted(const char* name) {
  // The first of a kind takes the place of an anomaly whose kind is explained already.
  std::vector<Anomaly>& kept = result_.anomalies;
  for (auto one = kept.end(); Full() && one != kept.begin() && Count(name) == 0;) {
    --one;
    if (std::ranges::count(kept, one->name, &Anomaly::name) > 1) one = kept.erase(one);
  }
  CountMore(name, 1);
  return !Full();
}

void Findings::NoteUnlisted(const char* name, std::span<const uint32_t> operations) {
  const uint32_t first = operations.empty() ? kNone : std::ranges::min(operations);
  if (first == kNone) return;
  uint32_t& latest = latest_unlisted_[name];
  latest = std::max(latest, first);
}

void Findings::CountMore(const char* name, uint64_t more) {
  if (more == 0) return;
  result_.anomaly_count += more;
  for (auto& [known, count] : counts_) {
    if (known == name) {
      count += more;
      return;
    }
  }
  counts_.emplace_back(name, more);
}

uint64_t Findings::Count(std::string_view name) const {
  for (const auto& [known, count] : counts_) {
    if (known == name) return count;
  }
  return 0;
}

void Findings::Keep(const char* name, KeyId key, std::span<const uint32_t> operations,
                    Explained words) {
  std::vector<uint32_t> cited(operations.begin(), operations.end());
  std::sort(cited.begin(), cited.end());
  cited.erase(std::unique(cited.begin(), cited.end()), cited.end());
  if (!cited.empty() && cited.back() == kNone) cited.pop_back();
  result_.anomalies.push_back({name, WithCapitals(words.explanation), std::move(cited), key,
                               std::move(words.detail), std::move(words.kind)});
}

void Findings::Hold(uint64_t bytes, const char* what) {
  held_ += bytes;
  budget_.Hold(held_, what);
}

std::string Findings::Who(uint32_t operation) const {
  return "process " + history_.ProcessName(op(operation).process);
}

Position Findings::Found(uint32_t operation) const {
  return op(operation).ret == kNever ? op(operation).call : op(operation).ret;
}

std::string Findings::Name(uint32_t operation) const {
  return Who(operation) + "'s " + Shortened(history_.FunctionName(op(operation).function)) + " " +
         Event(Found(operation));
}

std::string Findings::Of(KeyId key) const { return OfKey(history_, key); }

std::string Findings::Where(uint32_t operation) const {
  return "at the " + Shortened(history_.FunctionName(op(operation).function)) + " of event " +
         std::to_string(op(operation).call) + Of(op(operation).key);
}

CheckResult Findings::Conclude(const char* checker, Shown shown) {
  result_.checker = checker;
  result_.data = std::move(shown.data);
  for (const auto& [name, write] : latest_unlisted_) {
    const auto listed = std::ranges::find(result_.anomalies, name, &Anomaly::name);
    if (listed == result_.anomalies.end() || !AnomalyNamed(name).Has(AnomalyInfo::kLoss)) continue;
    Json& latest = listed->detail[kLatestLostWrite];
    latest = std::max(latest, Json(op(write).call));
  }
  if (!counts_.empty()) {
    Json& anomalies = result_.data["anomalies"] = Json::object();
    for (const auto& [name, count] : counts_) anomalies[std::string(name)] = count;
  }
  if (result_.anomaly_count > 0) {
    result_.verdict = Verdict::kInvalid;
    result_.reason = CountsInWords(counts_);
    if (!left_out_.empty()) result_.reason += "; besides, " + left_out_;
  } else if (!left_out_.empty()) {
    result_.verdict = Verdict::kUnknown;
    result_.reason = left_out_;
  } else if (!shown.unknown.empty()) {
    result_.verdict = Verdict::kUnknown;
    result_.reason = std::move(shown.unknown);
  } else {
    result_.reason = std::move(shown.valid);
  }
  return std::move(result_);
}

ValueId SameNumbers::operator()(ValueId value) {
  if (values_.kind(value) != ValueKind::kString) return value;
  if (same_.empty()) same_.assign(values_.size(), kNoValue);
  ValueId& same = same_[value];
  if (same != kNoValue) return same;
  same = value;
  const std::string_view text = values_.AsText(value);
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = error == std::errc() && end == text.data() + text.size();
  if (whole && std::to_string(number) == text) {
    const ValueId found = values_.FindInt(number);
    if (found != kNoValue) same = found;
  }
  return same;
}

void ListValue(Json* list, const ValueTable& values, ValueId value) {
  if (list->size() < kMostValuesListed) list->push_back(values.ToShortJson(value));
}
void ListValue(Json* map, const ValueTable& values, ValueId value, uint32_t times) {
  if (map->size() < kMostValuesListed) (*map)[values.ToShortText(value)] = times;
}

std::string CountsInWords(std::span<const std::pair<std::string_view, uint64_t>> counts) {
  std::string text;
  for (const auto& [name, count] : counts) {
    if (count == 0) continue;
    text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + std::string(name);
  }
  return text;
}

}  // namespace cleave

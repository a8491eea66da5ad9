// See stray_values.h.
#include "targets/described/requests/stray_values.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"

namespace cleave {
namespace {

/// Terms and ids are mostly smaller.
constexpr int64_t kLeastLongValue = 1000;
/// So many different values in one place are no accident, even if they are small.
constexpr size_t kTellingValues = 4;
/// These bound the time and the memory.
constexpr size_t kBytesOfForm = 2000, kMostFormsOfErrors = 1000, kMostLongValues = 200'000,
                 kSampledValues = 200;

struct NumbersOfText {
  std::string form;
  std::vector<int64_t> numbers;
  std::vector<std::string> keys;

  explicit NumbersOfText(const std::string& text) {
    static const RE2 kNumber(R"((\D*)(\d{1,18}))", RE2::Latin1);
    re2::StringPiece rest(text.data(), std::min(text.size(), kBytesOfForm));
    std::string words;
    for (int64_t number = 0; RE2::Consume(&rest, kNumber, &words, &number);) {
      form += words + "#";
      if (words.ends_with('k')) keys.push_back(Format("k{}", number));
      numbers.push_back(number);
    }
    form += std::string(rest);
  }
};

}  // namespace

bool HasLargeValue(const std::string& text) {
  static const RE2 kBlock(R"(v\d+\.[a-z2-7]{16})", RE2::Latin1);
  return RE2::PartialMatch(text, kBlock);
}

void StrayValues::NoteNode(const Placeholders& node) {
  for (const auto& placeholder : node) {
    const NumbersOfText text(placeholder.second);
    of_nodes_.insert(text.numbers.begin(), text.numbers.end());
  }
}

void StrayValues::NoteWrite(const Invocation& write) {
  const Json& value = write.value.is_array() ? write.value.back() : write.value;
  if (!value.is_number_integer() || write.key.is_null()) return;
  const auto number = value.get<int64_t>();
  auto& range = ranges_.try_emplace(PlainText(write.key), number, number).first->second;
  range = {std::min(range.first, number), std::max(range.second, number)};
  if (number >= kLeastLongValue && long_values_.size() < kMostLongValues)
    long_values_.insert(number);
}

bool StrayValues::WasWritten(const std::string& key, int64_t number) const {
  const auto range = ranges_.find(key);
  return range != ranges_.end() && range->second.first <= number && number <= range->second.second;
}

void StrayValues::NoteRead(const Invocation& read, const RequestAnswer& answer, bool gave_value,
                           size_t kind) {
  const Response& response = answer.response;
  const bool dropped = !gave_value && answer.means.empty() && response.sense <= Response::kUntold;
  if (!dropped && (!gave_value || ++values_read_ > kSampledValues)) return;
  const NumbersOfText text(response.body + response.errors);
  if (gave_value) {
    forms_of_values_.insert(text.form);
    return;
  }
  if (HasLargeValue(response.body + response.errors)) with_large_value_.insert(kind);
  if (forms_.size() == kMostFormsOfErrors && !forms_.contains(text.form)) return;
  Form& form = forms_[text.form];
  form.kinds.insert(kind);
  form.places.resize(text.numbers.size());
  const std::string key = PlainText(read.key), prefix = key.substr(0, key.rfind('k'));
  const bool one_word = answer.body.is_string() && !text.form.contains(' ');
  for (size_t i = 0; i < text.numbers.size(); ++i) {
    const int64_t number = text.numbers[i];
    const bool of_key = WasWritten(key, number) || std::ranges::any_of(text.keys, [&](auto& named) {
                          return WasWritten(prefix + named, number);
                        });
    Place& place = form.places[i];
    place.cleared = place.cleared || (!of_key && !long_values_.contains(number));
    if (of_nodes_.contains(number)) continue;
    if (place.values.size() < kTellingValues) place.values.insert(number);
    const bool rare = number >= (one_word ? 10 : kLeastLongValue);
    place.telling = place.telling || (of_key && rare) || place.values.size() == kTellingValues;
  }
}

std::set<size_t> StrayValues::Kinds() const {
  std::set<size_t> kinds = with_large_value_;
  for (const auto& [text, form] : forms_) {
    const bool like_a_value = forms_of_values_.contains(text);
    const auto has_values = [&](const Place& place) {
      return !place.cleared && (place.telling || like_a_value);
    };
    if (std::ranges::any_of(form.places, has_values))
      kinds.insert(form.kinds.begin(), form.kinds.end());
  }
  return kinds;
}

}  // namespace cleave

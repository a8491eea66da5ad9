// See late_writes.h. A store may encode its values in any way, so only a plain number can be told
// to be foreign to a write.
#include "harness/controller/phases/audit/late_writes.h"

#include <algorithm>
#include <cmath>

#include "harness/base/words.h"

namespace cleave {
namespace {

using TouchingWrites = std::vector<const LateWrite*>;

/// A store may keep a number as a text.
std::optional<double> NumberInScalar(std::string scalar) {
  std::erase(scalar, '"');
  const Json number = TryParseJson(scalar);
  if (!number.is_number()) return std::nullopt;
  return number.get<double>();
}

std::optional<double> NumberInValue(const std::optional<Json>& value) {
  if (!value || value->is_null()) return 0;  // A counter begins as nothing.
  return value->is_structured() ? std::nullopt : NumberInScalar(DumpJson(*value));
}

std::vector<double> NumbersIn(const std::optional<Json>& value) {
  std::vector<double> numbers;
  for (const std::string& scalar : ScalarsOnlyIn(value, std::nullopt)) {
    if (const auto number = NumberInScalar(scalar)) numbers.push_back(*number);
  }
  return numbers;
}

double SumOfNumbers(const std::optional<Json>& value) {
  double sum = 0;
  for (const double number : NumbersIn(value)) sum += number;
  return sum;
}

bool IsOneScalar(const std::optional<Json>& value) { return value && !value->is_structured(); }

bool Touches(const LateWrite& write, const CopyDifference& change) {
  // The store may spell a key with a prefix.
  if (!write.key.empty()) return HasWholeWord(change.key, write.key);
  // A transaction has its keys in its value, and a plain value goes to the workload's only object.
  return change.key.empty() || !write.value->is_structured() ||
         HasWholeWord(DumpJson(*write.value), change.key);
}

size_t CountWithEffect(const TouchingWrites& writes, WriteEffect effect) {
  return std::ranges::count(writes, effect, &LateWrite::effect);
}

/// Whether some of the writes' amounts could lead from the old number to the new one.
bool AmountsExplain(const TouchingWrites& writes, const CopyDifference& change) {
  const auto before = NumberInValue(change.usual_value), after = NumberInValue(change.other_value);
  if (!before || !after) {
    const bool both = change.usual_value && change.other_value;
    return both && CountWithEffect(writes, WriteEffect::kMoves) > 0 &&
           SumOfNumbers(change.usual_value) == SumOfNumbers(change.other_value);
  }
  double least = 0, most = 0;
  for (const LateWrite* write : writes) {
    const bool moves = write->effect == WriteEffect::kMoves;
    if (!moves && !(write->effect == WriteEffect::kAdds && IsOneScalar(write->value))) continue;
    for (const double amount : NumbersIn(write->value)) {
      least += moves ? -std::abs(amount) : std::min(amount, 0.0);
      most += moves ? std::abs(amount) : std::max(amount, 0.0);
    }
  }
  return *after != *before && least <= *after - *before && *after - *before <= most;
}

/// Whether what is new can be the value of one of the writes.
bool ValuesExplain(const TouchingWrites& writes, const std::vector<std::string>& gained,
                   const Json& after) {
  std::set<double> written;
  bool any = false;
  for (const LateWrite* write : writes) {
    if (write->effect != WriteEffect::kAdds && write->effect != WriteEffect::kReplaces) continue;
    any = true;
    for (const double number : NumbersIn(write->value)) written.insert(number);
  }
  const auto fits = [&written](const std::string& scalar) {
    const std::optional<double> number = NumberInScalar(scalar);
    return !number || written.contains(*number);
  };
  // A row comes with further numbers of the store's own, such as its time.
  const bool rows = after.is_object() || std::ranges::any_of(after, &Json::is_structured);
  return any && (rows ? std::ranges::any_of(gained, fits) : std::ranges::all_of(gained, fits));
}

bool LossIsExplained(const TouchingWrites& writes, const CopyDifference& change, bool gains) {
  if (CountWithEffect(writes, WriteEffect::kRemovesAll) > 0) return true;
  if (gains && CountWithEffect(writes, WriteEffect::kReplaces) > 0) return true;
  const size_t taken = CountWithEffect(writes, WriteEffect::kTakesOne);
  const Json before = change.usual_value.value_or(Json()),
             after = change.other_value.value_or(Json());
  if (before.is_array()) return taken > 0 && before.size() <= after.size() + taken;
  // A collection that is stored as one text.
  const bool grows = before.is_string() && after.is_string() &&
                     !NumberInValue(change.usual_value) &&
                     DumpJson(after).size() >= DumpJson(before).size();
  return taken > 0 || grows;
}

bool WritesExplain(const TouchingWrites& writes, const CopyDifference& change) {
  std::vector<std::string> lost = ScalarsOnlyIn(change.usual_value, change.other_value);
  std::vector<std::string> gained = ScalarsOnlyIn(change.other_value, change.usual_value);
  std::erase(lost, "null");
  std::erase(gained, "null");
  for (const LateWrite* write : writes) {
    if (write->effect != WriteEffect::kUnknown) continue;
    // A write that only takes something away names it, or has no value.
    const std::string text = DumpJson(*write->value);
    const auto names = [&text](const std::string& scalar) { return HasWholeWord(text, scalar); };
    const bool removes = !lost.empty() && std::ranges::all_of(lost, names);
    if (!gained.empty() || write->value->is_null() || removes) return true;
  }
  if (AmountsExplain(writes, change)) return true;
  if (lost.empty() && gained.empty()) return false;
  if (!gained.empty() && !ValuesExplain(writes, gained, *change.other_value)) return false;
  return lost.empty() || LossIsExplained(writes, change, !gained.empty());
}

}  // namespace

std::string WordOfKey(const Json& key) {
  return key.is_null() ? "" : key.is_string() ? key.get<std::string>() : DumpJson(key);
}

void LateWrites::Take(const Event& event) {
  writes_.push_back({WordOfKey(event.key), std::optional<Json>(std::in_place, event.value),
                     own_functions_ ? WriteEffect::kUnknown : EffectOfWrite(event.f, event.value)});
}

size_t LateWrites::Excuse(std::vector<CopyDifference>* changes) const {
  std::vector<TouchingWrites> touching(changes->size());
  std::vector<bool> excused(changes->size());
  std::set<std::string> written, taken;  // objects
  size_t takers = 0;
  for (size_t i = 0; i < changes->size(); ++i) {
    const CopyDifference& change = (*changes)[i];
    for (const LateWrite& write : writes_) {
      if (Touches(write, change)) touching[i].push_back(&write);
    }
    excused[i] = WritesExplain(touching[i], change);
    // Each element of a queue may be an object of its own, and one write takes only one of them.
    const size_t count = CountWithEffect(touching[i], WriteEffect::kTakesOne);
    const bool only_takes =
        count > 0 && CountWithEffect(touching[i], WriteEffect::kRemovesAll) == 0;
    if (excused[i] && only_takes && !change.other_value && change.path == change.object) {
      takers = std::max(takers, count);
      taken.insert(change.object);
      excused[i] = taken.size() <= takers;
    }
    if (excused[i]) written.insert(change.object);
  }
  // A write that has taken effect also changes the store's own counts and revisions.
  std::vector<CopyDifference> rest;
  std::set<std::string> objects;
  for (size_t i = 0; i < changes->size(); ++i) {
    CopyDifference& change = (*changes)[i];
    const auto before = NumberInValue(change.usual_value),
               after = NumberInValue(change.other_value);
    const bool scalars = IsOneScalar(change.usual_value) && IsOneScalar(change.other_value);
    const bool counts_up = !written.empty() && !touching[i].empty() && before && after > before;
    const bool beside = written.contains(change.object) && change.path != change.object;
    if (excused[i] || (scalars && (beside || counts_up))) {
      objects.insert(change.object);
    } else {
      rest.push_back(std::move(change));
    }
  }
  *changes = std::move(rest);
  return objects.size();
}

}  // namespace cleave

// The rules by which a read has missed a write. Each errs on the side of the store.
#include "workloads/types/key_end.h"

#include <map>

namespace cleave {

void KeyEnd::Take(const KeyChange& change) {
  if (change.use != KeyUse::kCount) {
    changes_.push_back(change);
    const bool unsure = change.use == KeyUse::kReplace && !change.acknowledged();
    if (unsure) unsure_.emplace_back(change.value, kUnknownMoment);
    return;
  }
  int64_t& sum = change.acknowledged() ? sure_ : change.value < 0 ? below_ : above_;
  sum = static_cast<int64_t>(static_cast<uint64_t>(sum) + static_cast<uint64_t>(change.value));
  if (change.acknowledged()) changes_ = {change};
  if (!change.acknowledged()) rested_.reset();
}

void KeyEnd::Saw(int64_t value, int64_t when) {
  // A read proves that a write has happened only if no other write has that value. Deletes all
  // write null, so none is ever proven.
  if (value == kNullToken) return;
  const auto has_value = [value](const auto& write) { return write.first == value; };
  const auto write = std::ranges::find_if(unsure_, has_value);
  if (write == unsure_.end() || write->second <= when) return;
  if (std::ranges::count(changes_, value, &KeyChange::value) == 1) write->second = when;
}

void KeyEnd::RestsAt(int64_t number) { rested_ = sure_ = number; }

/// Adds of unknown outcome may still arrive. The rule assumes that they do not cancel the later
/// adds exactly.
bool KeyEnd::MissesAmount(int64_t number) const {
  const auto distance = static_cast<double>(number) - static_cast<double>(sure_);
  return distance < static_cast<double>(below_) || distance > static_cast<double>(above_) ||
         (rested_ == number && number != sure_);
}

std::vector<KeyChange> KeyEnd::MissedValues(const KeyReading& reading, LaterWrites later) const {
  const bool absent = reading.value == kNullToken;
  int64_t stored = INT64_MIN;  // when the value was there at the latest
  size_t sources = 0;
  for (const KeyChange& change : changes_) {
    sources += change.value == reading.value;
    if (change.value == reading.value && change.acknowledged())
      stored = std::max(stored, change.ret);
  }
  for (const auto& [value, seen] : unsure_) {
    if (value == reading.value) stored = std::max(stored, seen);
  }
  std::vector<KeyChange> missed;
  if (sources == 0 && !absent) return missed;  // The checkers name a value that nobody wrote.
  const bool unique = sources == (absent ? 0 : 1);
  const auto source = std::ranges::find(changes_, reading.value, &KeyChange::value);
  for (const KeyChange& change : changes_) {
    if (change.ret >= reading.call || change.value == reading.value) continue;
    const bool saw_it = unique && (absent || change.over == reading.value);
    const bool in_session = later == LaterWrites::kInSession && unique && !absent &&
                            source->process == change.process && source->ret <= change.call;
    if (saw_it || in_session || (later == LaterWrites::kByTime && stored < change.call))
      missed.push_back(change);
  }
  return missed;
}

std::vector<KeyChange> KeyEnd::MissedElements(const KeyReading& reading) const {
  std::vector<KeyChange> missed;
  if (!reading.lists) return missed;
  // For the elements that somebody has tried to remove: the last return of an add and of a remove.
  std::map<int64_t, std::pair<int64_t, int64_t>> contested;
  for (const KeyChange& change : changes_) {
    if (change.use == KeyUse::kRemove) contested[change.value] = {INT64_MIN, INT64_MIN};
  }
  for (const KeyChange& change : changes_) {
    const auto last = contested.find(change.value);
    if (last == contested.end()) continue;
    int64_t& moment = change.use == KeyUse::kAdd ? last->second.first : last->second.second;
    moment = std::max(moment, change.ret);
  }
  for (const KeyChange& change : changes_) {
    const bool adds = change.use == KeyUse::kAdd;
    if (change.ret >= reading.call) continue;
    if (std::ranges::binary_search(reading.elements, change.value) == adds) continue;
    const auto last = contested.find(change.value);
    if (last == contested.end() || (adds ? last->second.second : last->second.first) < change.call)
      missed.push_back(change);
  }
  return missed;
}

std::vector<KeyChange> KeyEnd::MissedBy(const KeyReading& reading, LaterWrites later) const {
  if (changes_.empty()) return {};
  const KeyChange& last = changes_.back();
  if (last.use == KeyUse::kCount) {
    const bool misses = last.ret < reading.call && reading.number && MissesAmount(*reading.number);
    return misses ? changes_ : std::vector<KeyChange>();
  }
  const auto replaces = [](const KeyChange& change) { return change.use == KeyUse::kReplace; };
  if (std::ranges::all_of(changes_, replaces)) return MissedValues(reading, later);
  if (std::ranges::none_of(changes_, replaces)) return MissedElements(reading);
  return {};  // A user's workload may overwrite a list.
}

void KeyEnd::Forget(int64_t moment) {
  std::erase_if(changes_, [moment](const KeyChange& change) { return change.ret < moment; });
}

}  // namespace cleave

// See missed_writes.h.
#include "harness/run/final/missed_writes.h"

#include <algorithm>

#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

enum class KeyUse : uint8_t { kRead, kReplace, kAdd };

/// An absent key has a number too.
int64_t NumberOfValue(const Json& value) {
  return value.is_number_integer() ? value.get<int64_t>() : INT64_MIN;
}

/// Calls `visit(use, key, value)` for each access of an operation.
template <class Visit>
void EachUseOfKey(const std::string& f, const Json& key, const Json& value, const Visit& visit) {
  if (f == "txn") {
    for (const Json& step : value) {
      if (!step.is_array() || step.size() != 3 || !step[0].is_string()) continue;
      EachUseOfKey(step[0].get_ref<const std::string&>(), step[1], step[2], visit);
    }
    return;
  }
  const std::string name = key.is_string() ? key.get<std::string>() : DumpJson(key);
  if (f == "read" || f == "r") visit(KeyUse::kRead, name, value);
  if (f == "write" || f == "w" || f == "delete") visit(KeyUse::kReplace, name, value);
  if (f == "cas" && value.is_array() && value.size() == 2) visit(KeyUse::kReplace, name, value[1]);
  if ((f == "add" || f == "append") && value.is_number()) visit(KeyUse::kAdd, name, value);
}

}  // namespace

void MissedWrites::Key::Acknowledge(int64_t value, int64_t called, int64_t now) {
  std::erase_if(last, [called](const auto& write) { return write.second < called; });
  last.emplace_back(value, now);
}

/// A fresh read decides among the writes that may be the last one. All deletes look alike.
void MissedWrites::Key::Saw(int64_t value, int64_t called, int64_t now) {
  const auto is_value = [value](const auto& write) { return write.first == value; };
  if (value != NumberOfValue(nullptr) && unknown.erase(value) > 0) last.emplace_back(value, now);
  if (std::ranges::none_of(last, is_value)) return;
  std::erase_if(last, [&](const auto& write) { return !is_value(write) && write.second < called; });
}

bool MissedWrites::Key::IsMissedBy(const Json& result) const {
  if (!last.empty()) {
    const int64_t value = NumberOfValue(result);
    const auto is_value = [value](const auto& write) { return write.first == value; };
    return !unknown.contains(value) && std::ranges::none_of(last, is_value);
  }
  std::vector<int64_t> shown;
  for (const Json& element : result) {
    if (!result.is_array() || !element.is_number()) return false;  // It is another data type.
    shown.push_back(NumberOfValue(element));
  }
  std::ranges::sort(shown);
  const auto is_shown = [&shown](int64_t one) { return std::ranges::binary_search(shown, one); };
  return !std::ranges::all_of(elements, is_shown);
}

void MissedWrites::Take(const Event& event, bool final) {
  if (event.type == EventType::kInvoke) {
    open_[event.process] = {MakeOp(event.f, event.value, event.key), event.time};
    return;
  }
  const auto call = open_.extract(event.process);
  if (!call || event.type == EventType::kFail) return;
  const Op& op = call.mapped().first;
  const int64_t called = call.mapped().second;
  const bool ok = event.type == EventType::kOk, reads = ok && IsRead(op.f, op.value);
  if (reads && final && Misses(event)) {
    reads_[DumpJson(op.key) + DumpJson(op.value)] = op;
    if (first_miss_ == 0) first_miss_ = event.time;
  }
  const auto note = [&](KeyUse use, const std::string& name, const Json& value) {
    const int64_t number = NumberOfValue(value);
    if (use == KeyUse::kRead) {
      const bool tells = reads && fresh_reads_ && keys_.contains(name);
      if (tells) keys_[name].Saw(number, called, event.time);
      return;
    }
    Key& key = keys_[name];
    key.written_at = event.time;
    if (use == KeyUse::kAdd && ok) key.elements.push_back(number);
    if (use == KeyUse::kReplace && ok) key.Acknowledge(number, called, event.time);
    if (use == KeyUse::kReplace && !ok) key.unknown.insert(number);
  };
  EachUseOfKey(op.f, op.key, reads ? event.value : op.value, note);
  ForgetOldKeys(event.time);
}

/// A run of hours must not fill the memory, and its old writes have had their time to spread.
void MissedWrites::ForgetOldKeys(int64_t now) {
  constexpr size_t kMostKeys = 50'000;
  if (keys_.size() <= kMostKeys) return;
  forgotten_until_ = (forgotten_until_ + now) / 2;
  std::erase_if(keys_, [&](const auto& key) { return key.second.written_at < forgotten_until_; });
}

bool MissedWrites::Misses(const Event& read) const {
  bool misses = false;
  const auto look = [&](KeyUse, const std::string& name, const Json& result) {
    misses = misses || (keys_.contains(name) && keys_.at(name).IsMissedBy(result));
  };
  EachUseOfKey(read.f, read.key, read.value, look);
  return misses;
}

std::vector<Op> MissedWrites::TakeReads() {
  std::vector<Op> reads;
  for (auto& [name, read] : std::exchange(reads_, {})) reads.push_back(std::move(read));
  return reads;
}

}  // namespace cleave

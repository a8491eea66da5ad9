// Follows the rules of the eventual checkers, so that the final reads wait for what those demand.
#include "workloads/allowed_ends.h"

#include <algorithm>

#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// Above all keys and elements of a run, and still within 32 bits.
constexpr int64_t kFirstNeutralNumber = 2'000'000'000;

int64_t NumberOrAbsent(const Json& value) {
  return value.is_number_integer() ? value.get<int64_t>() : -1;
}

}  // namespace

void AllowedEnds::Take(const Event& event) {
  if (event.type == EventType::kInvoke) {
    open_[event.process] = event;
    return;
  }
  const auto open = open_.extract(event.process);
  const bool ok = event.type == EventType::kOk, reads = event.f == "read";
  if (!open || (reads && !ok)) return;
  std::vector<RegisterAccess>& accesses = keys_[event.key];
  if (event.type == EventType::kFail) return;
  const int64_t value = NumberOrAbsent(reads ? event.value : open.mapped().value);
  if (type_ == "counter" && !reads) neutral_amount_ += 2 * value;
  if (type_ != "register") return;
  const int64_t replica = replicas_.try_emplace(event.node, replicas_.size()).first->second;
  accesses.push_back({!reads, value, replica, open.mapped().index, ok ? event.index : INT64_MAX});
}

std::vector<Json> AllowedEnds::Keys() const {
  std::vector<Json> keys;
  keys.reserve(keys_.size());
  for (const auto& [key, accesses] : keys_) keys.push_back(key);
  return keys;
}

Json AllowedEnds::Normal(Json value) const {
  if (value.is_null() && type_ != "register") return type_ == "set" ? Json::array() : Json(0);
  if (value.is_array()) std::sort(value.begin(), value.end());
  if (neutral_writes_ == 0) return value;
  if (type_ == "counter") return NumberOrAbsent(value) % neutral_amount_;
  if (value.is_array()) {
    value.erase(std::lower_bound(value.begin(), value.end(), kFirstNeutralNumber), value.end());
  }
  return value;
}

bool AllowedEnds::Allows(const EndTable& table, const Json& key, const Json& value) const {
  if (type_ != "register") return !table.Misses(MakeOp("read", nullptr, key), value);
  return !FindReplacement(keys_.at(key), NumberOrAbsent(value), NumberOrAbsent(nullptr), order_);
}

Op AllowedEnds::NeutralWrite() {
  const int64_t number = kFirstNeutralNumber + neutral_writes_++;
  if (type_ == "register") return MakeOp("write", 1, KeyName(number));
  return MakeOp("add", type_ == "set" ? number : neutral_amount_);
}

}  // namespace cleave

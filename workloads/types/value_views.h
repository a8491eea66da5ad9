// Two views of a value with the same methods, so that one decoder serves the events of a running
// test and the columns of a history. A view that was made without arguments shows null.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// A token stands for a value: equal values of one kind of view have equal tokens.
inline constexpr int64_t kNullToken = 0;

inline int64_t MixTokens(int64_t first, int64_t second) {
  constexpr uint64_t kOdd = 0x9e3779b97f4a7c15;
  const uint64_t mixed =
      (static_cast<uint64_t>(first) * kOdd + static_cast<uint64_t>(second) + 1) * kOdd;
  return static_cast<int64_t>((mixed ^ mixed >> 29) * kOdd);
}

class JsonView {
 public:
  JsonView() = default;
  explicit JsonView(const Json& json) : json_(&json) {}

  bool null() const { return json_ == nullptr || json_->is_null(); }
  bool list() const { return json_ != nullptr && json_->is_array(); }
  bool map() const { return json_ != nullptr && json_->is_object(); }
  size_t size() const { return list() ? json_->size() : 0; }
  JsonView operator[](size_t at) const { return at < size() ? JsonView((*json_)[at]) : JsonView(); }
  std::string_view text() const {
    if (json_ == nullptr || !json_->is_string()) return {};
    return json_->get_ref<const std::string&>();
  }
  std::optional<int64_t> number() const {
    if (json_ == nullptr || !json_->is_number_integer()) return std::nullopt;
    return json_->get<int64_t>();
  }
  template <class Visit>
  void EachField(const Visit& visit) const {
    if (!map()) return;
    for (const auto& [name, value] : json_->items()) visit(std::string_view(name), JsonView(value));
  }
  int64_t TokenOfScalar() const {
    if (null()) return kNullToken;
    if (const auto whole = number()) return MixTokens(1, *whole);
    const std::hash<std::string_view> hash;
    return static_cast<int64_t>(json_->is_string() ? hash(text()) : ~hash(DumpJson(*json_)));
  }

 private:
  const Json* json_ = nullptr;
};

/// The token of a scalar is its ValueId.
class HistoryView {
 public:
  HistoryView() = default;
  HistoryView(const ValueTable& values, ValueId id)
      : values_(&values), id_(id == kNoValue ? kNull : id) {}

  ValueId id() const { return id_; }
  bool null() const { return id_ == kNull; }
  bool list() const { return Is(ValueKind::kList); }
  bool map() const { return Is(ValueKind::kMap); }
  size_t size() const { return list() ? values_->Elements(id_).size() : 0; }
  HistoryView operator[](size_t at) const {
    return at < size() ? HistoryView(*values_, values_->Elements(id_)[at]) : HistoryView();
  }
  std::string_view text() const { return Is(ValueKind::kString) ? values_->AsText(id_) : ""; }
  std::optional<int64_t> number() const {
    return Is(ValueKind::kInt) ? std::optional(values_->AsInt(id_)) : std::nullopt;
  }
  template <class Visit>
  void EachField(const Visit& visit) const {
    if (!map()) return;
    const auto parts = values_->Elements(id_);
    for (size_t at = 0; at + 1 < parts.size(); at += 2) {
      visit(HistoryView(*values_, parts[at]).text(), HistoryView(*values_, parts[at + 1]));
    }
  }
  int64_t TokenOfScalar() const { return id_; }

 private:
  bool Is(ValueKind kind) const { return !null() && values_->kind(id_) == kind; }

  const ValueTable* values_ = nullptr;
  ValueId id_ = kNull;
};

template <class View>
View FieldOf(View map, std::string_view wanted) {
  View found;
  map.EachField([&](std::string_view name, View value) {
    if (name == wanted) found = value;
  });
  return found;
}

/// An empty list counts as null, because stores differ in what they return for an absent key. With
/// `any_order`, the order within lists does not matter.
template <class View>
int64_t TokenOf(View value, bool any_order = false) {
  if (!value.list() && !value.map()) return value.TokenOfScalar();
  uint64_t sum = 0;
  for (size_t at = 0; at < value.size(); ++at) {
    sum += MixTokens(any_order ? 0 : static_cast<int64_t>(at), TokenOf(value[at]));
  }
  value.EachField([&](std::string_view name, View field) {
    const auto place = static_cast<int64_t>(std::hash<std::string_view>()(name));
    sum += MixTokens(place, TokenOf(field, any_order));
  });
  return static_cast<int64_t>(sum);
}

}  // namespace cleave

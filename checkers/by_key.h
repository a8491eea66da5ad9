// The operations of a history grouped by independent key, in call order inside each.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// A counting sort by key. Call Count for everything, then Close, then Place for everything in the
/// same order. Entries without a key come last.
class KeyBins {
 public:
  explicit KeyBins(const History& history) : next_(history.keys().size() + 1, 0) {}

  void Count(KeyId key) { ++next_[Bin(key)]; }
  /// Appends the keys that occur to *keys, and to *begin where each begins and where the last ends.
  void Close(std::vector<KeyId>* keys, std::vector<uint32_t>* begin) {
    uint32_t at = 0;
    for (size_t i = 0; i < next_.size(); ++i) {
      const uint32_t count = next_[i];
      next_[i] = at;
      if (count == 0) continue;
      keys->push_back(i + 1 == next_.size() ? kNoKey : static_cast<KeyId>(i));
      begin->push_back(at);
      at += count;
    }
    begin->push_back(at);
  }
  uint32_t Place(KeyId key) { return next_[Bin(key)]++; }

 private:
  size_t Bin(KeyId key) const { return key == kNoKey ? next_.size() - 1 : key; }

  std::vector<uint32_t> next_;
};

/// Operations without a key form a group of their own, the last one. O(operations) to build.
class ByKey {
 public:
  /// Without a history there are no keys.
  ByKey() = default;
  explicit ByKey(const History& history) {
    const auto ops = history.operations();
    KeyBins bins(history);
    for (const Operation& op : ops) bins.Count(op.key);
    bins.Close(&keys_, &begin_);
    order_.resize(ops.size());
    for (uint32_t i = 0; i < ops.size(); ++i) order_[bins.Place(ops[i].key)] = i;
  }

  size_t size() const { return keys_.size(); }
  KeyId key(size_t i) const { return keys_[i]; }
  std::span<const uint32_t> Operations(size_t i) const {
    return std::span(order_).subspan(begin_[i], begin_[i + 1] - begin_[i]);
  }

 private:
  std::vector<KeyId> keys_;      // keys that have operations
  std::vector<uint32_t> begin_;  // where key number i starts in order_
  std::vector<uint32_t> order_;
};

/// " of key \"k4\"", or nothing for kNoKey.
inline std::string OfKey(const History& history, KeyId key) {
  return key == kNoKey ? "" : " of key " + history.values().ToShortText(history.keys()[key]);
}

/// Names an operation's function, its event and the functions that are `known`.
std::string UnknownFunctionWords(const History& history, uint32_t operation,
                                 const std::string& known);
/// Throws these words, for a checker that does not know the function. RunChecker turns them into
/// kUnknown.
[[noreturn]] void UnknownFunction(const History& history, uint32_t operation,
                                  const std::string& known);

}  // namespace cleave

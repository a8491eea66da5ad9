// Remembers lists of three words that occurred recently. Such lists occur again and again in
// transactions: invocation and completion name the same micro-operations, and many transactions
// read the same keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace cleave {

class RecentTriples {
 public:
  /// There are enough places for the lists that are in use at a time, and they fit the first-level
  /// cache.
  static constexpr unsigned kPlaceBits = 10;
  static constexpr uint32_t kPlaces = 1U << kPlaceBits;

  struct Place {
    uint32_t number;  // below kPlaces
    bool known;       // the same words were at this place already
  };
  /// Finds the place of a list, and stores the list there if it is not known. The first word must
  /// not be kNothing.
  Place Put(const int64_t* words) {
    const int64_t a = words[0], b = words[1], c = words[2];
    uint64_t hash = 0;
    for (const int64_t word : {a, b, c}) hash = (hash ^ static_cast<uint64_t>(word)) * kSpread;
    const auto number = static_cast<uint32_t>(hash >> (64 - kPlaceBits));
    if (first_[number] == a && second_[number] == b && third_[number] == c) return {number, true};
    first_[number] = a;
    second_[number] = b;
    third_[number] = c;
    ++puts_;
    return {number, false};
  }
  /// How many lists were stored.
  uint64_t puts() const { return puts_; }
  void Forget() { first_.assign(kPlaces, kNothing); }

 private:
  static constexpr int64_t kNothing = -1;  // an empty place: no word has this value
  static constexpr uint64_t kSpread = 0x9e3779b97f4a7c15ULL;
  // The words by place, in separate arrays. If they were together, the processor would load two
  // words at once. Such a load would have to wait until words that were only just written are in
  // the cache.
  std::vector<int64_t> first_ = std::vector<int64_t>(kPlaces, kNothing), second_ = first_,
                       third_ = first_;
  uint64_t puts_ = 0;
};

}  // namespace cleave

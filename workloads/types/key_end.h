// One row of the table of a run's end: what must be in a key once nobody writes it any more. The
// running test waits until the reads show that, and the judge demands it, so the two cannot differ.
#pragma once

#include <algorithm>
#include <vector>

#include "workloads/types/accesses.h"

namespace cleave {

/// Moments are times or positions, whichever the owner of the table uses.
inline constexpr int64_t kUnknownMoment = INT64_MAX;

struct KeyChange {
  int64_t value = kNullToken;        // a token, or the amount of KeyUse::kCount
  std::optional<int64_t> over = {};  // see KeyAccess
  int64_t call = 0, ret = kUnknownMoment;
  uint32_t operation = 0;  // for the owner
  KeyUse use = KeyUse::kReplace;
  int32_t process = 0;

  bool acknowledged() const { return ret != kUnknownMoment; }
};

template <class View>
KeyChange ChangeOf(const KeyAccess<View>& access, int64_t call, int64_t ret, uint32_t operation,
                   int32_t process) {
  const int64_t value = access.use == KeyUse::kCount ? access.amount : TokenOf(access.value);
  return {value, access.over, call, ret, operation, access.use, process};
}

/// What one read shows of one key.
struct KeyReading {
  template <class View>
  KeyReading(View view, int64_t called)
      : value(TokenOf(view)), call(called), lists(view.list() || view.null()) {
    number = view.null() ? 0 : view.number();
    for (size_t at = 0; at < view.size(); ++at) elements.push_back(TokenOf(view[at]));
    std::ranges::sort(elements);
  }

  int64_t value, call;
  bool lists;
  std::optional<int64_t> number;
  std::vector<int64_t> elements;
};

/// Which writes of a register come after the one whose value a read shows.
enum class LaterWrites : uint8_t {
  kThatSawIt,  // Only those that have read and replaced the value. Each write replaces the absence.
  kInSession,  // Also the later ones of the process that wrote the value.
  kByTime,     // Also those that began after the value had been acknowledged or read.
};

class KeyEnd {
 public:
  /// `opening` is the first value of a number.
  explicit KeyEnd(int64_t opening = 0) : sure_(opening) {}

  void Take(const KeyChange& change);
  /// A read has returned this token, so a write of it has happened, even if it got no answer.
  void Saw(int64_t value, int64_t when);
  /// A number has this value while nobody writes. Later reads are judged by what changes after it.
  void RestsAt(int64_t number);

  /// The acknowledged changes that had returned before the read, and that it lacks. For a number,
  /// that is the last one. O(changes · log changes).
  std::vector<KeyChange> MissedBy(const KeyReading& reading, LaterWrites later) const;

  const std::vector<KeyChange>& changes() const { return changes_; }
  /// Drops the changes that were acknowledged before this moment.
  void Forget(int64_t moment);

 private:
  bool MissesAmount(int64_t number) const;
  std::vector<KeyChange> MissedValues(const KeyReading& reading, LaterWrites later) const;
  std::vector<KeyChange> MissedElements(const KeyReading& reading) const;

  std::vector<KeyChange> changes_;
  /// The values of unknown outcome, each with the moment at which a read first returned it.
  std::vector<std::pair<int64_t, int64_t>> unsure_;
  int64_t sure_, below_ = 0, above_ = 0;  // of a number, which unknown amounts may move so far
  std::optional<int64_t> rested_;         // unless an amount of unknown outcome came later
};

}  // namespace cleave

// Reads what an SDK of Antithesis writes: one object of JSON on each line. All but assertions and
// the greeting are skipped.
#pragma once

#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/record/recorded_assertion.h"

namespace cleave {

struct SdkNews {
  std::vector<RecordedAssertion> assertions;  // without secrets, and without who has reported them
  bool python = false;                        // Python's SDK has greeted.
};

/// Says which assertions are new, and bounds their number.
class KnownAssertions {
 public:
  /// Returns whether it is new. The first one beyond the bound turns into a kUnread.
  bool Admit(RecordedAssertion* assertion);
  /// An Always is new again when it holds the next time.
  void ForgetHeld();

 private:
  using Key = std::tuple<std::string, RecordedAssertion::Kind, RecordedAssertion::News>;
  /// Apart, so that a flood of others hides no failure.
  std::set<Key> failures_, others_;
  bool full_ = false;
};

/// The lines of one file.
class SdkLines {
 public:
  void Take(std::string_view bytes, SdkNews* news);
  /// Nothing follows the bytes so far. What comes later is new, even if it repeats them.
  void End(SdkNews* news);
  /// The file is read again from its beginning.
  void Rewind() { rest_.clear(); }
  /// See KnownAssertions.
  void ForgetHeld();

 private:
  /// `text` begins with a key of the SDKs. Returns false if its object may still go on.
  bool TakeObject(std::string_view text, bool ended, SdkNews* news);
  void Add(RecordedAssertion assertion, SdkNews* news);

  std::string rest_;
  std::set<size_t> recent_;  // hashes of objects, so that a flood is not parsed
  KnownAssertions known_;
};

}  // namespace cleave

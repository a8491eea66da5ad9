// What a run records of the assertions of Antithesis's SDKs: see docs/reference/assertions.md.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

inline constexpr char kAssertionMark[] = "assertion", kAssertionFailed[] = "assertion-failed";
/// A search remembers under this prefix each Sometimes that has held, and its choices.
inline constexpr char kSignOfAssertion[] = "assertion: ";
/// The message of a kUnread.
inline constexpr char kUnreadableAssertion[] = "a line was cut off, or has an unknown form";

struct RecordedAssertion {
  enum Kind : uint8_t { kAlways, kSometimes, kReachable, kUnreachable };
  enum News : uint8_t {
    kDeclared,  // by a catalog, whether or not its code runs
    kHeld,
    kNotYet,  // the condition of a Sometimes was false
    kFailed,
    kUnread,  // Cleave has missed some assertions, and `message` says why
  };

  Kind kind = kAlways;
  News news = kDeclared;
  std::string id = {}, message = {};
  std::string file = {};  // of its source code; may be empty
  uint64_t line = 0;
  std::string details = {};  // of a failure, as the text of JSON
  /// One of these says who has reported it: "n1", or "--run".
  std::string node = {}, command = {};
  std::string excuse = {};  // the fault that would excuse a crash of that node
  FaultMoment at = {};      // of its mark

  /// `Always "a read is fresh"`
  std::string Name() const;
  /// "driver.py:12", or "".
  std::string Place() const;
  /// `Always "a read is fresh" failed in --run`
  std::string Failure() const;
  /// Too many assertions hide no failure, because the failures have their own bound.
  bool MayHideFailure() const { return news == kUnread && message == kUnreadableAssertion; }
  /// It has judged the work of --run.
  bool JudgesRun() const {
    return kind == kAlways && (news == kHeld || news == kFailed) && command == "--run";
  }

  /// The value of its mark.
  Json ToJson() const;
};

/// In the order of their marks.
std::vector<RecordedAssertion> AssertionsOf(const History& history);

}  // namespace cleave

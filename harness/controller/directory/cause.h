// Finds out why the check fails on a state. It gives lost calls back while the check still fails,
// and then moves the crash back in time. What stays lost had to be synced before the last call or
// line. If nothing stays lost, no sync would have helped.
#pragma once

#include "harness/cluster/states/crash_point.h"

namespace cleave {

struct Crash {
  std::shared_ptr<const Recording> recording;
  CrashRules rules;
  size_t point = 0;
  Loss loss = {};
  /// If the recording is that of a check: the crash from which it was recovering.
  std::shared_ptr<const Crash> earlier = nullptr;

  FileTree State() const { return CrashPoint(*recording, rules, point).Leave(loss); }
  std::string_view Lines() const { return earlier ? earlier->Lines() : recording->LinesAt(point); }
  /// Whether the rules of ext4 allow its state.
  bool OnExt4() const;
  /// Whether a file ends within an append, at another place than the end of a page.
  bool EndsWithinPage() const;
};

struct Cause {
  enum Kind : uint8_t {
    kMissingSync,   // of the lost calls, before the last one
    kMissingMsync,  // of `mapped`, whose pages the kernel had not even written
    kTornWrite,     // only a part of the last call is lost
    kNotAtomic,     // nothing is lost, so a kill is enough
    kIgnoredError,  // the program went on after its failed sync
  };
  Kind kind;
  Crash crash;
  FileId mapped = kNoFile;
};

using StateFails = std::function<bool(const FileTree& state, std::string_view lines)>;

/// The state of the crash must fail, and so does that of the result.
Cause FindCause(Crash crash, const StateFails& fails);

}  // namespace cleave

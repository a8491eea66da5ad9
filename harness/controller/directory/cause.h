// Finds out why the check fails on a state. It gives lost calls back while the check still fails,
// and then moves the crash back in time. What stays lost had to be synced before the last call or
// line. If nothing stays lost, no sync would have helped. A failed call or an earlier crash is
// blamed only if the first run passes at like points.
#pragma once

#include "harness/controller/directory/crash.h"

namespace cleave {

struct Cause {
  enum Kind : uint8_t {
    kMissingSync,      // of the lost calls, before the last one
    kMissingMsync,     // of `mapped`, whose pages the kernel had not even written
    kTornWrite,        // only a part of the last call is lost
    kShortWrite,       // the disk has taken only a part of the last call
    kNotAtomic,        // nothing is lost, so a kill is enough
    kIgnoredError,     // the program went on, as if its failed sync had saved the data
    kMishandledError,  // what the program did after an error has harmed the data
    kBadRecovery,      // a further life has harmed the data, although nothing of it is lost
  };
  Kind kind;
  Crash crash;
  FileId mapped = kNoFile;
};

/// Gives no answer when the time is over. The state may be another one than that of the crash.
using StateFails = std::function<std::optional<bool>(const Crash& crash, const FileTree& state)>;

/// The state of the crash must fail, and so does that of the result. `first_run` is the recording
/// without faults.
Cause FindCause(Crash crash, const std::shared_ptr<const Recording>& first_run,
                const StateFails& fails);

}  // namespace cleave

// A crash of a recorded command, with the crashes that came before it.
#pragma once

#include "harness/cluster/states/crash_point.h"

namespace cleave {

/// The number of a life that is no start of --run, but the recovery of the check.
inline constexpr size_t kLifeOfCheck = 0;

struct Crash {
  std::shared_ptr<const Recording> recording;
  CrashRules rules;
  size_t point = 0;
  Loss loss = {};
  std::shared_ptr<const Crash> earlier = nullptr;  // on whose state the recording began
  size_t life = 1;                                 // with which the recording began

  FileTree State() const { return CrashPoint(*recording, rules, point).Leave(loss); }
  std::string_view Lines() const { return recording->LinesAt(point); }
  /// A crash of the same recording.
  Crash At(CrashRules other, size_t elsewhere, Loss lost = {}) const {
    return {recording, other, elsewhere, std::move(lost), earlier, life};
  }

  /// The call that has failed before it, and the restart after a kill.
  std::optional<size_t> Failure() const;
  std::optional<size_t> Restart() const;
  /// The life that it ends.
  size_t LifeNow() const;
  /// Whether the first life has printed nothing yet, although it will.
  bool BeforeFirstLine() const;
  /// Whether the rules of ext4 allow its state.
  bool OnExt4() const;
  /// Whether a file ends within an append, at another place than the end of a sector.
  bool EndsWithinSector() const;
};

/// Whether a moved file has kept its old name, and has its new one too.
bool LosesOnlyOldName(const Crash& crash, const LostPart& part);
/// Whether this call is the part of a short write that the disk has not taken.
bool IsRestOfWrite(const Recording& recording, size_t call);

}  // namespace cleave

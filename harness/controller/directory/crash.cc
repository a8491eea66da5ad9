// See crash.h.
#include "harness/controller/directory/crash.h"

namespace cleave {

std::optional<size_t> Crash::Failure() const {
  const std::optional<size_t> call = recording->failure();
  return call && *call < point ? call : std::nullopt;
}

std::optional<size_t> Crash::Restart() const {
  const std::optional<size_t> call = recording->restart();
  return call && *call < point ? call : std::nullopt;
}

size_t Crash::LifeNow() const {
  const std::optional<size_t> restart = Restart();
  return restart ? recording->calls()[*restart].offset : life;
}

bool Crash::BeforeFirstLine() const {
  return Lines().empty() && (earlier ? earlier->BeforeFirstLine()
                                     : recording->restart() || recording->failure() ||
                                           !recording->LinesAt(recording->calls().size()).empty());
}

bool Crash::OnExt4() const {
  if (earlier && !earlier->OnExt4()) return false;
  const std::optional<size_t> failure = recording->failure();
  if (failure && *failure <= point && IsRestOfWrite(*recording, *failure) &&
      recording->calls()[*failure].offset % kDiskPage != 0) {
    return false;
  }
  return rules != CrashRules::kStrict ||
         At(CrashRules::kExt4, point, loss).State()->Hash() == State()->Hash();
}

bool Crash::EndsWithinSector() const {
  const CrashPoint there(*recording, rules, point);
  return std::ranges::any_of(loss, [&](const LostPart& part) {
    const off_t end = part.bytes.begin;
    return !part.zeros && end % kDiskSector != 0 && end > there.SizeBefore(part.call);
  });
}

bool LosesOnlyOldName(const Crash& crash, const LostPart& part) {
  return crash.recording->calls()[part.call].ChangesNames() &&
         (!part.IsWhole() || crash.recording->NameSettledAt(part.call) <= crash.point);
}

bool IsRestOfWrite(const Recording& recording, size_t place) {
  if (place == 0 || place >= recording.calls().size()) return false;
  const LoggedCall &rest = recording.calls()[place], &taken = recording.calls()[place - 1];
  return rest.kind == LoggedCall::kRefused && taken.kind == LoggedCall::kWrite &&
         rest.file == taken.file && rest.number == taken.number;
}

}  // namespace cleave

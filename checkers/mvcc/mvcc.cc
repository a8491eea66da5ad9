// See mvcc.h. Answers name their revisions, so nothing has to be searched: the checker collects
// what each revision changed, and compares the watches and the other answers with that.
#include "checkers/mvcc/mvcc.h"

#include <algorithm>

#include "checkers/mvcc/mvcc_log.h"
#include "checkers/mvcc/mvcc_replay.h"
#include "checkers/mvcc/mvcc_watches.h"
#include "checkers/words.h"

namespace cleave {

Shown JudgeMvcc(const MvccHistory& history, Findings* findings) {
  MvccLog log(history, findings);
  if (log.newest() == 0) return {"", "no answer has a revision"};
  ReplayMvcc(JudgeMvccWatches(log), &log);
  uint64_t events = 0;
  for (const MvccWatch& watch : history.watches) {
    for (const MvccMessage& message : watch.messages) events += message.events.size();
  }
  const auto answers =
      static_cast<uint64_t>(std::ranges::count(history.requests, true, &MvccRequest::ok));
  Shown shown = {NumberOf("answer", answers) + " and " + NumberOf("event", events) +
                     " of watches agree on all revisions up to " + std::to_string(log.newest()),
                 "",
                 {{"answers", answers},
                  {"watches", history.watches.size()},
                  {"events", events},
                  {"revision", log.newest()}}};
  // Watches are not linearizable, so reports must name another promise than the run's.
  if (log.OnlyWatchesAreWrong()) shown.data["broken"] = "correct watches";
  return shown;
}

CheckResult CheckMvcc(const History& history, const CheckOptions& options) {
  return Judged("mvcc", history, options,
                [&](Findings* findings) { return JudgeMvcc(ReadMvccHistory(history), findings); });
}

}  // namespace cleave

// Turns the counts into the figures of results.json, and into the reason of the verdict.
#include "checkers/set/set_figures.h"

#include "checkers/promise.h"
#include "checkers/run/percentiles.h"
#include "harness/base/format.h"

namespace cleave {

Shown ShownOfSets(const Findings& findings, SetFigures f) {
  const CheckOptions& options = findings.options();
  Shown shown;
  shown.data = {{"attempts", f.attempts},
                {"acknowledged", f.acknowledged},
                {"ok-reads", f.reads},
                {"stable", f.stable},
                {"lost", findings.Count("lost")},
                {"stale", findings.Count("stale") + f.allowed_stale},
                {"never-read", f.never_read},
                {"unexpected", findings.Count("unexpected")},
                {"duplicated", findings.Count("duplicated")},
                {"recovered", f.recovered},
                {"disordered", findings.Count("incomparable-reads") + findings.Count("reordered")},
                {"stable-latency-ms", Percentiles(&f.stable_latency)},
                {"lost-elements", f.lost},
                {"stale-elements", f.stale},
                {"never-read-elements", f.not_read},
                {"unexpected-elements", f.unexpected},
                {"duplicated-elements", f.duplicated}};
  if (findings.Count("diverged") > 0) shown.data["diverged"] = findings.Count("diverged");
  if (f.stable == 0) {
    shown.unknown = f.reads == 0 ? "no read of the set completed, so there was nothing to judge"
                    : f.final_reads == 0 && !ForbidsStaleReads(options.consistency_models)
                        ? "no read was called after the last add, and any other may be stale"
                        : "no element was known and then read, so there was nothing to judge";
  }
  shown.valid =
      Format("all {} elements that were known and then read again are there, {}", f.stable,
             f.allowed_stale == 0
                 ? "in every read"
                 : Format("at the end; some read missed {} of them, as the promise allows",
                          f.allowed_stale));
  return shown;
}

}  // namespace cleave

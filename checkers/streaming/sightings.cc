// See sightings.h.
#include "checkers/streaming/sightings.h"

#include <algorithm>

#include "checkers/final_reads.h"
#include "checkers/promise.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"

namespace cleave {

Sightings::Sightings(Findings* findings, Words words)
    : findings_(*findings),
      words_(std::move(words)),
      final_phase_(findings->options().prefix ? kNever : FinalPhase(findings->history())),
      strict_(ForbidsStaleReads(findings->options().consistency_models)) {}

Sightings::Fate& Sightings::FateOf(uint32_t read, uint32_t source, uint32_t part) {
  findings_.Step(1, read);
  const auto [place, fresh] =
      places_.try_emplace(uint64_t{source} << 32 | part, static_cast<uint32_t>(fates_.size()));
  if (fresh) fates_.push_back({source, part});
  return fates_[place->second];
}

void Sightings::NoteFinal(uint32_t read, const Fate& fate, bool shown) {
  if (strict_ || findings_.op(read).call < final_phase_) return;
  finals_.push_back({read, static_cast<uint32_t>(&fate - fates_.data()), shown});
}

std::vector<bool> Sightings::Survivors() {
  std::vector<bool> survives(fates_.size());
  std::ranges::sort(finals_, std::greater(), &FinalSighting::read);
  LastReads last(findings_.history());
  for (const FinalSighting& one : finals_) {
    if (last.IsLast(one.read, one.fate) && one.shown) survives[one.fate] = true;
  }
  return survives;
}

void Sightings::Shows(uint32_t read, uint32_t source, uint32_t part) {
  Fate& fate = FateOf(read, source, part);
  if (fate.first_shown == kNone || findings_.op(read).ret < findings_.op(fate.first_shown).ret) {
    fate.first_shown = read;
  }
  if (fate.last_shown == kNone || read > fate.last_shown) fate.last_shown = read;
  NoteFinal(read, fate, true);
}

void Sightings::Lacks(uint32_t read, uint32_t source, uint32_t part) {
  Fate& fate = FateOf(read, source, part);
  if (fate.last_lack == kNone || read > fate.last_lack) fate.last_lack = read;
  NoteFinal(read, fate, false);
}

bool Sightings::CanPrecede(uint32_t write, uint32_t read) const {
  return write != kNone && findings_.op(write).outcome != Outcome::kFail &&
         findings_.op(write).call < findings_.op(read).ret;
}

void Sightings::Unwritten(uint32_t read, uint32_t write, const std::string& what) {
  findings_.Report("unexpected", findings_.op(read).key, {read, write}, [&] {
    std::string why = "No operation can have written it.";
    if (write != kNone) {
      why = findings_.Name(write) + (findings_.op(write).outcome == Outcome::kFail
                                         ? " had certainly failed."
                                     : CanPrecede(write, read) ? " wrote another value."
                                                               : " was called only afterwards.");
    }
    return Explained{Format("A read shows {}, which nobody had written.\n{}", what, why), {}};
  });
}

uint32_t Sightings::Proof(const Fate& fate, bool by_reads) const {
  const Operation& source = findings_.op(fate.source);
  const uint32_t acknowledged = source.outcome == Outcome::kOk ? fate.source : kNone;
  if (!by_reads || fate.first_shown == kNone) return acknowledged;
  const bool first = acknowledged != kNone && source.ret < findings_.op(fate.last_lack).call;
  return first ? acknowledged : fate.first_shown;
}

bool Sightings::NeverCameBack(const Fate& fate) const {
  return fate.last_shown == kNone || fate.last_shown < fate.last_lack;
}

Shown Sightings::Judge() {
  const History& history = findings_.history();
  const std::vector<bool> survives = Survivors();
  std::vector<std::pair<const Fate*, uint32_t>> missed;  // with their proofs
  int64_t longest_lag = -1;                              // of the things that came back
  for (const Fate& fate : fates_) {
    const uint32_t proof = fate.last_lack == kNone ? kNone : Proof(fate, strict_);
    if (proof == kNone || findings_.op(proof).ret > findings_.op(fate.last_lack).call) continue;
    const int64_t lag = TimeBetween(history, proof, fate.last_lack);
    const bool final = findings_.op(fate.last_lack).call > final_phase_;
    if (!strict_ && (!final || survives[&fate - fates_.data()] || lag < kLongestLag)) continue;
    if (strict_ && !NeverCameBack(fate)) longest_lag = std::max(longest_lag, lag);
    missed.emplace_back(&fate, proof);
  }
  uint32_t reported = kNone;  // The parts of one write are one anomaly.
  for (const auto& [fate, proof] : missed) {
    if (std::exchange(reported, fate->source) == fate->source) continue;
    // A store that lags has had no time to show its newest writes.
    const bool overdue = TimeBetween(history, proof, fate->last_lack) / 2 > longest_lag;
    Report(*fate, proof, NeverCameBack(*fate) && overdue);
  }
  if (strict_) return {"no read was stale, and no write was lost or invented", ""};
  return {final_phase_ == kNever ? "no write was invented" : "no write was lost or invented", ""};
}

void Sightings::Report(const Fate& fate, uint32_t proof, bool lost) {
  const uint32_t read = fate.last_lack;
  findings_.Report(lost ? "lost" : "stale-read", findings_.op(read).key, {proof, read}, [&] {
    const std::string what = words_(fate.source, fate.part);
    const std::string known = proof == fate.first_shown ? "read" : "acknowledged";
    const std::string when = HowLongAfter(findings_.history(), proof, read);
    return Explained{Format("{}\n{} was called {} {} had returned{}",
                            lost ? Format("The store lost {}, which had been {}.", what, known)
                                 : Format("A read lacks {}, {} it had been {}.", what, when, known),
                            findings_.Name(read), when, findings_.Name(proof),
                            lost ? ". Neither this read nor a later one shows it." : "."),
                     {}};
  });
}

}  // namespace cleave

// Finds stale reads and lost writes among things that are written once and never removed: a row, a
// subkey, a comment. The checker of each workload says which reads show such a thing.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <string>
#include <vector>

#include "checkers/findings.h"

namespace cleave {

/// A thing is named by its `source` and a `part`. The source is the operation that wrote it, or any
/// ok read that shows it if its writer cannot be told. Each call takes O(1).
class Sightings {
 public:
  /// Names a thing for people: "subkey 3 of key k7".
  using Words = std::function<std::string(uint32_t source, uint32_t part)>;

  Sightings(Findings* findings, Words words);

  void Shows(uint32_t read, uint32_t source, uint32_t part = 0);
  void Lacks(uint32_t read, uint32_t source, uint32_t part = 0);
  /// Whether `write`, which may be kNone, can have happened before `read` returned.
  bool CanPrecede(uint32_t write, uint32_t read) const;
  /// Reports that `read` shows `what`, which nobody had written. `write` may be kNone.
  void Unwritten(uint32_t read, uint32_t write, const std::string& what);

  /// If the promise forbids stale reads, a read must show all that was acknowledged or read before
  /// its call. Otherwise an acknowledged write is lost if each node's last final read lacks it,
  /// the latest one kLongestLag later.
  Shown Judge();

 private:
  struct Fate {
    uint32_t source, part;
    uint32_t first_shown = kNone;                    // the read that returned first
    uint32_t last_shown = kNone, last_lack = kNone;  // the reads that were called last
  };

  /// What a final read says of a thing.
  struct FinalSighting {
    uint32_t read;
    uint32_t fate;  // in fates_
    bool shown;
  };

  Fate& FateOf(uint32_t read, uint32_t source, uint32_t part);
  void NoteFinal(uint32_t read, const Fate& fate, bool shown);
  /// For each fate, whether some node's last final read shows the thing.
  std::vector<bool> Survivors();
  /// The operation whose return first proved that the thing exists; kNone if none did.
  uint32_t Proof(const Fate& fate, bool by_reads) const;
  bool NeverCameBack(const Fate& fate) const;
  void Report(const Fate& fate, uint32_t proof, bool lost);

  Findings& findings_;
  const Words words_;
  const Position final_phase_;
  const bool strict_;
  std::vector<FinalSighting> finals_;  // only if reads may be stale
  std::vector<Fate> fates_;
  boost::unordered_flat_map<uint64_t, uint32_t> places_;  // in fates_
};

}  // namespace cleave

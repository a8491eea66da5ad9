// Decides which objects the audit cannot compare, and counts them. No I/O.
#pragma once

#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/audit/replicas.h"

namespace cleave {

class LeftOut {
 public:
  /// `local` are the target's patterns. A place must keep changing for `patience` nanoseconds.
  LeftOut(std::vector<std::string> local, int64_t patience)
      : ignored_{.patterns = std::move(local)}, patience_(patience) {}

  const Ignored& ignored() const { return ignored_; }
  void AddPatterns(const std::vector<std::string>& patterns);
  /// A place that was reported would show up again in each later step.
  void AddReported(const std::string& path) { ignored_.paths.insert(path); }

  /// Takes dumps that were made together. An object is transient only if no dump has its value.
  void TakeTransient(const Dumps& dumps);
  /// Returns the changes from one round to the next, apart from those of a place that keeps
  /// changing on every node that has it. That place is left out from now on. A replica that catches
  /// up changes alone. `now` is in nanoseconds.
  std::vector<CopyDifference> ChangesBetween(const Dumps& before, const Dumps& after, int64_t now);
  bool has_restless() const { return !restless_.empty(); }

  /// The objects of these dumps that are not left out as a whole.
  DumpedObjects Compared(const Dumps& dumps) const;
  /// Says how much was left out of these dumps, and why.
  void Note(const Dumps& dumps, AuditRecord* record) const;

  /// The next change has a known cause, so it must not add up with earlier ones.
  void ForgetUnrest() { unrest_.clear(); }

 private:
  struct Unrest {
    int64_t first = 0, last = 0;
  };

  Ignored ignored_;
  const int64_t patience_;
  std::set<std::string> transient_, restless_;
  std::map<std::string, std::map<std::string, Unrest>> unrest_;  // by path and copy
};

}  // namespace cleave

// What the answers of etcd prove, whatever happened in the gaps. A gap is a revision that no
// acknowledged transaction made: a request without an answer made it, or the revocation of a lease,
// or a client that is missing from the history.
#pragma once

#include <map>

#include "checkers/etcd/etcd_ops.h"
#include "checkers/findings.h"

namespace cleave {

/// A change of a key that was acknowledged, or that a read shows.
struct EtcdChange {
  bool present = false;
  EtcdValue value = {};
  const EtcdOp* source = nullptr;
  int64_t seen_until = 0;  // the last revision at which a read shows it; 0: none does
};

struct EtcdFacts {
  bool contradictory = false;                     // an anomaly was reported
  std::map<int64_t, const EtcdOp*> writers = {};  // by revision
  std::map<std::string_view, std::map<int64_t, EtcdChange>> changes = {};  // by key and revision
};

/// Reports the anomalies that two or three operations prove. O(n log n), plus the known keys in
/// each range that was read.
EtcdFacts FindEtcdFacts(const std::vector<EtcdOp>& ops, Findings* findings);

}  // namespace cleave

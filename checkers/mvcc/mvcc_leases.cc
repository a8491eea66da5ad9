// See mvcc_leases.h.
#include "checkers/mvcc/mvcc_leases.h"

#include <algorithm>

namespace cleave {

MvccLeases::MvccLeases(const MvccLog& log) : log_(log) {
  const History& history = log.findings().history();
  for (const FaultEvent& fault : history.faults()) {
    if (history.FunctionName(fault.function).find("clock") != std::string::npos) {
      clocks_are_right_ = false;
    }
  }
  for (const MvccRequest& request : log.history().requests) {
    if (request.lease != 0) Take(request, request.lease);
    std::set<int64_t> named;
    for (const auto* branch : {&request.then, &request.otherwise}) {
      if (request.ok() && branch != &request.steps()) continue;
      for (const MvccStep& step : *branch) {
        if (step.lease != 0) named.insert(step.lease);
      }
    }
    // A refusal does not say which of several leases is missing.
    if (!request.ok() && named.size() > 1) continue;
    for (const int64_t id : named) Take(request, id);
  }
  for (const auto& row : leases_) {
    const int64_t id = row.first;
    const Lease& lease = row.second;
    if (lease.denial == nullptr) continue;
    const MvccRequest& denial = *lease.denial;
    if (lease.use != nullptr && denial.ret < lease.use->call) {
      Revived(id, denial, *lease.use);
    } else if (!MayEndBefore(lease, denial.operation)) {
      log.Report("lost-lease", "", 0, {lease.grant->operation, denial.operation}, [&] {
        return "A lease disappeared long before its time.\n" + log.Name(lease.grant->operation) +
               " created lease " + std::to_string(id) + " for " + std::to_string(lease.grant->ttl) +
               " s. Nobody had revoked it, but " + log.Name(denial.operation) + " did not find it.";
      });
    }
  }
}

void MvccLeases::Take(const MvccRequest& request, int64_t id) {
  Lease& lease = leases_[id];
  if (request.kind == MvccRequest::Kind::kGrant) {
    if (request.ok()) lease.grant = &request;
    return;
  }
  const bool revokes = request.kind == MvccRequest::Kind::kRevoke;
  if (revokes && request.outcome != Outcome::kFail) {
    lease.first_revoke = std::min(lease.first_revoke, request.call);
  }
  const bool granted = lease.grant != nullptr && lease.grant->ret < request.call;
  if (request.refusal == MvccRequest::Refusal::kNoLease && granted &&
      (lease.denial == nullptr || request.ret < lease.denial->ret)) {
    lease.denial = &request;
  }
  if (!request.ok()) return;
  lease.use = &request;
  if (!revokes) {
    lease.used_until = std::max(lease.used_until, request.revision);
  } else if (lease.revocation != nullptr) {
    Revived(id, *lease.revocation, request);
  } else {
    lease.revocation = &request;
  }
}

void MvccLeases::Revived(int64_t id, const MvccRequest& end, const MvccRequest& use) const {
  log_.Report("revived-lease", "", use.revision, {end.operation, use.operation}, [&] {
    return "A lease came back after it had ended.\n" + log_.Name(end.operation) +
           (end.ok() ? " revoked lease " : " did not find lease ") + std::to_string(id) + ", but " +
           log_.Name(use.operation) + " found it afterwards.";
  });
}

bool MvccLeases::MayEndBefore(const Lease& lease, uint32_t operation) const {
  const History& history = log_.findings().history();
  if (lease.first_revoke < history.operations()[operation].ret) return true;
  if (lease.grant == nullptr || !clocks_are_right_ || log_.history().incomplete) return true;
  const int64_t granted = history.times()[lease.grant->operation].call;
  const int64_t now = history.times()[operation].ret;
  if (granted == kNoTime || now == kNoTime) return true;
  // Half of its time is far more than the clocks of two machines drift apart.
  return static_cast<double>(now) - static_cast<double>(granted) >=
         0.5e9 * static_cast<double>(lease.grant->ttl);
}

bool MvccLeases::MayEnd(int64_t id, int64_t first, int64_t last) const {
  const auto found = leases_.find(id);
  if (found == leases_.end()) return id != 0;
  const Lease& lease = found->second;
  if (lease.revocation != nullptr) {
    const int64_t revision = lease.revocation->revision;
    return first <= revision && revision <= last &&
           lease.revocation->call < log_.findings().op(log_.Witness(revision)).ret;
  }
  return lease.used_until < last && MayEndBefore(lease, log_.Witness(last));
}

const MvccRequest* MvccLeases::Revocation(int64_t id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() ? nullptr : found->second.revocation;
}

}  // namespace cleave

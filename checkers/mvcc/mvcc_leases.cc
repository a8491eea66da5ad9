// See mvcc_leases.h.
#include "checkers/mvcc/mvcc_leases.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// The nemesis marks the evidence of each fault that strikes clocks. Histories without such marks
/// can have only Cleave's own fault, or those of Jepsen.
std::vector<std::pair<Position, Position>> TimesOfWrongClocks(const History& history) {
  std::vector<std::pair<Position, Position>> times;
  const Json::json_pointer mark("/evidence/clocks");
  for (const FaultSpan& span : history.course().faults) {
    const bool marked = span.injected.contains(mark) && span.injected[mark] == true;
    if (marked || (span.fault == "clock" && !span.action)) {
      times.emplace_back(span.asked.position, span.last());
    }
  }
  const FasterTime faster(history);
  for (const FasterSpan& span : faster.spans()) {
    times.emplace_back(span.begin.position, span.end.position);
  }
  const auto of_jepsen = history.course().Marks({"bump-clock", "strobe-clock", "scramble-clock"});
  if (!of_jepsen.empty()) times.emplace_back(of_jepsen.front().get().position, kNever);
  return times;
}

}  // namespace

MvccLeases::MvccLeases(const MvccLog& log)
    : log_(log),
      leases_(log.history().leases.size()),
      wrong_clocks_(TimesOfWrongClocks(log.findings().history())) {
  for (const MvccRequest& request : log.history().requests) {
    if (request.lease != 0) Take(request, request.lease);
    if (log.history().report) continue;
    std::set<MvccLease> named;
    for (const bool then : {true, false}) {
      if (request.ok() && then != request.succeeded) continue;
      for (const MvccStep& step : then ? request.then : request.otherwise) {
        if (step.lease != 0) named.insert(step.lease);
      }
    }
    // A refusal does not say which of several leases is missing.
    if (!request.ok() && named.size() > 1) continue;
    for (const MvccLease id : named) Take(request, id);
  }
  for (MvccLease id = 1; id < leases_.size(); ++id) {
    Lease& lease = leases_[id];
    std::ranges::stable_sort(lease.revocations, {}, &MvccRequest::revision);
    if (lease.denial == nullptr) continue;
    const MvccRequest& denial = *lease.denial;
    if (lease.use != nullptr && denial.ret < lease.use->call) {
      Revived(id, denial, *lease.use);
    } else if (!MayEndBefore(lease, denial.operation)) {
      log.Report("lost-lease", "", 0, {lease.grant->operation, denial.operation}, [&] {
        return Format(
            "A lease disappeared long before its time.\n"
            "{} created lease {} for {} s. Nobody had revoked it, but {} did not find it.",
            log.Name(lease.grant->operation), log.history().leases[id], lease.grant->ttl,
            log.Name(denial.operation));
      });
    }
  }
  if (!log.history().report && leases_.size() > 1) FindEnds();
}

void MvccLeases::FindEnds() {
  const auto& requests = log_.history().requests;
  // The oldest revision that a request from this one on found.
  std::vector<int64_t> oldest(requests.size() + 1, INT64_MAX);
  for (size_t i = requests.size(); i-- > 0;) {
    const MvccRequest& request = requests[i];
    const int64_t found = request.revision - (request.writes ? 1 : 0);
    oldest[i] = std::min(oldest[i + 1], request.local || request.revision == 0 ? INT64_MAX : found);
  }
  for (Lease& lease : leases_) {
    if (!lease.revocations.empty()) {
      lease.end = {lease.revocations[0], lease.revocations[0]->revision};
    }
    if (lease.denial == nullptr) continue;
    const auto later =
        std::ranges::upper_bound(requests, lease.denial->ret, {}, &MvccRequest::call);
    const int64_t revision = oldest[static_cast<size_t>(later - requests.begin())];
    if (revision < lease.end.revision) lease.end = {lease.denial, revision};
  }
}

void MvccLeases::Take(const MvccRequest& request, MvccLease id) {
  Lease& lease = leases_[id];
  if (request.kind == MvccRequest::Kind::kGrant) {
    if (request.ok()) lease.grant = &request;
    return;
  }
  const bool revokes = request.kind == MvccRequest::Kind::kRevoke;
  if (revokes && request.outcome != Outcome::kFail) {
    lease.first_revoke = std::min(lease.first_revoke, request.call);
    if (!request.ok()) lease.unanswered.push_back(request.call);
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
  } else if (!lease.revocations.empty() && !log_.history().report) {
    Revived(id, *lease.revocations[0], request);
  } else {
    lease.revocations.push_back(&request);
  }
}

void MvccLeases::Revived(MvccLease id, const MvccRequest& end, const MvccRequest& use) const {
  log_.Report("revived-lease", "", use.revision, {end.operation, use.operation}, [&] {
    return Format(
        "A lease came back after it had ended.\n"
        "{} {} {}, but {} found it afterwards.",
        log_.Name(end.operation), end.ok() ? "revoked lease" : "did not find lease",
        log_.history().leases[id], log_.Name(use.operation));
  });
}

bool MvccLeases::MayEndBefore(const Lease& lease, uint32_t operation) const {
  const History& history = log_.findings().history();
  const Position ret = history.operations()[operation].ret;
  if (lease.first_revoke < ret || lease.grant == nullptr || log_.history().unread_writes) {
    return true;
  }
  for (const auto& [from, until] : wrong_clocks_) {
    if (from < ret && until > lease.grant->call) return true;
  }
  const int64_t granted = history.times()[lease.grant->operation].call;
  const int64_t now = history.times()[operation].ret;
  if (granted == kNoTime || now == kNoTime) return true;
  // Half of its time is far more than the clocks of two machines drift apart.
  return static_cast<double>(now) - static_cast<double>(granted) >=
         0.5e9 * static_cast<double>(lease.grant->ttl);
}

bool MvccLeases::MayEnd(MvccLease id, int64_t first, int64_t last, size_t ends) const {
  if (id == 0 || id == kUnknownLease) return id != 0;
  if (RevocationIn(id, first, last) != nullptr) return true;
  const Lease& lease = leases_[id];
  if (log_.history().report) {
    return ends < lease.unanswered.size() && lease.unanswered[ends] < log_.Seen(last);
  }
  return ends == 0 && lease.revocations.empty() && lease.used_until < last &&
         MayEndBefore(lease, log_.Witness(last));
}

const MvccRequest* MvccLeases::RevocationIn(MvccLease id, int64_t first, int64_t last) const {
  const std::vector<const MvccRequest*>& all = leases_[id].revocations;
  auto at = std::ranges::lower_bound(all, first, {}, &MvccRequest::revision);
  for (; at != all.end() && (*at)->revision <= last; ++at) {
    if ((*at)->call < log_.Seen((*at)->revision)) return *at;
  }
  return nullptr;
}

}  // namespace cleave

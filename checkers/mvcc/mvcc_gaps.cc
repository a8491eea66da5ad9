// See mvcc_gaps.h.
#include "checkers/mvcc/mvcc_gaps.h"

#include <algorithm>

#include "harness/base/format.h"

namespace cleave {
namespace {

/// A gap with more possible causes counts as explained, and is left to the search. This bounds the
/// cost of each gap.
constexpr size_t kMostMvccCauses = 64;

}  // namespace

std::vector<MvccEffect> MvccEffectsOf(std::span<const MvccStep> steps) {
  std::vector<MvccEffect> effects;
  for (const MvccStep& step : steps) {
    if (step.kind == MvccStep::Kind::kGet) continue;
    effects.emplace_back(step.range.single ? step.range.key : kNone, step.value);
    if (step.kind == MvccStep::Kind::kPut) effects.emplace_back(step.range.key, kUnknownValue);
  }
  return effects;
}

const MvccChange& MostTellingChange(const MvccRevision& gap) {
  return *std::ranges::min_element(gap.changes, {}, [](const MvccChange& change) {
    return std::max(change.entry.value, kUnknownValue - 1);
  });
}

MvccGaps::MvccGaps(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys)
    : log_(log), leases_(leases), keys_(*keys) {
  for (const MvccRequest& request : log.history().requests) {
    if (request.outcome != Outcome::kInfo) continue;
    for (const Branch branch : {Branch{&request, true}, Branch{&request, false}}) {
      for (const MvccEffect& effect : MvccEffectsOf(branch.steps())) {
        unanswered_[effect].push_back(branch);
      }
    }
  }
}

bool MvccGaps::Deletes(MvccKey key, const MvccRevision& gap) {
  return gap.ChangeOf(key) != nullptr || !keys_.Closed(gap.number) ||
         keys_.InDoubt(key, gap.number - 1);
}

bool MvccGaps::Fits(const Branch& branch, const MvccRevision& gap) {
  const std::optional<bool> holds = keys_.Holds(branch.request->conditions, gap.number - 1);
  if (holds && *holds != branch.then) return false;
  for (const MvccChange& change : gap.changes) {
    const MvccEntry& entry = change.entry;
    const auto makes = [&](const MvccStep& step) {
      return step.kind != MvccStep::Kind::kGet && step.range.Has(entry.key) &&
             MayBeSameValue(step.value, entry.value) &&
             (entry.lease == kUnknownLease || entry.lease == step.lease);
    };
    if (std::ranges::none_of(branch.steps(), makes)) return false;
  }
  for (const MvccStep& step : branch.steps()) {
    if (step.kind == MvccStep::Kind::kPut && keys_.Closed(gap.number) &&
        gap.ChangeOf(step.range.key) == nullptr) {
      return false;
    }
    if (step.kind != MvccStep::Kind::kDelete) continue;
    for (const MvccKey key : keys_.Live(step.range)) {
      if (!Deletes(key, gap)) return false;
    }
  }
  return true;
}

bool MvccGaps::LeaseFits(const MvccRevision& gap) {
  MvccLease lease = kUnknownLease;
  for (const MvccChange& change : gap.changes) {
    if (!change.entry.deleted()) return false;
    // It may have been attached to any lease meanwhile.
    if (keys_.MayBePut(change.entry.key, gap.number - 1)) continue;
    const MvccEntry& last = keys_[change.entry.key].last.entry;
    const MvccLease own = last.deleted() ? 0 : last.lease;
    if (own == kUnknownLease) continue;
    if (lease != kUnknownLease && lease != own) return false;
    lease = own;
  }
  if (!leases_.MayEnd(lease, gap.number, gap.number)) return false;
  return std::ranges::all_of(keys_.Attached(lease), [&](MvccKey key) { return Deletes(key, gap); });
}

bool MvccGaps::Match(size_t gap, std::set<const MvccRequest*>* tried) {
  if (tried->size() > kMostMvccCauses) return true;
  for (const Branch& cause : causes_[gap]) {
    if (!tried->insert(cause.request).second) continue;
    const auto taken = made_.find(cause.request);
    if (taken != made_.end() && !Match(taken->second, tried)) continue;
    made_[cause.request] = gap;
    return true;
  }
  return false;
}

void MvccGaps::Complete(const Branch& branch, const MvccRevision& gap,
                        std::vector<MvccChange>* changes) {
  const uint32_t source = branch.request->operation;
  for (const MvccStep& step : branch.steps()) {
    if (step.kind == MvccStep::Kind::kPut) {
      const MvccEntry put = {step.range.key, step.value, gap.number, 0, 0, step.lease};
      if (const MvccChange* const known = gap.ChangeOf(put.key)) {
        MergeMvccFields(put, &(*changes)[static_cast<size_t>(known - gap.changes.data())].entry);
      } else {
        changes->push_back({put, source});
      }
    }
    if (step.kind != MvccStep::Kind::kDelete) continue;
    for (const MvccKey key : keys_.Live(step.range)) {
      if (gap.ChangeOf(key) != nullptr || keys_.InDoubt(key, gap.number - 1)) continue;
      changes->push_back({{key, kNoValue, gap.number}, source});
    }
  }
}

std::vector<MvccChange> MvccGaps::Explain(const MvccRevision& gap) {
  std::vector<MvccChange> changes(gap.changes.begin(), gap.changes.end());
  if (log_.foreign().Has(gap.number) || LeaseFits(gap)) return changes;
  if (const std::optional<Branch> cause = Cause(gap)) Complete(*cause, gap, &changes);
  return changes;
}

std::optional<MvccGaps::Branch> MvccGaps::Cause(const MvccRevision& gap) {
  const int64_t revision = gap.number;
  const MvccChange& example = MostTellingChange(gap);
  const uint32_t witness = log_.Witness(revision);
  const Position seen = log_.Seen(revision);
  std::vector<Branch> causes;
  for (const MvccKey key : {example.entry.key, kNone}) {
    const auto found = unanswered_.find({key, example.entry.value});
    if (found == unanswered_.end()) continue;
    const std::vector<Branch>& branches = found->second;
    const auto end = std::ranges::partition_point(
        branches, [seen](const Branch& branch) { return branch.request->call < seen; });
    if (static_cast<size_t>(end - branches.begin()) > kMostMvccCauses) return {};
    for (auto branch = branches.begin(); branch != end; ++branch) {
      log_.findings().Step(16, witness);
      if (Fits(*branch, gap)) causes.push_back(*branch);
    }
  }
  if (causes.empty()) {
    const MvccChange before = keys_[example.entry.key].last;
    const MvccLease lease = before.entry.lease;
    const bool leased = example.entry.deleted() && lease != 0 && lease != kUnknownLease;
    log_.Report("unexplained-change", "", revision, {example.source, witness}, [&] {
      return Format(
          "No request explains the changes of {}.\n"
          "{} No write was answered with that revision. None of those without an answer can have "
          "made exactly its changes before {} returned{}.",
          MvccRevisionWords(revision), log_.Proof(example), log_.Name(witness),
          leased ? Format(", and neither can the end of lease {}", log_.history().leases[lease])
                 : "");
    });
    return {};
  }
  causes_.push_back(causes);
  examples_.push_back(example);
  std::set<const MvccRequest*> tried;
  if (Match(causes_.size() - 1, &tried)) {
    return causes.size() == 1 ? std::optional(causes[0]) : std::nullopt;
  }
  const uint32_t request = causes[0].request->operation;
  const MvccChange& other = examples_[made_.at(causes[0].request)];
  log_.Report("applied-twice", "duplicate", revision, {request, other.source, example.source}, [&] {
    return Format(
        "A request took effect twice.\n"
        "{} {} Of the requests without an answer, {} can have made either, but none is left for "
        "the other.",
        log_.Proof(other), log_.Proof(example), log_.Name(request));
  });
  return {};
}

}  // namespace cleave

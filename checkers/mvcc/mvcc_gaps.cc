// See mvcc_gaps.h.
#include "checkers/mvcc/mvcc_gaps.h"

#include <algorithm>

namespace cleave {
namespace {

/// A gap with more possible causes counts as explained. This bounds the cost of each gap.
constexpr size_t kMostMvccCauses = 64;

}  // namespace

MvccGaps::MvccGaps(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys)
    : log_(log), leases_(leases), keys_(*keys) {
  for (const MvccRequest& request : log.history().requests) {
    if (request.outcome != Outcome::kInfo) continue;
    for (const auto* steps : {&request.then, &request.otherwise}) {
      for (const MvccStep& step : *steps) {
        if (step.kind == MvccStep::Kind::kGet) continue;
        const std::string_view key = step.range.end.empty() ? step.range.key : "";
        unanswered_[{key, step.value}].push_back({&request, steps});
      }
    }
  }
}

bool MvccGaps::Deletes(std::string_view key, int64_t revision, const MvccRevision& gap) {
  return gap.changes.contains(key) || !keys_.Closed(revision) ||
         keys_.InDoubt(keys_[key], revision - 1);
}

bool MvccGaps::Fits(const Branch& branch, int64_t revision, const MvccRevision& gap) {
  const std::optional<bool> holds = keys_.Holds(branch.request->conditions, revision - 1);
  if (holds && *holds != (branch.steps == &branch.request->then)) return false;
  for (const auto& row : gap.changes) {
    const MvccEntry& entry = row.second.entry;
    const auto makes = [&](const MvccStep& step) {
      return step.kind != MvccStep::Kind::kGet && step.range.Has(entry.key) &&
             step.value == entry.value &&
             (entry.lease == kUnknownLease || entry.lease == step.lease);
    };
    if (std::ranges::none_of(*branch.steps, makes)) return false;
  }
  for (const MvccStep& step : *branch.steps) {
    if (step.kind == MvccStep::Kind::kPut && keys_.Closed(revision) &&
        !gap.changes.contains(step.range.key)) {
      return false;
    }
    if (step.kind != MvccStep::Kind::kDelete) continue;
    for (const std::string_view key : keys_.Live(step.range)) {
      if (!Deletes(key, revision, gap)) return false;
    }
  }
  return true;
}

bool MvccGaps::LeaseFits(int64_t revision, const MvccRevision& gap) {
  int64_t lease = kUnknownLease;
  for (const auto& [name, change] : gap.changes) {
    const MvccKeys::Key& key = keys_[name];
    if (!change.entry.deleted()) return false;
    // It may have been attached to any lease meanwhile.
    if (key.first_write != kNever && keys_.InDoubt(key, revision - 1)) continue;
    const int64_t own = key.last.entry.deleted() ? 0 : key.last.entry.lease;
    if (own == kUnknownLease) continue;
    if (lease != kUnknownLease && lease != own) return false;
    lease = own;
  }
  if (!leases_.MayEnd(lease, revision, revision)) return false;
  return std::ranges::all_of(keys_.Attached(lease),
                             [&](std::string_view key) { return Deletes(key, revision, gap); });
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

void MvccGaps::Complete(const Branch& branch, int64_t revision, MvccRevision* gap) {
  const uint32_t source = branch.request->operation;
  for (const MvccStep& step : *branch.steps) {
    if (step.kind == MvccStep::Kind::kPut) {
      const MvccChange put = {{step.range.key, step.value, revision}, source};
      gap->changes.emplace(step.range.key, put).first->second.entry.lease = step.lease;
    }
    if (step.kind != MvccStep::Kind::kDelete) continue;
    for (const std::string_view key : keys_.Live(step.range)) {
      if (keys_.InDoubt(keys_[key], revision - 1)) continue;
      gap->changes.emplace(key, MvccChange{{key, kNoValue, revision}, source});
    }
  }
}

void MvccGaps::Explain(int64_t revision, MvccRevision* gap) {
  if (gap->changes.empty() || log_.history().incomplete || LeaseFits(revision, *gap)) return;
  // Values are mostly unique, so a put leaves the fewest requests to try.
  auto telling = std::ranges::find_if(gap->changes,
                                      [](const auto& row) { return !row.second.entry.deleted(); });
  const MvccChange example =
      (telling == gap->changes.end() ? gap->changes.begin() : telling)->second;
  const uint32_t witness = log_.Witness(revision);
  const Position seen = log_.findings().op(witness).ret;
  std::vector<Branch> causes;
  for (const std::string_view key : {example.entry.key, std::string_view()}) {
    const std::vector<Branch>& branches = unanswered_[{key, example.entry.value}];
    const auto end = std::ranges::partition_point(
        branches, [seen](const Branch& branch) { return branch.request->call < seen; });
    if (static_cast<size_t>(end - branches.begin()) > kMostMvccCauses) return;
    for (auto branch = branches.begin(); branch != end; ++branch) {
      log_.findings().Step(16, witness);
      if (Fits(*branch, revision, *gap)) causes.push_back(*branch);
    }
  }
  if (causes.empty()) {
    const MvccChange before = keys_[example.entry.key].last;
    const bool leased = example.entry.deleted() && before.entry.lease > 0;
    log_.Report("unexplained-change", "", revision, {example.source, witness}, [&] {
      return "No request explains the changes of " + MvccRevisionWords(revision) + ".\n" +
             log_.Proof(example) + " No write was answered with that revision. None of those " +
             "without an answer can have made exactly its changes before " + log_.Name(witness) +
             " returned" +
             (leased ? ", and neither can the end of lease " + std::to_string(before.entry.lease)
                     : "") +
             ".";
    });
    return;
  }
  causes_.push_back(causes);
  examples_.push_back(example);
  std::set<const MvccRequest*> tried;
  if (Match(causes_.size() - 1, &tried)) {
    if (causes.size() == 1) Complete(causes[0], revision, gap);
    return;
  }
  const uint32_t request = causes[0].request->operation;
  const MvccChange& other = examples_[made_.at(causes[0].request)];
  log_.Report("applied-twice", "duplicate", revision, {request, other.source, example.source}, [&] {
    return "A request took effect twice.\n" + log_.Proof(other) + " " + log_.Proof(example) +
           " Of the requests without an answer, " + log_.Name(request) +
           " can have made either, but none is left for the other.";
  });
}

}  // namespace cleave

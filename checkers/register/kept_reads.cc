// See kept_reads.h.
#include "checkers/register/kept_reads.h"

#include <algorithm>
#include <map>
#include <set>

namespace cleave {
namespace {

/// Returns the last read of each interval in which no change was under way. Two reads of one
/// interval could differ although no cas is wrong, so only one is kept.
std::set<uint32_t> ReadsAtRest(const RegisterKey& key) {
  std::vector<Position> calls, all_over = {0};  // all_over[n]: when the first n changes had ended
  for (const RegisterOp& op : key.ops) {
    if (!op.changes()) continue;
    calls.push_back(op.call);
    all_over.push_back(std::max(all_over.back(), op.ret));
  }
  std::map<ptrdiff_t, uint32_t> last;  // by the number of earlier changes
  for (const RegisterOp& op : key.ops) {
    const ptrdiff_t begun = std::ranges::lower_bound(calls, op.ret) - calls.begin();
    if (op.kind == RegisterOp::Kind::kRead && all_over[begun] < op.call) last[begun] = op.operation;
  }
  std::set<uint32_t> reads;
  for (const auto& [changes, read] : last) reads.insert(read);
  return reads;
}

}  // namespace

void KeepReads(const History& history, const ByKey& keys, size_t i, RegisterReads reads,
               RegisterKey* key) {
  std::vector<Position> first_written(key->values.size(), kNever);
  for (const RegisterOp& op : key->ops) {
    if (op.changes()) first_written[op.b] = std::min(first_written[op.b], op.call);
  }
  std::set<ValueId> refused;
  for (const uint32_t index : keys.Operations(i)) {
    const Operation& op = history.operations()[index];
    if (op.function == kCas && op.outcome == Outcome::kFail)
      refused.insert(history.values().Elements(op.input)[1]);
  }
  const auto at_rest = reads == RegisterReads::kAtRest ? ReadsAtRest(*key) : std::set<uint32_t>();
  std::erase_if(key->ops, [&](const RegisterOp& op) {
    if (op.kind != RegisterOp::Kind::kRead || at_rest.contains(op.operation)) return false;
    if (op.a == RegisterKey::kInitial || first_written[op.a] < op.ret) return true;
    return reads != RegisterReads::kMayLag && !refused.contains(key->values[op.a]);
  });
}

}  // namespace cleave

// See lost_writes.h.
#include "checkers/sessions/lost_writes.h"

#include <map>
#include <unordered_map>
#include <vector>

#include "checkers/final_reads.h"
#include "checkers/no_index.h"
#include "checkers/words.h"

namespace cleave {
namespace {

struct KeyWrites {
  uint32_t first = kNone;                           // replaced the initial value
  std::unordered_map<ValueId, uint32_t> replaced;   // by value: the operation that replaced it
  std::unordered_map<int32_t, ValueId> by_process;  // what each process wrote last
  std::vector<uint32_t> final_reads;

  void Write(uint32_t operation, int32_t process, ValueId value) {
    if (first == kNone) first = operation;
    const auto [own, is_new] = by_process.try_emplace(process, value);
    if (is_new) return;
    replaced.emplace(own->second, operation);
    own->second = value;
  }
  uint32_t ReplacedBy(ValueId value, ValueId initial) const {
    if (value == initial || value == kNull) return first;
    const auto found = replaced.find(value);
    return found == replaced.end() ? kNone : found->second;
  }
};

Anomaly LostWrite(const History& history, uint32_t write, uint32_t read) {
  const Operation &lost = history.operations()[write], &seen = history.operations()[read];
  return {"lost-write",
          "The store lost " + ProcessOf(history, lost) + history.Describe(write) +
              ", which it had acknowledged" + AtEvent(lost.ret) +
              ". Once it had recovered, the last reads of the key showed an older value, e.g. " +
              ProcessOf(history, seen) + history.Describe(read) + AtEvent(seen.ret) + ".",
          {write, read},
          lost.key,
          {}};
}

}  // namespace

std::optional<Anomaly> FindLostWrite(const History& history, ValueId initial) {
  const Position final_phase = FinalPhase(history);
  if (final_phase == kNever) return std::nullopt;
  std::map<KeyId, KeyWrites> keys;
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome != Outcome::kOk) continue;
    KeyWrites& key = keys[op.key];
    if (op.function == kWrite) {
      key.Write(i, op.process, op.input);
    } else if (op.function == kCas) {
      const auto old_and_new = history.values().Elements(op.input);
      key.replaced.emplace(old_and_new[0], i);
      key.Write(i, op.process, old_and_new[1]);
    } else if (op.function == kRead && op.call > final_phase) {
      key.final_reads.push_back(i);
    }
  }
  for (const auto& [id, key] : keys) {
    uint32_t write = kNone;
    LastReads last(history);
    for (size_t i = key.final_reads.size(); i-- > 0;) {
      const uint32_t read = key.final_reads[i];
      if (!last.IsLast(read)) continue;
      write = key.ReplacedBy(history.operations()[read].output, initial);
      if (write == kNone) break;
    }
    if (write == kNone) continue;
    const uint32_t read = key.final_reads.back();
    return LostWrite(history, key.ReplacedBy(history.operations()[read].output, initial), read);
  }
  return std::nullopt;
}

}  // namespace cleave

// Checks for G2, a cycle of anti-dependencies: two transactions both insert a row, although each
// does so only if the other has not.
#include "checkers/by_key.h"
#include "checkers/final_reads.h"
#include "checkers/findings.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/with_promise.h"

namespace cleave {
namespace {

struct Inserts {
  uint32_t attempts = 0, committed = 0;
  uint32_t first = kNone;  // the first ok insert, in call order
};

/// The key that an insert is for.
ValueId KeyOfInsert(const Findings& findings, uint32_t i) {
  const Operation& op = findings.op(i);
  const ValueTable& values = findings.values();
  if (op.key != kNoKey) return findings.history().keys()[op.key];
  if (values.IsList(op.input)) {
    const auto parts = values.Elements(op.input);
    if (parts.size() == 2 && values.IsList(parts[1])) return parts[0];
  }
  throw std::invalid_argument("an insert has a key, or is [key, [a-id, b-id]]; " +
                              findings.Name(i) + " has " + findings.Text(op.input));
}

void BothCommitted(Findings* findings, uint32_t first, uint32_t second, ValueId key) {
  findings->Report("G2", findings->op(second).key, {first, second}, [&] {
    return Explained{"Two transactions inserted for key " + findings->Text(key) +
                         ", each after reading that no other had.\n" + findings->Name(first) +
                         " and " + findings->Name(second) +
                         " were both acknowledged. Whichever came first, the other one relied on " +
                         "an outdated read. This is a write skew.",
                     {{"key", findings->values().ToShortJson(key)}},
                     "write skew"};
  });
}

/// The final inserts of a run read the keys back.
void RowIsGone(Findings* findings, uint32_t first, uint32_t second, ValueId key) {
  findings->Report("lost", findings->op(second).key, {first, second}, [&] {
    return Explained{"The store lost the row of key " + findings->Text(key) + ".\n" +
                         findings->Name(first) + " was acknowledged. After the store had " +
                         "recovered, " + findings->Name(second) + " found no row.",
                     {{"key", findings->values().ToShortJson(key)}}};
  });
}

/// An insert that fails with `too-late` has read a row, which somebody must have inserted.
Shown FindUninsertedRows(Findings* findings) {
  const History& history = findings->history();
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  const ValueId too_late = values.FindString("too-late");
  std::vector<Position> inserted(values.size(), kNever);  // by key: from when on a row may exist
  for (uint32_t i = 0; i < ops.size(); ++i) {
    Position& first = inserted[KeyOfInsert(*findings, i)];
    if (ops[i].outcome != Outcome::kFail) first = std::min(first, ops[i].call);
  }
  for (uint32_t i = 0; i < ops.size() && too_late != kNoValue; ++i) {
    ValueId error = history.errors()[i];
    if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
    const ValueId key = KeyOfInsert(*findings, i);
    if (ops[i].outcome != Outcome::kFail || error != too_late || inserted[key] < ops[i].ret)
      continue;
    findings->Report("unexpected", ops[i].key, {i}, [&] {
      return Explained{"An insert found a row of key " + findings->Text(key) +
                           ", which nobody had inserted.\n" + findings->Name(i) +
                           " failed with too-late, but every insert that was called before it " +
                           "returned had certainly failed.",
                       {{"key", values.ToShortJson(key)}}};
    });
  }
  return {};
}

}  // namespace

CheckResult CheckG2(const History& history, const CheckOptions& options) {
  CheckResult narrow = Judged("g2", history, options, [&](Findings* findings) {
    const FunctionId insert = FunctionNamed(history, "insert");
    findings->Hold(history.values().size() * sizeof(Inserts), "the keys");
    std::vector<Inserts> keys(history.values().size());
    const Position final_phase = FinalPhase(history);
    for (uint32_t i = 0; i < history.operations().size(); ++i) {
      const Operation& op = history.operations()[i];
      if (op.function != insert) UnknownFunction(history, i, "insert");
      findings->Step(1, i);
      const ValueId name = KeyOfInsert(*findings, i);
      Inserts& key = keys[name];
      ++key.attempts;
      if (op.outcome != Outcome::kOk) continue;
      if (++key.committed == 1) {
        key.first = i;
      } else if (findings->op(key.first).ret < final_phase && op.call > final_phase) {
        RowIsGone(findings, key.first, i, name);
      } else {
        BothCommitted(findings, key.first, i, name);
      }
    }
    uint64_t used = 0, contended = 0, legal = 0;
    for (const Inserts& key : keys) {
      used += key.attempts > 0;
      contended += key.attempts > 1 && key.committed > 0;
      legal += key.committed == 1;
    }
    Shown shown;
    shown.data = {{"keys", used}, {"contended", contended}, {"legal", legal}};
    if (contended == 0) shown.unknown = "no key had two inserts of which one was ok";
    shown.valid = "on each of " + std::to_string(contended) +
                  " keys that two transactions wanted, only one inserted";
    return shown;
  });
  return WithPromise(std::move(narrow), history, options, FindUninsertedRows);
}

}  // namespace cleave

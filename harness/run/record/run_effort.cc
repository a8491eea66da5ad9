// See run_effort.h.
#include "harness/run/record/run_effort.h"

#include <set>

#include "harness/base/json_at.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr std::pair<const char*, uint64_t RunEffort::*> kFiguresOfEffort[] = {
    {"leader-changes", &RunEffort::leader_changes},
    {"restarts", &RunEffort::restarts},
    {"writes", &RunEffort::writes},
    {"read-back", &RunEffort::read_back},
    {"nodes", &RunEffort::nodes},
    {"nodes-read", &RunEffort::nodes_read}};

/// Calls `take(reads, key, value)` for each access to a register, a set or a list.
template <class Take>
void ForEachAccessOf(const History& history, const Operation& op, const Take& take) {
  const ValueTable& values = history.values();
  const ValueId key = op.key == kNoKey ? kNull : history.keys()[op.key];
  if (op.function == kRead) take(true, key, op.output);
  if (op.function == kWrite || op.function == kAdd) take(false, key, op.input);
  if (op.function == kCas && values.IsList(op.input) && values.Elements(op.input).size() == 2) {
    take(false, key, values.Elements(op.input)[1]);
  }
  if (op.function != kTxn || !values.IsList(op.output)) return;
  for (const ValueId step : values.Elements(op.output)) {
    if (!values.IsList(step) || values.Elements(step).size() != 3) continue;
    const auto parts = values.Elements(step);
    take(parts[0] == values.FindString("r"), parts[1], parts[2]);
  }
}

void CountWritesReadBack(const History& history, RunEffort* effort) {
  const Position final = FinalPhase(history);
  const auto ops = history.operations();
  std::set<std::pair<ValueId, ValueId>> returned;  // keys with values, and with their elements
  std::set<std::string> nodes;
  // It goes backwards, so that the final reads come before the writes.
  for (size_t i = ops.size(); i-- > 0;) {
    if (ops[i].outcome != Outcome::kOk) continue;
    const bool is_final = ops[i].call > final;
    if (is_final) nodes.insert(OnNode(history, i));
    ForEachAccessOf(history, ops[i], [&](bool reads, ValueId key, ValueId value) {
      if (!reads) {
        ++effort->writes;
        effort->read_back += returned.erase({key, value});
      } else if (is_final && returned.emplace(key, value).second &&
                 history.values().IsList(value)) {
        for (const ValueId one : history.values().Elements(value)) returned.emplace(key, one);
      }
    });
  }
  effort->nodes_read = std::min<uint64_t>(nodes.size(), effort->nodes);
}

}  // namespace

void RunEffort::Add(const RunEffort& other) {
  for (const auto& [key, figure] : kFiguresOfEffort) this->*figure += other.*figure;
}

std::string RunEffort::Words() const {
  std::string text = CountOf(leader_changes, "leader change") + ", " + CountOf(restarts, "restart");
  if (nodes_read == 0) return text;
  // The final reads of a counter or a bank show no single write.
  text += read_back > 0 ? ", " + CountOf(read_back, "write") + " read back" : ", final reads";
  return text + " on " + Grouped(nodes_read) + " of " + CountOf(nodes, "node");
}

std::optional<RunEffort> EffortOfRun(const History& history, int nodes) {
  RunEffort effort = {.nodes = static_cast<uint64_t>(nodes)};
  bool counted = false;
  std::string leader;
  for (const FaultEvent& event : history.faults()) {
    const std::string& name = history.FunctionName(event.function);
    if (event.value == kNoValue) continue;
    if (name != "phase" && name != "leader" && name != kGuessedLeaderMark) continue;
    const Json value = history.values().ToJson(event.value);
    counted = counted || value.contains("restarts");
    effort.restarts += CountAt(value, "restarts");
    const std::string node = TextAt(value, "node");
    if (node.empty() || node == leader) continue;
    effort.leader_changes += !leader.empty();
    leader = node;
  }
  if (!counted) return std::nullopt;
  CountWritesReadBack(history, &effort);
  return effort;
}

Json ToJson(const RunEffort& effort) {
  Json json;
  for (const auto& [key, figure] : kFiguresOfEffort) json[key] = effort.*figure;
  return json;
}

std::optional<RunEffort> EffortFromJson(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  RunEffort effort;
  for (const auto& [key, figure] : kFiguresOfEffort) effort.*figure = CountAt(json, key);
  return effort;
}

}  // namespace cleave

// See run_effort.h.
#include "harness/record/run_effort.h"

#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"
#include "harness/history/verdict_words.h"
#include "harness/record/replica_marks.h"

namespace cleave {
namespace {

constexpr std::pair<const char*, uint64_t RunEffort::*> kFiguresOfEffort[] = {
    {"leader-changes", &RunEffort::leader_changes},
    {"guessed-leader-changes", &RunEffort::guessed_changes},
    {"leaders", &RunEffort::leaders},
    {"restarts", &RunEffort::restarts},
    {"writes", &RunEffort::writes},
    {"read-back", &RunEffort::read_back},
    {"read-on-fewer", &RunEffort::read_on_fewer},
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

void CountWritesReadBack(const History& history, const FinalReplicas& replicas, RunEffort* effort) {
  const Position final = FinalPhase(history);
  const auto ops = history.operations();
  // Each node has a bit. It has returned keys with values, and with their elements.
  std::map<std::string, uint64_t> nodes;
  std::map<std::pair<ValueId, ValueId>, uint64_t> returned;
  uint64_t all = 0;
  const auto bit_of = [&](size_t i) -> uint64_t {
    const std::string& node = replicas.NodeOf(history, i);
    return node.empty() ? 0 : nodes.try_emplace(node, 1ULL << nodes.size() % 64).first->second;
  };
  // It goes backwards, so that the final reads come before the writes.
  for (size_t i = ops.size(); i-- > 0;) {
    if (ops[i].outcome != Outcome::kOk) continue;
    const bool is_final = ops[i].call > final;
    const uint64_t node = is_final ? bit_of(i) : 0;
    all |= node;
    ForEachAccessOf(history, ops[i], [&](bool reads, ValueId key, ValueId value) {
      if (!reads) {
        ++effort->writes;
        const auto read = returned.extract({key, value});
        effort->read_back += !read.empty();
        effort->read_on_fewer += read && read.mapped() != all;
      } else if (is_final) {
        returned[{key, value}] |= node;
        if (!history.values().IsList(value)) return;
        for (const ValueId one : history.values().Elements(value)) returned[{key, one}] |= node;
      }
    });
  }
  effort->nodes_read = std::min<uint64_t>(nodes.size(), effort->nodes);
}

}  // namespace

void RunEffort::Add(const RunEffort& other) {
  // All runs test the same store, so their nodes do not add up. The run that has left the most of
  // them unread speaks for all.
  const bool worse = nodes_read == 0 ||
                     (other.nodes_read > 0 && other.nodes - other.nodes_read > nodes - nodes_read);
  const RunEffort least = worse ? other : *this;
  for (const auto& [key, figure] : kFiguresOfEffort) this->*figure += other.*figure;
  leaders = std::max(leaders - other.leaders, other.leaders);
  nodes = least.nodes;
  nodes_read = least.nodes_read;
}

std::string RunEffort::WordsOfLeaderChanges() const {
  if (guessed_changes == 0) return CountOf(leader_changes, "leader change");
  if (guessed_changes == leader_changes) return CountOf(leader_changes, "guessed leader change");
  return Format("{} ({} guessed)", CountOf(leader_changes, "leader change"),
                Grouped(guessed_changes));
}

std::string RunEffort::Words() const {
  std::string text = CountOf(restarts, "restart");
  // A store may have no leader.
  if (leader_changes > 0) text = Format("{}, {}", WordsOfLeaderChanges(), text);
  if (read_back > 0) text += Format(", {} read back", CountOf(read_back, "write"));
  if (nodes_read == 0) return text;
  // The final reads of a counter or a bank show no single write.
  if (read_back == 0) text += ", final reads";
  if (read_on_fewer > 0) text += Format(", {} of them", Grouped(read_back - read_on_fewer));
  return Format("{} on {} of {}", text, Grouped(nodes_read), CountOf(nodes, "node"));
}

std::optional<RunEffort> EffortOfRun(const History& history, int nodes) {
  const RunCourse& course = history.course();
  if (!course.phases.restarts) return std::nullopt;
  const Leaders::ChangeCount changes = course.leaders.ChangesWithGuesses();
  RunEffort effort = {.leader_changes = changes.all,
                      .guessed_changes = changes.guessed,
                      .restarts = *course.phases.restarts,
                      .nodes = static_cast<uint64_t>(nodes)};
  std::set<std::string> leaders = {""};
  for (const Leaders::Report& report : course.leaders.reports()) leaders.insert(report.node);
  effort.leaders = leaders.size() - 1;
  CountWritesReadBack(history, FinalReplicasOf(history, nodes), &effort);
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

// See write_story.h.
#include "harness/controller/judge/write_story.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/controller/judge/other_keys.h"
#include "harness/controller/judge/write_fate.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"
#include "harness/run/generator.h"
#include "harness/run/record/run_effort.h"
#include "reports/facts.h"
#include "reports/timeline/events.h"

namespace cleave {
namespace {

struct LeaderInStory {
  int64_t time;
  std::string node;  // "": none
  bool guessed;
};

/// Those that the store has named, and those that Cleave has guessed while it named none.
std::vector<LeaderInStory> NamedAndGuessedLeaders(const History& history) {
  std::vector<LeaderInStory> leaders;
  for (const auto& [time, node] : LeadersNamed(history)) leaders.push_back({time, node, false});
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != kGuessedLeaderMark) continue;
    leaders.push_back({event.time, TextAt(history.values().ToJson(event.value), "node"), true});
  }
  std::ranges::stable_sort(leaders, {}, &LeaderInStory::time);
  return leaders;
}

/// What all stories of a run draw on.
struct StorySources {
  const History& history;
  const KeysOnDisks& disks;
  std::vector<LeaderInStory> leaders = NamedAndGuessedLeaders(history);
  std::vector<FaultSpan> faults = FaultsAsStruck(history);
};

class WriteStory {
 public:
  WriteStory(const StorySources& run, const WriteFate& fate)
      : run_(run), history_(run.history), fate_(fate), write_(history_.times()[fate.write]) {}

  /// `lost`: a check has found that the write stays away.
  Json Tell(bool lost) {
    AddFaultsAndLeaders();
    AddOperations();
    if (fate_.repeat) AddRepeat(*fate_.repeat);
    AddDisks();
    std::ranges::stable_sort(steps_, {}, &Step::time);
    Json story = {{"headline", Headline(lost)}};
    if (run_.disks.StepsOf(fate_.write) != nullptr) story["followed"] = true;
    for (const Step& step : steps_) {
      story["steps"].push_back(
          {{"time", step.time}, {"nodes", step.nodes}, {"kind", step.kind}, {"text", step.text}});
    }
    return story;
  }

 private:
  struct Step {
    int64_t time;
    std::vector<std::string> nodes;
    std::string kind, text;
  };

  std::string NodeOf(uint32_t op) const { return history_.node_names()[history_.nodes()[op]]; }
  std::string ValueOf(uint32_t read) const {
    return history_.values().ToShortText(history_.operations()[read].output);
  }
  bool Acknowledged() const { return history_.operations()[fate_.write].outcome == Outcome::kOk; }

  /// Compared with the writes before it.
  bool WasOpenForLong() const {
    constexpr int64_t kLeastLongWait = 100 * kMillisecond, kTimesTheUsual = 10;
    constexpr size_t kWritesCompared = 100;
    std::vector<int64_t> waits = {0};
    for (uint32_t i = fate_.write; i-- > 0 && waits.size() < kWritesCompared;) {
      const Operation& op = history_.operations()[i];
      if (op.function == kWrite && op.outcome == Outcome::kOk)
        waits.push_back(history_.times()[i].ret - history_.times()[i].call);
    }
    std::ranges::sort(waits);
    return Acknowledged() && write_.ret - write_.call >
                                 std::max(kLeastLongWait, kTimesTheUsual * waits[waits.size() / 2]);
  }

  /// How long the store had been left alone at the last miss, and the same in words.
  std::pair<int64_t, std::string> CalmBeforeLastMiss() const {
    const int64_t read = history_.times()[fate_.last_miss].call;
    int64_t since = Acknowledged() ? write_.ret : write_.call;
    std::string what = Acknowledged() ? "the acknowledgement" : "the write was sent";
    for (const FaultSpan& fault : run_.faults) {
      if (!fault.healed || fault.healed.time <= since || fault.healed.time > read) continue;
      since = fault.healed.time;
      what = "the last fault had ended";
    }
    return {read - since, Duration(std::max<int64_t>(read - since, 0)) + " after " + what};
  }

  /// A read that comes soon after a fault cannot tell a loss from a lag.
  std::string FateInWords(bool lost) const {
    const auto [calm, when] = CalmBeforeLastMiss();
    const bool settled = lost || calm >= kLongestLag;
    const std::string node = NodeOf(fate_.last_miss);
    const std::string doubt =
        settled ? "" : " " + node + " may only lag, because its last read came " + when + ".";
    switch (fate_.kind) {
      case WriteFate::kNeverSeen: return "The write was never seen." + doubt;
      case WriteFate::kNotRead:
        return "No read looked for the write before the fault, and none found it afterwards." +
               doubt;
      case WriteFate::kVanished: return "The write was seen, and then vanished." + doubt;
      case WriteFate::kLackedByNode:
        if (!settled)
          return "The read was behind: " + NodeOf(fate_.last_sight) + " ended with " +
                 ValueOf(fate_.last_sight) + "." + doubt;
        return "The last read on " + node + " still missed the write, " + when +
               ". The last read on " + NodeOf(fate_.last_sight) + " returned " +
               ValueOf(fate_.last_sight) + ".";
      case WriteFate::kCameBack: return "The read was behind: the value came back.";
      case WriteFate::kUntold: break;
    }
    return "No later read tells whether the write was lost.";
  }

  std::string Headline(bool lost) const {
    if (fate_.repeat) {
      const Times open = history_.times()[fate_.repeat->write];
      return "The write of " + ValueOf(fate_.miss) +
             " seems to have happened twice, as after a retry. It was open for " +
             Duration(open.ret - open.call) + ".";
    }
    if (!WasOpenForLong()) return FateInWords(lost);
    return FateInWords(lost) + " The write was open for " + Duration(write_.ret - write_.call) +
           ".";
  }

  void AddRead(uint32_t read, const char* kind, const std::string& verb) {
    steps_.push_back({history_.times()[read].ret,
                      {NodeOf(read)},
                      kind,
                      "A read on " + NodeOf(read) + verb + ValueOf(read) + "."});
  }

  /// What follows the name of the node that got the write.
  std::string RoleAtCall() const {
    const auto next = std::ranges::upper_bound(run_.leaders, write_.call, {}, &LeaderInStory::time);
    if (next == run_.leaders.begin() || (next - 1)->node != NodeOf(fate_.write)) return "";
    return (next - 1)->guessed ? ", which seemed to lead (a guess)" : ", the last known leader";
  }

  void AddOperations() {
    const std::string node = NodeOf(fate_.write);
    const std::string value =
        history_.values().ToShortText(ValueStoredBy(history_, history_.operations()[fate_.write]));
    steps_.push_back({write_.call,
                      {node},
                      "client",
                      "A client sent the write of " + value + " to " + node + RoleAtCall() + "."});
    if (Acknowledged()) {
      std::string text =
          node + " acknowledged it after " + Duration(write_.ret - write_.call) + ".";
      if (run_.disks.StepsOf(fate_.write) != nullptr) {
        text += " " + run_.disks.SyncedAtAnswer(fate_.write) + " had synced it.";
      } else if (const auto others = run_.disks.Durability()) {
        text += " In this run, " + others->reason + ".";
      }
      steps_.push_back({write_.ret, {node}, "client", text});
    }
    if (fate_.seen_before) AddRead(*fate_.seen_before, "client", " saw ");
    AddRead(fate_.miss, "loss", " missed it, and returned ");
    if (fate_.seen_after) AddRead(*fate_.seen_after, "client", " saw ");
    if (fate_.last_miss != fate_.miss) AddRead(fate_.last_miss, "loss", " still returned ");
  }

  void AddRepeat(const WriteFate::Repeat& repeat) {
    const auto [call, ret] = history_.times()[repeat.write];
    const std::string node = NodeOf(repeat.write), write = "the write of " + ValueOf(fate_.miss);
    const bool ok = history_.operations()[repeat.write].outcome == Outcome::kOk;
    steps_.push_back({call, {node}, "client", "A client sent " + write + " to " + node + "."});
    AddRead(repeat.first_sight, "client", " saw ");
    steps_.push_back({ret,
                      {node},
                      "client",
                      (ok ? node + " acknowledged " : "The client gave up on ") + write + "."});
  }

  /// A store may log its reads too, so the key's first read ends the search for its write.
  void AddDisks() {
    const std::vector<StepOnDisk>* all = run_.disks.StepsOf(fate_.write);
    if (all == nullptr) return;
    const auto ops = history_.operations();
    uint32_t read = fate_.write + 1;
    while (read < fate_.miss && ops[read].key != ops[fate_.write].key) ++read;
    for (auto one = all->begin(); one != all->end(); ++one) {
      if (one->time > history_.times()[std::min(read, fate_.miss)].call) continue;
      const auto same_file = [&](const StepOnDisk& other) {
        return other.node == one->node && other.file == one->file;
      };
      // The disk records only the first few files that get a key.
      if (one->step == KeyStep::kSynced && std::none_of(all->begin(), one, same_file))
        steps_.push_back(
            {one->time, {one->node}, "disk", one->node + " synced it in `" + one->file + "`."});
      if (one->step != KeyStep::kWritten) continue;
      const auto next = std::find_if(one + 1, all->end(), same_file);
      const auto then = [&](KeyStep step) { return next != all->end() && next->step == step; };
      std::string text = one->node + " wrote it to `" + one->file + "`";
      if (then(KeyStep::kSynced))
        text += ", and synced it " + Duration(next->time - one->time) + " later";
      steps_.push_back({one->time,
                        {one->node},
                        "disk",
                        text + (then(KeyStep::kSynced) ? "." : ", without a sync.")});
      if (!then(KeyStep::kLost)) continue;
      const bool elsewhere = std::any_of(all->begin(), next, [&](const StepOnDisk& other) {
        return other.node == one->node && other.file != one->file;
      });
      const std::string place = elsewhere ? "`" + one->file + "` on " + one->node : one->node;
      steps_.push_back(
          {next->time, {one->node}, "loss", "A power loss took it from " + place + "."});
    }
  }

  /// Of many steps, those after the write and those before the read matter most.
  void AddFaultsAndLeaders() {
    constexpr ptrdiff_t kStepsAtEachEnd = 3;
    const int64_t end = history_.times()[fate_.miss].ret;
    const uint32_t last_read = std::max(fate_.last_miss, fate_.seen_after.value_or(0));
    for (const FaultSpan& fault : run_.faults) {
      if (NeverStruck(fault) || fault.asked.time > end ||
          (fault.healed && fault.healed.time < write_.call))
        continue;
      steps_.push_back({fault.asked.time, fault.nodes, "fault", Shorten(Describe(fault), 120)});
      if (!fault.healed || fault.healed.time >= history_.times()[last_read].ret) continue;
      const std::string restart =
          EndsServers(fault) ? ", and " + Join(fault.nodes) + " restarted" : "";
      steps_.push_back({fault.healed.time, fault.nodes, "fault", fault.fault + " ended" + restart});
    }
    for (const LeaderInStory& leader : run_.leaders) {
      if (leader.node.empty() || leader.time <= write_.call || leader.time > end) continue;
      const char* const words =
          leader.guessed ? " seemed to lead (a guess)." : " was seen to lead.";
      steps_.push_back({leader.time, {leader.node}, "leader", leader.node + words});
    }
    std::ranges::stable_sort(steps_, {}, &Step::time);
    const ptrdiff_t between = std::ssize(steps_) - 2 * kStepsAtEachEnd;
    if (between < 2) return;
    Step& gap = steps_[kStepsAtEachEnd];
    gap = {
        gap.time, {}, "gap", "… " + std::to_string(between) + " more steps of faults and leaders"};
    steps_.erase(steps_.begin() + kStepsAtEachEnd + 1, steps_.end() - kStepsAtEachEnd);
  }

  const StorySources& run_;
  const History& history_;
  const WriteFate fate_;
  const Times write_;
  std::vector<Step> steps_;
};

}  // namespace

void AddStoriesOfWrites(const History& history, const KeysOnDisks& disks,
                        std::vector<CheckResult>* results) {
  static const std::map<WriteFate::Kind, const char*> kFatesAtEnd = {
      {WriteFate::kNeverSeen, "never seen"},
      {WriteFate::kNotRead, "not read"},
      {WriteFate::kVanished, "vanished"},
      {WriteFate::kLackedByNode, "on one node"}};
  std::optional<StorySources> sources;
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (!sources) sources.emplace(StorySources{history, disks});
      const std::optional<WriteFate> fate = FateOfMissedWrite(history, anomaly, sources->faults);
      if (!fate) continue;
      anomaly.detail["story"] = WriteStory(*sources, *fate).Tell(anomaly.name == "lost");
      if (anomaly.name == "stale-read" && kFatesAtEnd.contains(fate->kind))
        anomaly.detail["needs"]["fate"] = kFatesAtEnd.at(fate->kind);
    }
    // A write that stays away says the most, and a proof with two suspects the least.
    const auto end = std::ranges::find_if(
        result.anomalies, [](const Anomaly& one) { return one.name != "stale-read"; });
    std::ranges::stable_sort(result.anomalies.begin(), end, std::greater(), [](const Anomaly& one) {
      return std::tuple(At(one.detail, "needs").contains("fate"),
                        At(one.detail, "story").contains("followed"),
                        ListAt(one.detail, "accused").size() == 1);
    });
  }
}

}  // namespace cleave

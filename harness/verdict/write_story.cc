// See write_story.h.
#include "harness/verdict/write_story.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/convergence.h"
#include "harness/history/store_shape.h"
#include "harness/history/verdict_words.h"
#include "harness/record/history_clock.h"
#include "harness/record/run_effort.h"
#include "harness/record/struck_faults.h"
#include "harness/record/summary_record.h"
#include "harness/run/generator.h"
#include "harness/verdict/other_keys.h"
#include "harness/verdict/story_disks.h"
#include "harness/verdict/story_moves.h"
#include "harness/verdict/story_nodes.h"
#include "harness/verdict/story_sources.h"
#include "harness/verdict/story_steps.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

class WriteStory {
 public:
  WriteStory(const StorySources& run, const WriteFate& fate)
      : run_(run),
        history_(run.history),
        fate_(fate),
        write_(history_.times()[fate.write]),
        group_(GroupInStory(run, fate)),
        leaders_(LeadersOfGroup(run, group_.name)),
        storm_(StormBetween(run.storm, write_.call, history_.times()[fate.miss].ret,
                            {write_.ret, LastSignOfWrite(), history_.times()[fate.miss].call})) {}

  Json Tell(bool lost) {
    if (fate_.record) {
      AddRecord(*fate_.record);
    } else if (fate_.change) {
      AddChange(*fate_.change);
    } else {
      AddOperations();
    }
    if (fate_.repeat) AddRepeat(*fate_.repeat);
    std::ranges::move(StepsOfDisks(run_, fate_), std::back_inserter(steps_));
    const std::vector<Step> leaders = StepsOfLeaders();
    const NodeSet nodes = NamedNodes(leaders);
    std::vector<Step> around = StepsOfFaults(nodes, leaders);
    std::ranges::move(StepsOfMoves(run_, fate_, group_), std::back_inserter(around));
    steps_.insert(steps_.begin(), around.begin(), around.end());
    std::ranges::stable_sort(steps_, {}, &Step::time);
    Json story = {{"headline", Headline(lost)}, {"nodes", nodes}};
    if (const std::string when = Circumstances(); !when.empty()) story["when"] = when;
    if (const std::string brief = lost ? "" : MissInBrief(); !brief.empty()) story["brief"] = brief;
    if (run_.disks.StepsOf(fate_.write) != nullptr) story["followed"] = true;
    for (const Step& step : steps_) {
      story["steps"].push_back(
          {{"time", step.time}, {"nodes", step.nodes}, {"kind", step.kind}, {"text", step.text}});
      if (step.decides) story["steps"].back()["decides"] = true;
    }
    return story;
  }

 private:
  using Step = StoryStep;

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
      what = IsOfAudit(fault) ? "a fault of the audit had ended" : "the last fault had ended";
    }
    return {read - since,
            Format("{} after {}", Duration(std::max<int64_t>(read - since, 0)), what)};
  }

  bool FaultFollowsWrite() const {
    return std::ranges::any_of(run_.faults, [this](const FaultSpan& fault) {
      return !IsOfAudit(fault) && fault.begun.time > write_.call &&
             fault.asked.time < history_.times()[fate_.miss].ret;
    });
  }

  /// A read that comes soon after a fault cannot tell a loss from a lag.
  std::string FateInWords(bool lost) const {
    const auto [calm, when] = CalmBeforeLastMiss();
    const bool settled = lost || calm >= kLongestLag;
    const std::string node = NodeOf(fate_.last_miss);
    const std::string doubt =
        settled ? "" : Format(" {} may only lag, because its last read came {}.", node, when);
    switch (fate_.kind) {
      case WriteFate::kNeverSeen: return Format("The write was never seen.{}", doubt);
      case WriteFate::kNotRead:
        if (!storm_.rounds.empty() || !FaultFollowsWrite())
          return Format("No read found the write.{}", doubt);
        return Format(
            "No read looked for the write before the fault, and none found it afterwards.{}",
            doubt);
      case WriteFate::kVanished: return Format("The write was seen, and then vanished.{}", doubt);
      case WriteFate::kLackedByNode:
        if (!settled)
          return Format("The read was behind: {} ended with {}.{}", NodeOf(fate_.last_sight),
                        ValueOf(fate_.last_sight), doubt);
        return Format(
            "The last read on {} still missed the write, {}. The last read on {} returned {}.",
            node, when, NodeOf(fate_.last_sight), ValueOf(fate_.last_sight));
      case WriteFate::kCameBack: return "The read was behind: the value came back.";
      case WriteFate::kUntold: break;
    }
    return Format("{}No read that began after the wrong answer tells whether the write was lost.",
                  fate_.seen_before ? "Another read saw the write. " : "");
  }

  std::string Headline(bool lost) const {
    if (fate_.record) {
      return std::string(fate_.seen_before ? "The record was polled, and then vanished."
                                           : "No poll saw the record before it was gone.") +
             (fate_.record->successor.empty() ? "" : " Another record got its offset.");
    }
    if (fate_.change) {
      const auto& [change, read] = *fate_.change;
      return fate_.seen_after ? Format("The {} was behind: a later one showed {}.", read, change)
                              : Format("No later {} is known to have shown {}.", read, change);
    }
    if (fate_.repeat) {
      const Times open = history_.times()[fate_.repeat->write];
      if (fate_.repeat->or_behind) {
        return Format(
            "The read was behind, or else the write of {} took effect again while it was open for "
            "{}.",
            ValueOf(fate_.miss), Duration(open.ret - open.call));
      }
      return Format(
          "The write of {} seems to have happened twice, as after a retry. It was open for {}.",
          ValueOf(fate_.miss), Duration(open.ret - open.call));
    }
    if (!WasOpenForLong()) return FateInWords(lost);
    return Format("{} The write was open for {}.", FateInWords(lost),
                  Duration(write_.ret - write_.call));
  }

  /// The node that the store has last named before this time; "" if it has named none.
  std::string NamedLeaderAt(int64_t time) const {
    std::string node;
    for (const LeaderInStory& leader : leaders_) {
      if (leader.time <= time && !leader.guessed && !leader.node.empty()) node = leader.node;
    }
    return node;
  }

  /// After the main phase, Cleave may see a new leader only after the final reads.
  int64_t EndOfLeaders() const {
    const bool final_read = history_.operations()[fate_.miss].call > FinalPhase(history_);
    return final_read ? INT64_MAX : history_.times()[fate_.miss].ret;
  }

  /// From this time on, the write may have been gone.
  int64_t LastSignOfWrite() const {
    return fate_.seen_before ? std::max(write_.call, history_.times()[*fate_.seen_before].call)
                             : write_.call;
  }

  static bool Overlaps(const FaultSpan& fault, int64_t from, int64_t to) {
    return !NeverStruck(fault) && fault.asked.time <= to &&
           !(fault.healed && fault.healed.time < from);
  }

  bool IsToldByRounds(const FaultSpan& fault) const {
    if (fault.fault != kStorm) return false;
    return !storm_.rounds.empty() ||
           (IsBeforeFirstRound(run_.storm, history_.times()[fate_.miss].ret) &&
            Overlaps(fault, run_.storm.front().time, run_.storm.front().time));
  }

  /// What happened until a read missed the write: "after a partition, when n5 had replaced the
  /// leader n1". It claims no cause.
  std::string Circumstances() const {
    constexpr size_t kMostKindsNamed = 3;
    const int64_t miss = history_.times()[fate_.miss].ret;
    const StormInStory storm = StormBetween(run_.storm, LastSignOfWrite(), miss);
    std::map<std::string, size_t> counts = storm.faults;
    for (const FaultSpan& fault : run_.faults) {
      if (IsOfAudit(fault) || !Overlaps(fault, LastSignOfWrite(), miss)) continue;
      if (!IsToldByRounds(fault)) ++counts[fault.fault];
    }
    std::vector<std::string> faults, parts;
    faults.reserve(counts.size());
    size_t all = 0;
    for (const auto& [fault, count] : counts) {
      faults.push_back(CountOfFault(count, fault));
      all += count;
    }
    if (faults.size() > kMostKindsNamed) faults = {CountOf(all, "fault")};
    const std::string rounds =
        storm.rounds.empty() ? "" : Format(" in {} of a storm", storm.rounds);
    if (!faults.empty()) parts.push_back(Format("after {}{}", JoinWithAnd(faults), rounds));
    const std::string before = NamedLeaderAt(write_.call), after = NamedLeaderAt(miss);
    const std::string last = NamedLeaderAt(EndOfLeaders());
    if (!before.empty() && before != after) {
      parts.push_back(Format("when {} had replaced the leader {}", after, before));
    } else if (!before.empty() && before != last && !parts.empty()) {
      parts.push_back(Format("and {} replaced the leader {}", last, before));
    }
    return Join(parts);
  }

  /// Whether a partition had the two nodes in different groups during all of the missing read.
  bool WereApart(const std::string& one, const std::string& other) const {
    const Times read = history_.times()[fate_.miss];
    return std::ranges::any_of(run_.faults, [&](const FaultSpan& fault) {
      if (fault.fault != "partition" || !fault.begun || fault.begun.time > read.call) return false;
      if (IsOfAudit(fault) || (fault.stopped && fault.stopped.time < read.ret)) return false;
      const Json& groups = ListAt(fault.injected, "groups");
      return !groups.empty() && std::ranges::none_of(groups, [&](const Json& group) {
        return std::count(group.begin(), group.end(), Json(one)) > 0 &&
               std::count(group.begin(), group.end(), Json(other)) > 0;
      });
    });
  }

  /// "n2, the old leader, returned null 28 ms after n5 had acknowledged 10005, across a partition."
  std::string MissInBrief() const {
    const int64_t read = history_.times()[fate_.miss].call;
    const std::string reader = NodeOf(fate_.miss), writer = NodeOf(fate_.write);
    const bool repeated = fate_.repeat && !fate_.repeat->or_behind;
    if (fate_.change) return "";
    if (repeated || !Acknowledged() || write_.ret > read || reader.empty() || writer.empty())
      return "";
    const bool replaced = reader != writer && NamedLeaderAt(read) == writer;
    std::string former;
    for (const LeaderInStory& leader : leaders_) {
      if (leader.time > read || leader.guessed || leader.node.empty()) continue;
      if (leader.node != writer) former = leader.node;
    }
    const std::string who = replaced && former == reader ? Format("{}, the old leader,", reader)
                                                         : Format("A read on {}", reader);
    std::string wait;
    const std::string when = ReturnedHowLongAfter(history_, fate_.write, fate_.miss, &wait);
    return Format("{} returned {}, {} {} had acknowledged a write of {}{}{}", who,
                  ValueOf(fate_.miss), when, writer, WrittenValue(),
                  reader != writer && WereApart(reader, writer) ? ", across a partition." : ".",
                  wait);
  }

  std::string WrittenValue() const {
    return history_.values().ToShortText(
        ValueStoredBy(history_, history_.operations()[fate_.write]));
  }

  void AddRead(uint32_t read, const char* kind, const std::string& verb) {
    steps_.push_back({history_.times()[read].ret,
                      {NodeOf(read)},
                      kind,
                      Format("A read on {}{}{}.", NodeOf(read), verb, ValueOf(read)),
                      read == fate_.miss || (read == fate_.seen_before && !Acknowledged())});
  }

  /// What follows the name of the node that got the write.
  std::string RoleAtCall() const {
    const auto next = std::ranges::upper_bound(leaders_, write_.call, {}, &LeaderInStory::time);
    if (next == leaders_.begin() || (next - 1)->node != NodeOf(fate_.write)) return "";
    return (next - 1)->guessed ? ", which seemed to lead (a guess)" : ", the last known leader";
  }

  void AddOperations() {
    const std::string node = NodeOf(fate_.write);
    steps_.push_back(
        {write_.call,
         {node},
         "client",
         Format("A client sent the write of {} to {}{}.", WrittenValue(), node, RoleAtCall()),
         !Acknowledged()});
    if (!group_.name.empty()) steps_.back().text += Format(" The key was in {}.", group_.name);
    if (Acknowledged()) {
      std::string text =
          Format("{} acknowledged the write of {}{} after {}.", node, WrittenValue(),
                 InRoundAt(run_.storm, write_.ret), Duration(write_.ret - write_.call));
      if (run_.disks.StepsOf(fate_.write) != nullptr) {
        text += Format(" {} had synced it.", run_.disks.SyncedAtAnswer(fate_.write));
      } else if (const auto others = run_.disks.Durability()) {
        text += Format(" In this run, {}.", others->reason);
      }
      steps_.push_back({write_.ret, {node}, "client", text, true});
    }
    if (fate_.seen_before) AddRead(*fate_.seen_before, "client", " saw ");
    AddRead(fate_.miss, "loss", " missed it, and returned ");
    if (fate_.seen_after) AddRead(*fate_.seen_after, "client", " saw ");
    if (fate_.last_miss != fate_.miss) AddRead(fate_.last_miss, "loss", " still returned ");
  }

  void AddChange(const WriteFate::Change& change) {
    const std::string node = NodeOf(fate_.write);
    steps_.push_back(
        {write_.call, {node}, "client", Format("A client sent {} to {}.", change.name, node)});
    steps_.push_back(
        {write_.ret, {node}, "client", Format("{} acknowledged {}.", node, change.name), true});
    const auto add = [&](uint32_t read, const char* kind, const char* verb) {
      steps_.push_back({history_.times()[read].ret,
                        {NodeOf(read)},
                        kind,
                        Format("A {} on {}{}", change.read, NodeOf(read), verb),
                        read == fate_.miss});
    };
    if (fate_.seen_before) add(*fate_.seen_before, "client", " showed it.");
    add(fate_.miss, "loss", " missed it.");
    if (fate_.last_miss != fate_.miss) add(fate_.last_miss, "loss", " still missed it.");
    if (fate_.seen_after) add(*fate_.seen_after, "client", " showed it.");
  }

  /// The clients of logs often choose their node, and the history then names none.
  void AddRecord(const WriteFate::Record& record) {
    const auto add = [&](uint32_t op, const char* kind, const std::string& text, bool decides) {
      const Times times = history_.times()[op];
      steps_.push_back({std::max(times.call, times.ret), {}, kind, text, decides});
      if (!NodeOf(op).empty()) steps_.back().nodes = {NodeOf(op)};
    };
    const std::string leader = NamedLeaderAt(write_.call);
    add(fate_.write, "client",
        Format("The send of {} to log {} {}{}.{}", record.value, record.log,
               Acknowledged() ? "was acknowledged" : "got no answer",
               record.offset ? Format(" with offset {}", *record.offset) : "",
               leader.empty() ? "" : Format(" The last known leader was {}.", leader)),
        true);
    if (fate_.seen_before) add(*fate_.seen_before, "client", "A poll saw it.", false);
    add(fate_.miss, "loss",
        record.successor.empty()
            ? "A poll missed it."
            : Format("A client was told that this offset holds {}.", record.successor),
        true);
    if (fate_.last_miss != fate_.miss)
      add(fate_.last_miss, "loss", "A later poll missed it.", false);
  }

  void AddRepeat(const WriteFate::Repeat& repeat) {
    const auto [call, ret] = history_.times()[repeat.write];
    const std::string node = NodeOf(repeat.write),
                      write = Format("the write of {}", ValueOf(fate_.miss));
    const bool ok = history_.operations()[repeat.write].outcome == Outcome::kOk;
    steps_.push_back({call, {node}, "client", Format("A client sent {} to {}.", write, node)});
    AddRead(repeat.first_read, "client", " saw ");
    steps_.push_back(
        {ret,
         {node},
         "client",
         Format("{}{}.", ok ? Format("{} acknowledged ", node) : "The client gave up on ", write)});
  }

  /// The first change of leader decides.
  std::vector<Step> StepsOfLeaders() const {
    std::vector<Step> steps;
    const std::string old_leader = NamedLeaderAt(write_.call);
    const int64_t horizon = EndOfLeaders();
    bool changed = false;
    for (const LeaderInStory& leader : leaders_) {
      if (leader.node.empty() || leader.time <= write_.call || leader.time > horizon) continue;
      const std::string lead =
          group_.name.empty() ? " to lead" : Format(" to lead {}", group_.name);
      std::string words =
          leader.guessed ? Format(" seemed{} (a guess).", lead) : Format(" was seen{}", lead);
      if (!leader.guessed) words += ".";
      if (leader.time > run_.end_of_watch && leader.node != NamedLeaderAt(leader.time - 1)) {
        words += Format(" It may have led for up to {} by then.",
                        Duration(leader.time - run_.end_of_watch));
      }
      const bool decides = leader.node != old_leader && !std::exchange(changed, true);
      steps.push_back({leader.time, {leader.node}, "leader", leader.node + words, decides});
    }
    return steps;
  }

  /// Those of the operations and the disks, and those that led from the write on.
  NodeSet NamedNodes(const std::vector<Step>& leaders) const {
    NodeSet nodes;
    for (const Step& step : steps_) nodes.insert(step.nodes.begin(), step.nodes.end());
    nodes.erase("");
    // If the history has no nodes, any fault may have struck the one that served.
    if (nodes.empty()) return {history_.node_names().begin() + 1, history_.node_names().end()};
    for (const Step& step : leaders) nodes.insert(step.nodes.begin(), step.nodes.end());
    const auto next = std::ranges::upper_bound(leaders_, write_.call, {}, &LeaderInStory::time);
    if (next != leaders_.begin() && !(next - 1)->node.empty()) nodes.insert((next - 1)->node);
    return nodes;
  }

  /// Of the faults of each kind, the first one that may have taken the write decides. So do those
  /// in force at the missing read. They join the `steps` of the leaders.
  std::vector<Step> StepsOfFaults(const NodeSet& nodes, std::vector<Step> steps) const {
    const auto [read, end] = history_.times()[fate_.miss];
    const uint32_t last_read = std::max(fate_.last_miss, fate_.seen_after.value_or(0));
    std::set<std::string> kinds;
    std::vector<const FaultSpan*> elsewhere;
    bool decided_elsewhere = false;
    for (const FaultSpan& fault : run_.faults) {
      if (!Overlaps(fault, write_.call, end) || IsToldByRounds(fault)) continue;
      const bool may_have_taken = !IsOfAudit(fault) && Overlaps(fault, LastSignOfWrite(), end);
      if (SparesNodes(fault, nodes)) {
        elsewhere.push_back(&fault);
        decided_elsewhere = decided_elsewhere || may_have_taken;
        continue;
      }
      const bool first = may_have_taken && kinds.insert(fault.fault).second;
      steps.push_back({fault.asked.time, fault.nodes, "fault", Shorten(Describe(fault), 120),
                       first || Overlaps(fault, read, end)});
      // The fault that has split a write between its phases need not be the first of its kind.
      steps.back().stays = Overlaps(fault, write_.call, Acknowledged() ? write_.ret : write_.call);
      if (!fault.healed || fault.healed.time >= history_.times()[last_read].ret) continue;
      const std::string restart =
          EndsServers(fault) ? Format(", and {} restarted", Join(fault.nodes)) : "";
      const char* const ended = IsOfAudit(fault) ? " by the audit ended" : " ended";
      steps.push_back({fault.healed.time, fault.nodes, "fault", fault.fault + ended + restart});
    }
    if (!elsewhere.empty())
      steps.emplace_back(StepOfOtherNodes(elsewhere)).decides = decided_elsewhere;
    for (const int64_t time : {write_.call, end}) AddLastCrashes(nodes, time, &steps);
    steps = FoldedSteps(std::move(steps));
    steps.append_range(storm_.steps);
    return steps;
  }

  void AddLastCrashes(const NodeSet& nodes, int64_t time, std::vector<Step>* steps) const {
    for (const Step& crash : LastCrashes(run_, nodes, time)) {
      const auto same = [&crash](const Step& step) {
        return step.time == crash.time && step.text == crash.text;
      };
      if (std::ranges::any_of(storm_.steps, same)) continue;
      const auto told = std::ranges::find_if(*steps, same);
      (told != steps->end() ? *told : steps->emplace_back(crash)).stays = true;
    }
  }

  const StorySources& run_;
  const History& history_;
  const WriteFate fate_;
  const Times write_;
  const ReplicaGroup group_;
  const std::vector<LeaderInStory> leaders_;
  const StormInStory storm_;
  std::vector<Step> steps_;
};

}  // namespace

Json TellWriteStory(const StorySources& run, const WriteFate& fate, bool lost) {
  return WriteStory(run, fate).Tell(lost);
}

}  // namespace cleave

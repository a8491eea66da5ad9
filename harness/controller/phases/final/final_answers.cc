// See final_answers.h.
#include "harness/controller/phases/final/final_answers.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {

void FinalAnswers::Take(const Event& event, const Node& asked, bool final) {
  if (event.type == EventType::kInvoke) {
    // The polls of one log differ in their offsets.
    if (final)
      open_[event.process] = event.f + DumpJson(event.key.is_null() ? event.value : event.key);
    return;
  }
  const bool answered = StoreAnswered(event);
  Kind& kind = kinds_[{event.f, IsRead(event.f, event.value)}];
  kind.answered |= answered;
  kind.failed_since = answered ? 0 : kind.failed_since + 1;
  kind.final |= final;
  if (!kind.answered && !survey_.closed()) {
    ++kind.failed_calmly;
    kind.failed_calmly_at_first += !final;
    kind.error = ErrorInOneLine(event.error);
  }
  if (!final) return;
  Reads& reads = final_[&asked];
  if (const auto call = open_.extract(event.process)) {
    (answered ? reads.holes : reads.served).erase(call.mapped());
    (answered ? reads.served : reads.holes).insert(call.mapped());
  }
  if (answered) {
    ++reads.answered;
    answerers_.insert(event.node);
    return;
  }
  ++reads.failed;
  reads.error = ErrorInOneLine(event.error);
  if (reads.answered > 0) error_ = reads.error;
}

std::string FinalAnswers::NeverWorked(bool at_first) const {
  constexpr int64_t kEnoughFailures = 5, kFailuresOfAnOutage = 20;
  std::string why;
  bool from_the_start = true, others_worked = false, others_work = false;
  for (const auto& [call, kind] : kinds_) {
    others_worked |= kind.answered;
    others_work |= kind.answered && kind.failed_since < kFailuresOfAnOutage;
    if (!kind.final) continue;
    if (kind.answered || kind.failed_calmly < kEnoughFailures) return "";
    from_the_start &= kind.failed_calmly_at_first >= kEnoughFailures;
    why = Format("nothing could be read back: {} has never worked, not even without a fault ({})",
                 call.first, kind.error);
  }
  // A call that only the final phase makes may have come after the whole store had failed.
  return (from_the_start ? others_worked : others_work && !at_first) ? why : "";
}

bool FinalAnswers::ServedBesideOthers(const Node* node) const {
  return survey_.HasAnswered(*node) && survey_.AnswersSideBySide();
}

std::set<const Node*> FinalAnswers::Readers(const Target& target) const {
  std::set<const Node*> readers;
  for (const auto& [node, reads] : final_) {
    if (reads.holes.empty() && reads.answered > 0 && target.MustRecover(*node))
      readers.insert(node);
  }
  // Two nodes may have answered as successive leaders. Then the second one has refused at first.
  const auto never_refused = [this](const Node* node) { return final_.at(node).failed == 0; };
  const bool equals = survey_.AnswersSideBySide() ||
                      (survey_.WritesSideBySide() && std::ranges::all_of(readers, never_refused));
  return readers.size() > 1 && equals ? readers : std::set<const Node*>();
}

/// In a sharded store, each node may refuse the keys of the others. So a node owes a call only if
/// two other nodes answer it, or if one does and the two have answered another call in common.
size_t FinalAnswers::HolesOf(const Node* node, const Target& target) const {
  const Reads& own = final_.at(node);
  if (own.holes.empty() || !target.MustRecover(*node)) return 0;
  // Reads may be too rare to show that all nodes serve. In that case, the writes can show it.
  const bool only_refuser = std::ranges::none_of(final_, [&](const auto& other) {
    return other.first != node && survey_.HasRefusedReads(*other.first);
  });
  if (!survey_.AnswersSideBySide() && !(only_refuser && survey_.WritesSideBySide())) return 0;
  std::vector<const Reads*> equals;
  for (const auto& [other, reads] : final_) {
    if (reads.holes.empty() && reads.answered > 0) equals.push_back(&reads);
  }
  const auto equals_with = [&equals](const std::string& call) {
    return std::ranges::count_if(equals, [&](auto* other) { return other->served.contains(call); });
  };
  const bool pair = final_.size() == 2 && std::ranges::any_of(own.served, equals_with);
  return std::ranges::count_if(
      own.holes, [&](const std::string& call) { return equals_with(call) >= (pair ? 1 : 2); });
}

bool FinalAnswers::HasHoles(const Target& target) const {
  return std::ranges::any_of(final_, [&](auto& node) { return HolesOf(node.first, target) > 0; });
}

void FinalAnswers::AskAgain(const std::set<const Node*>& nodes) {
  for (auto& [node, reads] : final_) {
    if (nodes.contains(node)) reads.holes.clear();
  }
}

/// A node that has refused reads from the start may not be meant to serve them.
void FinalAnswers::JudgeHoles(const Node& node, size_t holes, Recovery* recovery) const {
  const std::string what = Format("refused {} that the other nodes answered ({})",
                                  CountOf(holes, "final read"), final_.at(&node).error);
  if (survey_.HasAnsweredReads(node) && !survey_.HasRefusedReads(node)) {
    recovery->missing[node.name()] = Format("{} {}. {}", node.name(), what, EndOfNewestLog(node));
  } else {
    recovery->LeaveOut(
        {CheckEnding::kUnfinished, Format("the data of {}", node.name()),
         "it " + what + R"(; if it is not meant to serve, leave it out of "serves")"});
  }
}

std::set<const Node*> FinalAnswers::Owing(const Target& target) const {
  std::set<const Node*> owing;
  if (!survey_.AnyAnswered()) return owing;  // the client may be wrong
  for (const auto& [node, reads] : final_) {
    if (HolesOf(node, target) > 0) owing.insert(node);
    if (reads.answered > 0 || !target.MustRecover(*node)) continue;
    if (answerers_.empty() || ServedBesideOthers(node)) owing.insert(node);
  }
  return owing;
}

void FinalAnswers::Judge(const RecoveryPhase& phase, const std::string& leader,
                         const KeyCoverage& keys, Recovery* recovery) const {
  const std::set<const Node*> owing = Owing(phase.target);
  const bool none = answerers_.empty() && !final_.empty();
  bool all_asked = true, must_recover = true;
  for (const auto& node : phase.cluster.nodes()) {
    const std::string& name = node->name();
    const bool gave = phase.target.ClientsFollowLeader() ? name == leader && !answerers_.empty()
                                                         : answerers_.contains(name);
    if (gave && node->Running()) recovery->missing.erase(name);
    must_recover = must_recover && phase.target.MustRecover(*node);
    const auto reads = final_.find(node.get());
    if (reads == final_.end() && HasClients(phase, node.get())) all_asked = false;
    if (reads == final_.end()) continue;
    const bool in_part = reads->second.answered > 0 || !ServedBesideOthers(node.get());
    if (const size_t holes = HolesOf(node.get(), phase.target); holes > 0 && in_part) {
      JudgeHoles(*node, holes, recovery);
      continue;
    }
    if (reads->second.answered > 0 || gave) continue;
    if (!none && !owing.contains(node.get())) {
      recovery->silent.push_back(name);
      continue;
    }
    std::string& seen = recovery->missing[name];
    if (seen.empty()) seen = node->Running() ? EndOfNewestLog(*node) : DescribeNode(*node);
    seen.insert(0, Format("{} answered none of {} final reads ({}). ", name, reads->second.failed,
                          reads->second.error));
  }
  recovery->keys = keys.used;
  recovery->keys_read = keys.read;
  if (keys.unreadable > 0) {
    recovery->unreadable =
        Format("no node returned {} of {} keys ({})", keys.unreadable, keys.used, error_);
  }
  std::vector<std::string>& excuses = recovery->excuses;
  if (!must_recover && (none || keys.unreadable > 0))
    excuses.emplace_back("it may need an operator");
  if (none && !survey_.AnyAnswered()) excuses.emplace_back("its clients never got an answer");
  if (none && !all_asked && !ServedBesideOthers(final_.begin()->first)) {
    excuses.emplace_back("not every node was asked");
  }
}

}  // namespace cleave

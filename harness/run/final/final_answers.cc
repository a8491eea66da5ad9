// See final_answers.h.
#include "harness/run/final/final_answers.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {

std::string ErrorInOneLine(const Json& error) {
  std::vector<std::string> parts;
  for (const Json& part : error)
    parts.push_back(part.is_string() ? part.get<std::string>() : DumpJson(part));
  const std::string text = Join(parts, ": ");
  return text.substr(0, std::min<size_t>(text.find('\n'), 300));
}

void FinalAnswers::Take(const Event& event, const Node& asked, bool final) {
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
  if (!final) {
    if (answered) all_.insert(&asked);
    if (answered && IsRead(event.f, event.value)) reads_.insert(&asked);
    return;
  }
  Reads& reads = final_[&asked];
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
    why = "nothing could be read back: " + call.first +
          " has never worked, not even without a fault (" + kind.error + ")";
  }
  // A call that only the final phase makes may have come after the whole store had failed.
  return (from_the_start ? others_worked : others_work && !at_first) ? why : "";
}

bool FinalAnswers::ServedBesideOthers(const Node* node) const {
  if (reads_.empty()) return all_.contains(node) && survey_.WritesSideBySide();
  return reads_.contains(node) && survey_.ReadsSideBySide();
}

std::set<const Node*> FinalAnswers::Owing(const Target& target) const {
  std::set<const Node*> owing;
  if (all_.empty()) return owing;  // the client may be wrong
  for (const auto& [node, reads] : final_) {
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
    if (reads == final_.end() || reads->second.answered > 0 || gave) continue;
    if (!none && !owing.contains(node.get())) {
      recovery->silent.push_back(name);
      continue;
    }
    std::string& seen = recovery->missing[name];
    if (seen.empty()) seen = node->Running() ? EndOfNewestLog(*node) : DescribeNode(*node);
    seen.insert(0, name + " answered none of " + std::to_string(reads->second.failed) +
                       " final reads (" + reads->second.error + "). ");
  }
  recovery->keys = keys.used;
  recovery->keys_read = keys.read;
  if (keys.unreadable > 0) {
    recovery->unreadable = "no node returned " + std::to_string(keys.unreadable) + " of " +
                           std::to_string(keys.used) + " keys (" + error_ + ")";
  }
  std::vector<std::string>& excuses = recovery->excuses;
  if (!must_recover && (none || keys.unreadable > 0))
    excuses.emplace_back("it may need an operator");
  if (none && all_.empty()) excuses.emplace_back("its clients never got an answer");
  if (none && !all_asked && !ServedBesideOthers(final_.begin()->first)) {
    excuses.emplace_back("not every node was asked");
  }
}

}  // namespace cleave

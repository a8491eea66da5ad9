// See leader_probe.h.
#include "targets/described/leader_probe.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/nodes/nodes.h"
#include "targets/described/facts/fact_numbers.h"

namespace cleave {
namespace {

std::vector<std::string> WithHighestTerm(const std::map<std::string, uint64_t>& claims) {
  uint64_t highest = 0;
  for (const auto& [node, term] : claims) highest = std::max(highest, term);
  std::vector<std::string> nodes;
  for (const auto& [node, term] : claims) {
    if (term == highest) nodes.push_back(node);
  }
  return nodes;
}

}  // namespace

/// A term is a number that stands alone as the first word, so an address or a time is none. The
/// output of a failed command must have nothing else, because it may be an error message.
std::optional<uint64_t> TermOfLeaderProbe(const ProbeAnswer& said) {
  static const RE2 kFirstWord(R"(^(\d+)(?:[,;]|:?\s|$))");
  static const RE2 kAlone(R"((\d+)\s*)");
  static const RE2 kDate(R"((?i)^(?:20\d\d[01]\d[0-3]\d(?:\d{6})?\b|)"
                         R"(\d+ (?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\w* \d))");
  if (!said.values.is_null()) return WholeNumber(AsFactNumber(At(said.values, "term")));
  if (!said.answered() || RE2::PartialMatch(said.output, kDate)) return std::nullopt;
  uint64_t term = 0;
  const bool printed = said.yes() ? RE2::PartialMatch(said.output, kFirstWord, &term)
                                  : RE2::FullMatch(said.output, kAlone, &term);
  return printed ? std::optional(term) : std::nullopt;
}

void LeaderProbe::ReportTo(std::shared_ptr<TermRecorder> terms) {
  terms_ = std::move(terms);
  if (!rivals_.empty()) terms_->NoteRivals(rivals_);
}

void LeaderProbe::NoteNewDisk(const Node& node, bool removed) const {
  if (terms_) terms_->NoteNewDisk(node.name(), removed);
}

asio::awaitable<ProbeAnswer> LeaderProbe::AskOne(const Node& node) {
  const TermStream stream = {node.name()};
  const int64_t before = terms_ ? terms_->Changes(stream) : 0;
  const ProbeAnswer said = co_await ask_(node);
  led_ = led_ || said.yes();
  if (!said.yes()) failure_ = ProbeFailure(said);

  // Of two probes that overlap, the one that ends later may have the older answer.
  const std::optional<uint64_t> term = TermOfLeaderProbe(said);
  if (term && terms_ && terms_->Changes(stream) == before)
    terms_->Take({stream, *term, said.yes()});
  co_return said;
}

asio::awaitable<LeaderProbe::Claims> LeaderProbe::AskAll(Cluster& cluster) {
  Claims claims;
  const std::function<asio::awaitable<void>(Node&)> ask = [&](Node& node) -> asio::awaitable<void> {
    const ProbeAnswer said = co_await AskOne(node);
    if (said.yes()) claims[node.name()] = TermOfLeaderProbe(said).value_or(0);
  };
  co_await ForEachNode(cluster, ask);
  co_return claims;
}

void LeaderProbe::NoteRivals(std::vector<std::string> rivals) {
  checked_ = true;
  if (rivals == rivals_) return;
  rivals_ = std::move(rivals);
  if (terms_) terms_->NoteRivals(rivals_);
}

asio::awaitable<std::optional<std::string>> LeaderProbe::Leader(Cluster& cluster) {
  // Under faults, a deposed leader may rightly claim to lead beside its successor.
  const bool checks = !FirstFault::HasBegun() || !checked_;
  Claims claims = co_await AskAll(cluster);
  std::vector<std::string> rivals;
  if (checks && claims.size() > 1) {
    // An election may have fallen between the answers. And numbers that change from one question
    // to the next, such as the time, are no terms.
    const Claims before = claims;
    claims = co_await AskAll(cluster);
    if (claims.size() > 1 && (claims != before || WithHighestTerm(claims).size() > 1)) {
      for (const auto& [node, term] : claims) rivals.push_back(node);
    }
  }
  if (checks && !claims.empty()) NoteRivals(std::move(rivals));
  // Without terms, the successor is the node that has claimed to lead for the shortest time.
  const std::vector<std::string> leaders = WithHighestTerm(claims);
  std::erase_if(claimants_,
                [&](const auto& node) { return !std::ranges::contains(leaders, node); });
  for (const std::string& node : leaders) {
    if (!std::ranges::contains(claimants_, node)) claimants_.push_back(node);
  }
  if (claims.empty() || !rivals_.empty()) co_return std::nullopt;
  co_return claimants_.back();
}

asio::awaitable<void> LeaderProbe::FindLeadersOf(std::vector<ReplicaGroup>* groups,
                                                 Cluster& cluster) {
  const Claims all = co_await AskAll(cluster);
  for (ReplicaGroup& group : *groups) {
    Claims own = all;
    std::erase_if(own, [&](const auto& claim) { return !group.members.contains(claim.first); });
    const std::vector<std::string> leaders = WithHighestTerm(own);
    if (leaders.size() == 1) group.leader = leaders.front();
  }
}

asio::awaitable<bool> LeaderProbe::ClaimsToLead(const Node& node) {
  const ProbeAnswer said = co_await AskOne(node);
  co_return said.yes() && rivals_.empty();
}

asio::awaitable<bool> LeaderProbe::DeniesLeading(const Node& node) {
  const ProbeAnswer said = co_await AskOne(node);
  co_return !said.yes() && said.answered() && said.kind != ProbeAnswer::kUnusable;
}

std::string LeaderProbe::Warning() const {
  if (!rivals_.empty()) {
    return Format(
        "no fault was aimed at the leader, because \"leader\" succeeds on {} at once, and no term "
        "tells them apart. Make it fail on every node that does not lead, or let it print the term "
        "in which the node has won",
        Join(rivals_));
  }
  return led_ || failure_.empty() ? ""
                                  : Format("no leader was ever found: \"leader\" {}", failure_);
}

}  // namespace cleave

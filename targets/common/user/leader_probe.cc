// See leader_probe.h.
#include "targets/common/user/leader_probe.h"

#include <charconv>

#include "harness/run/nodes/nodes.h"
#include "targets/common/user/readiness.h"

namespace cleave {
namespace {

/// The output of a failed command counts only if it is nothing but a number, because an error
/// message may begin with an address or a date.
std::optional<uint64_t> TermPrintedBy(const CommandResult& said) {
  uint64_t term = 0;
  const char* const begin = said.output.data();
  const auto [end, error] = std::from_chars(begin, begin + said.output.size(), term);
  if (error != std::errc() || said.exit_code < 0) return std::nullopt;
  const bool alone = said.output.find_first_not_of(" \r\n", end - begin) == std::string::npos;
  return said.succeeded || alone ? std::optional(term) : std::nullopt;
}

}  // namespace

void LeaderProbe::NoteNewDisk(const Node& node) const {
  if (notes_.record) notes_.record("term", {{"node", node.name()}, {"new-disk", true}});
}

void LeaderProbe::NoteRestart(const Node& node) {
  if (!notes_.record) return;
  Recorded& recorded = recorded_[node.name()];
  recorded.value = nullptr;
  ++recorded.count;
  notes_.record("term", {{"node", node.name()}, {"restarted", true}});
}

asio::awaitable<CommandResult> LeaderProbe::Probe(const Node& node) {
  Recorded& recorded = recorded_[node.name()];
  const int64_t before = recorded.count;
  const CommandResult said = co_await ask_(node);
  led_ = led_ || said.succeeded;
  if (!said.succeeded) failure_ = ProbeFailure(said);

  // Of two probes that overlap, the one that ends later may have the older answer.
  const std::optional<uint64_t> term = TermPrintedBy(said);
  if (!notes_.record || !term || recorded.count != before) co_return said;
  Json value;
  value["node"] = node.name();
  value["term"] = *term;
  value["leads"] = said.succeeded;
  if (value != recorded.value) {
    recorded.value = value;
    ++recorded.count;
    notes_.record("term", std::move(value));
  }
  co_return said;
}

asio::awaitable<std::optional<std::string>> LeaderProbe::Leader(Cluster& cluster) {
  std::map<std::string, uint64_t> terms;  // by node
  const std::function<asio::awaitable<void>(Node&)> ask = [&](Node& node) -> asio::awaitable<void> {
    const CommandResult said = co_await Probe(node);
    if (said.succeeded) terms[node.name()] = TermPrintedBy(said).value_or(0);
  };
  co_await ForEachNode(cluster, ask);
  std::optional<std::string> leader;
  for (const auto& [name, term] : terms) {
    if (!leader || term > terms[*leader]) leader = name;
  }
  co_return leader;
}

asio::awaitable<bool> LeaderProbe::ClaimsToLead(const Node& node) {
  const CommandResult said = co_await Probe(node);
  co_return said.succeeded;
}

asio::awaitable<bool> LeaderProbe::DeniesLeading(const Node& node) {
  const CommandResult said = co_await Probe(node);
  co_return !said.succeeded && said.exit_code > 0;
}

std::string LeaderProbe::Warning() const {
  return led_ || failure_.empty() ? "" : "no leader was ever found: \"leader\" " + failure_;
}

}  // namespace cleave

// See start_notice.h.
#include "harness/run/nodes/start_notice.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/crash_watch.h"
#include "harness/run/nodes/listeners.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

constexpr int64_t kFirstNotice = 5 * kSecond;
/// Until then the start may be healthy but slow, and a whole traceback with advice would mislead.
constexpr int64_t kFullNotice = 40 * kSecond;

/// The first line, and the last of the indented ones that follow it, which are a program's output.
std::string InOneLine(std::string why) {
  size_t end = why.find('\n');
  const std::string first = why.substr(0, end);
  while (end != std::string::npos && why[end + 1] == ' ') end = why.find('\n', end + 1);
  why = why.substr(0, end);
  if (why == first) return first;
  const std::string last = why.substr(why.rfind('\n') + 1);
  return Format("{} … {}", first, last.substr(std::min(last.find_first_not_of(' '), last.size())));
}

/// A large server logs for many seconds before it serves.
bool MakesProgress(const Node& node) {
  constexpr std::chrono::seconds kLongestSilence{2};
  std::error_code none;
  const auto written = last_write_time(node.log_directory() / "server.log", none);
  return !none && node.Running() &&
         std::filesystem::file_time_type::clock::now() - written < kLongestSilence;
}

/// Indented lines about what the server does, and about the limit of the wait.
std::string SceneOfWait(const Node& node, bool recovers, bool crashed) {
  std::string lines;
  const bool local = !node.site().remote && !node.Processes().empty();
  if (local) lines += Format("\n  {} {}.", node.name(), ListenersInWords(node));
  if (recovers) lines += "\n  --recovery-time says how long Cleave waits.";
  if (crashed) return lines;
  const std::string log = EndOfNewestLog(node);
  if (!log.contains('\n')) return lines;
  for (const std::string& line : SplitLines(log)) lines += "\n  " + line;
  return lines;
}

}  // namespace

void StartNotice::Begin(const Cluster& cluster, const char* verb, int64_t now) {
  waiting_.clear();
  for (const auto& node : cluster.nodes()) waiting_.push_back(node.get());
  verb_ = verb;
  began_ = now;
  next_ = kFirstNotice;
}

const Node& StartNotice::MostTelling(const Target& target) const {
  const auto failing = std::ranges::find_if(waiting_, [&](const Node* node) {
    return !node->Running() || !target.WhyNotReady(*node).empty();
  });
  return failing == waiting_.end() ? *waiting_.front() : **failing;
}

std::vector<std::string> StartNotice::WaitingNames() const {
  std::vector<std::string> names;
  names.reserve(waiting_.size());
  for (const Node* node : waiting_) names.push_back(node->name());
  return names;
}

std::string StartNotice::Take(const Target& target, int64_t now, const CrashWatch* crashes) {
  const int64_t waited = now - began_;
  if (waiting_.empty() || waited < next_) return "";
  const bool first = next_ == kFirstNotice, full = next_ == kFullNotice;
  while (next_ <= waited) next_ *= 2;
  const Node& node = MostTelling(target);
  std::string why = target.WhyNotReady(node);
  if (why.empty()) why = "its server runs, but does not serve clients yet";
  if (!node.Running()) why = Format("its server does not run, and {}", node.ExitDescription());
  const bool recovers = std::string_view(verb_) == "recover";
  const bool crashed = crashes != nullptr && crashes->LastStartCrashed(node);
  const bool stuck = (first || full) && !MakesProgress(node);
  const std::string scene = stuck ? SceneOfWait(node, recovers, crashed) : "";
  return Redact(Format("still waiting for {} to {} after {} s. {}: {}{}", Join(WaitingNames()),
                       verb_, waited / kSecond, node.name(), full ? why : InOneLine(why), scene));
}

bool StartNotice::IsAlarming(int64_t now) const {
  return now - began_ >= kFullNotice ||
         std::ranges::any_of(waiting_, [](const Node* node) { return !node->Running(); });
}

std::string StartNotice::InBrief() const {
  return waiting_.empty() ? "" : Format("waiting for {}", Join(WaitingNames()));
}

asio::awaitable<void> StartNotice::AwaitStart(Cluster& cluster, Target& target, int64_t limit,
                                              const bool* give_up) {
  const auto now = [] { return std::chrono::steady_clock::now().time_since_epoch().count(); };
  const int64_t end = now() + limit;
  do {
    const int64_t round = std::min<int64_t>(kSecond, end - now());
    waiting_ = co_await WaitUntilReady(cluster, target, round, give_up, false);
  } while (!waiting_.empty() && !*give_up && now() < end);
  if (waiting_.empty() || *give_up) co_return;
  throw std::runtime_error(Format("not ready after {} s: node {}", limit / kSecond,
                                  DescribeNode(MostTelling(target), target)));
}

}  // namespace cleave

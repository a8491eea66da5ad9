// Works on all nodes at once, and describes a node that does not serve.
#include "harness/run/nodes/nodes.h"

#include <algorithm>
#include <deque>
#include <fstream>

#include "harness/record/followed_keys.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/asio.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/nodes/last_words.h"
#include "harness/run/nodes/private_files.h"
#include "harness/run/nodes/target_part.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr auto kProbeInterval = std::chrono::milliseconds(20);
constexpr size_t kLogLines = 12;

// Shared with the spawned coroutines, which may outlive a caller that is destroyed.
struct Joint {
  explicit Joint(asio::any_io_executor executor)
      : done(executor, asio::steady_timer::time_point::max()) {}
  size_t running = 0;
  std::exception_ptr error;
  asio::steady_timer done;
};

asio::awaitable<void> Probe(Target& target, Node& node, bool& ready) {
  ready = co_await target.Ready(node);
}

fs::path NewestLog(const Node& node) {
  fs::path newest;
  fs::file_time_type time;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(node.log_directory(), error)) {
    if (!entry.is_regular_file(error) || entry.file_size(error) == 0) continue;
    const fs::path name = entry.path().filename();
    if (name == kViewRecordFile || name == kFollowedKeysFile || name == kInterruptedCallsFile) {
      continue;
    }
    if (name.stem() == "clock" || name.string().starts_with('.')) continue;  // no logs of the store
    // The clients of a dead server keep logging that they cannot connect, which explains nothing.
    if (!node.Running() && entry.path().filename() == "client.log") continue;
    fs::file_time_type written = entry.last_write_time(error);
    if (newest.empty() || written > time) {
      newest = entry.path();
      time = written;
    }
  }
  return newest;
}

}  // namespace

asio::awaitable<void> ForEachNode(Cluster& cluster,
                                  std::function<asio::awaitable<void>(Node&)> work) {
  std::vector<asio::awaitable<void>> each;
  for (const auto& node : cluster.nodes()) each.push_back(work(*node));
  co_await AwaitAll(std::move(each));
}

asio::awaitable<void> StartInOrder(Cluster& cluster, Target& target,
                                   std::function<asio::awaitable<void>(Cluster&)> await,
                                   const bool* give_up) {
  const std::vector<const TargetPart*> parts = target.parts();
  for (const TargetPart* part : parts) {
    co_await part->target().BeforeFirstStart();
    if (!*give_up) co_await StartInOrder(part->cluster(), part->target(), await, give_up);
    if (*give_up) co_return;
  }
  if (!parts.empty()) co_return;
  const std::function<asio::awaitable<void>(Node&)> start = [&target](Node& node) {
    return target.Start(node);
  };
  co_await ForEachNode(cluster, start);
  co_await await(cluster);
}

asio::awaitable<void> AwaitAll(std::vector<asio::awaitable<void>> work) {
  auto executor = co_await asio::this_coro::executor;
  auto joint = std::make_shared<Joint>(executor);
  for (asio::awaitable<void>& one : work) {
    ++joint->running;
    asio::co_spawn(executor, std::move(one), [joint](std::exception_ptr error) {
      if (error && !joint->error) joint->error = error;
      if (--joint->running == 0) joint->done.cancel();
    });
  }
  boost::system::error_code ignored;
  while (joint->running > 0) {
    co_await joint->done.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  }
  if (joint->error) std::rethrow_exception(joint->error);
}

asio::awaitable<std::vector<Node*>> WaitUntilReady(Cluster& cluster, Target& target, int64_t time,
                                                   const bool* give_up, bool exits_allowed) {
  auto executor = co_await asio::this_coro::executor;
  auto deadline = std::chrono::steady_clock::now() + std::chrono::nanoseconds(time);
  asio::steady_timer timer(executor);
  std::map<const Node*, bool> ready;
  std::function<asio::awaitable<void>(Node&)> probe = [&](Node& node) {
    return Probe(target, node, ready[&node]);
  };
  while (true) {
    ready.clear();
    co_await ForEachNode(cluster, probe);
    std::vector<Node*> waiting;
    for (const auto& node : cluster.nodes()) {
      // A probe may be as simple as `true`.
      if (!ready[node.get()] || !node->Running()) waiting.push_back(node.get());
    }
    if (waiting.empty()) co_return waiting;
    for (Node* node : waiting) {
      if (!exits_allowed && !node->Running()) {
        throw std::runtime_error("node " + DescribeNode(*node));
      }
    }
    if (*give_up || std::chrono::steady_clock::now() >= deadline) co_return waiting;
    timer.expires_after(kProbeInterval);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

std::string DescribeNode(const Node& node) {
  std::string exit = node.ExitDescription();
  std::string text = node.name();
  if (node.Running()) {
    text += " runs but does not become ready.";
  } else {
    text += exit.empty() ? " does not run." : " " + exit + ".";
  }
  if (node.Exit().daemonized) {
    text +=
        " It left processes in the background, which ended with it. Start the server in the "
        "foreground: without an option such as --daemonize or --fork, and without \"&\".";
  }
  return text + " " + EndOfNewestLog(node);
}

std::string DescribeNode(const Node& node, const Target& target) {
  const std::string why = node.Running() ? target.WhyNotReady(node) : "";
  return DescribeNode(node) + (why.empty() ? "" : "\n" + why);
}

std::string EndOfNewestLog(const Node& node) {
  fs::path log = NewestLog(node);
  if (log.empty()) return "It wrote no log to " + Redact(node.log_directory().string());
  return EndOfLog(log);
}

namespace {

/// A program that dies at each start says the same each time: keeps the last time.
void DropRepetitions(std::deque<std::string>* lines) {
  for (size_t n = 1; 2 * n <= lines->size(); ++n) {
    const auto last = lines->end() - static_cast<std::ptrdiff_t>(n);
    if (!std::equal(lines->begin(), last, lines->begin() + static_cast<std::ptrdiff_t>(n)))
      continue;
    lines->erase(lines->begin(), last);
    return;
  }
}

}  // namespace

std::string EndOfLog(const fs::path& log) {
  constexpr size_t kLinesOfCause = 3;
  const std::vector<std::string> all = LastWords(log, 0, kLongestDump);
  if (all.empty()) return "Nothing was written to " + Redact(log.string());
  std::deque<std::string> lines;
  const auto quote = [&](size_t end, size_t most) {
    for (size_t i = end - std::min(end, most); i < end; ++i)
      lines.push_back(Redact(WithoutColours(all[i])).substr(0, 500));
  };
  if (const size_t cause = PlaceAboveStacks(all); cause + kLogLines < all.size()) {
    quote(cause + 1, kLinesOfCause);
    lines.emplace_back("…");
  }
  quote(all.size(), kLogLines - lines.size());
  DropRepetitions(&lines);
  std::string text = "The end of " + Redact(log.string()) + ":";
  for (const std::string& line : lines) text += "\n  " + line;
  return text;
}

}  // namespace cleave

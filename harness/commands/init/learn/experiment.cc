// See experiment.h.
#include "harness/commands/init/learn/experiment.h"

#include <algorithm>
#include <array>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"
#include "reports/screen/wrapped.h"

namespace cleave {
namespace {

/// Many stores refuse a request after five seconds without a majority.
constexpr std::chrono::milliseconds kLongestCall{5500}, kBetweenTries{50};
constexpr std::chrono::seconds kPatience{2};

class ClientExperiment {
 public:
  ClientExperiment(const RehearsedStore& rehearsed, std::vector<ObservedCall>* calls)
      : rehearsed_(rehearsed), calls_(*calls) {
    rehearsed_.store.responses()->of_answer = [this](const auto& sent,
                                                     const RequestAnswer& answer) {
      if (sent.operation != nullptr) Note(sent.node, *sent.operation, answer);
    };
  }
  ~ClientExperiment() { rehearsed_.store.responses()->of_answer = nullptr; }
  ClientExperiment(const ClientExperiment&) = delete;
  ClientExperiment& operator=(const ClientExperiment&) = delete;

  asio::awaitable<void> Run() {
    co_await WatchCalmStore(rehearsed_.EndOfElection());
    if (shown_.size() < 2) co_return;
    Node& struck = *writers_.front();
    if (rehearsed_.cluster.nodes().size() > 1) {
      co_await CutOff(struck);
      // Another node may lead now, which shows the fields that only name the leader or the term.
      co_await WatchCalmStore(Clock::now() + kPatience);
    }
    co_await Restart(struck);
  }

 private:
  using Clock = std::chrono::steady_clock;
  using NodeWork = std::function<asio::awaitable<void>(Node&)>;
  struct Write {
    Node* node;
    std::string key;
    int64_t value;
  };

  void Note(const std::string& node, const Invocation& call, const RequestAnswer& answer) {
    const std::string key = PlainText(call.key);
    const bool reads = call.value.is_null();
    calls_.push_back({node, key, reads ? "" : PlainText(call.value), answer, calm_});
    if (!cut_off_.empty())
      calls_.back().side = node == cut_off_ ? ObservedCall::kCutOff : ObservedCall::kWithTheRest;
    if (!reads && answer.response.sense <= Response::kUntold)
      answered_.insert(call.value.get<int64_t>());
    for (const Write& write : writes_) {
      if (!reads || write.key != key || !ShowsNumber(answer.response, std::to_string(write.value)))
        continue;
      if (!shown_.insert(write.value).second) continue;
      if (!std::ranges::contains(writers_, write.node)) writers_.push_back(write.node);
      if (known_key_.empty()) known_key_ = key;
    }
  }

  /// A null value makes a read.
  asio::awaitable<void> Call(Node& node, std::string key, Json value) {
    if (silent_.contains(&node) || !std::ranges::contains(rehearsed_.serving, &node)) co_return;
    const char* const function = value.is_null() ? "read" : "write";
    const Clock::time_point began = Clock::now();
    const Completion done = co_await CallOnStage(rehearsed_, node, function, key, value);
    if (done.error == "timeout") silent_.insert(&node);
    NoteTimeOfCall(Clock::now() - began);
  }

  void NoteTimeOfCall(Clock::duration time) {
    constexpr int kCallsToTell = 6;
    constexpr std::chrono::milliseconds kSlowCall{400};
    fastest_ = std::min(fastest_, time);
    const UserDescription& file = rehearsed_.store.file();
    const Json& write = At(At(At(file.json, "client"), file.offers.front().interface), "write");
    if (++timed_calls_ != kCallsToTell || fastest_ < kSlowCall || !write.contains("command"))
      return;
    std::cout << Wrapped(Format("note:  each call of your command takes {} ms or more, as when it "
                                "starts a JVM. So `init` needs minutes, and a test makes few "
                                "requests. A client that keeps running is far faster: see `cleave "
                                "init NAME --language java` and docs/your-own-client.md.\n",
                                fastest_ / std::chrono::milliseconds(1)))
              << std::flush;
  }

  asio::awaitable<void> Read(Node& node, const std::string& key) { return Call(node, key, Json()); }

  /// Values have five to nine digits, and are unlike an index, a port or each other.
  asio::awaitable<void> WriteKey(Node& node, const std::string& key) {
    constexpr std::array<int64_t, 4> kFirstValues = {73'401, 8'620'517, 591'730'283, 460'219};
    const int64_t value = kFirstValues.at(writes_.size() % 4) + 13 * std::ssize(writes_);
    writes_.push_back({&node, key, value});
    return Call(node, key, value);
  }

  std::string NewKey() {
    ++keys_;
    return Format("k{}", keys_ % 2 == 0 ? keys_ : 2000 + keys_);
  }

  asio::awaitable<void> ReadEverywhere(std::string key) {
    const NodeWork read = [&](Node& node) { return Read(node, key); };
    co_await ForEachNode(rehearsed_.cluster, read);
  }

  bool IsAwaited(const Write& write) const {
    return answered_.contains(write.value) && !shown_.contains(write.value);
  }

  asio::awaitable<void> LookForWrites(size_t first) {
    for (size_t i = first; i < writes_.size(); ++i) {
      if (IsAwaited(writes_[i])) co_await ReadEverywhere(writes_[i].key);
    }
  }

  /// Each node writes its key. A write of a node that is known to serve gets the time to show.
  asio::awaitable<void> WriteRound(const std::map<Node*, std::string>& keys) {
    const size_t first = writes_.size();
    const NodeWork write = [&](Node& node) { return WriteKey(node, keys.at(&node)); };
    co_await ForEachNode(rehearsed_.cluster, write);
    const auto lags = [this](const Write& one) {
      return IsAwaited(one) && std::ranges::contains(writers_, one.node);
    };
    const auto end = Clock::now() + kPatience;
    for (auto pause = kBetweenTries;; pause *= 2) {
      co_await LookForWrites(first);
      if (!calm_ || Clock::now() > end ||
          std::ranges::none_of(std::span(writes_).subspan(first), lags))
        break;
      co_await Sleep(pause);
    }
  }

  std::map<Node*, std::string> NewKeys() {
    std::map<Node*, std::string> keys;
    for (const auto& node : rehearsed_.cluster.nodes()) keys[node.get()] = NewKey();
    return keys;
  }

  /// A store that is ready may still lack a leader.
  asio::awaitable<void> Settle(Clock::time_point end) {
    const size_t first = writes_.size();
    writers_.clear();
    for (auto pause = kBetweenTries; writers_.empty() && Clock::now() < end; pause += pause / 2) {
      co_await Sleep(std::min<std::chrono::milliseconds>(pause, kPatience));
      silent_.clear();
      co_await LookForWrites(std::max(
          first, writes_.size() - std::min(writes_.size(), 2 * rehearsed_.serving.size())));
      const auto keys = NewKeys();
      co_await WriteRound(keys);
    }
  }

  /// A field that changes by chance needs many rounds to show that. A slow client gets fewer.
  asio::awaitable<void> WatchCalmStore(Clock::time_point limit) {
    constexpr size_t kFewestRounds = 2, kMostRounds = 8;
    co_await Settle(limit);
    if (writers_.empty()) co_return;
    rehearsed_.NoteService();
    calm_ = true;
    const auto end = Clock::now() + kPatience;
    const auto has_written = [this](Node* node) { return std::ranges::contains(writers_, node); };
    size_t whole = 0;
    for (size_t round = 0; round < kMostRounds && (whole < kFewestRounds || Clock::now() < end);
         ++round) {
      const auto keys = NewKeys();
      co_await ReadEverywhere(keys.at(writers_[round % writers_.size()]));
      co_await WriteRound(keys);
      co_await WriteRound(keys);  // A store may answer otherwise if the key exists.
      // A young store may be slow once, as when it allocates space.
      if (std::erase_if(silent_, has_written) == 0) ++whole;
    }
    calm_ = false;
    co_await ReadEverywhere(known_key_);  // A replica that lags may show its first value now.
    silent_.clear();
  }

  /// Asks until the node serves again, but at least twice. It may hang, so both go out at once.
  asio::awaitable<void> AskInTrouble(Node& node, Clock::time_point end) {
    for (auto pause = kBetweenTries;; pause += pause / 2) {
      const std::string key = NewKey();
      const size_t write = writes_.size();
      using asio::experimental::awaitable_operators::operator&&;
      co_await (WriteKey(node, key) && Read(node, known_key_));
      if (Clock::now() > end) break;
      if (IsAwaited(writes_[write])) co_await Read(node, key);
      if (pause > kBetweenTries && shown_.contains(writes_[write].value)) break;
      co_await Sleep(pause);
    }
  }

  asio::awaitable<void> CutOff(const Node& struck) {
    std::vector<Link> links;
    const auto nodes = rehearsed_.cluster.nodes();
    for (int from = 0; from < std::ssize(nodes); ++from) {
      for (int to = 0; to < std::ssize(nodes); ++to) {
        if ((nodes[from].get() == &struck) != (nodes[to].get() == &struck))
          links.emplace_back(from, to);
      }
    }
    const size_t first = writes_.size();
    rehearsed_.cluster.network().Cut(links);
    cut_off_ = struck.name();
    const auto end = Clock::now() + kPatience;
    const NodeWork ask = [&](Node& node) { return AskInTrouble(node, end); };
    co_await ForEachNode(rehearsed_.cluster, ask);
    rehearsed_.cluster.network().Cut({});
    cut_off_.clear();
    co_await LookForWrites(first);
  }

  asio::awaitable<void> Restart(Node& node) {
    const size_t first = writes_.size();
    silent_.clear();
    co_await node.Kill();
    try {
      co_await rehearsed_.store.Start(node);
    } catch (const std::runtime_error&) {
      co_return;  // The rehearsal of the finished file reports that.
    }
    // The first responses matter most, so it does not wait for "ready".
    const size_t before = calls_.size();
    const auto end = rehearsed_.EndOfElection();
    while (calls_.size() == before && silent_.empty() && node.Running() && Clock::now() < end) {
      co_await Sleep(kBetweenTries / 5);
      co_await Read(node, known_key_);
    }
    co_await AskInTrouble(node, Clock::now() + 10 * kBetweenTries);
    co_await LookForWrites(first);
    co_await ReadEverywhere(known_key_);
  }

  const RehearsedStore& rehearsed_;
  std::vector<ObservedCall>& calls_;
  std::vector<Write> writes_;
  std::set<int64_t> answered_, shown_;  // values; the first got the status of a success
  std::vector<Node*> writers_;          // whose writes have shown since the store settled
  std::set<Node*> silent_;              // a call has timed out there, in this phase
  std::string known_key_;               // the first that has shown
  std::string cut_off_;                 // the name of that node, during the partition
  Clock::duration fastest_ = Clock::duration::max();
  int keys_ = 0, timed_calls_ = 0;
  bool calm_ = false;
};

}  // namespace

asio::awaitable<Completion> CallOnStage(const RehearsedStore& rehearsed, Node& node,
                                        const char* function, std::string key, Json value) {
  const std::string& type = rehearsed.store.file().offers.front().interface;
  NodeClients clients = rehearsed.ClientsFor(type, kLongestCall);
  const Op op = MakeOp(function, value, key);
  co_return co_await AskAsRegister(clients, node, type, op);
}

asio::awaitable<Node*> AwaitWriter(const RehearsedStore& rehearsed, std::string_view key) {
  const Json none, value = kValueOfWriter;
  const std::string name(key);
  const auto end = rehearsed.EndOfElection();
  while (std::chrono::steady_clock::now() < end) {
    for (Node* node : rehearsed.serving) {
      const Completion write = co_await CallOnStage(rehearsed, *node, "write", name, value);
      // An earlier attempt may have created the key.
      if (write.outcome != Outcome::kOk && rehearsed.plan.target->traits.writes_replace) continue;
      const Completion read = co_await CallOnStage(rehearsed, *node, "read", name, none);
      if (read.outcome != Outcome::kOk || read.value != value) continue;
      rehearsed.NoteService();
      co_return node;
    }
    co_await Sleep(kBetweenTries);
  }
  co_return nullptr;
}

asio::awaitable<void> ExperimentWithClients(const RehearsedStore& rehearsed,
                                            std::vector<ObservedCall>* calls) {
  ClientExperiment experiment(rehearsed, calls);
  co_await experiment.Run();
}

}  // namespace cleave

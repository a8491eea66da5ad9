// Sends the functions of the clients in an order that leaves one right result for each. A store may
// lag, so a read gets a moment to show a write, and may show it on any node.
#include <algorithm>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/history/verdict_words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/clients/workload_client.h"
#include "harness/run/sleep.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

using RehearsalClock = std::chrono::steady_clock;

constexpr char kAbsentKey[] = "k0";
constexpr std::chrono::seconds kLongestCall{5}, kLagToAwait{3}, kSteadyRefusal{10};
constexpr std::chrono::milliseconds kBetweenTries{200};

std::string CompletionInWords(const Completion& done) {
  if (done.outcome == Outcome::kOk)
    return Format("returned {}", Shorten(PlainText(done.value), 80));
  return Format("ended with {}{}", done.error,
                done.text.empty() ? "" : ": " + Shorten(done.text, 200));
}

bool IsTypeOfTransactions(const std::string& type) { return !WritingStepOf(type).empty(); }

Op AsTransaction(const std::string& type, const Op& op) {
  const std::string f = op.f == "read" ? "r" : WritingStepOf(type);
  return MakeOp("txn", Json::array({Json::array({f, op.key, op.value})}));
}

/// The rehearsal of one data type.
class ClientRehearsal {
 public:
  ClientRehearsal(const RehearsedStore& rehearsed, const Offer& offer)
      : rehearsed_(rehearsed), offer_(offer), type_(DataTypeNamed(offer.interface)) {}

  asio::awaitable<void> Run() {
    if (rehearsed_.result.restarted && !HasKeys()) co_return;
    const bool writes = co_await AwaitWrites();
    if (rehearsed_.result.login_refused) co_return;
    if (rehearsed_.result.restarted) {
      if (writes) co_await AwaitSpread();
      co_return;
    }
    if (HasKeys()) co_await ReadAbsentKey();
    if (!writes) co_return;
    if (HasKeys() || Accumulates()) co_await ReadWrites();
    if (HasTransactions()) co_await ReadTransactions();
    if (HasKeys() && Replaces()) co_await Overwrite();
    if (HasKeys() && fits_) co_await AwaitSpread();
    if (HasKeys() && Offers("cas") && fits_) co_await CompareAndSet();
    if (HasKeys() && Offers("create") && fits_) co_await Create();
    if (HasKeys() && Offers("delete") && fits_) co_await Delete();
    if (HasKeys()) co_await LeaveTrace();
    if (!lost_.empty()) BlameForLostWrite();
    if (!fits_) co_return;
    std::string words = Format("writes work on {}", Names(rehearsed_.result.writers));
    if (HasKeys() || Accumulates())
      words += Format(", and reads on {}", Names(rehearsed_.result.readers));
    rehearsed_.result.Add(Rehearsal::kFits, offer_.interface, words);
  }

 private:
  using Results = std::map<Node*, Completion>;

  static std::string Names(const std::set<std::string>& nodes) {
    return Join({nodes.begin(), nodes.end()});
  }
  bool Offers(const char* f) const { return std::ranges::contains(offer_.functions, f); }
  bool HasKeys() const { return type_.keyed && Offers("write") && Offers("read"); }
  bool Replaces() const { return rehearsed_.plan.target->traits.writes_replace; }
  bool Accumulates() const { return !type_.keyed && Offers("add") && Offers("read"); }
  bool HasTransactions() const {
    return IsTypeOfTransactions(offer_.interface) && !rehearsed_.store.file().table.empty();
  }
  bool OfWorkload() const {
    return !HasKeys() && !Accumulates() && !HasTransactions() && !Offers("generate");
  }

  void Problem(const std::string& words) {
    fits_ = false;
    rehearsed_.result.Add(Rehearsal::kProblem, offer_.interface, words);
  }
  /// The store has understood the requests, and has not done what it has confirmed.
  void ProblemOrBug(const std::string& words) {
    Problem(words);
    rehearsed_.result.findings.back().may_be_bug = true;
  }

  std::unique_ptr<Client> Open(Node& node) {
    std::unique_ptr<Client> client = rehearsed_.store.OpenFor(node, offer_.interface);
    if (OfWorkload()) return ClientOfWorkload(rehearsed_.plan.workload, 0, std::move(client));
    return client;
  }

  /// Asks the nodes at once.
  asio::awaitable<Results> CallEach(const std::map<Node*, Op>& ops) {
    NodeRequests requests;
    for (Node* node : rehearsed_.serving) {
      if (ops.contains(node)) requests.push_back({node, ops.at(node)});
    }
    requests = co_await clients_.AskAll(requests);
    Results results;
    for (auto& [node, op, done] : requests) {
      if (done.value.is_discarded()) done.value = nullptr;
      if (done.outcome == Outcome::kOk && !rehearsed_.result.restarted) {
        (op.f == "read" ? rehearsed_.result.readers : rehearsed_.result.writers)
            .insert(node->name());
      }
      results[node] = done;
    }
    co_return results;
  }

  asio::awaitable<Results> ReadEverywhere(const Json& key) {
    std::map<Node*, Op> reads;
    for (Node* node : rehearsed_.serving) {
      if (!silent_.contains(node)) reads[node] = MakeOp("read", nullptr, key);
    }
    const Results results = co_await CallEach(reads);
    for (const auto& [node, done] : results) {
      if (done.error == "timeout") silent_.insert(node);
    }
    co_return results;
  }

  /// Its number is unlike a version, an index or the key's own number.
  Op NextWrite() {
    const int64_t number = ++writes_, value = 7340 + number;
    if (HasKeys()) return MakeOp("write", value, Format("k{}", number));
    const bool counts = Accumulates() && type_.Find("read")->answer == AnswerShape::kNumber;
    if (counts && rehearsed_.plan.target->traits.adds_one) return MakeOp("add", 1);
    if (Accumulates()) return MakeOp("add", value);
    if (HasTransactions()) {
      // Both types may use the same keys of the store.
      const int64_t key = number + (WritingStepOf(offer_.interface) == "w" ? 5000 : 6000);
      return AsTransaction(offer_.interface, MakeOp("write", value, Format("k{}", key)));
    }
    return OfWorkload() ? rehearsed_.plan.workload.write_again(value).front() : MakeOp("generate");
  }

  /// A store that is ready may still lack a leader, and its refusals may look like successes.
  /// So it writes in rounds until a read shows a write, and the round after that one counts.
  asio::awaitable<bool> AwaitWrites() {
    const auto end = rehearsed_.EndOfElection();
    Completion last;
    for (bool serves = false;;) {
      std::map<Node*, Op> ops;
      for (Node* node : rehearsed_.serving) ops[node] = NextWrite();
      const Results results = co_await CallEach(ops);
      acknowledged_.clear();
      for (const auto& [node, done] : results) {
        if (done.outcome == Outcome::kOk) acknowledged_[node] = ops.at(node);
        if (done.outcome != Outcome::kOk) last = done;
      }
      if ((serves && !acknowledged_.empty()) || RehearsalClock::now() > end) break;
      rehearsed_.result.login_refused = co_await IsLoginRefused();
      if (rehearsed_.result.login_refused) {
        Problem(
            Format("every node refuses the login of every request; the last write {}. Give the "
                   "requests a login that the store accepts",
                   CompletionInWords(last)));
        co_return false;
      }
      if (!serves) serves = co_await Serves();
      if (serves) rehearsed_.NoteService();
      co_await Sleep(kBetweenTries);
    }
    if (acknowledged_.empty()) {
      const bool hangs = !earlier_.empty() || last.error == "timeout";
      Problem(Format("no node takes a write{}; the last one {}{}",
                     earlier_.empty() ? "" : " any more", CompletionInWords(last),
                     hangs ? ". The store itself may be at fault, which `cleave test` would show"
                           : R"(. If its first election takes longer, raise "start_timeout")"));
    }
    co_return !acknowledged_.empty();
  }

  /// A follower may answer a write with 403, but then it serves reads.
  asio::awaitable<bool> IsLoginRefused() {
    const ResponseAccount& responses = *rehearsed_.store.responses();
    if (responses.TimeOfRefusedLogin() < kSteadyRefusal) co_return false;
    const Json key = HasKeys() ? Json(kAbsentKey) : Json();
    if (!OfWorkload() && Offers("read")) co_await ReadEverywhere(key);
    co_return responses.TimeOfRefusedLogin() >= kSteadyRefusal;
  }

  /// Whether a response has the number of a write, even if the file does not find it there.
  asio::awaitable<bool> Serves() {
    if (!HasKeys()) co_return !acknowledged_.empty();
    earlier_.append_range(acknowledged_);
    // A write of the round before has had the time to show.
    const size_t recent = std::min(earlier_.size(), 2 * rehearsed_.serving.size());
    for (const auto& write : std::span(earlier_).last(recent)) {
      const Op read = MakeOp("read", nullptr, write.second.key);
      const Completion done = co_await clients_.Ask(*write.first, read);
      const std::string number = DumpJson(write.second.value);
      const std::string said = DumpJson(done.value) + done.text;
      if (said.contains(number) || said.contains(Base64Encode(number))) co_return true;
    }
    co_return false;
  }

  asio::awaitable<void> ReadAbsentKey() {
    const Json key = kAbsentKey;
    Results results = co_await ReadEverywhere(key);
    // The key's shard may still elect its leader.
    const auto refuses = [](const auto& node) { return node.second.outcome != Outcome::kOk; };
    const bool knows_absence =
        std::ranges::any_of(rehearsed_.store.file().table, [](const TableFunction& one) {
          return std::ranges::contains(one.probe.requests().back().answers, "absent",
                                       &AnswerRule::means);
        });
    const auto end =
        RehearsalClock::now() + (knows_absence ? kLongestCall : std::chrono::seconds(0));
    while (std::ranges::all_of(results, refuses) && silent_.empty() &&
           RehearsalClock::now() < end) {
      co_await Sleep(kBetweenTries);
      results = co_await ReadEverywhere(key);
    }
    const Completion* telling = nullptr;
    for (const auto& [node, done] : results) {
      const bool ok = done.outcome == Outcome::kOk;
      if (telling == nullptr || (ok && telling->value.is_null())) telling = &done;
      if (telling->outcome != Outcome::kOk && acknowledged_.contains(node)) telling = &done;
    }
    if (telling == nullptr || (telling->outcome == Outcome::kOk && telling->value.is_null()))
      co_return;
    const bool written = telling->value.is_number() && telling->value > 0;
    const char* const doubt =
        rehearsed_.store.file().private_files
            ? R"(. Does "data_paths" leave out old data of yours?)"
            : ". Does the store keep the data of earlier runs outside {data}?";
    Problem(Format("the read of an absent key {}{}", CompletionInWords(*telling),
                   written ? doubt : ""));
  }

  /// If the store keeps its data outside the node, the next rehearsal finds this key not absent.
  asio::awaitable<void> LeaveTrace() {
    std::map<Node*, Op> ops = acknowledged_;
    if (!Replaces()) ops = {*acknowledged_.begin()};
    for (auto& [node, write] : ops) write.key = kAbsentKey;
    co_await CallEach(ops);
  }

  /// No file could tell a lost write from those that have shown, if they all got the same response.
  void BlameForLostWrite() {
    const auto acknowledges = [this](const ResponseKind& kind) {
      return kind.field == Format("client.{}.write", offer_.interface) &&
             kind.understood.grade == Understanding::kOk;
    };
    if (shown_ && std::ranges::count_if(rehearsed_.store.responses()->Kinds(), acknowledges) == 1) {
      rehearsed_.result.Add(Rehearsal::kNote, offer_.interface,
                            Format("{}. The store seems to lose writes", lost_));
    } else {
      ProblemOrBug(lost_ + (shown_ ? "" : ". Check the URLs, the bodies and the read's \"value\"") +
                   R"(. If its response was a refusal, "expect" must tell that from a success)");
    }
  }

  static bool Shows(const Op& write, const Json& read) {
    if (write.f != "add") return read == write.value;
    if (read.is_number()) return read >= write.value;
    return std::find(read.begin(), read.end(), write.value) != read.end();
  }

  /// `write.value` is what a read of its key should show now.
  asio::awaitable<void> RequireEffect(Node& writer, const Op& write) {
    const auto end = RehearsalClock::now() + kLagToAwait;
    Completion telling = Unanswered("timeout");
    for (;;) {
      const Results results = co_await ReadEverywhere(write.key);
      for (const auto& [node, done] : results) {
        if (done.outcome == Outcome::kOk && Shows(write, done.value)) {
          shown_ = true;
          co_return;
        }
        if (done.outcome == Outcome::kOk || telling.outcome != Outcome::kOk) telling = done;
      }
      if (!fits_ || RehearsalClock::now() > end) break;
      co_await Sleep(kBetweenTries);
    }
    const std::string words =
        Format("{} acknowledged the {}, but no node then showed {}. A read {}", writer.name(),
               write.f, DumpJson(write.value), CompletionInWords(telling));
    if (write.f == "write" && lost_.empty()) lost_ = words;
    if (write.f != "write" && fits_) ProblemOrBug(words);
    fits_ = false;
  }

  asio::awaitable<void> ReadWrites() {
    for (const auto& write : acknowledged_) co_await RequireEffect(*write.first, write.second);
  }

  /// A path that finds null in every result would make a correct store lose all writes.
  asio::awaitable<void> ReadTransactions() {
    Node& node = *acknowledged_.begin()->first;
    const Json& step = acknowledged_.begin()->second.value.at(0);
    const Op read = MakeOp("read", nullptr, step.at(1));
    for (const auto end = RehearsalClock::now() + kLagToAwait;;) {
      const Completion done = co_await AskAsRegister(clients_, node, offer_.interface, read);
      if (done.outcome == Outcome::kOk && done.value == step.at(2)) co_return;
      if (RehearsalClock::now() > end) {
        co_return ProblemOrBug(node.name() + " acknowledged a write of " + DumpJson(step.at(2)) +
                               ", but a read of its key " + CompletionInWords(done) +
                               R"(. Check "value" and "result")");
      }
      co_await Sleep(kBetweenTries);
    }
  }

  /// The request of some stores only creates a key.
  asio::awaitable<void> Overwrite() {
    for (auto& [node, write] : acknowledged_) write.value = NextWrite().value;
    Results results = co_await CallEach(acknowledged_);
    for (auto& result : results) {
      // A store may refuse concurrent updates, so each gets further tries alone.
      constexpr int kFurtherTries = 3;
      for (int i = 0; i < kFurtherTries && fits_ && result.second.outcome != Outcome::kOk; ++i) {
        co_await Sleep(kBetweenTries);
        result.second = co_await clients_.Ask(*result.first, acknowledged_.at(result.first));
      }
      if (result.second.outcome == Outcome::kOk) {
        co_await RequireEffect(*result.first, acknowledged_.at(result.first));
      } else if (fits_) {
        const char* const advice =
            R"(. If the store refuses a key that exists, give the write "replaces": false)";
        Problem(Format("the second write of a key {}{}", CompletionInWords(result.second),
                       rehearsed_.store.file().table.empty() ? "" : advice));
      }
    }
  }

  /// Nodes that have not found each other would look like a store that loses writes.
  asio::awaitable<void> AwaitSpread() {
    const Op& write = acknowledged_.begin()->second;
    std::set<std::string> behind;
    for (const auto end = RehearsalClock::now() + kLagToAwait; RehearsalClock::now() < end;) {
      const Results results = co_await ReadEverywhere(write.key);
      behind.clear();
      for (const auto& [node, done] : results) {
        if (done.outcome == Outcome::kOk && done.value != write.value) behind.insert(node->name());
      }
      if (behind.empty()) co_return;
      co_await Sleep(kBetweenTries);
    }
    if (std::exchange(rehearsed_.result.apart, true)) co_return;
    rehearsed_.result.Add(
        Rehearsal::kNote, rehearsed_.result.restarted ? "restart" : offer_.interface,
        Format("a write on {} did not show on {} within {} s. Do the nodes form one cluster?",
               acknowledged_.begin()->first->name(), Names(behind), kLagToAwait.count()));
  }

  /// Each node changes the key that it has written, or else that of another node.
  std::map<Node*, Op> Changes(const std::string& f) const {
    std::map<Node*, Op> ops;
    for (Node* node : rehearsed_.serving) {
      const Op& write =
          acknowledged_.contains(node) ? acknowledged_.at(node) : acknowledged_.begin()->second;
      if (!silent_.contains(node)) ops[node] = MakeOp(f, write.value, write.key);
    }
    return ops;
  }

  /// Requires that some node takes the change, after which the key has `value`.
  asio::awaitable<void> RequireChange(const std::map<Node*, Op>& ops, const Json& value) {
    const Results results = co_await CallEach(ops);
    bool taken = false;
    for (const auto& result : results) {
      if (result.second.outcome != Outcome::kOk) continue;
      taken = true;
      const Op effect = MakeOp(ops.at(result.first).f, value, ops.at(result.first).key);
      co_await RequireEffect(*result.first, effect);
    }
    const auto own = results.find(acknowledged_.begin()->first);
    if (taken || own == results.end()) co_return;
    Problem(Format("a {} that should succeed {}", ops.at(own->first).f,
                   CompletionInWords(own->second)));
  }

  asio::awaitable<void> CompareAndSet() {
    const Json wrong = 9001, never = 9002, next = 9003;
    std::map<Node*, Op> misses = Changes("cas"), hits = misses;
    for (auto& [node, op] : misses) op.value = Json::array({wrong, never});
    for (auto& [node, op] : hits) op.value = Json::array({op.value, next});
    const Results results = co_await CallEach(misses);
    for (const auto& [node, done] : results) {
      const bool misread = done.outcome == Outcome::kOk ||
                           (acknowledged_.contains(node) && done.outcome == Outcome::kInfo);
      if (!misread) continue;
      const bool ok = done.outcome == Outcome::kOk;
      ProblemOrBug(
          Format("a cas with a wrong old value {}", ok ? "succeeded" : CompletionInWords(done)));
      co_return;
    }
    co_await RequireChange(hits, next);
  }

  /// Whether the store refuses a second one is for a test to say.
  asio::awaitable<void> Create() {
    const Json value = 9004;
    std::map<Node*, Op> ops = Changes("cas");
    for (auto& [node, op] : ops) op = MakeOp("cas", Json::array({nullptr, value}), NextWrite().key);
    co_await RequireChange(ops, value);
  }

  asio::awaitable<void> Delete() {
    const Json absent;
    std::map<Node*, Op> ops = Changes("delete");
    for (auto& [node, op] : ops) op.value = nullptr;
    co_await RequireChange(ops, absent);
  }

  const RehearsedStore& rehearsed_;
  const Offer& offer_;
  const DataType& type_;
  NodeClients clients_{{.open = [this](Node& node, int32_t) { return Open(node); },
                        .timeout = std::chrono::nanoseconds(kLongestCall).count()}};
  std::map<Node*, Op> acknowledged_;           // in the last round
  std::vector<std::pair<Node*, Op>> earlier_;  // in all rounds
  std::set<Node*> silent_;                     // a read has timed out there
  std::string lost_;                           // the first write that has not shown
  int64_t writes_ = rehearsed_.result.restarted ? 10'000 : 0;
  bool fits_ = true, shown_ = false;
};

}  // namespace

std::string WritingStepOf(const std::string& type) {
  const std::vector<TrialCall>& trials = DataTypeNamed(type).trials;
  if (trials.empty() || trials[0].f != std::string_view("txn")) return "";
  return ParseJson(trials[0].value).at(0).at(0).get<std::string>();
}

asio::awaitable<Completion> AskAsRegister(NodeClients& clients, Node& node, std::string type,
                                          Op op) {
  if (!IsTypeOfTransactions(type)) co_return co_await clients.Ask(node, op);
  const Op transaction = AsTransaction(type, op);
  Completion done = co_await clients.Ask(node, transaction);
  if (done.outcome != Outcome::kOk) co_return done;
  const Json shown = done.value.at(0).at(2);
  done.value = !shown.is_array() ? shown : shown.empty() ? Json() : shown.back();
  co_return done;
}

asio::awaitable<void> RehearseClients(const RehearsedStore& rehearsed) {
  const UserDescription& file = rehearsed.store.file();
  const Workload& workload = rehearsed.plan.workload;
  // A client of its own, or the setup, may be prepared for one data type only.
  const bool all = !file.table.empty() && !DumpJson(file.json).contains("{interface}");
  std::vector<std::string> left_out;
  for (const Offer& offer : file.offers) {
    const bool usual = offer.interface == workload.interface && workload.write_again;
    if (!all && !usual) {
      left_out.push_back(offer.interface);
      continue;
    }
    ClientRehearsal rehearsal(rehearsed, offer);
    co_await rehearsal.Run();
  }
  if (left_out.empty() || rehearsed.result.restarted) co_return;
  rehearsed.result.Add(Rehearsal::kNote, "not rehearsed", Join(left_out));
}

}  // namespace cleave

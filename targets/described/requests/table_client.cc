// See table_client.h. One response cannot show that a file misreads absent keys. That takes the
// knowledge of which keys were written, which the clients of a run share.
#include "targets/described/requests/table_client.h"

#include <re2/re2.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <list>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/run/sleep.h"
#include "targets/described/requests/send_probe.h"
#include "targets/described/requests/step_outcome.h"
#include "workloads/types/data_types.h"

namespace cleave {

namespace {

struct RequestNumbers {
  int64_t client, request;
};

struct UndecidedRequest {
  Invocation call;
  RequestNumbers numbers;
  std::vector<Placeholders> nodes;  // the next one first
};

}  // namespace

struct TableClients::State {
  struct Tally {
    int64_t understood = 0, mistakes = 0;
  };

  std::string file;
  ClientTable table;
  RequestSender sender;
  std::map<std::string, Tally> tallies = {};  // by field
  std::map<std::string, bool> written = {};   // by key: whether a write was acknowledged
  bool knows_absence = false;                 // a read was understood as absent
  std::optional<Json> absent_value = {};      // it seems to stand for an absent key
  bool met_doubt = false;                     // a response was kMayBeAbsence
  int reads_of_no_key = 0;
  std::list<UndecidedRequest> undecided = {};

  /// A read of a key that nobody writes, on a node that serves, then shows who is right.
  bool DoubtsAbsence() const { return met_doubt && !knows_absence && reads_of_no_key < 3; }
};

namespace {

constexpr char kKeyNeverWritten[] = "k2100000000";

/// A user's workload may send a cas from null to a file without "create".
ClientTable::const_iterator FunctionOfCall(const ClientTable& table, const Invocation& call) {
  const auto create = std::ranges::find(table, "create", &TableFunction::name);
  if (create != table.end() && call.f == "cas" && call.value.at(0).is_null()) return create;
  return std::ranges::find(table, call.f, &TableFunction::name);
}

Json PlaceholdersOfCall(const TableFunction& function, const Invocation& call) {
  Json given = Json::object();
  for (const std::string& name : function.probe.requests().front().given) {
    if (name == "key") given[name] = call.key;
    if (name == "value") given[name] = call.value;
    if (name == "steps" && function.steps) given[name] = function.steps->Fill(call.value);
    if (name == "old" || name == "new") given[name] = call.value.at(name == "old" ? 0 : 1);
  }
  return given;
}

/// Every value that Cleave writes to a key has a positive number in it.
std::optional<Json> UnwritableValue(const Json& value, const std::string& key) {
  if (value.is_number() && value <= 0) return std::optional<Json>(std::in_place, value);
  if (!value.is_string()) return std::nullopt;
  auto text = value.get<std::string>();
  if (const size_t at = text.find(key); at != std::string::npos) text.erase(at, key.size());
  if (text.find_first_of("0123456789") != std::string::npos) return std::nullopt;
  return std::optional<Json>(std::in_place, text);
}

/// Whether it is how a language prints its null.
bool NamesNothing(const Json& value) {
  static const RE2 kNothing(R"((?i)\W*(nil|null|none|undefined)?\W*)");
  return value.is_string() && RE2::FullMatch(value.get<std::string>(), kNothing);
}

/// Rises with each call. A running store may remember the numbers of earlier runs.
int64_t FreshNumberFor(const Placeholders& node) {
  static const int64_t kBegan =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
  static std::atomic<int64_t> taken = 0;
  return ++taken + (node.contains(kUrlOfConnect) ? kBegan : 0);
}

class TableClient : public Client {
 public:
  TableClient(std::shared_ptr<TableClients::State> state, Placeholders node)
      : state_(std::move(state)), node_(std::move(node)), sender_(state_->sender.Another()) {
    sender_.account().strays.NoteNode(node_);
  }

  RequestNumbers NextNumbers() const { return {number_, FreshNumberFor(node_)}; }
  const std::string& node() const { return node_.at("node"); }

  asio::awaitable<Completion> Invoke(const Invocation& call) override {
    return Send(call, NextNumbers());
  }

  asio::awaitable<Completion> Send(const Invocation& call, RequestNumbers numbers) {
    const auto function = FunctionOfCall(state_->table, call);
    if (function == state_->table.end()) {
      throw EnvironmentError(Format("\"client\" has no request for {}", call.f));
    }
    const std::string key = PlainText(call.key);
    const bool reads = IsReadFunction(call.f);
    if (reads && std::exchange(has_read_value_, false) && state_->DoubtsAbsence() &&
        key.contains('k')) {
      ++state_->reads_of_no_key;
      Invocation of_no_key = call;
      of_no_key.key = key.substr(0, key.rfind('k')) + kKeyNeverWritten;
      co_await Invoke(of_no_key);
    }
    if (!reads) state_->written.try_emplace(key);
    if (!reads) sender_.account().strays.NoteWrite(call);
    const bool acknowledged = state_->written.contains(key) && state_->written.at(key);

    const std::chrono::milliseconds timeout((call.deadline - call.time) / 1'000'000);
    Json given = PlaceholdersOfCall(*function, call);
    if (!node_.contains(kClientNumber)) given[kClientNumber] = numbers.client;
    if (!node_.contains(kRequestNumber)) given[kRequestNumber] = numbers.request;
    const RequestFiller filler(node_, given);
    for (size_t step = 0;; ++step) {
      const RequestForm& form = function->probe.requests()[step];
      const ResponseAccount::Sent sent = {form, node_.at("node"), &call, timeout};
      RequestAnswer answer;
      try {
        answer = co_await sender_.Send(sent, filler);
      } catch (StoreError& error) {
        if (step != function->writer) error.definite = step < function->writer;
        throw;
      } catch (const boost::system::system_error&) {
        if (step >= function->writer) throw;
        co_return Refused("timeout", "before the request that writes");
      }
      StepOutcome outcome = OutcomeOfStep(*function, step, call, answer);
      if (reads) DoubtRead(sent, answer, acknowledged, &outcome);
      if (reads) has_read_value_ = outcome.understood.grade == Understanding::kOk;
      sender_.account().Note(sent, answer, outcome.understood);
      ThrowIfHopeless(form, answer, outcome);
      PassOnValues(form, answer, &given);
      if (!outcome.completion) continue;
      if (!reads && outcome.completion->outcome == Outcome::kOk) state_->written[key] = true;
      co_return std::move(*outcome.completion);
    }
  }

 private:
  /// A file that does not know how an absent key looks would hide lost keys, or invent a value.
  void DoubtRead(const ResponseAccount::Sent& sent, const RequestAnswer& answer, bool acknowledged,
                 StepOutcome* outcome) const {
    Understanding& understood = outcome->understood;
    state_->knows_absence = state_->knows_absence || understood.grade == Understanding::kAbsent;
    if (state_->knows_absence || !outcome->completion) return;
    const Invocation& call = *sent.operation;
    if (answer.means != "ok" && LooksAbsent(answer)) {
      if (acknowledged && answer.means != "temporarily-unavailable") {
        understood = {Understanding::kMisfit, kMayBeAbsence};
        state_->met_doubt = true;
      }
      understood.mend = AdviceOnAbsence(sent.form, call, answer);
      return;
    }
    if (call.key.is_null()) return;
    const std::string key = PlainText(call.key);
    const std::optional<Json> text = UnwritableValue(outcome->completion->value, key);
    if (text && (!state_->written.contains(key) || NamesNothing(*text) || LooksAbsent(answer))) {
      state_->absent_value = text;
    }
    if (!text || !state_->absent_value || *text != *state_->absent_value) return;
    understood = {Understanding::kMisfit, "has a value that seems to stand for an absent key",
                  AdviceOnAbsence(sent.form, call, answer)};
    outcome->completion = Refused("nonsense", Format("the response {}", understood.words));
  }

  void ThrowIfHopeless(const RequestForm& form, const RequestAnswer& answer,
                       const StepOutcome& outcome) const {
    constexpr int64_t kMistakesOfAWrongFile = 10;
    if (answer.response.sense != Response::kSuccess && answer.means != "ok") return;
    TableClients::State::Tally& tally = state_->tallies[form.field];
    if (!outcome.completion || outcome.completion->error != "nonsense") {
      tally.understood += answer.means == "ok";
      return;
    }
    // Followers may refuse in this way for a while, before any client has reached the leader.
    if (outcome.understood.grade != Understanding::kMisfit && !answer.web_page) return;
    if (++tally.mistakes < kMistakesOfAWrongFile || tally.understood > 0) return;
    const std::string& mend = outcome.understood.mend;
    throw EnvironmentError(Format("{}: \"{}\" does not fit {} to {}; the last time, {}{}",
                                  state_->file, form.field, CountOf(tally.mistakes, "response"),
                                  form.title, outcome.completion->text,
                                  mend.empty() ? "" : "\n  " + mend));
  }

  const std::shared_ptr<TableClients::State> state_;
  const Placeholders node_;
  RequestSender sender_;
  bool has_read_value_ = false;  // with its last read
  const int64_t number_ = FreshNumberFor(node_);
};

bool HasRetry(const TableFunction& function) {
  return std::ranges::any_of(function.probe.requests(), &RequestForm::retries);
}

/// Repeats a request of unknown outcome with the same numbers, as the client of an idempotent API
/// does. The history has one operation for all attempts.
class RetryingClient : public Client {
 public:
  RetryingClient(std::shared_ptr<TableClients::State> state, std::vector<Placeholders> nodes)
      : state_(std::move(state)),
        nodes_(std::move(nodes)),
        home_(std::in_place, state_, nodes_[0]) {}

  asio::awaitable<Completion> Invoke(const Invocation& call) override {
    constexpr std::chrono::milliseconds kPauseOfRetry{50};
    const auto function = FunctionOfCall(state_->table, call);
    if (function == state_->table.end() || !HasRetry(*function))
      co_return co_await home_->Invoke(call);
    const RequestNumbers numbers = home_->NextNumbers();
    Completion done = co_await Attempt(*home_, call, numbers);
    if (!done.served) home_.emplace(state_, nodes_[0]);  // Its connection may be broken.
    if (done.outcome != Outcome::kInfo) co_return done;
    state_->undecided.push_back({call, numbers, nodes_});
    // A later refusal does not undo the first attempt. The runner ends this loop in its time.
    for (size_t attempt = 1; done.outcome != Outcome::kOk; ++attempt) {
      co_await Sleep(kPauseOfRetry);
      TableClient other(state_, nodes_[attempt % nodes_.size()]);
      done = co_await Attempt(other, call, numbers);
      done.node = other.node();
    }
    std::erase_if(state_->undecided, [&numbers](const UndecidedRequest& one) {
      return one.numbers.request == numbers.request;
    });
    co_return done;
  }

  /// A node that does not answer gets half of the operation's time.
  static asio::awaitable<Completion> Attempt(TableClient& client, const Invocation& call,
                                             RequestNumbers numbers) {
    using asio::experimental::awaitable_operators::operator||;
    const std::chrono::milliseconds patience((call.deadline - call.time) / 2'000'000);
    std::exception_ptr fatal;
    auto first = co_await (Caught(client, call, numbers, &fatal) || Sleep(patience));
    if (fatal) std::rethrow_exception(fatal);
    if (first.index() == 0) co_return std::get<0>(std::move(first));
    Completion silence;
    silence.served = false;
    co_return silence;
  }

 private:
  static asio::awaitable<Completion> Caught(TableClient& client, const Invocation& call,
                                            RequestNumbers numbers, std::exception_ptr* fatal) {
    Completion done;
    try {
      done = co_await client.Send(call, numbers);
    } catch (const StoreError& error) {
      if (error.definite) done = Refused(error.symbol, error.what());
      done.served = false;
    } catch (const boost::system::system_error&) {
      done.served = false;
    } catch (const std::exception&) {
      *fatal = std::current_exception();
    }
    co_return done;
  }

  const std::shared_ptr<TableClients::State> state_;
  const std::vector<Placeholders> nodes_;
  std::optional<TableClient> home_;
};

}  // namespace

TableClients::TableClients(std::string file, const ClientTable& table, const std::string& type,
                           const RequestSender& sender)
    : state_(std::make_shared<State>(State{std::move(file), table, sender.Another()})) {
  std::erase_if(state_->table, [&](const TableFunction& one) { return one.type != type; });
}

std::unique_ptr<Client> TableClients::Open(std::vector<Placeholders> nodes) const {
  if (Retries()) return std::make_unique<RetryingClient>(state_, std::move(nodes));
  return std::make_unique<TableClient>(state_, std::move(nodes[0]));
}

size_t TableClients::Undecided() const { return state_->undecided.size(); }

asio::awaitable<std::string> TableClients::RepeatOne(std::function<bool(const Json&)> shows) const {
  const std::shared_ptr<State> state = state_;
  UndecidedRequest request = std::move(state->undecided.front());
  state->undecided.pop_front();
  TableClient client(state, request.nodes.front());
  const Completion done = co_await RetryingClient::Attempt(client, request.call, request.numbers);
  bool ended = done.outcome == Outcome::kOk;
  const auto read = std::ranges::find(state->table, "read", &TableFunction::name);
  if (!ended && read != state->table.end() && read->type == "set") {
    Invocation look = request.call;
    look.f = read->name;
    look.value = nullptr;
    TableClient reader(state, request.nodes.front());
    const Completion seen = co_await RetryingClient::Attempt(reader, look, reader.NextNumbers());
    ended = std::count(seen.value.begin(), seen.value.end(), request.call.value) > 0;
  } else if (!ended) {
    ended = shows ? shows(request.call.value) : done.outcome == Outcome::kFail && done.served;
  }
  if (ended) co_return "";
  std::ranges::rotate(request.nodes, request.nodes.begin() + 1);
  const std::string words =
      Format("`{} {}` {} on {}", request.call.f, PlainText(request.call.value),
             done.text.empty() ? "got no answer" : done.text, client.node());
  state->undecided.push_back(std::move(request));
  co_return words;
}

bool TableClients::Retries() const { return std::ranges::any_of(state_->table, HasRetry); }

}  // namespace cleave

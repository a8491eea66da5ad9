// See table_client.h. One response cannot show that a file misreads absent keys. That takes the
// knowledge of which keys were written, which the clients of a run share.
#include "targets/described/requests/table_client.h"

#include <re2/re2.h>

#include <algorithm>
#include <atomic>

#include "harness/history/verdict_words.h"
#include "targets/described/requests/send_probe.h"
#include "targets/described/requests/step_outcome.h"
#include "workloads/types/data_types.h"

namespace cleave {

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

  asio::awaitable<Completion> Invoke(const Invocation& call) override {
    const auto function = FunctionOfCall(state_->table, call);
    if (function == state_->table.end()) {
      throw EnvironmentError("\"client\" has no request for " + call.f);
    }
    const std::string key = PlainText(call.key);
    const bool reads = IsReadFunction(call.f);
    if (reads && std::exchange(has_read_value_, false) && state_->DoubtsAbsence() &&
        key.find('k') != key.npos) {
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
    if (!node_.contains(kClientNumber)) given[kClientNumber] = number_;
    if (!node_.contains(kRequestNumber)) given[kRequestNumber] = FreshNumberFor(node_);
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
    outcome->completion = Refused("nonsense", "the response " + understood.words);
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
    throw EnvironmentError(state_->file + ": \"" + form.field + "\" does not fit " +
                           CountOf(tally.mistakes, "response") + " to " + form.title +
                           "; the last time, " + outcome.completion->text +
                           (mend.empty() ? "" : "\n  " + mend));
  }

  const std::shared_ptr<TableClients::State> state_;
  const Placeholders node_;
  RequestSender sender_;
  bool has_read_value_ = false;  // with its last read
  const int64_t number_ = FreshNumberFor(node_);
};

}  // namespace

TableClients::TableClients(std::string file, const ClientTable& table, const std::string& type,
                           const RequestSender& sender)
    : state_(std::make_shared<State>(State{std::move(file), table, sender.Another()})) {
  std::erase_if(state_->table, [&](const TableFunction& one) { return one.type != type; });
}

std::unique_ptr<Client> TableClients::Open(Placeholders node) const {
  return std::make_unique<TableClient>(state_, std::move(node));
}

}  // namespace cleave

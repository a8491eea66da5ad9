// See offers.h. A trial that only fails proves nothing, so its data type stays.
#include "harness/commands/init/learn/offers.h"

#include "checkers/transactions/consistency_models.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/last_words.h"
#include "harness/run/sleep.h"
#include "targets/described/borrowed/borrowed_clients.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// Asks a user's program for single functions.
class ProgramTrials {
 public:
  explicit ProgramTrials(const RehearsedStore& rehearsed) : rehearsed_(rehearsed) {}

  /// The program refuses a call by ending, by nonsense, or by the error "not-supported". Any other
  /// error may be the store's, which may still lack a leader.
  asio::awaitable<Completion> Call(std::string type, Op op) {
    constexpr int kTries = 3;  // Its first connection may come too early.
    NodeClients clients = rehearsed_.ClientsFor(type, std::chrono::seconds(5));
    Completion done;
    for (int i = 0; i < kTries; ++i) {
      if (i > 0) co_await Sleep(std::chrono::milliseconds(300));
      done = co_await clients.Ask(node(), op);
      answers_ = answers_ || !Refuses(done);
      if (!Refuses(done) || answers_) break;
    }
    if (done.error == "nonsense") last_error_ = done.text;
    co_return done;
  }

  asio::awaitable<Json> FunctionsOfRegisters(std::string type) {
    Json functions = Json::array();
    for (const TrialCall& trial : DataTypeNamed(type).trials) {
      const Op op = MakeOp(trial.f, ParseJson(trial.value), "k7000");
      const Completion done = co_await Call(type, op);
      // A program may take every other function for a write, so the optional ones are the user's.
      if (Refuses(done)) co_return Json();
      functions.push_back(trial.f);
      if (functions.size() == 2) break;
    }
    co_return functions;
  }

  /// A store of lists may take a write for an append, so the read must show what was written.
  asio::awaitable<bool> HasTransactions(std::string type) {
    const std::string write = WritingStepOf(type), key = write == "w" ? "k7001" : "k7002";
    const Json value = write == "w" ? Json(1) : Json::array({1});
    const auto of_step = [&key](const std::string& f, const Json& argument) {
      return MakeOp("txn", Json::array({Json::array({f, key, argument})}));
    };
    const Op change = of_step(write, 1), read = of_step("r", nullptr);
    const Completion changed = co_await Call(type, change);
    if (changed.outcome != Outcome::kOk) co_return !Refuses(changed);
    const Completion seen = co_await Call(type, read);
    if (seen.outcome != Outcome::kOk) co_return !Refuses(seen);
    const Json& shown = seen.value.at(0).at(2);
    co_return shown == value || shown.empty();  // A replica may lag.
  }

  std::string LastError() const {
    std::vector<std::string> lines = LastWords(node().log_directory() / "client.log", 0);
    std::erase(lines, "");
    if (!last_error_.empty()) return Format("its last answer was wrong: {}", last_error_);
    return lines.empty() ? "it printed no error"
                         : Format("its last error was: {}", Redact(lines.back()));
  }

 private:
  static bool Refuses(const Completion& done) {
    return done.error == "client-ended" || done.error == "nonsense" ||
           done.error == "not-supported";
  }
  Node& node() const { return *rehearsed_.serving.front(); }

  const RehearsedStore& rehearsed_;
  std::string last_error_;
  bool answers_ = false;
};

}  // namespace

asio::awaitable<void> LearnOffersOfProgram(const RehearsedStore& rehearsed, Draft* draft) {
  ProgramTrials trials(rehearsed);
  Json offers = Json::object();
  const std::string usual = rehearsed.store.file().offers.front().interface;
  const Json registers = co_await trials.FunctionsOfRegisters(usual);
  if (!registers.is_null()) offers[usual] = registers;
  // A program for registers that ignores the function would seem to have transactions too.
  const ConsistencyModel* const level = FindConsistencyModel(TextAt(draft->json, "promises"));
  if (offers.empty() || level != nullptr) {
    for (const DataType& type : DataTypes()) {
      if (WritingStepOf(type.name).empty()) continue;
      const bool has = co_await trials.HasTransactions(type.name);
      if (has) offers[type.name] = Json::array({"txn"});
    }
  }
  if (!offers.empty()) {
    draft->json["offers"] = offers;
    co_return;
  }
  rehearsed.result.Add(Rehearsal::kProblem, "client",
                       "your client answers neither read and write nor txn; " + trials.LastError() +
                           R"(. If it has other functions, name them in "offers")");
}

asio::awaitable<void> LearnOffers(const RehearsedStore& rehearsed, Draft* draft) {
  const UserDescription& file = rehearsed.store.file();
  const Node& node = *rehearsed.serving.front();
  if (!file.borrowed) co_return;
  ClientUrl client = *file.borrowed;
  client.text = WithoutPlaceholders(rehearsed.store.Access(node).at("URL"));
  client.text.replace(client.text.rfind(node.address()), node.address().size(), "{ip}");
  Placeholders values;
  values["node"] = node.name();
  values["ip"] = node.address();
  std::vector<std::string> served;
  for (const Offer& offer : file.offers) {
    TargetOptions options;
    options.interface = offer.interface;
    BorrowedClients clients(client, options, file.offers);
    try {
      co_await clients.Ready(values, file.probe_timeout);
    } catch (const std::runtime_error& error) {
      draft->Note(R"("offers" leaves out some data types, because )" + std::string(error.what()));
    }
    if (clients.refusals().functions.size() < offer.functions.size())
      served.push_back(offer.interface);
  }
  if (served.size() == file.offers.size()) co_return;
  draft->json["offers"] = served;
  draft->comments["offers"] = "The store has refused the other data types of this client.";
}

}  // namespace cleave

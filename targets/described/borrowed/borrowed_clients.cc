// See borrowed_clients.h.
#include "targets/described/borrowed/borrowed_clients.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/finish_within.h"
#include "targets/sql/predicates/tables.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// A distributed database may take long for a new table.
constexpr std::chrono::seconds kTimeForTrial{30};
/// A replica fails the trial, and must leave the next turn to another node.
constexpr std::chrono::milliseconds kPauseAfterTrial{500};

/// Whether the server will never do what was asked. Other errors may pass with time.
bool RefusesForGood(const StoreError& error) {
  static const RE2 kWords("(?i)unknown command|(not |un)(supported|implemented)|^NOPERM");
  return predicates::IsLack(error) || RE2::PartialMatch(error.what(), kWords);
}

std::string FirstLineOf(const StoreError& error) {
  const std::string text = error.what();
  return text.empty() ? error.symbol : Redact(text.substr(0, text.find('\n')));
}

class ClientWithDefiniteErrors : public Client {
 public:
  ClientWithDefiniteErrors(std::unique_ptr<Client> inner,
                           std::function<bool(const StoreError&)> definite)
      : inner_(std::move(inner)), definite_(std::move(definite)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    try {
      Completion done = co_await inner_->Invoke(invocation);
      const bool open = done.outcome == Outcome::kInfo;
      if (open && definite_(StoreError(done.error, done.text))) done.outcome = Outcome::kFail;
      co_return done;
    } catch (StoreError& error) {
      error.definite = error.definite || definite_(error);
      throw;
    }
  }

 private:
  const std::unique_ptr<Client> inner_;
  const std::function<bool(const StoreError&)> definite_;
};

}  // namespace

BorrowedClients::BorrowedClients(const ClientUrl& client, const TargetOptions& options,
                                 std::vector<Offer> offers)
    : client_(client), protocol_(MakeBorrowedProtocol(client, options)) {
  const auto offer = std::ranges::find(offers, options.interface, &Offer::interface);
  if (offer != offers.end() && !options.empty) offer_ = *offer;
}

asio::awaitable<bool> BorrowedClients::Ready(Placeholders values, std::chrono::milliseconds limit) {
  const StoreUrl url = client_.On(values);
  LastProbe& last = last_[values.at("node")];
  bool tries = false;
  try {
    co_await FinishWithin(limit, Greet(url));
    if (!tried_ && (trying_ || std::chrono::steady_clock::now() < last.next_trial)) co_return false;
    last.failure.clear();
    if (tried_) co_return true;
    trying_ = tries = true;
    co_await FinishWithin(kTimeForTrial, Try(url));
    tried_ = true;
  } catch (const StoreError& error) {
    if (tries && RefusesForGood(error)) {
      refusals_.functions = offer_.functions;  // A search goes on with other data types.
      refusals_.across_shards = error.symbol == kAcrossShards;
      throw std::runtime_error(
          Format("the server refuses what the client needs: {}", FirstLineOf(error)));
    }
    last.failure =
        Format("{} {} failed: {}", tries ? "the trial of \"client\" at" : "\"client\" at",
               url.PublicText(), FirstLineOf(error));
    last.next_trial = std::chrono::steady_clock::now() + (tries ? 1 : 0) * kPauseAfterTrial;
  }
  if (tries) trying_ = false;
  co_return last.failure.empty();
}

asio::awaitable<void> BorrowedClients::Greet(StoreUrl url) {
  try {
    co_await protocol_->Greet(url);
  } catch (const StoreError& error) {
    const auto listed = [&](const std::string& code) { return protocol_->HasCode(error, code); };
    if (std::ranges::none_of(client_.definite, listed)) throw;
  }
}

asio::awaitable<void> BorrowedClients::Try(StoreUrl url) {
  for (;;) {
    Refusals refusals;
    std::string refused;
    try {
      co_await protocol_->Prepare(url, &refusals);
      co_await TryFunctions(url, &refusals);
      if (refusals.functions.empty() || !protocol_->Simplify()) {
        refusals_.notes.append_range(refusals.notes);
        refusals_.functions = refusals.functions;
        refusals_.promise = refusals.promise;
        refusals_.unordered_keys = refusals.unordered_keys;
        co_return;
      }
      refused = Format("the function {}", refusals.functions.front());
    } catch (const StoreError& error) {
      if (!RefusesForGood(error) || !protocol_->Simplify()) throw;
      refused = FirstLineOf(error);
    }
    refusals_.notes.push_back(
        Format("the client uses plainer statements, because the server refuses the usual ones ({})",
               refused));
  }
}

asio::awaitable<void> BorrowedClients::TryFunctions(StoreUrl url, Refusals* refusals) const {
  for (const TrialCall& call : DataTypeNamed(offer_.interface).trials) {
    if (!std::ranges::contains(offer_.functions, call.f) ||
        std::ranges::contains(refusals->functions, call.f)) {
      continue;
    }
    const Invocation invocation{.f = call.f, .value = ParseJson(call.value), .key = "trial"};
    const std::unique_ptr<Client> client = protocol_->Open(url);
    try {
      const Completion done = co_await client->Invoke(invocation);
      const bool answered = done.outcome == Outcome::kOk || done.observed.has_value();
      if (!answered) throw StoreError(done.error, done.text);
    } catch (const StoreError& error) {
      if (!RefusesForGood(error)) throw;
      refusals->functions.emplace_back(call.f);
      refusals->notes.push_back(
          Format("the function {} is left out, because the server refuses it ({})", invocation.f,
                 FirstLineOf(error).substr(0, 80)));
    }
  }
}

std::string BorrowedClients::WhyNotReady(const Node& node) const {
  const auto last = last_.find(node.name());
  if (last == last_.end()) return "";
  return last->second.failure.empty() && trying_ ? "the trial of \"client\" is running."
                                                 : last->second.failure;
}

std::unique_ptr<Client> BorrowedClients::Open(const Placeholders& values) const {
  const auto definite = [protocol = protocol_, codes = client_.definite](const StoreError& error) {
    return std::ranges::any_of(codes, [&](auto& code) { return protocol->HasCode(error, code); });
  };
  return std::make_unique<ClientWithDefiniteErrors>(protocol_->Open(client_.On(values)), definite);
}

Json BorrowedClients::WithRefusals(Json description) const {
  if (!refusals_.functions.empty())
    description[kRefusedByServer]["functions"] = refusals_.functions;
  if (!refusals_.promise.empty()) description[kRefusedByServer]["promise"] = refusals_.promise;
  if (refusals_.across_shards) description[kRefusedByServer][kAcrossShards] = true;
  // A file that names the data type vouches for the order.
  const Json& offers = At(description, "offers");
  const bool named = offers.contains("monotonic") ||
                     At(description, "promises").contains("monotonic") ||
                     std::find(offers.begin(), offers.end(), "monotonic") != offers.end();
  if (!named && !refusals_.unordered_keys.empty()) {
    description[kUnorderedKeys] = refusals_.unordered_keys;
  }
  return description;
}

void BorrowedClients::AddAccess(const Placeholders& values,
                                std::map<std::string, std::string>* access) const {
  const StoreUrl url = client_.On(values);
  access->insert({{"URL", url.Text()}, {"USER", url.user}, {"PASSWORD", url.password}});
  (*access)["PORT"] = std::to_string(url.port);
  protocol_->AddAccess(url, access);
}

}  // namespace cleave

// Builds requests, interprets replies, and repeats requests whose outcome is unknown.
#include "targets/embedded/client/embedded_client.h"

#include <optional>

#include "harness/record/logins/store_url.h"
#include "harness/run/clients/answers.h"
#include "targets/common/client_parts.h"

namespace cleave {
namespace {

/// The pause between two tries.
constexpr std::chrono::milliseconds kRetryPause{50};

std::string PathOf(const std::string& key) { return "/v1/kv/" + PercentEncoded(key); }

void Require(bool sense, const char* otherwise) {
  if (!sense) throw std::runtime_error(otherwise);
}

/// The value of a list, which is null when the list does not exist.
const Json& CheckedList(const Json& value) {
  Require(value.is_null() || value.is_array(), "the value is not a list");
  return value;
}

/// The micro-operations that were asked for, with the values that were read.
Json Completed(const Json& asked, const Json& done, bool lists) {
  Require(done.is_array() && done.size() == asked.size(), "not as many operations as were asked");
  Json value = asked;
  for (size_t i = 0; i < value.size(); ++i) {
    const Json& op = done.at(i);
    const bool same = op.is_array() && op.size() == 3 && op.at(0) == asked.at(i).at(0) &&
                      op.at(1) == Json(KeyText(asked.at(i).at(1)));
    Require(same, "other operations than were asked");
    if (op.at(0) == "r") value.at(i).at(2) = lists ? CheckedList(op.at(2)) : op.at(2);
  }
  return value;
}

/// The completion for a reply with status 200. Throws std::exception for a reply that the store
/// never gives: it may come from a proxy or from another server, so it proves nothing.
Completion Interpret(const Invocation& invocation, const Json& reply, bool lists) {
  if (invocation.f == "read") {
    const Json& value = reply.at("value");
    const bool set = invocation.key.is_null();
    if (!set) return Succeeded(value);
    // A set without elements has no key in the store yet.
    return Succeeded(CheckedList(value).is_null() ? Json::array() : value);
  }
  const bool done = reply.at("ok").get<bool>();
  if (invocation.f == "cas" && !done) return Mismatch(reply.at("observed"));
  if (invocation.f == "swap" && !done) {
    Json values = Json::array();
    for (const Json& pair : reply.at("observed")) values.push_back(pair.at(1));
    Require(values.size() == invocation.value.at("if").size(), "not as many keys as were asked");
    return Mismatch(std::move(values));
  }
  Require(done, "not ok, and no error");
  if (invocation.f == "txn") return Succeeded(Completed(invocation.value, reply.at("ops"), lists));
  return Succeeded(invocation.value);
}

}  // namespace

EmbeddedClient::EmbeddedClient(const EmbeddedClientOptions& options)
    : options_(options), http_(options.address, options.port) {}

Json EmbeddedClient::Identified(Json body) {
  body["client"] = options_.id;
  body["seq"] = ++sequence_;
  return body;
}

EmbeddedClient::Request EmbeddedClient::MakeRequest(const Invocation& invocation) {
  const std::string& f = invocation.f;
  const Json& value = invocation.value;
  if (f == "txn") {
    Json ops = value;
    for (Json& op : ops) op.at(1) = KeyText(op.at(1));
    Json body;
    body["ops"] = std::move(ops);
    if (IsRead(f, value)) return {"POST", "/v1/txn", DumpJson(body), true};
    return {"POST", "/v1/txn", DumpJson(Identified(std::move(body))), false};
  }
  if (f == "swap") return {"POST", "/v1/txn", DumpJson(Identified(value)), false};
  const std::string path = PathOf(invocation.key.is_null() ? "value" : KeyText(invocation.key));
  if (f == "read") return {"GET", path, "", true};
  Json body;
  if (f == "cas") {
    body["old"] = value.at(0);
    body["new"] = value.at(1);
    return {"POST", path + "/cas", DumpJson(Identified(std::move(body))), false};
  }
  body["value"] = value;
  if (f == "write") return {"PUT", path, DumpJson(Identified(std::move(body))), false};
  if (f == "add") return {"POST", path + "/append", DumpJson(Identified(std::move(body))), false};
  ThrowUnknownFunction(options_.interface, f);
}

asio::awaitable<Completion> EmbeddedClient::Try(const Invocation& invocation,
                                                const Request& request) {
  const HttpReply reply = co_await http_.Request(request.method, request.path, request.body);
  const Json body = TryParseJson(reply.body);
  std::optional<StoreError> refused;
  try {
    if (reply.status == 200) co_return Interpret(invocation, body, options_.interface == "append");
    refused.emplace(body.at("error"), body.at("text"), body.at("definite"));
  } catch (const std::exception& error) {
    refused.emplace("nonsense", "HTTP " + std::to_string(reply.status) + ": " +
                                    reply.body.substr(0, 200) + " (" + error.what() + ")");
  }
  throw *refused;
}

asio::awaitable<Completion> EmbeddedClient::Invoke(const Invocation& invocation) {
  const Request request = MakeRequest(invocation);
  const auto budget = std::chrono::nanoseconds(invocation.deadline - invocation.time);
  const auto last_try = std::chrono::steady_clock::now() + budget - 2 * kRetryPause;
  asio::steady_timer pause(co_await asio::this_coro::executor);
  bool unknown = false;  // an earlier try may have happened or may still happen
  for (;;) {
    try {
      co_return co_await Try(invocation, request);
    } catch (const StoreError& error) {
      unknown = unknown || !(error.definite || request.read);
      const bool late = std::chrono::steady_clock::now() >= last_try;
      if (!unknown || late || !options_.retry) {
        throw StoreError(error.symbol, error.what(), !unknown);
      }
    }
    pause.expires_after(kRetryPause);
    co_await pause.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<Completion> EmbeddedTransactionClient::Invoke(const Invocation& invocation) {
  deadline_ = std::chrono::steady_clock::now() +
              std::chrono::nanoseconds(invocation.deadline - invocation.time);
  const StoreTransaction transaction = MakeTransaction(interface_, invocation);
  co_return co_await RunTransaction(transaction, *this);
}

asio::awaitable<Completion> EmbeddedTransactionClient::Ask(const char* f, Json value) {
  Invocation request;
  request.f = f;
  request.value = std::move(value);
  const std::chrono::nanoseconds left = deadline_ - std::chrono::steady_clock::now();
  request.deadline = left.count();
  co_return co_await client_.Invoke(request);
}

asio::awaitable<std::vector<Version>> EmbeddedTransactionClient::ReadAll(
    const std::vector<std::string>& keys) {
  Json reads = Json::array();
  for (const std::string& key : keys) reads.push_back({"r", key, nullptr});
  const Completion read = co_await Ask("txn", std::move(reads));
  std::vector<Version> versions;
  for (const Json& op : read.value) versions.push_back({op.at(2)});
  co_return versions;
}

asio::awaitable<std::optional<std::vector<Version>>> EmbeddedTransactionClient::Swap(
    const std::vector<std::string>& keys, const std::vector<Version>& before,
    const std::vector<Json>& after) {
  Json swap;
  swap["if"] = swap["ops"] = Json::array();
  for (size_t i = 0; i < keys.size(); ++i) {
    swap["if"].push_back({keys[i], before[i].value});
    if (after[i] != before[i].value) swap["ops"].push_back({"w", keys[i], after[i]});
  }
  const Completion swapped = co_await Ask("swap", std::move(swap));
  if (swapped.outcome == Outcome::kOk) co_return std::nullopt;
  std::vector<Version> versions;
  for (const Json& value : swapped.observed.value()) versions.push_back({value});
  co_return versions;
}

}  // namespace cleave

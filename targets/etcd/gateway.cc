// Calls of the gateway. protobuf's JSON form omits values that are zero, empty or false, and writes
// 64-bit numbers as strings. This file is the only place that deals with both.
#include "targets/etcd/gateway.h"

#include <charconv>
#include <string_view>

#include "harness/base/base64.h"
#include "targets/common/client_parts.h"

namespace cleave {
namespace {

StoreError Nonsense(const std::string& text) {
  return StoreError("nonsense", "not what etcd answers: " + text);
}

std::string Decode(const Json& text) {
  std::optional<std::string> bytes = Base64Decode(text.get_ref<const std::string&>());
  if (!bytes) throw Nonsense("bad base64 " + DumpJson(text));
  return *bytes;
}

int64_t Number(const Json& object, const char* name) {
  const auto field = object.find(name);
  if (field == object.end()) return 0;
  const std::string& text = field->get_ref<const std::string&>();
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) throw Nonsense(field->dump());
  return number;
}

EtcdKeyValue KeyValueOf(const Json& kv) {
  EtcdKeyValue found;
  found.create_revision = Number(kv, "create_revision");
  found.key = Decode(kv.at("key"));
  const auto value = kv.find("value");
  if (value != kv.end()) found.value = ParseJson(Decode(*value));
  found.mod_revision = Number(kv, "mod_revision");
  if (found.mod_revision <= 0) throw Nonsense("a key without mod_revision");
  return found;
}

/// The result of a range over one key: the key, or an absent key.
EtcdKeyValue Single(const Json& range) {
  if (!range.is_object()) throw Nonsense(DumpJson(range));
  const auto kvs = range.find("kvs");
  return kvs == range.end() || kvs->empty() ? EtcdKeyValue() : KeyValueOf(kvs->at(0));
}

std::vector<EtcdKeyValue> WatchedEvents(const Json& result) {
  if (Number(result, "compact_revision") > 0) {
    throw EnvironmentError(
        "etcd has compacted records of the workload log: keep the run shorter "
        "than its --auto-compaction-retention");
  }
  if (result.value("canceled", false)) throw StoreError("watch-ended", DumpJson(result));
  std::vector<EtcdKeyValue> events;
  for (const Json& event : result.value("events", Json::array())) {
    events.push_back(KeyValueOf(event.at("kv")));
  }
  return events;
}

EtcdTxnReply TxnReply(const Json& reply) {
  EtcdTxnReply result;
  result.succeeded = reply.value("succeeded", false);
  for (const Json& response : reply.value("responses", Json::array())) {
    const auto range = response.find("response_range");
    if (range != response.end()) result.found.push_back(Single(*range));
  }
  return result;
}

/// The end of the range of all keys with this prefix: the prefix with its last byte increased by
/// one.
std::string PrefixEnd(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (!prefix.empty()) ++prefix.back();
  return prefix;
}

Json RangeRequest(const std::string& key, bool serializable) {
  Json request = Json::object();
  request["key"] = Base64Encode(key);
  if (serializable) request["serializable"] = true;
  return request;
}

Json PutRequest(const std::string& key, const Json& value) {
  Json request = Json::object();
  request["key"] = Base64Encode(key);
  request["value"] = Base64Encode(DumpJson(value));
  return request;
}

/// Calls `parse`. A missing field or a wrong type in the reply becomes a StoreError "nonsense".
template <class Parse>
auto Understand(const Json& reply, Parse parse) {
  try {
    return parse(reply);
  } catch (const Json::exception& error) {
    throw Nonsense(error.what());
  }
}

struct ErrorMeaning {
  std::string_view text;  // a part of the error's message
  const char* symbol;
  bool definite;
};

constexpr ErrorMeaning kMeanings[] = {
    // The node's own raft refused the proposal. It is in no log, and nobody forwards it.
    {"raft proposal dropped", "no-leader", true},
    // The check for a leader refused the request before it was proposed.
    {"etcdserver: no leader", "no-leader", true},
    // Refused before the proposal, because the node has too many committed entries to apply.
    {"too many requests", "too-many-requests", true},
    {"request is too large", "too-large", true},
    // etcd attaches nothing to an expired lease, and neither renews nor revokes it.
    {"requested lease not found", "lease-not-found", true},
    // etcd looks at the revisions that a request names before it changes anything.
    {"required revision has been compacted", "compacted", true},
    {"required revision is a future revision", "future-revision", true},
    {"permission denied", "not-allowed", true},
    {"user name is empty", "login-needed", true},
    {"invalid auth token", "login-needed", false},  // A lock checks it at each of its steps.
    {"revision of auth store is old", "login-needed", false},
    {"revision in header is old", "login-needed", false},
    // The request was proposed, but its result did not arrive in time: it may still be committed.
    {"request timed out", "timeout", false},
    {"context deadline exceeded", "timeout", false},
    {"leader changed", "leader-changed", false},
    {"server stopped", "stopped", false},
    // etcd applies the put that exceeds the quota, and then reports the error.
    {"database space exceeded", "no-space", false},
};

constexpr int kInvalidArgument = 3;  // gRPC's code for a request that is wrong in itself

}  // namespace

int64_t EtcdNumber(const Json& object, const char* name) { return Number(object, name); }
std::string EtcdBytes(const Json& base64) { return Decode(base64); }

StoreError EtcdErrorOf(const HttpReply& reply) {
  const Json body = TryParseJson(reply.body);
  // etcd 3.6 has only "message". Its "code" tells it from the page of a proxy.
  const char* member = body.contains("code") && body.contains("message") ? "message" : "error";
  if (!body.contains(member) || !body[member].is_string()) {
    return Nonsense("HTTP " + std::to_string(reply.status) + " " + reply.body.substr(0, 200));
  }
  const std::string text = body[member];
  for (const ErrorMeaning& meaning : kMeanings) {
    if (text.find(meaning.text) != std::string::npos) {
      return StoreError(meaning.symbol, text, meaning.definite);
    }
  }
  const auto code = body.find("code");
  const bool refused = code != body.end() && *code == kInvalidArgument;
  return StoreError(refused ? "invalid" : "etcd-error", text, refused);
}

asio::awaitable<void> EtcdGateway::LogIn() {
  if (!login_->user.empty() && login_->token.empty()) {
    const std::string path = "/v3/auth/authenticate";
    const std::string body = DumpJson({{"name", login_->user}, {"password", login_->password}});
    http_.SetAuthorization("");
    const HttpReply reply = co_await http_.Post(path, body);
    if (reply.body.find("authentication is not enabled") != std::string::npos) {
      login_->user.clear();  // etcdctl goes on, too
      co_return;
    }
    if (reply.status != 200) throw EtcdErrorOf(reply);
    login_->token = Understand(TryParseJson(reply.body), [](const Json& json) {
      return json.at("token").get<std::string>();
    });
  }
  http_.SetAuthorization(login_->token);
}

asio::awaitable<std::string> EtcdGateway::Post(std::string path, std::string body) {
  if (login_) co_await WithoutEffect(LogIn());
  HttpReply reply = co_await http_.Post(path, body);
  // A token expires, and a member forgets it when it restarts.
  if (reply.status != 200 && login_ && EtcdErrorOf(reply).symbol == "login-needed") {
    login_->token.clear();
  }
  if (reply.status != 200) throw EtcdErrorOf(reply);
  co_return std::move(reply.body);
}

asio::awaitable<Json> EtcdGateway::Call(std::string path, std::string body) {
  const std::string reply = co_await Post(std::move(path), std::move(body));
  Json json = TryParseJson(reply);
  // Answers of a stream, such as a lease's renewals, are wrapped in "result". Each stream here has
  // one answer.
  if (json.is_object() && json.contains("result")) json = Json(json["result"]);
  // Every real reply has a header. Without this check an empty object would mean "the key is
  // absent".
  if (!json.is_object() || !json.contains("header")) throw Nonsense(reply.substr(0, 200));
  co_return json;
}

asio::awaitable<EtcdKeyValue> EtcdGateway::Get(const std::string& key, bool serializable) {
  const Json reply = co_await Call("/v3/kv/range", DumpJson(RangeRequest(key, serializable)));
  co_return Understand(reply, Single);
}

asio::awaitable<std::vector<std::string>> EtcdGateway::Keys(const std::string& prefix,
                                                            bool serializable) {
  Json request = RangeRequest(prefix, serializable);
  request["range_end"] = Base64Encode(PrefixEnd(prefix));
  request["keys_only"] = true;
  const Json reply = co_await Call("/v3/kv/range", DumpJson(request));
  co_return Understand(reply, [](const Json& range) {
    std::vector<std::string> keys;
    for (const Json& kv : range.value("kvs", Json::array())) keys.push_back(Decode(kv.at("key")));
    return keys;
  });
}

asio::awaitable<void> EtcdGateway::Put(const std::string& key, const Json& value) {
  co_await Call("/v3/kv/put", DumpJson(PutRequest(key, value)));
}

asio::awaitable<int64_t> EtcdGateway::DeleteKeys(const std::string& prefix) {
  Json request = RangeRequest(prefix, false);
  request["range_end"] = Base64Encode(PrefixEnd(prefix));
  const Json reply = co_await Call("/v3/kv/deleterange", DumpJson(request));
  co_return Understand(reply, [](const Json& range) { return Number(range, "deleted"); });
}

asio::awaitable<int64_t> EtcdGateway::PutForRevision(const std::string& key, const Json& value) {
  const Json reply = co_await Call("/v3/kv/put", DumpJson(PutRequest(key, value)));
  co_return Understand(reply, [](const Json& put) { return Number(put.at("header"), "revision"); });
}

asio::awaitable<Json> EtcdGateway::OpenStream(std::string path, std::string requests) {
  if (login_) co_await LogIn();
  http_.ReadByLines();
  co_return co_await Call(std::move(path), std::move(requests));
}

asio::awaitable<void> EtcdGateway::Watch(const std::string& key, int64_t from) {
  Json request;
  request["create_request"] = {{"key", Base64Encode(key)},
                               {"start_revision", std::to_string(from)}};
  const Json created = co_await OpenStream("/v3/watch", DumpJson(request));
  Understand(created, WatchedEvents);  // it has no events, but may be a refusal
}

asio::awaitable<std::vector<EtcdKeyValue>> EtcdGateway::NextEvents() {
  const HttpReply line = co_await http_.NextLine();
  const Json message = TryParseJson(line.body);
  if (!message.contains("result")) throw StoreError("watch-ended", line.body.substr(0, 200));
  co_return Understand(message["result"], WatchedEvents);
}

asio::awaitable<EtcdTxnReply> EtcdGateway::Txn(const Json& txn) {
  const Json reply = co_await Call("/v3/kv/txn", DumpJson(txn));
  co_return Understand(reply, TxnReply);
}

asio::awaitable<std::string> EtcdGateway::Grant(int64_t ttl) {
  const Json request = {{"TTL", std::to_string(ttl)}};
  const Json reply = co_await Call("/v3/lease/grant", DumpJson(request));
  co_return Understand(reply, [](const Json& grant) { return grant.at("ID").get<std::string>(); });
}

asio::awaitable<bool> EtcdGateway::KeepAlive(const std::string& lease) {
  const Json request = {{"ID", lease}};
  const Json reply = co_await Call("/v3/lease/keepalive", DumpJson(request));
  co_return Understand(reply, [](const Json& renewal) { return Number(renewal, "TTL") > 0; });
}

asio::awaitable<bool> EtcdGateway::Revoke(const std::string& lease) {
  const Json request = {{"ID", lease}};
  try {
    co_await Call("/v3/lease/revoke", DumpJson(request));
  } catch (const StoreError& error) {
    if (error.symbol != "lease-not-found") throw;
    co_return false;
  }
  co_return true;
}

asio::awaitable<EtcdLock> EtcdGateway::Lock(const std::string& name, const std::string& lease) {
  const Json request = {{"name", Base64Encode(name)}, {"lease", lease}};
  const Json reply = co_await Call("/v3/lock/lock", DumpJson(request));
  co_return Understand(reply, [](const Json& lock) {
    return EtcdLock{Decode(lock.at("key")), Number(lock.at("header"), "revision")};
  });
}

asio::awaitable<void> EtcdGateway::RemoveMember(std::string peer_url) {
  const Json urls = Json::array({peer_url});
  const std::string nothing = "{}";
  const Json reply = co_await Call("/v3/cluster/member/list", nothing);
  const Json members = reply.value("members", Json::array());
  for (const Json& member : members) {
    if (member.value("peerURLs", Json()) != urls) continue;
    Json removed = Json::object();
    removed["ID"] = member.value("ID", "");
    co_await Call("/v3/cluster/member/remove", DumpJson(removed));
  }
}

asio::awaitable<void> EtcdGateway::ReplaceMember(std::string peer_url) {
  Json added = Json::object();
  added["peerURLs"] = Json::array({peer_url});
  co_await RemoveMember(peer_url);
  co_await Call("/v3/cluster/member/add", DumpJson(added));
}

asio::awaitable<Json> EtcdGateway::Status() {
  co_return co_await Call("/v3/maintenance/status", "{}");
}

asio::awaitable<std::optional<int64_t>> EtcdGateway::LeadsInTerm() {
  const Json reply = co_await Status();
  co_return Understand(reply, [](const Json& status) -> std::optional<int64_t> {
    if (status.at("header").at("member_id") != status.value("leader", Json())) return std::nullopt;
    return Number(status, "raftTerm");
  });
}

Json EtcdRange(const std::string& key, bool serializable) {
  Json part = Json::object();
  part["request_range"] = RangeRequest(key, serializable);
  return part;
}

Json EtcdPut(const std::string& key, const Json& value) {
  Json part = Json::object();
  part["request_put"] = PutRequest(key, value);
  return part;
}

Json EtcdDelete(const std::string& key) {
  Json part = Json::object();
  part["request_delete_range"]["key"] = Base64Encode(key);
  return part;
}

Json EtcdExists(const std::string& key) {
  Json part = Json::object();
  part["key"] = Base64Encode(key);
  part["target"] = "VERSION";
  part["result"] = "GREATER";
  part["version"] = "0";
  return part;
}

Json EtcdValueIs(const std::string& key, const Json& value) {
  Json part = Json::object();
  part["key"] = Base64Encode(key);
  part["target"] = "VALUE";
  part["value"] = Base64Encode(DumpJson(value));
  return part;
}

Json EtcdRevisionIs(const std::string& key, int64_t mod_revision) {
  Json part = Json::object();
  part["key"] = Base64Encode(key);
  part["target"] = "MOD";
  part["mod_revision"] = std::to_string(mod_revision);
  return part;
}

}  // namespace cleave

// See mvcc_messages.h.
#include "targets/etcd/mvcc_messages.h"

#include <cstdlib>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/random.h"
#include "targets/common/client_parts.h"
#include "targets/etcd/gateway.h"

namespace cleave {
namespace {

/// The names of a step in a transaction's request and response, and its own path.
struct EtcdStepNames {
  const char *f, *request, *response, *path;
};
constexpr EtcdStepNames kEtcdSteps[] = {
    {"get", "request_range", "response_range", "/v3/kv/range"},
    {"put", "request_put", "response_put", "/v3/kv/put"},
    {"delete", "request_delete_range", "response_delete_range", "/v3/kv/deleterange"}};

const EtcdStepNames& EtcdNamesOf(const std::string& f) {
  for (const EtcdStepNames& names : kEtcdSteps) {
    if (f == names.f) return names;
  }
  ThrowUnknownFunction("mvcc", f);
}

const Json& EtcdListIn(const Json& object, const char* name) {
  static const Json kNone = Json::array();
  const auto found = object.find(name);
  return found == object.end() ? kNone : *found;
}

}  // namespace

// Leases have no prefix. Theirs begin at a random one of 2^62 ids, where a user has none.
EtcdMvccMessages::EtcdMvccMessages(std::string prefix, bool serializable)
    : prefix_(prefix + "mvcc/"),
      serializable_(serializable),
      first_lease_(prefix.empty() ? 0 : static_cast<int64_t>(Random::For(0, prefix).Next() >> 2)) {}

std::string EtcdMvccMessages::Key(const Json& name) const {
  return Base64Encode(prefix_ + name.get<std::string>());
}

Json EtcdMvccMessages::Step(const std::string& f, const Json& value) const {
  Json step = {{"key", Key(value.at("key"))}};
  if (value.contains("end")) step["range_end"] = Key(value["end"]);
  if (value.contains("value")) step["value"] = Base64Encode(DumpJson(value["value"]));
  if (value.contains("lease")) {
    step["lease"] = std::to_string(first_lease_ + value["lease"].get<int64_t>());
  }
  if (value.contains("limit")) step["limit"] = DumpJson(value["limit"]);
  if (value.contains("at")) step["revision"] = DumpJson(value["at"]);
  if (f == "get" && (serializable_ || value.value("local", false))) step["serializable"] = true;
  if (f == "put" || f == "delete") step["prev_kv"] = true;
  return step;
}

Json EtcdMvccMessages::Condition(const Json& condition) const {
  constexpr const char* kFields[][3] = {{"mod", "MOD", "mod_revision"},
                                        {"create", "CREATE", "create_revision"},
                                        {"version", "VERSION", "version"},
                                        {"value", "VALUE", "value"}};
  Json compare = {{"key", Key(condition.at("key"))}};
  for (const auto& [name, target, field] : kFields) {
    if (!condition.contains(name)) continue;
    const std::string text = DumpJson(condition[name]);
    compare["target"] = target;
    compare[field] = std::string_view(name) == "value" ? Base64Encode(text) : text;
  }
  return compare;
}

EtcdMvccMessages::Request EtcdMvccMessages::RequestOf(const std::string& f,
                                                      const Json& value) const {
  Json body = Json::object();
  if (f == "grant" || f == "revoke") {
    body["ID"] = std::to_string(first_lease_ + value.at("lease").get<int64_t>());
    if (f == "grant") body["TTL"] = DumpJson(value.at("ttl"));
    return {"/v3/lease/" + f, body};
  }
  if (f == "compact") {
    body["revision"] = DumpJson(value.at("at"));
    body["physical"] = value.value("physical", false);
    return {"/v3/kv/compaction", body};
  }
  if (f != "transact") return {EtcdNamesOf(f).path, Step(f, value)};
  for (const Json& condition : EtcdListIn(value, "if")) {
    body["compare"].push_back(Condition(condition));
  }
  for (const auto& [ours, theirs] : {std::pair("then", "success"), std::pair("else", "failure")}) {
    for (const Json& step : EtcdListIn(value, ours)) {
      const std::string name = step.at(0);
      body[theirs].push_back({{EtcdNamesOf(name).request, Step(name, step.at(1))}});
    }
  }
  return {"/v3/kv/txn", body};
}

Json EtcdMvccMessages::Entry(const Json& kv) const {
  const std::string key = EtcdBytes(kv.at("key"));
  Json entry = {{"key", key.starts_with(prefix_) ? key.substr(prefix_.size()) : key}};
  // A damaged value goes to the checker as a text, which nobody wrote.
  const std::string text = kv.contains("value") ? EtcdBytes(kv["value"]) : "";
  const Json value = TryParseJson(text);
  entry["value"] = value.is_discarded() ? Json(text) : value;
  entry["mod"] = EtcdNumber(kv, "mod_revision");
  entry["create"] = EtcdNumber(kv, "create_revision");
  entry["version"] = EtcdNumber(kv, "version");
  if (const int64_t lease = EtcdNumber(kv, "lease")) entry["lease"] = lease - first_lease_;
  return entry;
}

void EtcdMvccMessages::AddResult(const std::string& f, const Json& reply, Json* result) const {
  Json entries = Json::array();
  if (reply.contains("prev_kv")) entries.push_back(Entry(reply["prev_kv"]));
  for (const Json& kv : EtcdListIn(reply, f == "get" ? "kvs" : "prev_kvs")) {
    entries.push_back(Entry(kv));
  }
  const int64_t count = EtcdNumber(reply, f == "get" ? "count" : "deleted");
  const bool plain = f == "put" || count == std::ssize(entries);
  (*result)[f == "get" ? "kvs" : "prev"] = std::move(entries);
  if (!plain || reply.value("more", false)) (*result)["count"] = count;
}

Json EtcdMvccMessages::AnswerOf(const std::string& f, const Json& value, const Json& reply) const {
  try {
    Json answer = {{"revision", EtcdNumber(reply.at("header"), "revision")}};
    if (f == "get" || f == "put" || f == "delete") AddResult(f, reply, &answer);
    if (f != "transact") return answer;
    const bool succeeded = reply.value("succeeded", false);
    answer["succeeded"] = succeeded;
    Json results = Json::array();
    for (const Json& step : EtcdListIn(value, succeeded ? "then" : "else")) {
      const std::string name = step.at(0);
      const Json& response = reply.at("responses").at(results.size());
      results.push_back(Json::object());
      AddResult(name, response.at(EtcdNamesOf(name).response), &results.back());
    }
    answer["results"] = std::move(results);
    return answer;
  } catch (const Json::exception& error) {
    throw StoreError("nonsense", Format("not what etcd answers: {}", error.what()));
  }
}

std::string EtcdMvccMessages::WatchRequests(const Json& value) const {
  Json watch = Step("watch", value);
  watch["start_revision"] = DumpJson(value.value("from", Json(0)));
  watch["prev_kv"] = value.value("prev", false);
  watch["progress_notify"] = true;
  const std::string line = DumpJson({{"create_request", watch}}) + "\n";
  std::string requests = line;
  // Once the gateway answers, it drops what it has not read. A first request that just overflows
  // its buffer of 65,024 bytes makes it read as much again.
  if (value.contains("crowd")) requests.insert(1, 65'100, ' ');
  for (int n = value.value("crowd", 0); n > 0; --n) requests += line;
  if (value.value("ask-progress", false)) requests += "{\"progress_request\":{}}\n";
  return requests;
}

Json EtcdMvccMessages::Event(const Json& event) const {
  Json entry = Entry(event.at("kv"));
  if (event.value("type", "") == "DELETE") {
    entry = {{"key", entry["key"]}, {"deleted", true}, {"mod", entry["mod"]}};
  }
  if (event.contains("prev_kv")) entry["prev"] = Entry(event["prev_kv"]);
  return entry;
}

void EtcdMvccMessages::AddMessage(const std::string& line, Followed* followed, Json* answer) const {
  // The id 0 is left out, and -1 stands for all watches. A crowd's messages are not worth parsing.
  constexpr std::string_view kId = "\"watch_id\":\"";
  if (const size_t id = line.find(kId); id != line.npos && followed->id) {
    const int64_t watch = std::strtoll(line.c_str() + id + kId.size(), nullptr, 10);
    if (watch >= 0 && watch != followed->id) return;
  }
  const Json reply = TryParseJson(line);
  try {
    const Json& result = reply.at("result");
    const int64_t watch = EtcdNumber(result, "watch_id");
    if (result.value("created", false)) {
      --followed->unconfirmed;
      return;
    }
    const bool ends = result.value("canceled", false) || EtcdNumber(result, "compact_revision") > 0;
    // The gateway may drop bytes amid the requests, and join the rest into a watch of another key
    // or revision. Then some watches are missing, and only the first request is surely intact.
    if (!followed->id && !ends && watch >= 0) followed->id = followed->unconfirmed > 0 ? 0 : watch;
    if (watch >= 0 && followed->id != watch) return;
    Json message = Json::object();
    if (const int64_t compacted = EtcdNumber(result, "compact_revision")) {
      message["compacted"] = compacted;
      (*answer)["ended"] = "compacted";
    } else if (result.value("canceled", false)) {
      (*answer)["ended"] = Format("canceled: {}", result.value("cancel_reason", ""));
      return;
    } else if (EtcdListIn(result, "events").empty()) {
      message["progress"] = EtcdNumber(result.at("header"), "revision");
      if (watch < 0) message["asked"] = true;
    }
    for (const Json& event : EtcdListIn(result, "events"))
      message["events"].push_back(Event(event));
    (*answer)["messages"].push_back(std::move(message));
  } catch (const Json::exception&) {
    (*answer)["ended"] = line.substr(0, 200);  // the gateway's report of an error
  }
}

}  // namespace cleave

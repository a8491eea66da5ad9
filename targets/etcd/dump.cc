// The lines of a dump are described in docs/reference/audit.md. protobuf's JSON form omits values
// that are zero, empty or false, so each field has a default.
#include "targets/etcd/dump.h"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <set>

#include "harness/base/base64.h"
#include "harness/base/json_at.h"
#include "harness/run/sleep.h"
#include "targets/etcd/gateway.h"

namespace cleave {
namespace {

/// In seconds. The dump waits for the end of a very short lease, and marks the other short ones.
constexpr int64_t kVeryShortLease = 3, kShortLease = 3600;
constexpr std::chrono::seconds kReplyOfMember{20};

std::string Sha1InHex(const std::string& bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest = {};
  SHA1(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest.data());
  std::string hex;
  for (const unsigned char byte : digest) hex += {kDigits[byte >> 4], kDigits[byte & 15]};
  return hex;
}

/// Reads the bytes as Latin-1, because they need not be UTF-8. Long ones become a hash.
std::string ReadableBytes(const Json& base64) {
  constexpr size_t kHashedFrom = 500;
  const std::string bytes = base64.is_null() ? "" : EtcdBytes(base64);
  if (bytes.size() >= kHashedFrom) return "sha1 " + Sha1InHex(bytes);
  std::string text;
  for (const unsigned char byte : bytes) {
    if (byte >= 0x80) text += static_cast<char>(0xc0 | byte >> 6);
    text += static_cast<char>(byte >= 0x80 ? 0x80 | (byte & 0x3f) : byte);
  }
  return text;
}

Json SortedList(Json list) {
  std::sort(list.begin(), list.end());
  return list;
}

Json RequestAbout(const char* field, const Json& value) { return Json::object({{field, value}}); }

class MemberDump {
 public:
  MemberDump(const std::string& address, bool compacts)
      : clients_(address, kEtcdClientPort, kReplyOfMember),
        peers_(address, kEtcdPeerPort, kReplyOfMember),
        compacts_(compacts) {}

  /// A member that answers with an error, or not at all, may only be starting.
  asio::awaitable<AuditAnswer> Take() {
    AuditAnswer answer;
    try {
      co_await AddAll();
      answer.kind = AuditAnswer::kDone;
      answer.output = std::move(lines_);
    } catch (const StoreError& error) {
      answer.kind = AuditAnswer::kNotReady;
      answer.words = error.what();
    } catch (const std::exception& error) {
      answer.words = error.what();
    }
    co_return answer;
  }

 private:
  void Add(const std::string& name, Json value, bool transient = false) {
    const Json line = {{"name", name}, {"transient", transient}, {"value", std::move(value)}};
    lines_ += DumpJson(line) + "\n";
  }

  asio::awaitable<HttpReply> Send(const char* call, Json request) {
    const std::string path = std::string("/v3/") + call;
    const std::string body = request.is_null() ? "{}" : DumpJson(request);
    co_return co_await clients_.Post(path, body);
  }

  static Json BodyOf(const HttpReply& reply) {
    if (reply.status != 200) throw EtcdErrorOf(reply);
    return ParseJson(reply.body);
  }

  asio::awaitable<Json> Ask(const char* call, Json request = nullptr) {
    const HttpReply reply = co_await Send(call, std::move(request));
    co_return BodyOf(reply);
  }

  asio::awaitable<void> AddAll() {
    Json status = co_await Ask("maintenance/status");
    lines_ = DumpJson(RequestAbout("position", EtcdNumber(status, "raftAppliedIndex"))) + "\n";
    co_await AddPermissions();
    co_await AddAuthStatus();
    co_await AddMembers();
    const std::set<std::string> leases = co_await Leases();
    const auto patience =
        std::chrono::steady_clock::now() + std::chrono::seconds(kVeryShortLease + 1);
    for (const std::string& lease : leases) co_await AddLease(lease, patience);
    co_await AddKeys();
    status = co_await Ask("maintenance/status");
    Add("revision", status.at("header").at("revision"), !expiring_.empty());
    co_await AddHistory();
    const std::set<std::string> later = co_await Leases();
    if (later != leases) throw StoreError("lease-ended", "a lease has just expired");
  }

  /// These requests pass through the log, but each member answers them from its own database.
  asio::awaitable<void> AddPermissions() {
    const Json users = co_await Ask("auth/user/list");
    for (const Json& user : ListAt(users, "users")) {
      const Json reply = co_await Ask("auth/user/get", RequestAbout("name", user));
      const Json roles = SortedList(reply.value("roles", Json::array()));
      Add("user/" + user.get<std::string>(), RequestAbout("roles", roles));
    }
    const Json roles = co_await Ask("auth/role/list");
    for (const Json& role : ListAt(roles, "roles")) {
      const Json reply = co_await Ask("auth/role/get", RequestAbout("role", role));
      Add("role/" + role.get<std::string>(), RequestAbout("permissions", PermissionsIn(reply)));
    }
  }

  static Json PermissionsIn(const Json& role) {
    Json granted = Json::array();
    for (const Json& one : ListAt(role, "perm")) {
      granted.push_back(
          Json::array({ReadableBytes(At(one, "key")), ReadableBytes(At(one, "range_end")),
                       one.value("permType", "READ")}));
    }
    return SortedList(std::move(granted));
  }

  /// Members with different revisions of the permissions would refuse different writes.
  asio::awaitable<void> AddAuthStatus() {
    constexpr int kUnimplemented = 12;  // gRPC's code
    const HttpReply reply = co_await Send("auth/status", nullptr);
    const Json body = TryParseJson(reply.body);
    Json value;  // Older releases lack the request.
    if (body.is_object() ? At(body, "code") != kUnimplemented : reply.status != 404) {
      value["enabled"] = BodyOf(reply).value("enabled", false);
      value["revision"] = At(body, "authRevision");
    }
    Add("auth", std::move(value));
  }

  asio::awaitable<void> AddMembers() {
    const Json listed = co_await Ask("cluster/member/list");
    Json members = Json::object();
    for (const Json& member : listed.at("members")) {
      Json& entry = members[member.at("ID").get<std::string>()];
      entry.push_back(member.at("peerURLs"));
      entry.push_back(member.value("isLearner", false));
    }
    Add("members", std::move(members));
    const Json raised = co_await Ask("maintenance/alarm");
    for (const Json& alarm : ListAt(raised, "alarms")) {
      Add("alarm/" + alarm.value("memberID", "None") + "/" + alarm.value("alarm", "None"), true);
    }
  }

  asio::awaitable<std::set<std::string>> Leases() {
    const Json reply = co_await Ask("lease/leases");
    std::set<std::string> leases;
    for (const Json& lease : ListAt(reply, "leases")) leases.insert(TextAt(lease, "ID"));
    co_return leases;
  }

  /// Only the leader knows these details. Whether the lease exists is the member's own state.
  asio::awaitable<void> AddLease(std::string lease,
                                 std::chrono::steady_clock::time_point patience) {
    Json request = RequestAbout("ID", lease);
    request["keys"] = true;
    const Json details = co_await Ask("lease/timetolive", request);
    const int64_t seconds = EtcdNumber(details, "grantedTTL");
    // The end never comes if a client still holds a lock.
    while (seconds > 0 && seconds <= kVeryShortLease) {
      const Json now = co_await Ask("lease/timetolive", request);
      if (EtcdNumber(now, "TTL") < 0) {
        throw StoreError("lease-ended", "the lease " + lease + " has just expired");
      }
      if (std::chrono::steady_clock::now() > patience) break;
      co_await Sleep(std::chrono::milliseconds(200));
    }
    if (seconds > 0 && seconds <= kShortLease) expiring_.insert(lease);
    Json keys = Json::array();
    for (const Json& key : ListAt(details, "keys")) keys.push_back(ReadableBytes(key));
    Json value = RequestAbout("ttl", seconds);
    value["keys"] = SortedList(std::move(keys));
    Add("lease/" + lease, std::move(value), expiring_.contains(lease));
  }

  asio::awaitable<void> AddKeys() {
    Json request =
        ParseJson(R"({"key": "AA==", "range_end": "AA==", "limit": 10000, "serializable": true})");
    for (bool more = true; more;) {
      const Json page = co_await Ask("kv/range", request);
      const Json& pairs = ListAt(page, "kvs");
      for (const Json& pair : pairs) AddKey(pair);
      more = page.value("more", false) && !pairs.empty();
      if (more) request["key"] = Base64Encode(EtcdBytes(pairs.back().at("key")) + '\0');
    }
  }

  void AddKey(Json pair) {
    const std::string name = "key/" + ReadableBytes(pair.at("key"));
    const bool transient = expiring_.contains(pair.value("lease", ""));
    pair.erase("key");
    pair["value"] = ReadableBytes(At(pair, "value"));
    Add(name, std::move(pair), transient);
  }

  /// HashKV covers all revisions. The gateway of older releases lacks it, but peers may ask.
  asio::awaitable<void> AddHistory() {
    const std::string method = "GET", path = "/members/hashkv", body = "{}";
    const HttpReply reply = co_await peers_.Request(method, path, body);
    Json value;
    if (reply.status == 200) {
      const Json hashed = ParseJson(reply.body);
      value["hash"] = At(hashed, "hash");
      value["compacted"] = At(hashed, "compact_revision");
    }
    Add("history", std::move(value), compacts_ || !expiring_.empty());
  }

  HttpClient clients_, peers_;
  const bool compacts_;
  std::set<std::string> expiring_;  // leases
  std::string lines_;
};

/// Returns when the dump must be given up, or when it is cancelled.
asio::awaitable<AuditAnswer> AwaitEndOfPatience(std::chrono::milliseconds limit,
                                                const std::function<bool()>& stop) {
  const auto end = std::chrono::steady_clock::now() + limit;
  while (std::chrono::steady_clock::now() < end && !stop()) {
    co_await Sleep(std::chrono::milliseconds(20));
  }
  AuditAnswer answer;
  answer.words = "it did not end within " + std::to_string(limit.count()) + " ms";
  co_return answer;
}

asio::awaitable<AuditAnswer> DumpMember(std::string address, bool compacts,
                                        std::chrono::milliseconds limit,
                                        const std::function<bool()>& stop) {
  using asio::experimental::awaitable_operators::operator||;
  MemberDump dump(address, compacts);
  auto first = co_await (dump.Take() || AwaitEndOfPatience(limit, stop));
  co_return std::visit([](AuditAnswer& answer) { return std::move(answer); }, first);
}

}  // namespace

AuditCommand EtcdDump(const TargetOptions& options, std::chrono::milliseconds limit) {
  const bool compacts = options.flags.contains("compact-every");
  return [compacts, limit](Node& node, const std::function<bool()>& stop) {
    return DumpMember(node.address(), compacts, limit, stop);
  };
}

}  // namespace cleave

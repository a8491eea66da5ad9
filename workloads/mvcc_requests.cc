// See mvcc_requests.h.
#include "workloads/mvcc_requests.h"

#include <numeric>

#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// Seconds. A short lease expires during the run, and a long one is revoked.
constexpr int64_t kShortMvccLease = 2, kLongMvccLease = 60;
constexpr size_t kMvccLeasesAtOnce = 3;

/// A recent revision, the oldest one that is left, or rarely one that does not exist.
int64_t OldMvccRevision(const MvccKnowledge& known, Random& random) {
  const int64_t oldest = std::max({known.compacted, known.newest - 200, int64_t{1}});
  if (random.Chance(0.1)) return random.Chance(0.5) ? known.newest + 1 : std::max(oldest, 2L) - 1;
  return random.Chance(0.2) ? oldest : random.Between(oldest, std::max(oldest, known.newest));
}

Json MvccConditionOn(Json condition, const MvccKnowledge& known, Random& random) {
  constexpr const char* kFields[] = {"mod", "mod", "mod", "version", "create", "value"};
  const char* const field = kFields[random.Below(std::size(kFields))];
  const auto entry = known.entries.find(condition["key"]);
  const bool absent = entry == known.entries.end() || entry->second.contains("deleted");
  condition[field] = absent ? Json(0) : entry->second.value(field, Json(0));
  return condition;
}

}  // namespace

void MvccKnowledge::TakeEntry(const Json& entry) {
  const int64_t revision = entry.at("mod");
  newest = std::max(newest, revision);
  if (entry.contains("deleted")) last_delete = std::max(last_delete, revision);
  Json& known = entries[entry.at("key")];
  if (known.is_null() || known["mod"] < revision) known = entry;
}

void MvccKnowledge::TakeCall(const Op& op, int64_t time) {
  if (op.f == "compact") compacted = std::max(compacted, op.value["at"].get<int64_t>());
  std::erase_if(leases, [&](const Lease& lease) {
    const bool revoked = op.f == "revoke" && op.value["lease"] == lease.id;
    return revoked || time - lease.granted > (lease.ttl + 1) * kSecond;
  });
}

void MvccKnowledge::TakeAnswer(const Op& op, const Json& answer, int64_t time) {
  const int64_t revision = answer.value("revision", int64_t{0});
  newest = std::max(newest, revision);
  served.insert(op.f);
  if (op.f == "grant") leases.push_back({op.value["lease"], time, op.value["ttl"]});
  if (op.f == "put") TakeEntry({{"key", op.value["key"]}, {"mod", revision}});
  if (op.f == "get" && answer.contains("kvs")) {
    for (const Json& entry : answer["kvs"]) TakeEntry(entry);
  }
  if (op.f != "delete" || !answer.contains("prev")) return;
  for (const Json& entry : answer["prev"]) {
    TakeEntry({{"key", entry.at("key")}, {"deleted", true}, {"mod", revision}});
  }
}

MvccRequests::MvccRequests(const WorkloadOptions& options, bool compacts, bool old_reads)
    : most_steps_(std::clamp<int64_t>(options.max_txn_length, 1, 5)), old_reads_(old_reads) {
  Random random = Random::For(options.seed, "mvcc mix");
  const int64_t keys = options.key_count > 0 ? options.key_count : random.Between(3, 12);
  for (int64_t k = 0; k < keys; ++k) keys_.push_back(KeyName(k));
  std::ranges::sort(keys_);
  // No kind is left out, but each is up to four times as common in one run as in another.
  constexpr int64_t kUsual[kKinds] = {40, 12, 2, 16, 4, 24, 5, 1};
  for (int kind = 0; kind < kKinds; ++kind) weights_[kind] = kUsual[kind] << random.Below(3);
  if (!compacts) weights_[kCompact] = 0;
}

Json MvccRequests::Key(Random& random) const {
  return {{"key", keys_[random.Below(keys_.size())]}};
}

Json MvccRequests::Range(Random& random) const {
  if (random.Chance(0.5)) return AllKeys();
  const size_t first = random.Below(keys_.size()), end = first + 2 + random.Below(3);
  return {{"key", keys_[first]}, {"end", end < keys_.size() ? keys_[end] : "l"}};
}

Json MvccRequests::Put(Json put, int64_t value, const MvccKnowledge& known, Random& random) {
  put["value"] = value;
  if (!known.leases.empty() && random.Chance(0.2)) {
    put["lease"] = known.leases[random.Below(known.leases.size())].id;
  }
  return put;
}

Op MvccRequests::Read(const MvccKnowledge& known, bool local, Random& random) const {
  Json get = random.Chance(0.3) ? Key(random) : Range(random);
  if (get.contains("end") && random.Chance(0.2)) get["limit"] = random.Between(1, 3);
  if (random.Chance(0.3)) get["at"] = OldMvccRevision(known, random);
  if (local) get["local"] = true;
  return MakeOp("get", std::move(get));
}

Json MvccRequests::Branch(const MvccKnowledge& known, int64_t value, Random& random) const {
  Json steps = Json::array();
  std::vector<Json> written;
  for (int64_t left = random.Between(1, most_steps_); left > 0; --left) {
    Json key = Key(random);
    // etcd refuses a transaction that changes a key twice.
    if (random.Chance(0.3) || std::ranges::contains(written, key)) {
      if (random.Chance(0.5)) key = Range(random);
      if (old_reads_ && random.Chance(0.5)) {
        const bool gone = known.compacted > 1 && random.Chance(0.3);
        key["at"] = gone ? known.compacted - 1 : OldMvccRevision(known, random);
      }
      steps.push_back(Json::array({"get", key}));
      continue;
    }
    written.push_back(key);
    steps.push_back(random.Chance(0.3) ? Json::array({"delete", key})
                                       : Json::array({"put", Put(key, value++, known, random)}));
  }
  return steps;
}

Op MvccRequests::Transaction(const MvccKnowledge& known, int64_t n, Random& random) const {
  Json transaction = Json::object();
  for (uint64_t left = random.Below(3); left > 0; --left) {
    transaction["if"].push_back(MvccConditionOn(Key(random), known, random));
  }
  const bool conditional = !transaction.empty();
  transaction["then"] = Branch(known, Value(n), random);
  if (conditional && random.Chance(0.7)) transaction["else"] = Branch(known, Value(n, 5), random);
  return MakeOp("transact", std::move(transaction));
}

Op MvccRequests::Any(const MvccKnowledge& known, int64_t n, Random& random) const {
  int64_t draw = random.Between(1, std::accumulate(weights_, weights_ + kKinds, int64_t{0}));
  int kind = 0;
  while ((draw -= weights_[kind]) > 0) ++kind;
  // A run is vacuous if all calls of a function fail, so the rare ones come early, and until ok.
  const bool revoked = known.served.contains("revoke");
  if (weights_[kCompact] > 0 && !known.served.contains("compact") && random.Chance(0.1)) {
    kind = kCompact;
  }
  if (!revoked && random.Chance(0.3)) kind = kLease;
  if (kind == kDelete) return MakeOp("delete", Key(random));
  if (kind == kDeleteRange) return MakeOp("delete", Range(random));
  if (kind == kGet || kind == kLocalGet) return Read(known, kind == kLocalGet, random);
  if (kind == kTransact) return Transaction(known, n, random);
  if (kind == kLease) {
    const auto lasting =
        std::ranges::find(known.leases, kLongMvccLease, &MvccKnowledge::Lease::ttl);
    const bool none = lasting == known.leases.end();
    if (!none && (!revoked || known.leases.size() >= kMvccLeasesAtOnce)) {
      return MakeOp("revoke", {{"lease", lasting->id}});
    }
    const bool expires = !none && random.Chance(0.5);
    return MakeOp("grant", {{"lease", n}, {"ttl", expires ? kShortMvccLease : kLongMvccLease}});
  }
  if (kind == kCompact && known.newest > known.compacted) {
    const bool at_delete = known.last_delete > known.compacted && random.Chance(0.5);
    const int64_t at =
        at_delete ? known.last_delete : random.Between(known.compacted + 1, known.newest);
    return MakeOp("compact", {{"at", at}, {"physical", random.Chance(0.3)}});
  }
  return MakeOp("put", Put(Key(random), Value(n), known, random));
}

}  // namespace cleave

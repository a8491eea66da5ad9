// See plain_mvcc.h.
#include "checkers/testing/plain_mvcc.h"

#include <algorithm>
#include <map>
#include <memory>

namespace cleave {
namespace plain_mvcc {
namespace {

using Keys = std::map<std::string, Json>;

bool Has(const Json& range, const std::string& key) {
  const std::string first = range["key"];
  return range.contains("end") ? first <= key && key < range["end"].get<std::string>()
                               : key == first;
}

Json Read(const Keys& keys, const Json& range) {
  Json found = Json::array();
  for (const auto& [key, entry] : keys) {
    if (Has(range, key)) found.push_back(entry);
  }
  return found;
}

struct Store {
  /// By revision. Copies of the store share them.
  std::vector<std::shared_ptr<const Keys>> past{2, std::make_shared<Keys>()};
  std::map<int, bool> leases = {};  // whether each may expire
  int compacted = 0;

  int revision() const { return static_cast<int>(past.size()) - 1; }
  void Commit(const Keys& keys) {
    if (keys != *past.back()) past.push_back(std::make_shared<Keys>(keys));
  }
  void WriteOtherKeys() { past.push_back(past.back()); }
  void End(int lease) {
    Keys keys = *past.back();
    std::erase_if(keys, [&](const auto& key) { return key.second.value("lease", 0) == lease; });
    leases.erase(lease);
    Commit(keys);
  }

  Json Get(const Json& get, const Keys& keys, int now) const {
    const int at = get.value("at", 0);
    if (at > now) return "future-revision";
    if (at > 0 && at < compacted && !get.contains("local")) return "compacted";
    Json result = {{"kvs", Read(at == 0 ? keys : *past[at], get)}};
    if (get.contains("limit")) result["count"] = result["kvs"].size();
    if (get.contains("limit") && result["count"] > 1)
      result["kvs"] = Json::array({result["kvs"][0]});
    return result;
  }

  Json Step(const Json& f, const Json& step, Keys* keys) const {
    if (f == "get") return Get(step, *keys, revision());
    const Json old = Read(*keys, step);
    for (const Json& entry : old) keys->erase(entry["key"]);
    if (f == "put") {
      Json& entry = (*keys)[step["key"]] = {{"key", step["key"]}, {"value", step["value"]}};
      entry["mod"] = revision() + 1;
      entry["create"] = old.empty() ? entry["mod"] : old[0]["create"];
      entry["version"] = old.empty() ? 1 : old[0]["version"].get<int>() + 1;
      if (step.contains("lease")) entry["lease"] = step["lease"];
      if (step.contains("lease") && !leases.contains(step["lease"])) return "lease-not-found";
    }
    return {{"prev", old}};
  }

  /// An error is a string.
  Json Do(const std::string& f, const Json& value) {
    Keys keys = *past.back();
    Json answer = Json::object();
    if (f == "grant") {
      leases[value["lease"]] = value["ttl"] == 0;
    } else if (f == "revoke") {
      if (!leases.contains(value["lease"])) return "lease-not-found";
      End(value["lease"]);
      keys = *past.back();
    } else if (f == "compact") {
      compacted = std::max(compacted, value["at"].get<int>());
      return answer;
    } else if (f == "transact") {
      const Json& condition = value["if"][0];
      const std::string field = (--condition.end()).key();
      const auto key = keys.find(condition["key"]);
      answer["succeeded"] = key != keys.end() ? key->second[field] == condition[field]
                                              : field != "value" && condition[field] == 0;
      answer["results"] = Json::array();
      for (const Json& step : value[answer["succeeded"] == true ? "then" : "else"]) {
        answer["results"].push_back(Step(step[0], step[1], &keys));
        if (answer["results"].back().is_string()) return answer["results"].back();
      }
    } else if (answer = Step(f, value, &keys); answer.is_string()) {
      return answer;
    }
    Commit(keys);
    answer["revision"] = revision();
    return answer;
  }

  Json LocalGet(const Json& get, int at) const {
    Json answer = Get(get, *past[at], at);
    if (answer.is_object()) answer["revision"] = at;
    return answer;
  }

  Json Events(const Json& watch, int at) const {
    Json events = Json::array();
    for (const std::string key : {"a", "b", "c"}) {
      const auto old = past[at - 1]->find(key), now = past[at]->find(key);
      const bool was = old != past[at - 1]->end(), is = now != past[at]->end();
      if (!Has(watch, key) || (is ? now->second["mod"] != at : !was)) continue;
      events.push_back(is ? now->second : Json{{"key", key}, {"deleted", true}, {"mod", at}});
      if (was && watch.contains("prev")) events.back()["prev"] = old->second;
    }
    return events;
  }

  bool Delivers(const Json& watch, const Json& answer) const {
    if (answer["revision"] > revision()) return false;
    int next = watch.value("from", answer["revision"].get<int>() + 1);
    for (const Json& message : answer["messages"]) {
      if (watch.contains("from") || message.value("events", Json::array()).empty()) continue;
      next = std::min(next, message["events"][0]["mod"].get<int>());  // it may begin earlier
      break;
    }
    int passed = 0;
    for (const Json& message : answer["messages"]) {
      const Json events = message.value("events", Json::array());
      const int last = events.empty() ? message.value("progress", 0) : int{events.back()["mod"]};
      if (last > revision() || (last > 0 && last < std::exchange(passed, last))) return false;
      Json expected = Json::array();
      for (; next <= last; ++next) {
        for (const Json& event : Events(watch, next)) expected.push_back(event);
      }
      if (events != expected) return false;
    }
    return true;
  }
};

class Oracle {
 public:
  explicit Oracle(const std::vector<PlainMvccOp>& ops) : ops_(ops), done_(ops.size()) {
    for (const PlainMvccOp& op : ops) {
      if (op.outcome != Outcome::kOk) continue;
      for (const Json& message : op.answer.value("messages", Json::array())) {
        newest_ = std::max(newest_, message.value("progress", 0));
        for (const Json& event : message.value("events", Json::array())) {
          newest_ = std::max(newest_, event["mod"].get<int>());
        }
      }
      newest_ = std::max(newest_, op.answer.value("revision", 0));
    }
  }

  bool Allows(const Store& store) {
    size_t first_return = SIZE_MAX;
    for (size_t i = 0; i < ops_.size(); ++i) {
      if (done_[i] || ops_[i].outcome == Outcome::kInfo) continue;
      first_return = std::min(first_return, ops_[i].ret);
    }
    if (first_return == SIZE_MAX) return true;
    for (size_t i = 0; i < ops_.size() && ops_[i].call < first_return; ++i) {
      Store next = store;
      if (done_[i] || !Answers(ops_[i], &next)) continue;
      done_[i] = true;
      const bool allowed = Allows(next);
      done_[i] = false;
      if (allowed) return true;
      // What only reads, and is right now, may as well happen now.
      if (ops_[i].f == "watch" || ops_[i].f == "get" || ops_[i].outcome == Outcome::kFail) {
        return false;
      }
    }
    for (const auto& [lease, expires] : store.leases) {
      if (!expires) continue;
      Store next = store;
      next.End(lease);
      if (Allows(next)) return true;
    }
    Store next = store;
    next.WriteOtherKeys();
    return next.revision() <= newest_ && Allows(next);
  }

 private:
  static bool Answers(const PlainMvccOp& op, Store* store) {
    if (op.outcome == Outcome::kFail) {
      if (op.answer == "refused" || op.answer == "compacted" || op.value.contains("local")) {
        return true;
      }
      return Store(*store).Do(op.f, op.value) == op.answer;
    }
    if (op.f == "watch") return store->Delivers(op.value, op.answer);
    if (op.value.contains("local")) {
      const int at = op.answer["revision"];
      return at <= store->revision() && store->LocalGet(op.value, at) == op.answer;
    }
    const Json answer = store->Do(op.f, op.value);
    return op.outcome == Outcome::kInfo ? answer.is_object() : answer == op.answer;
  }

  const std::vector<PlainMvccOp>& ops_;
  std::vector<bool> done_;
  int newest_ = 1;
};

class Clients {
 public:
  Clients(TestRandom* random, const RandomMvccOptions& options)
      : random_(*random), options_(options) {}

  std::vector<PlainMvccOp> Run() {
    struct Process {
      size_t op = 0;
      int stage = 0;  // idle, called, done
    } processes[3];
    for (int open = 0; open > 0 || ops_.size() < options_.operations;) {
      Process& process = processes[Below(3)];
      if (process.stage == 0 && ops_.size() >= options_.operations) continue;
      if (process.stage == 0) process.op = Call(), ++open;
      if (process.stage == 1) Execute(&ops_[process.op]);
      if (process.stage == 2) Return(&ops_[process.op]), --open;
      process.stage = (process.stage + 1) % 3;
    }
    if (options_.watched) {
      ops_.push_back({"watch", {{"key", "a"}, {"end", "d"}, {"from", 1}}});
      ops_.back().answer = Watch(ops_.back().value, store_.revision());
      ops_.back().answer["messages"].push_back({{"progress", store_.revision()}});
      ops_.back().call = events_++;
      ops_.back().ret = events_++;
    }
    return std::move(ops_);
  }

 private:
  int Below(int bound) { return static_cast<int>(random_.Below(static_cast<uint32_t>(bound))); }
  int Recent() { return std::max(1, store_.revision() + 1 - Below(5)); }
  Json Key(int key) { return {{"key", std::string(1, static_cast<char>('a' + key))}}; }
  Json Range() {
    return Below(2) == 0 ? Key(Below(3)) : Json{{"key", "a"}, {"end", Below(3) == 0 ? "c" : "d"}};
  }
  Json Put(int key) {
    Json put = Key(key);
    put["value"] = Below(4) == 0 ? 1 : ++values_;
    if (lease_ > 0 && Below(2) == 0) put["lease"] = lease_;
    return put;
  }
  Json Branch() {
    Json steps = Json::array();
    for (int key = 0; key < 3; ++key) {
      const int kind = Below(6);
      if (kind == 0) steps.push_back(Json::array({"get", Range()}));
      if (kind == 1) steps.push_back(Json::array({"delete", Key(key)}));
      if (kind == 2 || kind == 3) steps.push_back(Json::array({"put", Put(key)}));
    }
    return steps;
  }

  size_t Call() {
    const int kind = Below(16);
    PlainMvccOp op = {kind < 3 ? "get" : kind < 5 ? "delete" : "watch", Range()};
    if (kind < 3) {
      if (Below(3) == 0) op.value["at"] = Recent();
      if (Below(4) == 0) op.value["limit"] = 1;
      if (Below(4) == 0) op.value["local"] = true;
    } else if (kind == 5 || kind == 6) {
      if (Below(4) > 0) op.value["from"] = Recent();
      if (Below(2) == 0) op.value["prev"] = true;
    } else if (kind >= 7 && kind < 11) {
      op = {"put", Put(Below(3))};
    } else if (kind == 11 && Below(2) == 0) {
      op = {"compact", {{"at", std::min(Recent(), store_.revision())}}};
    } else if (kind >= 11 && kind < 14) {
      constexpr const char* kFields[] = {"mod", "create", "version", "value"};
      Json condition = Key(Below(3));
      const auto entry = store_.past.back()->find(condition["key"]);
      const char* const field = kFields[Below(4)];
      condition[field] = entry == store_.past.back()->end() ? Json(0) : entry->second[field];
      op = {"transact", {{"if", Json::array({condition})}, {"then", Branch()}, {"else", Branch()}}};
    } else if (kind >= 14) {
      op = {"revoke", {{"lease", lease_}}};
      if (lease_ == 0 || Below(3) == 0) {
        op = {"grant", {{"lease", ++values_}, {"ttl", Below(2) * 1'000'000}}};
      }
    }
    op.call = events_++;
    ops_.push_back(std::move(op));
    return ops_.size() - 1;
  }

  Json Watch(const Json& watch, int until) {
    const int opened = watch.contains("from") ? until : std::max(1, until - Below(3));
    Json messages = Json::array();
    for (int at = watch.value("from", opened + 1); at <= until; ++at) {
      const Json events = store_.Events(watch, at);
      if (!events.empty()) messages.push_back({{"events", events}});
      if (Below(4) == 0) messages.push_back({{"progress", at}});
    }
    return {{"revision", opened}, {"messages", messages}};
  }

  void Execute(PlainMvccOp* op) {
    if (Below(12) == 0) store_.WriteOtherKeys();
    if (Below(4) == 0 && store_.leases.contains(lease_) && store_.leases[lease_])
      store_.End(lease_);
    const int lagging = std::max(1, store_.revision() - Below(2));
    if (op->f == "watch" || op->value.contains("local")) {
      op->answer =
          op->f == "watch" ? Watch(op->value, lagging) : store_.LocalGet(op->value, lagging);
    } else {
      const bool crashes = op->f != "get" && random_.Below(100) < options_.crash_percent;
      if (!crashes || Below(3) > 0) op->answer = store_.Do(op->f, op->value);
      if (crashes) op->outcome = Outcome::kInfo;
    }
    if (op->outcome == Outcome::kOk && op->answer.is_string()) op->outcome = Outcome::kFail;
  }

  void Return(PlainMvccOp* op) {
    op->ret = events_++;
    if (op->f == "grant" && op->outcome == Outcome::kOk) lease_ = op->value["lease"];
  }

  TestRandom& random_;
  const RandomMvccOptions options_;
  Store store_;
  std::vector<PlainMvccOp> ops_;
  size_t events_ = 0;
  int values_ = 1, lease_ = 0;
};

void FindPlaces(Json* json, const std::string& name, std::vector<Json*>* places) {
  const bool list = json->is_array() && !json->empty() && name != "results";
  if (list || json->is_number()) places->push_back(json);
  if (!json->is_structured()) return;
  for (auto part = json->begin(); part != json->end(); ++part) {
    FindPlaces(&*part, json->is_object() ? part.key() : "", places);
  }
}

}  // namespace
}  // namespace plain_mvcc

std::vector<PlainMvccOp> RandomMvccOps(TestRandom* random, const RandomMvccOptions& options) {
  return plain_mvcc::Clients(random, options).Run();
}

void SpoilMvccOp(TestRandom* random, PlainMvccOp* op) {
  std::vector<Json*> places;
  plain_mvcc::FindPlaces(&op->answer, "", &places);
  if (op->outcome != Outcome::kOk || places.empty()) return;
  Json& place = *places[random->Below(static_cast<uint32_t>(places.size()))];
  if (random->Below(12) == 0 && op->f != "grant") {
    op->outcome = Outcome::kFail;
    op->answer = "refused";
  } else if (place.is_number()) {
    place = place.get<int>() + (place > 1 && random->Below(2) == 0 ? -1 : 1);
  } else if (const size_t at = random->Below(static_cast<uint32_t>(place.size()));
             random->Below(4) > 0) {
    place.erase(at);
  } else {
    place.push_back(Json(place[at]));
  }
}

std::string MvccNotation(const std::vector<PlainMvccOp>& ops) {
  std::vector<std::string> events(2 * ops.size());
  for (size_t i = 0; i < ops.size(); ++i) {
    const PlainMvccOp& op = ops[i];
    const std::string process = "p" + std::to_string(i) + ": ";
    events[op.call] = process + op.f + "(" + DumpJson(op.value) + ")";
    events[op.ret] =
        process + (op.outcome == Outcome::kInfo ? "info"
                   : op.outcome == Outcome::kOk ? "=" + DumpJson(op.answer)
                                                : "fail " + op.answer.get<std::string>());
  }
  std::string text;
  for (const std::string& event : events) text += event + "\n";
  return text;
}

bool MvccOracleAllows(const std::vector<PlainMvccOp>& ops) {
  return plain_mvcc::Oracle(ops).Allows({});
}

}  // namespace cleave

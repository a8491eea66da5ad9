// The data type mvcc of the small store: see targets/etcd/mvcc.md. Its leases never expire.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "harness/run/client.h"

namespace cleave {

class SmallMvcc {
 public:
  Completion Apply(const Invocation& op) {
    const Json& value = op.value;
    if (op.f == "poll") return Succeeded(Poll(watches_[value["id"]]));
    Keys keys = *past_.back();
    Json answer = Json::object();
    if (op.f == "watch") {
      Json& watch = watches_[value["id"]] = value;
      watch["from"] = value.value("from", Revision() + 1);
    } else if (op.f == "compact") {
      compacted_ = std::max(compacted_, value["at"].get<int>());
    } else if (op.f == "grant") {
      leases_.insert(value["lease"].get<int>());
    } else if (op.f == "revoke") {
      if (leases_.erase(value["lease"].get<int>()) == 0) return Refused("lease-not-found");
      std::erase_if(keys,
                    [&](auto& key) { return key.second.value("lease", 0) == value["lease"]; });
    } else {
      answer = op.f == "transact" ? Transact(value, &keys) : Do(op.f, value, &keys);
    }
    if (answer.is_string()) return Refused(answer);
    if (keys != *past_.back()) past_.push_back(std::make_shared<const Keys>(keys));
    answer["revision"] = Revision();
    return Succeeded(answer);
  }

 private:
  using Keys = std::map<std::string, Json>;

  int Revision() const { return static_cast<int>(past_.size()) - 1; }
  static bool Has(const Json& range, const std::string& key) {
    const std::string first = range["key"];
    return range.contains("end") ? first <= key && key < range.value("end", "") : key == first;
  }

  /// An error is a string.
  Json Do(const std::string& f, const Json& step, Keys* keys) const {
    const int at = step.value("at", 0);
    if (at > Revision()) return "future-revision";
    if (at > 0 && at < compacted_) return "compacted";
    if (step.contains("lease") && !leases_.contains(step.value("lease", 0)))
      return "lease-not-found";
    Json::array_t found;
    for (const auto& [key, entry] : at > 0 ? *past_[at] : *keys) {
      if (Has(step, key)) found.push_back(entry);
    }
    if (f == "get") {
      const size_t count = found.size();
      found.resize(std::min(count, step.value("limit", count)));
      return {{"kvs", found}, {"count", count}};
    }
    for (const Json& entry : found) keys->erase(entry["key"].get<std::string>());
    if (f == "put") {
      Json& entry = (*keys)[step["key"]] = step;
      entry["mod"] = Revision() + 1;
      entry["create"] = found.empty() ? Revision() + 1 : found[0].value("create", 0);
      entry["version"] = found.empty() ? 1 : found[0].value("version", 0) + 1;
    }
    return {{"prev", found}};
  }

  Json Transact(const Json& transaction, Keys* keys) const {
    bool holds = true;
    for (const Json& condition : transaction.value("if", Json::array())) {
      const auto key = keys->find(condition["key"].get<std::string>());
      for (const auto& [field, expected] : condition.items()) {
        if (field == "key") continue;
        holds &=
            key != keys->end() ? key->second[field] == expected : field != "value" && expected == 0;
      }
    }
    Json results = Json::array();
    for (const Json& step : transaction.value(holds ? "then" : "else", Json::array())) {
      results.push_back(Do(step[0], step[1], keys));
      if (results.back().is_string()) return results.back();
    }
    return {{"succeeded", holds}, {"results", results}};
  }

  Json Poll(Json& watch) const {
    Json messages = Json::array();
    if (watch.is_null() || watch["from"] < compacted_) {
      if (!watch.is_null()) messages.push_back({{"compacted", compacted_}});
      return {{"messages", messages}, {"ended", "compacted"}};
    }
    for (int at = watch["from"]; at <= Revision(); watch["from"] = ++at) {
      const Keys &before = *past_[at - 1], &after = *past_[at];
      Keys changes;
      for (const auto& [key, entry] : before) {
        if (!after.contains(key)) changes[key] = {{"key", key}, {"deleted", true}, {"mod", at}};
      }
      for (const auto& [key, entry] : after) {
        if (entry["mod"] == at) changes[key] = entry;
      }
      Json events = Json::array();
      for (auto& [key, event] : changes) {
        if (watch.value("prev", false) && before.contains(key)) event["prev"] = before.at(key);
        if (Has(watch, key)) events.push_back(event);
      }
      if (!events.empty()) messages.push_back({{"events", events}});
    }
    return {{"messages", messages}};
  }

  std::vector<std::shared_ptr<const Keys>> past_{2, std::make_shared<const Keys>()};  // by revision
  std::map<int64_t, Json> watches_;
  std::set<int> leases_;
  int compacted_ = 0;
};

}  // namespace cleave

// Writes small reports of etcd's robustness tests with a plain etcd, and judges them.
#pragma once

#include <unistd.h>

#include <fstream>
#include <map>

#include "checkers/checker.h"
#include "harness/history/reader.h"

namespace cleave::etcd_test {

inline Json One(const char* name, Json value) {
  Json map = Json::object();
  map[name] = std::move(value);
  return map;
}
inline Json Range(const char* start, const char* end = "", int limit = 0, int revision = 0) {
  return {{"Start", start}, {"End", end}, {"Limit", limit}, {"Revision", revision}};
}
inline Json PutStep(const char* key, const std::string& value, int lease = 0) {
  return {{"Type", "put-operation"},
          {"Put", {{"Key", key}, {"Value", One("Value", value)}, {"LeaseID", lease}}}};
}
inline Json DeleteStep(const char* key) {
  return {{"Type", "delete-operation"}, {"Delete", One("Key", key)}};
}
inline Json Txn(std::vector<Json> then, std::vector<Json> conditions = {},
                std::vector<Json> other = {}) {
  return {{"Type", "txn"},
          {"Txn",
           {{"Conditions", conditions},
            {"OperationsOnSuccess", then},
            {"OperationsOnFailure", other}}}};
}
inline Json Put(const char* key, const std::string& value) { return Txn({PutStep(key, value)}); }
inline Json Get(Json range) { return {{"Type", "range"}, {"Range", std::move(range)}}; }
inline Json Revoke(int lease) {
  return {{"Type", "leaseRevoke"}, {"LeaseRevoke", One("LeaseID", lease)}};
}
inline Json Unchanged(const char* key, int since) {
  return {{"Key", key}, {"ExpectedRevision", since}};
}

/// etcd, written from its manual. It shares nothing with the checker.
struct PlainEtcd {
  struct Stored {
    std::string value;
    int revision, version, lease;
  };
  using Keys = std::map<std::string, Stored>;
  std::vector<Keys> past{2};  // by revision

  static Json Read(const Keys& keys, const Json& range) {
    const std::string start = range["Start"], end = range["End"];
    Json found = Json::array();
    int count = 0;
    for (const auto& [key, s] : keys) {
      if (end.empty() ? key != start : key < start || key >= end) continue;
      if (++count > range["Limit"] && range["Limit"] != 0) continue;
      found.push_back({{"Key", key},
                       {"Value", One("Value", s.value)},
                       {"ModRevision", s.revision},
                       {"Version", s.version}});
    }
    return {{"KVs", found}, {"Count", count}};
  }

  Json Do(const Json& request) {
    Keys keys = past.back();
    const int next = static_cast<int>(past.size());
    Json response = Json::object();
    bool changed = false;
    if (request["Type"] == "range") {
      const int at = request["Range"]["Revision"];
      if (at >= next) return One("Error", "future revision");
      response["Range"] = Read(at == 0 ? keys : past[at], request["Range"]);
    } else if (request["Type"] == "leaseRevoke") {
      const int lease = request["LeaseRevoke"]["LeaseID"];
      changed = std::erase_if(keys, [&](const auto& key) { return key.second.lease == lease; }) > 0;
    } else {
      bool failure = false;
      for (const Json& c : request["Txn"]["Conditions"]) {
        const Stored now = keys.contains(c["Key"]) ? keys[c["Key"]] : Stored{};
        failure |= c.contains("ExpectedVersion") ? c["ExpectedVersion"] != now.version
                                                 : c["ExpectedRevision"] != now.revision;
      }
      Json results = Json::array();
      for (const Json& step :
           request["Txn"][failure ? "OperationsOnFailure" : "OperationsOnSuccess"]) {
        if (step.contains("Put")) {
          Stored& s = keys[step["Put"]["Key"]];
          s = {step["Put"]["Value"]["Value"], next, s.version + 1, step["Put"]["LeaseID"]};
          results.push_back(Json::object());
          changed = true;
        } else if (step.contains("Delete")) {
          const size_t deleted = keys.erase(step["Delete"]["Key"].get<std::string>());
          results.push_back(One("Deleted", deleted));
          changed |= deleted > 0;
        } else {
          results.push_back(Read(keys, step["Range"]));
        }
      }
      response["Txn"] = {{"Failure", failure}, {"Results", results}};
    }
    if (changed) past.push_back(keys);
    response["Revision"] = past.size() - 1;
    return response;
  }
};

struct Call {
  Json request, response;
  uint32_t call, ret;
  bool lost() const { return response.contains("Error"); }
};
using Calls = std::vector<Call>;

inline std::string Lines(const Calls& calls) {
  std::string text;
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& c = calls[i];
    text += DumpJson({{"ClientId", i},
                      {"Input", c.request},
                      {"Call", c.call},
                      {"Output", c.response},
                      {"Return", c.lost() ? -1 : int64_t{c.ret}}}) +
            "\n";
  }
  return text;
}

inline CheckResult JudgeFile(const Calls& calls) {
  return RunChecker(*FindChecker("etcd"), ReadHistoryText(Lines(calls), "h"), {});
}

/// As a folder with two clients, of which the second has the watches.
inline CheckResult JudgeFolder(const Calls& calls, const std::string& watches = "") {
  const auto folder = std::filesystem::temp_directory_path() / ("etcd-" + std::to_string(getpid()));
  for (const size_t client : {1, 2}) {
    const auto own = folder / ("client-" + std::to_string(client));
    std::filesystem::create_directories(own);
    const auto middle = calls.begin() + std::ssize(calls) / 2;
    std::ofstream(own / "operations.json")
        << Lines(client == 1 ? Calls(calls.begin(), middle) : Calls(middle, calls.end()));
  }
  if (!watches.empty()) std::ofstream(folder / "client-2/watch.json") << watches;
  const History history = ReadHistory(folder);
  std::filesystem::remove_all(folder);
  return RunChecker(*FindChecker("etcd"), history, {});
}

/// One request after the other, with the right answers.
inline Calls InTurn(const std::vector<Json>& requests) {
  PlainEtcd etcd;
  Calls calls;
  for (const Json& request : requests) {
    const auto at = static_cast<uint32_t>(2 * calls.size() + 1);
    calls.push_back({request, etcd.Do(request), at, at + 1});
  }
  return calls;
}

inline std::string FirstAnomaly(const CheckResult& result) {
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
}

/// The responses of a watch of all keys from revision 2 on.
inline Json EveryChange(const PlainEtcd& etcd) {
  Json responses = Json::array();
  for (size_t at = 2; at < etcd.past.size(); ++at) {
    Json events = Json::array();
    for (const char* key : {"a", "b"}) {
      const bool was = etcd.past[at - 1].contains(key), is = etcd.past[at].contains(key);
      if (is ? etcd.past[at].at(key).revision != static_cast<int>(at) : !was) continue;
      Json event = {{"Type", is ? "put-operation" : "delete-operation"}, {"Key", key}};
      if (is) event["Value"] = One("Value", etcd.past[at].at(key).value);
      if (was) event["PrevValue"] = PlainEtcd::Read(etcd.past[at - 1], Range(key))["KVs"][0];
      event["Revision"] = at;
      event["IsCreate"] = !was;
      events.push_back(event);
    }
    responses.push_back(One("Events", events));
  }
  responses.push_back({{"IsProgressNotify", true}, {"Revision", etcd.past.size() - 1}});
  return responses;
}

}  // namespace cleave::etcd_test

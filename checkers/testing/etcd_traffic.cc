// See etcd_traffic.h.
#include "checkers/testing/etcd_traffic.h"

#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "checkers/testing/random_history.h"

namespace cleave {
namespace {

class EtcdTrafficWriter {
 public:
  EtcdTrafficWriter(const EtcdTraffic& traffic, const std::filesystem::path& folder)
      : traffic_(traffic) {
    for (int client = 0; client < 8; ++client) {
      const std::filesystem::path own = folder / ("client-" + std::to_string(client));
      std::filesystem::create_directories(own);
      files_.emplace_back(own / "operations.json");
    }
    List(0);
    while (++n_ < traffic.requests) Request();
    std::ofstream file(folder / "client-0/watch.json");
    for (const auto& [key, responses] : watches_) {
      file << R"({"Request":{"Key":")" << key << R"(","Revision":2,"WithPrefix":)"
           << (key.empty() ? "true" : "false") << R"(,"WithPrevKV":true},"Responses":[)"
           << responses << "]}\n";
    }
  }

 private:
  struct Stored {
    int64_t value = 0, mod = 0, version = 0;
  };

  static std::string N(int64_t number) { return std::to_string(number); }
  static std::string Fields(const Stored& s) {
    return R"("Value":{"Value":")" + N(s.value) + R"("},"ModRevision":)" + N(s.mod) +
           R"(,"Version":)" + N(s.version);
  }

  void Request() {
    if (traffic_.keys == EtcdTraffic::Keys::kMany) {
      const auto keys = static_cast<uint32_t>(traffic_.requests / 10 + 1);
      return Write("/pods/" + N(random_.Below(keys)), true, "null");
    }
    const uint32_t kind = random_.Below(10);
    if (kind < 2) return List(kind == 0 ? 0 : 5);
    std::string key = "/pods/" + N(random_.Below(1000)) + "-" + N(n_);
    const bool creates = keys_.size() < 5 || (kind < 6 && keys_.size() < 10);
    const auto live = static_cast<uint32_t>(keys_.size());
    if (!creates) key = std::next(keys_.begin(), random_.Below(live))->first;
    const int64_t expected = creates ? 0 : keys_[key].mod;
    Write(key, creates || kind < 7,
          R"([{"Key":")" + key + R"(","ExpectedRevision":)" + N(expected) + "}]");
  }

  void List(size_t limit) {
    std::string entries;
    size_t count = 0;
    for (const auto& [key, stored] : keys_) {
      if (++count > limit && limit > 0) break;
      entries += (count > 1 ? R"(,{"Key":")" : R"({"Key":")") + key + "\"," + Fields(stored) + "}";
    }
    Record(R"("range","Range":{"Start":"/pods/","End":"/pods0","Limit":)" + std::to_string(limit) +
               R"(,"KeysOnly":false,"Revision":0})",
           R"("Range":{"KVs":[)" + entries + R"(],"Count":)" + std::to_string(keys_.size()) + "}");
  }

  void Write(const std::string& key, bool put, const std::string& conditions) {
    const std::string named = R"("Key":")" + key + "\"";
    const std::string value = put ? R"(,"Value":{"Value":")" + N(n_) + "\"}" : "";
    const std::string type = put ? R"({"Type":"put-operation",)" : R"({"Type":"delete-operation",)";
    const bool answered = random_.Below(100) >= traffic_.unanswered_percent;
    if (answered || random_.Below(2) == 0) {
      const Stored old = keys_[key];
      keys_[key] = {n_, ++revision_, old.version + 1};
      if (!put) keys_.erase(key);
      Deliver(key, type + named + value + R"(,"Revision":)" + N(revision_) +
                       (old.version == 0 ? R"(,"IsCreate":true})"
                                         : R"(,"PrevValue":{)" + Fields(old) + "}}"));
    }
    const std::string result = R"("Txn":{"Failure":false,"Results":[{"KVs":null,"Deleted":)";
    Record(R"("txn","Txn":{"Conditions":)" + conditions + R"(,"OperationsOnSuccess":[)" + type +
               (put ? R"("Put":{)" : R"("Delete":{)") + named + value +
               R"(}}],"OperationsOnFailure":null})",
           answered ? result + (put ? "0" : "1") + "}]}" : "");
  }

  void Deliver(const std::string& key, const std::string& event) {
    if (traffic_.watches == EtcdTraffic::Watches::kNone) return;
    std::string& all = watches_[traffic_.watches == EtcdTraffic::Watches::kOfEachKey ? key : ""];
    all += (all.empty() ? R"({"Events":[)" : R"(,{"Events":[)") + event + R"(],"Revision":)" +
           N(revision_) + R"(,"Time":)" + N(1000 * n_ + 5000) + "}";
  }

  /// Each request takes effect in its turn, and overlaps with a few others.
  void Record(const std::string& request, const std::string& response) {
    const int64_t now = 1000 * n_ + 4000;
    files_[static_cast<size_t>(n_ % 8)]
        << R"({"ClientId":)" << n_ % 8 << R"(,"Input":{"Type":)" << request << R"(},"Call":)"
        << now - random_.Below(3000) << R"(,"Output":{)"
        << (response.empty() ? R"("Error":"timeout")" : response + R"(,"Revision":)" + N(revision_))
        << R"(},"Return":)" << now + random_.Below(3000) << "}\n";
  }

  const EtcdTraffic traffic_;
  TestRandom random_{1};
  std::vector<std::ofstream> files_;
  std::map<std::string, Stored> keys_;
  std::map<std::string, std::string> watches_;  // the responses, by key
  int64_t n_ = 0, revision_ = 1;
};

}  // namespace

void WriteEtcdReport(const EtcdTraffic& traffic, const std::filesystem::path& folder) {
  const EtcdTrafficWriter writer(traffic, folder);
}

void WriteWatchOfEachKey(int64_t puts, const std::filesystem::path& file) {
  using std::to_string;
  std::ofstream out(file);
  const auto operation = [&](const char* f, const std::string& value, const std::string& answer) {
    out << R"({"process":0,"type":"invoke","f":")" << f << R"(","value":{)" << value << "}}\n"
        << R"({"process":0,"type":"ok","f":")" << f << R"(","value":{)" << answer << "}}\n";
  };
  const auto key = [](size_t i) { return R"("key":"k)" + to_string(i) + "\""; };
  std::vector<std::string> events(static_cast<size_t>(puts / 10 + 1));
  for (size_t i = 0; i < events.size(); ++i) {
    operation("watch", R"("id":)" + to_string(i) + "," + key(i), R"("revision":1)");
  }
  TestRandom random(1);
  for (int64_t revision = 2; revision < puts + 2; ++revision) {
    const size_t i = random.Below(static_cast<uint32_t>(events.size()));
    const std::string put = key(i) + R"(,"value":)" + to_string(revision);
    operation("put", put, R"("revision":)" + to_string(revision));
    events[i] += R"({"events":[{)" + put + R"(,"mod":)" + to_string(revision) + "}]},";
  }
  for (size_t i = 0; i < events.size(); ++i) {
    operation("poll", R"("id":)" + to_string(i),
              R"("messages":[)" + events[i] + R"({"progress":)" + to_string(puts + 1) + "}]");
  }
}

}  // namespace cleave

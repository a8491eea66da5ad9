// For tests: writes a run directory with a stale read.
#pragma once

#include <string>

#include "harness/base/temporary_directory_test.h"

namespace cleave {

/// Two writes that returned, and a read that was called later and saw the first.
inline void WriteStaleRead(const TemporaryDirectory& directory) {
  std::string history;
  int index = 0;
  const auto event = [&](const char* type, const char* f, const std::string& value, int process) {
    history += R"({"index":)" + std::to_string(index) + R"(,"type":")" + type + R"(","f":")" + f +
               R"(","key":"k","value":)" + value + R"(,"process":)" + std::to_string(process) +
               R"(,"time":)" + std::to_string(1000 * index) + "}\n";
    ++index;
  };
  for (const char* value : {"1", "2"}) {
    event("invoke", "write", value, 0);
    event("ok", "write", value, 0);
  }
  event("invoke", "read", "null", 1);
  event("ok", "read", "1", 1);
  directory.Write("history.jsonl", history);
  directory.Write("test.json", R"({"options": {"target": "etcd"}, "target": {"version": "3.4"}})");
  directory.Write("results.json",
                  R"({"verdict": "invalid", "counts": {"ok": 3}, "checkers": [
                      {"checker": "linearizable", "verdict": "invalid", "reason": "stale",
                       "anomaly-count": 3, "anomalies": [
                           {"name": "stale-read", "explanation": "<b>1</b> was gone",
                            "operations": [{"index": 2}, {"index": 4}]},
                           {"name": "stale-read", "explanation": "again", "operations": []},
                           {"name": "G0", "explanation": "", "operations": []}]}]})");
}

}  // namespace cleave

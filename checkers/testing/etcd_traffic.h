// Writes long and correct histories of etcd, for tests and benchmarks of the checker mvcc.
#pragma once

#include <cstdint>
#include <filesystem>

namespace cleave {

struct EtcdTraffic {
  enum class Keys {
    kCreatedAndDeleted,  // about ten at a time, with conditions and lists, as Kubernetes has them
    kMany,               // one for every ten requests, which are puts
  };
  enum class Watches { kNone, kOfAllKeys, kOfEachKey };
  Keys keys = Keys::kCreatedAndDeleted;
  Watches watches = Watches::kOfAllKeys;
  int64_t requests = 1000;
  uint32_t unanswered_percent = 5;  // of the writes; half of these happen
};

/// As a report of etcd's robustness tests, with eight clients.
void WriteEtcdReport(const EtcdTraffic& traffic, const std::filesystem::path& folder);
/// As JSON lines for `--model mvcc`: puts, and one watch for every ten of them, each of one key.
void WriteWatchOfEachKey(int64_t puts, const std::filesystem::path& file);

}  // namespace cleave

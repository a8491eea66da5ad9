// What a run has in a running store, and whether that run still lives. Each run stores a record of
// its owner beside its data. In doubt a run counts as alive, because removing its data would make
// it accuse the store.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace cleave {

struct Leftover {
  std::string scope;        // see TargetOptions::scope
  std::string words = {};   // "the schema cleave_…"
  std::string schema = {};  // that has its tables; "" for keys
  std::string owner = {};   // the OwnerRecord; "" if the store has none
};

/// The name of a run that `text` begins with, such as "cleave_20270105_3fa94c01be77"; or "".
std::string ScopeAtStart(std::string_view text);

/// In a store of keys, the OwnerRecord is under this key of the run.
inline constexpr const char* kOwnerKey = "owner";

/// Adds each run that has one of these keys, PREFIX + SCOPE + "/…", unless `found` has it.
void AddLeftoverKeys(const std::string& prefix, const std::vector<std::string>& keys,
                     std::vector<Leftover>* found);

/// One line of JSON that names this process. `time_limit` is in nanoseconds; 0: there is none.
std::string OwnerRecord(int64_t time_limit);

struct OwnerState {
  enum class Life : uint8_t { kAlive, kDead, kUnknown };
  Life life = Life::kUnknown;
  std::string why = {};  // "its process 4711 is running"
};

/// The process is looked up if it ran on this machine. Otherwise only its time limit can tell.
OwnerState StateOfOwner(const std::string& record, std::chrono::system_clock::time_point now);

}  // namespace cleave

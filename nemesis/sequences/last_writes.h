// Counts the keys that have come to rest after one node overwrote the value of another.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "harness/history/event.h"

namespace cleave {

class LastWrites {
 public:
  void Take(const Event& event) {
    if (event.type != EventType::kOk || (event.f != "write" && event.f != "delete")) return;
    Key& key = keys_[DumpJson(event.key)];
    key = {event.node, key.contended || (!key.node.empty() && key.node != event.node), ++writes_};
  }

  int64_t RestingAfter(const std::string& node) const {
    // A workload uses a few keys at a time, so one that has missed so many writes gets no more.
    constexpr int64_t kWritesOfRest = 40;
    return std::ranges::count_if(keys_, [&](const auto& one) {
      const Key& key = one.second;
      return key.contended && key.node == node && writes_ - key.number >= kWritesOfRest;
    });
  }

 private:
  struct Key {
    std::string node;  // of its last write
    bool contended = false;
    int64_t number = 0;
  };

  std::map<std::string, Key> keys_;
  int64_t writes_ = 0;
};

}  // namespace cleave

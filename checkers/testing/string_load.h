// Makes histories of get, put and append on one key. Each operation is called, takes effect and
// returns at random moments.
#pragma once

#include <string>
#include <vector>

#include "checkers/testing/random_history.h"
#include "harness/base/check.h"
#include "harness/history/history.h"

namespace cleave {

struct StringLoad {
  int64_t operations;
  uint32_t clients = 50;
  uint32_t put_percent = 10;
  uint32_t timeout_percent = 5;          // half of these operations take effect
  std::vector<std::string> values = {};  // if it is empty, each write has a new value
  /// If this is not 0, one get near the end returns the string from so many writes ago.
  size_t staleness = 0;
  uint64_t seed = 1;
};

inline History MakeStringHistory(const StringLoad& load) {
  struct Client {
    RawEvent event;
    int step = 0;
  };
  HistoryBuilder builder;
  auto& values = builder.values();
  TestRandom random(load.seed);
  std::vector<Client> clients(load.clients);
  int32_t processes = 0;
  for (Client& client : clients) client.event.process = processes++;
  std::vector<std::string> states = {""};
  size_t staleness = load.staleness;
  int64_t called = 0;
  const auto call = [&](RawEvent& e) {
    ++called;
    const uint32_t dice = random.Below(100);
    const uint32_t pick = random.Below(static_cast<uint32_t>(load.values.size()));
    const std::string text = load.values.empty() ? "x" + std::to_string(called) : load.values[pick];
    e.type = EventType::kInvoke;
    e.function = dice < load.put_percent ? kPut : dice < 55 ? kAppend : kGet;
    e.value = e.function == kGet ? kNull : values.String(text);
  };
  const auto apply = [&](RawEvent& e) {
    e.type = random.Below(100) < load.timeout_percent ? EventType::kInfo : EventType::kOk;
    if (e.type == EventType::kInfo && (e.function == kGet || random.Below(2) == 0)) return;
    if (e.function == kGet) {
      const size_t back = called > load.operations * 3 / 4 ? std::exchange(staleness, 0) : 0;
      e.value = values.String(states[states.size() - std::min(states.size(), back + 1)]);
    } else {
      states.push_back(e.function == kPut ? "" : states.back());
      states.back() += values.AsText(e.value);
    }
  };
  for (int64_t returned = 0; returned < load.operations;) {
    auto& [event, step] = clients[random.Below(load.clients)];
    if (step == 0 && called == load.operations) continue;
    if (step == 0) call(event);
    if (step == 1) {
      apply(event);
    } else {
      CHECK(!builder.Add(event));
      returned += step == 2;
      if (event.type == EventType::kInfo) event.process = processes++;
    }
    step = (step + 1) % 3;
  }
  return builder.Finish();
}

}  // namespace cleave

// The clients of a test, and who hears of their events.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/controller/parts/runner_limits.h"
#include "harness/controller/phases/test_state.h"
#include "harness/history/work_marks.h"
#include "harness/record/standstill.h"
#include "harness/run/clients/workload_client.h"

namespace cleave {

RunnerConfig RunningTest::Config() {
  RunnerConfig config = RunnerLimitsOf(setup_);
  config.open = [this](int32_t process, int32_t thread) {
    return Open(places_.NodeOf(thread), process);
  };
  config.node_of = [this](int32_t thread) { return places_.NodeOf(thread).name(); };
  config.nemesis = setup_.nemesis;
  config.journal = &journal_;
  config.log = [this](const std::string& line) { Log(line); };
  config.observe = [this](const Event& event) { Observe(event); };
  config.listen = [this] { return setup_.listen && Phase() == kMain ? setup_.listen() : 0; };
  // The recovery expects only what the store has done in time, so it hears of no late answer.
  config.overdue = [this](const Event& event) { ObserveThread(event); };
  return config;
}

NodeClients::Config RunningTest::ConfigOfNodeClients() {
  const auto observe = [this](const Event& event, const Node& asked) {
    ObserveClient(event, asked);
    Publish(event);
  };
  const int nodes = std::max(1, static_cast<int>(places_.nodes().size()));
  // Most stores serve requests that come together in one round of their protocol. So the end of a
  // run is shorter with more clients, if these are compiled in and Cleave has started the store.
  constexpr int kCheapClientsOfNode = 8;
  const bool cheap = !setup_.options.running && setup_.options.value_size == 0 &&
                     setup_.workload.client_file.empty() && !setup_.target.Traits().users_client;
  return {.open = std::bind_front(&RunningTest::Open, this),
          .nodes = places_.nodes(),
          .timeout = setup_.options.op_timeout,
          .width = std::max(cheap ? kCheapClientsOfNode : 1, setup_.options.concurrency / nodes),
          .runner = &runner_,
          .observe = observe};
}

std::unique_ptr<Client> RunningTest::Open(Node& node, int32_t process) const {
  return ClientOfWorkload(setup_.workload, setup_.options.value_size, open_(node, process));
}

void RunningTest::Observe(const Event& event) {
  if (event.process == kNemesis) {
    view_.FaultBegins();
    nemesis_works_ = event.type == EventType::kInvoke;
    crashes_.NoteFaults();
    if (setup_.workload.after_fault) setup_.workload.after_fault();
  } else if (!runner_.IsOverdue(event.process)) {
    ObserveThread(event);
  }
  Publish(event);
}

void RunningTest::Publish(const Event& event) {
  if (event.process != kNemesis) {
    table_.Take(event, AtEnd());
    locks_.Take(event);
    queue_.Take(event);
  }
  if (Phase() == kMain) clock_.Progress(event.time);
  for (const auto& part : parts_) part->Take(event, Phase());
}

void RunningTest::RecordEffect(Event event) {
  event.time = runner_.Now();
  runner_.Append(&event);
  for (const auto& part : parts_) part->Take(event, Phase());
}

void RunningTest::StopFor(const std::string& anomaly) {
  const bool wanted = std::ranges::contains(setup_.ends_at, anomaly) && Phase() == kMain;
  hurry_ = hurry_ || wanted;  // Otherwise final reads go on: they show what became of everything.
  if (wanted || !setup_.options.keep_going) StopSoon(kMain);
}

void RunningTest::Violated(const std::string& what) {
  if (!violation_.empty()) return;
  violation_ = what;
  violated_at_ = runner_.Now();
  if (setup_.search_ends && !setup_.options.keep_going) StopSoon(kMain);
  for (const auto& part : parts_) {
    if (part->AtViolation(what)) StopSoon(kMain);
  }
}

void RunningTest::ObserveClient(const Event& event, const Node& asked) {
  crashes_.TakeOperation(asked, event);
  calls_.Take(event, asked, Phase());
  if (Phase() == kMain) {
    view_.Take(event, asked);
    writes_->Take(event, asked);
  }
  answers_.Take(event, asked, Phase() == kFinal);
}

void RunningTest::ObserveThread(const Event& event) {
  const Workload& workload = setup_.workload;
  const int32_t thread = event.process % setup_.options.concurrency;
  ObserveClient(event, places_.NodeOf(thread));
  if (workload.on_event) workload.on_event(event);
  if (event.type == EventType::kInvoke) return;
  if (Phase() == kMain) places_.Take(event, thread);
  if (Phase() == kFinal && !answers_.NeverWorked(true).empty()) StopSoon(kFinal);
  if (workload.on_result && event.type == EventType::kOk)
    workload.on_result(thread, event.f, event.key, event.value);
}

int64_t RunningTest::Mark(const std::string& what, Json value) {
  Event event;
  event.time = runner_.Now();
  event.process = kNemesis;
  event.type = EventType::kInfo;
  event.f = what;
  event.value = value;
  if (what == "leader") named_leader_ = TextAt(value, "node", named_leader_);
  try {
    event.time = runner_.Mark(what, std::move(value));
  } catch (const std::exception& e) {
    Failed(e.what());
  }
  for (const auto& part : parts_) part->TakeMark(event);
  if (what == kStandstillMark && !setup_.options.keep_going) {
    stood_still_ = true;
    Warn(
        "stopped, because the store has not served for its recovery time (use --keep-going to go "
        "on)");
    StopSoon(kMain);
  }
  if (what == kWorkStoppedMark && Phase() == kMain && !setup_.options.keep_going) {
    stood_still_ = event.value.contains("workers");
    StopSoon(kMain);  // A restart could cure it.
  }
  if (what != kViolationMark) return event.time;
  Violated(Format("the first violation: {}", event.value.value("what", "")));
  StopFor(event.value.value("anomaly", ""));
  return event.time;
}

}  // namespace cleave

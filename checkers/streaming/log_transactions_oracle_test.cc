// Compares the checker log with brute force on transactions and on consumer groups. The order
// within one log is the subject of log_oracle_test.cc.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/promise.h"
#include "checkers/testing/tiny_run.h"

namespace cleave {
namespace {

constexpr uint64_t kTinyLogRuns = 4000;

/// Adds an ok operation behind all others.
TinyCall& AppendCall(TinyRun* run, int32_t process, const char* f, Json input, Json output) {
  Position now = 0;
  for (const TinyCall& op : *run) now = std::max(now, (op.ret == kNever ? op.call : op.ret) + 1);
  return run->emplace_back(
      TinyCall{process, Outcome::kOk, now, now + 1, f, std::move(input), std::move(output)});
}

Json OnePollAsked() { return Json::array({Json::array({"poll"})}); }
Json OnePollOf(const Json& logs) { return Json::array({Json::array({"poll", logs})}); }

/// Each message has a log of its own. A last consumer reads all logs to their ends.
TinyRun TinyLogTransactions(TestRandom* random) {
  TinyRun run = RandomTinyRun(random, 4);
  const Json record = Json::array({0, 7});
  Json visible = Json::object(), logs = Json::array();
  std::vector<std::pair<std::string, const TinyCall*>> senders;
  for (TinyCall& op : run) {
    op.process = static_cast<int32_t>(&op - run.data());
    op.f = "txn";
    op.input = OnePollAsked();
    op.output = OnePollOf(Json::object());
    const bool commits = op.ok() || (!op.failed() && random->Below(2) == 0);
    for (uint32_t sends = random->Below(3); sends > 0; --sends) {
      const std::string log = "log" + std::to_string(logs.size());
      logs.push_back(log);
      op.input.push_back(Json::array({"send", log, 7}));
      op.output.push_back(Json::array({"send", log, record}));
      if (commits == (random->Below(op.ok() ? 40 : 6) == 0)) continue;
      visible[log] = Json::array({record});
      senders.emplace_back(log, &op);
    }
  }
  for (TinyCall& op : run) {
    for (const auto& [log, sender] : senders) {
      const bool likely = sender != &op && sender->call < op.ret;
      if (random->Below(likely ? 3 : 100) == 0) op.output[0][1][log] = visible[log];
    }
  }
  AppendCall(&run, 9, "assign", logs, logs);
  AppendCall(&run, 9, "poll", OnePollAsked(), OnePollOf(visible));
  AppendCall(&run, 9, "poll", OnePollAsked(), OnePollOf(Json::object())).final = true;
  return run;
}

/// Tries every order of commits. A poll sees only committed messages, and the last consumer all.
bool CanCommitInSomeOrder(const TinyRun& run) {
  return AnyTinyOrder(run, [&](const std::vector<const TinyCall*>& before, const TinyCall& op) {
    if (op.f == "assign" || !op.ok()) return true;
    std::set<std::string> committed;
    for (const TinyCall* other : before) {
      for (size_t i = 1; other->f == "txn" && i < other->input.size(); ++i) {
        committed.insert(other->input[i][1].get<std::string>());
      }
    }
    for (const auto& log : op.output[0][1].items()) {
      if (committed.erase(log.key()) == 0) return false;
    }
    return &op != &run[run.size() - 2] || committed.empty();
  });
}

TEST(LogOracle, AgreesOnTransactions) {
  EXPECT_EQ(FirstDisagreement("log", {}, TinyLogTransactions, CanCommitInSomeOrder, kTinyLogRuns),
            "");
}

constexpr int kTinyGroupMessages = 7;

Json StretchOfLog(int from, int to) {
  Json records = Json::array();
  for (int n = from; n < std::min(to, kTinyGroupMessages); ++n)
    records.push_back(Json::array({n, n}));
  return OnePollOf(Json::object({{"a", records}}));
}

/// Members take turns on one log. Some begin too far on, or with the last consumed message.
TinyRun TinyGroup(TestRandom* random) {
  TinyRun run;
  for (int n = 0; n < kTinyGroupMessages; ++n) {
    AppendCall(&run, 8, "send", Json::array({Json::array({"send", "a", n})}),
               Json::array({Json::array({"send", "a", Json::array({n, n})})}));
  }
  AppendCall(&run, 9, "poll", OnePollAsked(), StretchOfLog(0, kTinyGroupMessages));
  for (int member = 0, next = 0, last = 0; member < 5; ++member) {
    const uint32_t slip = random->Below(12), ending = random->Below(6);
    const int from = slip == 0 ? last : slip == 1 ? next + 1 : next;
    const int to = from + 1 + static_cast<int>(random->Below(2));
    AppendCall(&run, member, "subscribe", Json::array({"a"}), nullptr);
    TinyCall& op = AppendCall(&run, member, "txn", OnePollAsked(), StretchOfLog(from, to));
    op.outcome = ending == 0 ? Outcome::kInfo : ending == 1 ? Outcome::kFail : Outcome::kOk;
    if (op.outcome == Outcome::kInfo) op.ret = kNever;
    if (op.ok()) last = to - 1;
    if (op.ok() || random->Below(2) == 0) next = to;
  }
  return run;
}

/// Plays the group's committed offset. Each of the `open` transactions of unknown outcome may move
/// it on by any distance, at any later time.
bool CanConsumeOnce(const TinyRun& run, size_t i = 0, int offset = 0, int open = 0) {
  if (i == run.size()) return true;
  for (int to = offset + 1; open > 0 && to < kTinyGroupMessages; ++to) {
    if (CanConsumeOnce(run, i, to, open - 1)) return true;
  }
  const TinyCall& op = run[i];
  if (op.f == "txn" && op.ok()) {
    for (const Json& record : op.output[0][1]["a"]) {
      if (record[0] != offset++) return false;
    }
  }
  return CanConsumeOnce(run, i + 1, offset, open + (op.outcome == Outcome::kInfo ? 1 : 0));
}

TEST(LogOracle, AgreesOnAGroupThatConsumesExactlyOnce) {
  CheckOptions options;
  options.consistency_models = {kExactlyOnce};
  const auto possible = [](const TinyRun& run) { return CanConsumeOnce(run); };
  EXPECT_EQ(FirstDisagreement("log", options, TinyGroup, possible, kTinyLogRuns), "");
}

}  // namespace
}  // namespace cleave

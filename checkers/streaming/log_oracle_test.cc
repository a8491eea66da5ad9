// Compares the checker log with brute force, which tries every log that the sends can have made.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/testing/tiny_run.h"

namespace cleave {
namespace {

/// A test with polls that name their offset, or with consumers that go on where they were.
struct TinyLogs {
  bool seeks, linearizable;

  using Record = std::pair<int, int>;  // offset and message
  using Records = std::vector<Record>;
  using Log = std::map<int, int>;
  static constexpr int kOffsets = 9;

  static Json RecordJson(Record r) { return Json::array({r.first, r.second}); }

  TinyRun Make(TestRandom* random) const {
    TinyRun run = RandomTinyRun(random, 3);
    std::vector<std::pair<uint32_t, int>> effects;  // the moment and the message of each send
    for (size_t i = 0; i < run.size(); ++i) {
      TinyCall& op = run[i];
      op.f = i == 0 || (i + 1 < run.size() && random->Below(3) > 0) ? "send" : "poll";
      if (op.f == "poll" || (!op.ok() && random->Below(op.failed() ? 5 : 2) > 0)) continue;
      const uint32_t moment = op.call + random->Below(std::min(op.ret, 13u) - op.call);
      effects.emplace_back(random->Below(6) == 0 ? random->Below(12) : moment, i);
    }
    std::ranges::sort(effects);
    Records log;
    int offset = static_cast<int>(random->Below(2));
    for (const auto& [moment, message] : effects) {
      log.emplace_back(offset, message);
      const uint32_t chance = random->Below(30);
      offset = std::min(kOffsets - 1, offset + (chance == 0 ? 0 : chance < 6 ? 2 : 1));
    }
    std::map<int32_t, int> next;  // by process
    for (size_t i = 0; i < run.size(); ++i) {
      if (run[i].f == "send") {
        Send(static_cast<int>(i), log, &run[i]);
        continue;
      }
      const int start = random->Below(3) == 0 ? static_cast<int>(random->Below(3)) : 0;
      int& from = next.try_emplace(run[i].process, start).first->second;
      Records polled;
      for (size_t r = 0; r < log.size() && (polled.empty() || random->Below(5) > 0); ++r) {
        const bool there = effects[r].first < run[i].ret || random->Below(4) == 0;
        if (there && log[r].first >= from) polled.push_back(log[r]);
      }
      Spoil(random, &polled);
      Poll(from, polled, &run[i]);
      if (!polled.empty() && random->Below(8) > 0) from = polled.back().first + 1;
    }
    return run;
  }

  static void Spoil(TestRandom* random, Records* polled) {
    if (polled->empty()) return;
    const auto one = polled->begin() + random->Below(static_cast<uint32_t>(polled->size()));
    switch (random->Below(25)) {
      case 0: polled->erase(one); break;
      case 1: polled->push_back(Record(*one)); break;
      case 2: std::swap(*one, polled->back()); break;
      case 3: one->first = static_cast<int>(random->Below(kOffsets)); break;
      case 4: one->second = static_cast<int>(random->Below(6)); break;
      default: break;
    }
  }

  void Send(int message, const Records& log, TinyCall* op) const {
    const auto record = std::ranges::find(log, message, &Record::second);
    op->input = message;
    if (record != log.end()) op->output = RecordJson(*record);
    if (seeks) return;
    op->input = Json::array({Json::array({"send", "a", op->input})});
    op->output = Json::array({Json::array({"send", "a", op->output})});
  }

  void Poll(int from, const Records& polled, TinyCall* op) const {
    op->input = from;
    op->output = Json::array();
    for (const Record& record : polled) op->output.push_back(RecordJson(record));
    if (seeks) return;
    op->input = Json::array({Json::array({"poll"})});
    op->output = Json::array({Json::array({"poll", Json::object({{"a", op->output}})})});
  }

  // The oracle. The message of a send is its index in the run.

  Records Polled(const TinyCall& op) const {
    if (op.f != "poll" || !op.ok()) return {};
    Records records;
    for (const Json& r : seeks ? op.output : op.output[0][1]["a"]) {
      records.emplace_back(r[0].get<int>(), r[1].get<int>());
    }
    return records;
  }

  /// Gives the sends from `i` on every offset that their outcomes allow.
  bool Possible(const TinyRun& run, size_t i = 0, const Log& log = {}) const {
    if (i == run.size()) return Explains(run, log);
    const TinyCall& op = run[i];
    if ((op.f != "send" || !op.ok()) && Possible(run, i + 1, log)) return true;
    if (op.f != "send" || op.failed()) return false;
    const int told = op.ok() ? (seeks ? op.output : op.output[0][2])[0].get<int>() : -1;
    for (int offset = 0; offset < kOffsets; ++offset) {
      if (log.contains(offset) || (op.ok() && offset != told)) continue;
      Log longer = log;
      longer[offset] = static_cast<int>(i);
      if (Possible(run, i + 1, longer)) return true;
    }
    return false;
  }

  bool Explains(const TinyRun& run, const Log& log) const {
    std::map<int32_t, int> next;  // by process: the offset at which it goes on
    std::set<int> polled;
    for (const TinyCall& op : run) {
      const Records records = Polled(op);
      if (records.empty()) continue;
      int& from = next.try_emplace(op.process, records[0].first).first->second;
      auto at = log.lower_bound(seeks ? op.input.get<int>() : from);
      for (const Record& record : records) {
        if (at == log.end() || Record(*at++) != record) return false;
        if (run[static_cast<size_t>(record.second)].call > op.ret) return false;
        polled.insert(record.first);
      }
      from = records.back().first + 1;
    }
    std::map<const TinyCall*, int> offsets;
    for (const auto& [offset, message] : log) {
      const TinyCall& send = run[static_cast<size_t>(message)];
      const bool passed = !polled.contains(offset) && polled.upper_bound(offset) != polled.end();
      if (!seeks && send.ok() && passed) return false;
      for (const auto& [lower, unused] : offsets) {
        if (lower->process == send.process && lower->call > send.call) return false;
      }
      offsets[&send] = offset;
    }
    return !linearizable || HasOrder(run, offsets);
  }

  /// Each send goes to the end of the log, and a poll returns only what is there.
  bool HasOrder(const TinyRun& run, const std::map<const TinyCall*, int>& offsets) const {
    return AnyTinyOrder(run, [&](const std::vector<const TinyCall*>& before, const TinyCall& op) {
      std::set<int> there;
      for (const TinyCall* other : before) {
        if (offsets.contains(other)) there.insert(offsets.at(other));
      }
      if (op.f == "send") {
        return offsets.contains(&op) && there.lower_bound(offsets.at(&op)) == there.end();
      }
      return std::ranges::all_of(Polled(op), [&](Record r) { return there.contains(r.first); });
    });
  }

  std::string Disagreement() const {
    CheckOptions options;
    options.consistency_models = {linearizable ? "linearizable" : "serializable"};
    return FirstDisagreement(
        "log", options, [this](TestRandom* random) { return Make(random); },
        [this](const TinyRun& run) { return Possible(run); });
  }
};

TEST(LogOracle, AgreesOnSeeksInALinearizableLog) {
  EXPECT_EQ((TinyLogs{true, true}.Disagreement()), "");
}
TEST(LogOracle, AgreesOnSeeksInASerializableLog) {
  EXPECT_EQ((TinyLogs{true, false}.Disagreement()), "");
}
TEST(LogOracle, AgreesOnConsumersOfALinearizableLog) {
  EXPECT_EQ((TinyLogs{false, true}.Disagreement()), "");
}
TEST(LogOracle, AgreesOnConsumersOfASerializableLog) {
  EXPECT_EQ((TinyLogs{false, false}.Disagreement()), "");
}

}  // namespace
}  // namespace cleave

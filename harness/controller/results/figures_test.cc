// Compares the figures of the report with a plain computation from their definitions in
// docs/reference/runs.md, on random histories. All times here are milliseconds.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/base/random.h"
#include "harness/history/notation.h"
#include "harness/history/run_course.h"
#include "harness/record/fault_outages.h"
#include "harness/verdict/judge.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/sections.h"

namespace cleave {
namespace figures_test {
namespace {

constexpr int64_t kNone = INT32_MAX;

struct Call {
  std::string node, f, type, error;
  int64_t call, ret;
  bool answer() const { return type == "ok" || error == "mismatch"; }
};
struct Fault {
  std::string name;
  int64_t begun, healed;
};

struct PlainRun {
  std::vector<Call> calls;
  std::vector<Fault> faults;
  int64_t begin = kNone, end = 0;
  std::map<int64_t, Json> events;  // each has its own time

  int64_t Record(int64_t time, Json event) {
    while (events.contains(time)) ++time;
    event["time"] = time * 1'000'000;
    events[time] = std::move(event);
    return time;
  }

  /// Each fault takes some nodes away. Some runs have few operations, and some never recover.
  explicit PlainRun(Random& random) {
    const int64_t nodes = random.Between(1, 3), pause = random.Chance(0.3) ? 900 : 120;
    for (int64_t i = random.Between(0, 3), time = 0; i-- > 0;) {
      const std::string name = random.Chance(0.6) ? "kill" : "pause",
                        word = "#f" + std::to_string(i);
      const Json event = {{"process", "nemesis"}, {"type", "info"}, {"value", Json::object()}};
      const auto at = [&](int64_t when, const std::string& f) {
        Json named = event;
        named["f"] = f + name + word;
        return Record(when, named);
      };
      time = at(time + random.Between(100, 2000), "start-");
      faults.push_back({name, time, at(time + random.Between(50, 1500), "stop-")});
    }
    const int64_t death = random.Chance(0.3) ? random.Between(0, 5000) : kNone;
    for (int64_t time = 0, process = 0; time < 8000; time += random.Between(1, pause), ++process) {
      const int64_t node = random.Between(1, nodes);
      const bool away =
          time > death || std::ranges::any_of(faults, [&](const Fault& f) {
            return f.begun < time && time < f.healed && (node == 1 || f.name == "kill");
          });
      Call c = {"n" + std::to_string(node), random.Chance(0.5) ? "read" : "write", "ok", "", 0, 0};
      if (away || random.Chance(0.1)) {
        c.error = away ? "timeout" : random.Chance(0.5) ? "mismatch" : "conflict";
        c.type = away && c.f == "write" ? "info" : "fail";
      }
      Json event = {
          {"process", process}, {"type", "invoke"}, {"f", c.f}, {"value", 1}, {"node", c.node}};
      c.call = Record(time, event);
      event["type"] = c.type;
      if (!c.error.empty()) event["error"] = c.error;
      c.ret = Record(c.call + random.Between(1, 80), event);
      begin = std::min(begin, c.call);
      end = std::max(end, c.ret);
      calls.push_back(c);
    }
    // The last calls are final reads. If none is answered, the store is down until the last fails.
    const int64_t stopped = 7900;
    const auto late = [&](const Call& c) { return c.call > stopped; };
    const auto came_back = [&](const Call& c) { return c.call >= stopped && c.answer(); };
    if (std::ranges::none_of(calls, late) || std::ranges::any_of(calls, came_back)) {
      end = std::min(end, stopped);
    }
    Record(20'000, {{"process", "nemesis"},
                    {"type", "info"},
                    {"f", "phase"},
                    {"value", {{"phase", "heal"}, {"clients-stopped-ms", stopped}}}});
  }

  /// The times between answers.
  std::vector<std::pair<int64_t, int64_t>> Silences(int64_t from, int64_t until) const {
    std::set<int64_t> ends = {until};
    for (const Call& c : calls) {
      if (c.answer() && c.ret >= from && c.ret < until) ends.insert(c.ret);
    }
    std::vector<std::pair<int64_t, int64_t>> silences;
    for (const int64_t to : ends) silences.emplace_back(std::exchange(from, to), to);
    return silences;
  }

  double Availability() const {
    const auto silences = Silences(begin, end);
    int64_t down = 0;
    for (const auto& [from, to] : silences) {
      std::set<std::string> asked, away;
      for (const Call& c : calls) {
        if (c.call > end) continue;
        asked.insert(c.node);
        for (const int64_t time : {c.call, std::min(c.ret, end)}) {
          if (c.error == "timeout" && from <= time && time <= to) away.insert(c.node);
        }
      }
      const int64_t others = end - begin - (to - from);
      const bool unusual = (to - from) * (std::ssize(silences) - 1) >= 10 * others;
      if (to - from > 100 && (unusual || away == asked)) down += to - from;
    }
    return 1 - static_cast<double>(down) / static_cast<double>(end - begin);
  }

  /// When each node that had answered before the fault had answered a call made after it.
  int64_t Well(const Fault& fault) const {
    int64_t well = 0;
    for (const std::string node : {"", "n1", "n2", "n3"}) {
      int64_t again = kNone;
      bool served = node.empty();
      for (const Call& c : calls) {
        if (!c.answer() || (!node.empty() && c.node != node)) continue;
        served = served || c.ret < fault.begun;
        if (c.call >= fault.healed) again = std::min(again, c.ret);
      }
      if (served) well = std::max(well, again);
    }
    return well;
  }

  bool Alone(const Fault& a) const {
    return std::ranges::none_of(faults, [&](const Fault& b) {
      return &a != &b && a.begun < b.healed && b.begun < a.healed;
    });
  }

  /// The percentile of the latencies of the chosen calls, in a list that is empty without any.
  std::vector<double> Latency(int percent, const std::function<bool(const Call&)>& chosen) const {
    std::multiset<int64_t> sorted;
    for (const Call& c : calls) {
      if (chosen(c)) sorted.insert(c.ret - c.call);
    }
    for (size_t rank = 1; const int64_t latency : sorted) {
      if (100 * rank++ >= percent * sorted.size()) return {static_cast<double>(latency)};
    }
    return {};
  }
};

void ExpectLatency(const PlainRun& run, const LatencyFigures& figures,
                   const std::function<bool(const Call&)>& when) {
  const auto chosen = [&](const Call& c) { return c.answer() && c.call <= run.end && when(c); };
  EXPECT_EQ(figures.median, run.Latency(50, chosen));
  EXPECT_EQ(figures.slowest, run.Latency(99, chosen));
}

void ExpectFaults(const PlainRun& run, const RunFigures& figures) {
  std::map<std::string, size_t> seen;
  for (size_t i = 0; i < run.faults.size(); ++i) {
    const Fault& fault = run.faults[i];
    ASSERT_NE(figures.Find(fault.name), nullptr);
    const FaultFigures& kind = *figures.Find(fault.name);
    const StrikeFigures& strike = kind.strikes.at(seen[fault.name]++);
    const int64_t well = run.Well(fault);
    EXPECT_EQ(strike.alone, run.Alone(fault));
    EXPECT_EQ(strike.recovery, well == kNone ? -1 : well - fault.healed);
    int64_t until = std::min(well, run.end), longest = 0;
    if (strike.alone && i + 1 < run.faults.size()) until = std::min(until, run.faults[i + 1].begun);
    for (const auto& [from, to] : run.Silences(fault.begun, until))
      longest = std::max(longest, to - from);
    EXPECT_EQ(strike.unserved, longest);
    ExpectLatency(run, kind.latency, [&](const Call& c) {
      return std::ranges::any_of(run.faults, [&](const Fault& f) {
        return f.name == fault.name && f.begun <= c.call && c.call < f.healed &&
               (run.Alone(f) || std::ranges::none_of(kind.strikes, &StrikeFigures::alone));
      });
    });
  }
  ExpectLatency(run, figures.latency, [&](const Call& c) {
    return std::ranges::none_of(run.faults,
                                [&](auto& f) { return f.begun < c.ret && c.call < run.Well(f); });
  });
}

/// The cells of the function's row in the section "Statistics", without their markup.
void ExpectStatistics(const PlainRun& run, std::string html, const std::string& f) {
  for (size_t at = 0; (at = html.find('<')) != html.npos;)
    html.replace(at, html.find('>') + 1 - at, "|");
  html.erase(
      std::unique(html.begin(), html.end(), [](char a, char b) { return a == '|' && b == a; }),
      html.end());
  std::string row = "|" + f + "|";
  for (const char* type : {"ok", "fail", "info"}) {
    const auto counts = [&](const Call& c) { return c.f == f && c.type == type; };
    row += std::to_string(std::ranges::count_if(run.calls, counts)) + "|";
  }
  for (const int percent : {50, 95, 99, 100}) {
    const auto ms = run.Latency(percent, [&](const Call& c) { return c.f == f && c.type == "ok"; });
    row += (ms.empty() ? "–" : Duration(static_cast<int64_t>(ms[0]) * 1'000'000)) + "|";
  }
  if (std::ranges::contains(run.calls, f, &Call::f)) {
    EXPECT_THAT(html, testing::HasSubstr(row));
  }
}

/// The table of a report, the comparison and the run's pace must not differ.
void ExpectSameOutages(const History& history, const Judgement& results) {
  const RunFigures figures = FiguresOf(results);
  const std::vector<FaultSpan>& faults = history.course().faults;
  const std::vector<FaultOutage> outages = OutagesOfFaults(results, faults);
  std::map<std::string, size_t> seen;
  for (size_t i = 0; i < faults.size(); ++i) {
    const StrikeFigures& strike =
        figures.Find(faults[i].fault)->strikes.at(seen[faults[i].fault]++);
    EXPECT_EQ(outages[i].downtime, std::llround(strike.unserved * 1e6));
    if (strike.recovery < 0) {
      EXPECT_FALSE(outages[i].silent.empty());
    } else {
      EXPECT_EQ(outages[i].recovery, std::llround(strike.recovery * 1e6));
    }
  }
}

Json ResultsOfFigures(const History& history) {
  return ResultsJson(Judge(history, JudgesOf({"stats", "availability"}, {})), history);
}

TEST(Figures, AgreeWithTheirDefinitionsOnRandomHistories) {
  for (uint64_t seed = 0; seed < 150 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    const PlainRun run(random);
    std::string text;
    for (const auto& [time, event] : run.events) text += DumpJson(event) + "\n";
    const History history = ReadHistoryText(text, "history.jsonl");
    const Json results = ResultsOfFigures(history);
    const RunFigures figures = FiguresOf(JudgementFromJson(results));
    const auto answers = std::ranges::count_if(
        run.calls, [&](const Call& c) { return c.answer() && c.ret <= run.end; });
    EXPECT_NEAR(figures.answers_per_second.at(0), 1000.0 * answers / (run.end - run.begin), 1e-6);
    EXPECT_NEAR(figures.served_share.at(0), run.Availability(), 1e-9);
    int64_t longest = 0;
    for (const auto& [from, to] : run.Silences(run.begin, run.end))
      longest = std::max(longest, to - from);
    EXPECT_EQ(figures.longest_downtime.at(0), longest);
    ExpectFaults(run, figures);
    ExpectSameOutages(history, JudgementFromJson(results));
    for (const char* type : {"ok", "fail", "info"}) {
      EXPECT_EQ(results["counts"][type], std::ranges::count(run.calls, type, &Call::type));
    }
    const ReportInput input{
        {}, history, std::nullopt, nullptr, JudgementFromJson(results, history)};
    for (const char* f : {"read", "write"}) ExpectStatistics(run, RenderStatistics(input), f);
  }
}

double AvailabilityOf(const std::string& notation) {
  return FiguresOf(JudgementFromJson(ResultsOfFigures(ParseNotation(notation)))).served_share.at(0);
}

TEST(Figures, AServerThatDiedAfterAFewAnswersWasNotAvailable) {
  std::string answers = "p0: w1 ok | ", refused;
  for (int i = 0; i < 10; ++i) answers += "+88ms | p0: w1 ok | ";
  for (int i = 0; i < 81; ++i) refused += "+98ms | p0: w1 fail connection-refused | ";
  EXPECT_NEAR(AvailabilityOf(answers + refused), 0.1, 0.001);
  EXPECT_NEAR(AvailabilityOf(answers + "p0: w1 | +8100ms | p0: info"), 0.1, 0.001);
  EXPECT_EQ(AvailabilityOf(refused), 0);
  const std::string stopped =
      answers + R"(nemesis: info phase {"clients-stopped-ms":902} | +8100ms)";
  EXPECT_NEAR(AvailabilityOf(stopped + " | nemesis: info server-exit {}"), 0.1, 0.001);
  EXPECT_NEAR(AvailabilityOf(stopped + " | p0: r fail"), 0.1, 0.001);
  EXPECT_EQ(AvailabilityOf(stopped + " | p0: r fail | p0: r=1"), 1);
}

TEST(Figures, AWaitForMissingJobsIsNoDowntimeOfTheStore) {
  std::string answers;
  for (int i = 0; i < 50; ++i) answers += "p0: w1 ok | ";
  const History history = ParseNotation(
      answers + R"(nemesis: info time-rate {"rate":1000,"lead-ms":0,"hurries":true} | +30000ms |
      nemesis: info time-rate {"rate":1,"lead-ms":29970000} | )" +
      answers + "p0: w1 ok");
  const Judgement results = JudgementFromJson(ResultsOfFigures(history));
  EXPECT_GT(FiguresOf(results).served_share.at(0), 0.99);
  EXPECT_LT(FiguresOf(results).longest_downtime.at(0), 10);
  EXPECT_LT(results.DataOf("availability")["write-gap-ms"].get<double>(), 10);
}

TEST(Figures, SlowClientsAndRefusalsAreNoDowntime) {
  std::string slow;
  for (int i = 0; i < 5; ++i) slow += "p0: w1 ok | +900ms | p0: w1 fail conflict | +900ms | ";
  EXPECT_EQ(AvailabilityOf(slow), 1);
}

}  // namespace
}  // namespace figures_test
}  // namespace cleave

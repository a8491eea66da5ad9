// See original.h.
#include "harness/commands/shrink/original.h"

#include <re2/re2.h>

#include <fstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/shrink/by_role.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/places.h"
#include "harness/commands/suite/run_files.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/run_course.h"
#include "harness/record/hidden_parts.h"
#include "harness/record/request/run_place.h"
#include "harness/record/run_directory.h"
#include "harness/record/severity.h"
#include "harness/run/clients/answers.h"
#include "harness/run/faults/link_gate.h"
#include "harness/verdict/judge.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/registry.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct MainPhase {
  int64_t begin = 0, length = 0;
  std::optional<int64_t> step;  // when that of --during began; a schedule then counts from there
  bool has_steps = false;
};

MainPhase MainPhaseOf(const History& history, const std::string& during) {
  MainPhase phase;
  const RunPhases& phases = history.course().phases;
  const int64_t end = phases.heal ? phases.heal.time : Clock(history).end();
  phase.begin = phases.schedule_start();
  for (const RunMark& event : history.course().Marks({"begin-step"})) {
    phase.has_steps = true;
    if (!phase.step && TextAt(event.value, "step") == during) phase.step = event.time;
  }
  phase.length = end - phase.begin;
  return phase;
}

/// In a user's cluster, coordinators and proxies follow the store's nodes. Only the schedule tells
/// how many there were, and the plan checks later that they still exist.
int NodesAndMembers(const fs::path& schedule, const TestOptions& options) {
  static const RE2 kNode(R"re("n(\d{1,3})")re");
  const std::string text = !OnMachines(options) ? "" : ReadFileEnd(schedule);
  re2::StringPiece rest(text);
  int nodes = options.nodes;
  for (int named = 0; RE2::FindAndConsume(&rest, kNode, &named);) nodes = std::max(nodes, named);
  return nodes;
}

Schedule ReadCheckedSchedule(const fs::path& file, const TestOptions& options) {
  try {
    Schedule schedule = ReadSchedule(file);
    ValidateSchedule(schedule, NodesAndMembers(file, options), file);
    schedule.nodes = options.nodes;
    return schedule;
  } catch (const std::exception& error) {
    throw UsageError(error.what());
  }
}

/// Leaves only pairs of a start and a stop, and none that begins after the run.
Scenario Paired(Scenario scenario) {
  std::vector<ScheduledFault>& faults = scenario.schedule.faults;
  std::set<size_t> kept;
  for (const Episode& episode : Episodes(scenario.schedule)) {
    if (faults[episode.start].at > scenario.time) break;
    kept.insert(kept.size());
    if (episode.stop) continue;
    const std::string stop = "stop" + faults[episode.start].f.substr(std::strlen("start"));
    faults.push_back({std::max(scenario.time, faults.back().at), stop, nullptr, {}, "", true});
  }
  return WithOnly(scenario, kept);
}

Scenario AsRun(const fs::path& run, const TestOptions& options, const MainPhase& phase) {
  constexpr int64_t kTenth = kSecond / 10;
  Scenario scenario{.schedule = ReadCheckedSchedule(run / "schedule.json", options),
                    .time = (phase.length / kTenth + 1) * kTenth,
                    .clients = options.concurrency,
                    .rate = options.rate,
                    .op_timeout = options.op_timeout,
                    .keep_going = options.keep_going,
                    .keep_asking = options.keep_asking};
  scenario.own_load = !options.run.empty();
  const bool overtime = std::ranges::any_of(scenario.schedule.faults, [&](const auto& fault) {
    return options.schedule.empty() && !fault.early && fault.at > options.time_limit;
  });
  if (options.time_limit > 0 && !overtime)
    scenario.time = std::min(scenario.time, options.time_limit);
  if (scenario.schedule.faults.empty()) scenario.ops = options.ops;
  scenario.ends_itself = phase.has_steps || scenario.ops > 0;
  const int64_t shift = std::max<int64_t>(0, phase.step.value_or(0) - phase.begin);
  const int nodes = NodesAndMembers(run / "schedule.json", options);
  int64_t before = 0;
  for (ScheduledFault& fault : scenario.schedule.faults) {
    before = fault.at = std::max(before, fault.at);  // one that has waited for a call has no time
    // Older runs have no marks. The nemesis starts its clock a moment after the history's mark.
    fault.early |= fault.f.starts_with("stop-") && fault.at > phase.length - 5 * kMillisecond;
    fault.at = std::max<int64_t>(0, fault.at - shift);
    TidyRecordedFault(nodes, &fault);
  }
  return Paired(std::move(scenario));
}

/// The next run may need longer to show the violation than the one that was stopped for it.
Scenario Outlasting(Scenario scenario, int64_t extra) {
  bool early = false;
  for (ScheduledFault& fault : scenario.schedule.faults) {
    early = std::exchange(fault.early, false) || early;
    if (early) fault.at += extra;
  }
  if (extra > 0) scenario.time += extra + kSecond;
  return scenario;
}

/// Older runs kept only the path of their schedule, whose file may have changed since.
std::optional<Schedule> RequestedSchedule(const Original& original, const TestOptions& options) {
  const fs::path copy = original.directory / kRequestedSchedule;
  if (fs::exists(copy)) return ReadCheckedSchedule(copy, options);
  try {
    if (!fs::is_regular_file(options.schedule)) return std::nullopt;
    Schedule schedule = ReadCheckedSchedule(options.schedule, options);
    const Schedule& done = original.as_run.schedule;
    const std::vector<Episode> asked = Episodes(schedule), happened = Episodes(done);
    for (size_t i = 0; i < happened.size() && !asked.empty(); ++i) {
      if (schedule.faults[asked[i % asked.size()].start].f != done.faults[happened[i].start].f) {
        return std::nullopt;
      }
    }
    if (!asked.empty()) return schedule;
  } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the recorded one will do
  }
  return std::nullopt;
}

std::optional<Scenario> AsWritten(const Original& original, const TestOptions& options,
                                  int64_t time) {
  const std::optional<Schedule> schedule = RequestedSchedule(original, options);
  if (!schedule) return std::nullopt;
  Scenario scenario = original.recorded;
  scenario.schedule = *schedule;
  scenario.time = time;
  int64_t before = 0;
  for (ScheduledFault& fault : scenario.schedule.faults) {
    // It was recorded itself, so its nodes had other roles in this run.
    if (!fault.leader.empty() || (fault.value.contains("shape") && fault.value.contains("nodes"))) {
      return std::nullopt;
    }
    const Json leader = TakeMember(kAsLeader, &fault.value);
    if (leader.is_string()) fault.leader = leader.get<std::string>();
    before = fault.at = fault.after ? before + fault.after->delay : std::max(before, fault.at);
  }
  return Outlasting(Paired(std::move(scenario)), 0);
}

/// The place of the first write that began within the two times, and succeeded by `end`.
std::optional<size_t> FirstWriteBetween(const History& history, int64_t begin, int64_t end) {
  const std::span<const Times> times = history.times();
  const auto first = std::ranges::lower_bound(times, begin, {}, &Times::call);
  for (size_t i = first - times.begin(); i < times.size() && times[i].call < end; ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome != Outcome::kOk || times[i].ret > end) continue;
    if (IsRead(history.FunctionName(op.function), history.values().ToJson(op.input))) continue;
    return i;
  }
  return std::nullopt;
}

/// If the store served between the end of a fault and the next step, that step waits for it again.
/// It asks for less service than it got, so that an equally fast machine keeps the recorded times.
void KeepWaitsForService(const History& history, const MainPhase& phase, Schedule* schedule) {
  constexpr int64_t kRace = 100 * kMillisecond;  // steps that are closer keep their distance
  constexpr int64_t kNotHealed = -1;
  int64_t healed = 0;
  for (ScheduledFault& fault : schedule->faults) {
    if (healed != kNotHealed && fault.at - healed >= kRace && !fault.after &&
        fault.at <= phase.length) {
      const int64_t at = phase.begin + fault.at;
      const std::optional<size_t> wrote = FirstWriteBetween(history, phase.begin + healed, at);
      if (wrote) fault.served = std::min((at - history.times()[*wrote].ret) / 2, kSecond);
    }
    healed = fault.f.starts_with("stop-") ? fault.at : kNotHealed;
  }
}

/// A run that stopped at its violation gets up to three times as long, within its time limit.
void PlanRepetitions(const RecordedRun& run, const MainPhase& phase, Original* original) {
  constexpr int64_t kRounds = 3;
  const TestRecord& test = *run.test;
  const TestOptions& options = test.options;
  const bool stopped = !test.violation.empty() && !options.keep_going;
  const int64_t extra = std::clamp(2 * options.op_timeout, 3 * kSecond, 10 * kSecond);
  original->recorded = Outlasting(original->as_run, stopped ? extra : 0);
  // Another anomaly must not stop a run now, if none did then.
  if (!stopped && original->result.anomalies.size() > 1) original->recorded.keep_going = true;
  const int64_t once = original->recorded.time;
  const int64_t limit = options.time_limit > 0 ? options.time_limit : kRounds * once;
  const int64_t time = stopped ? std::min(limit, kRounds * once) : once;
  original->written = AsWritten(*original, options, time);
  Scenario& replay = original->replay;
  replay = original->written.value_or(original->recorded);
  if (!original->written && !phase.has_steps) {
    KeepWaitsForService(run.history, phase, &replay.schedule);
  }
  if (!original->written && stopped && !replay.ends_itself) {
    original->brief = Outlasting(original->as_run, kSecond / 2);
    original->brief->seed = options.seed;
    KeepWaitsForService(run.history, phase, &original->brief->schedule);
  }
  if (!original->written && time > once && !replay.ends_itself && !HasLastingFault(replay)) {
    replay = Repeated(replay, 1);
    replay.time = time;
  }
  replay.seed = options.seed;
}

/// Shrinking moves the first fault forward, where a store may not have a leader yet.
void NoteFirstWrite(const History& history, const MainPhase& phase, Original* original) {
  const auto first = FirstWriteBetween(history, phase.begin, phase.begin + phase.length);
  if (!first || phase.has_steps) return;
  original->write_function = history.FunctionName(history.operations()[*first].function);
  const std::vector<ScheduledFault>& faults = original->as_run.schedule.faults;
  if (faults.empty() || history.times()[*first].ret > phase.begin + faults[0].at) return;
  original->as_run.after_write = original->recorded.after_write = true;
  if (original->written) original->written->after_write = true;
}

void PutAnomalyFirst(const std::string& name, std::vector<SeenAnomaly>* anomalies) {
  if (anomalies->empty()) return;
  if (name.empty()) {
    const auto severity = [](const SeenAnomaly& seen) { return SeverityOf(seen.name); };
    return std::swap(*std::ranges::min_element(*anomalies, {}, severity), anomalies->front());
  }
  std::vector<std::string> names;
  for (SeenAnomaly& seen : *anomalies) {
    const bool numbered = seen.number > 0 && std::to_string(seen.number) == name;
    if (seen.name == name || seen.kind == name || numbered) {
      return std::swap(seen, anomalies->front());
    }
    names.push_back(seen.name);
  }
  throw UsageError(UnknownWord("anomaly of this run", name, names));
}

/// For `number`, see SeenAnomaly.
std::vector<int64_t> AccusedTimes(const RecordedRun& run, size_t number, const MainPhase& phase) {
  std::vector<int64_t> times;
  const Judgement results = JudgementFromJson(TryReadResults(run.directory), run.history);
  const auto all = AnomaliesOf(results);
  for (size_t i = number - 1; i < all.size() && times.empty(); ++i) {
    if (all[i].second->name != all[number - 1].second->name) continue;
    for (const AccusedEvent& event : AccusedEvents(run.history, *all[i].second)) {
      // Final reads only reveal what went wrong before.
      if (event.time - phase.begin > phase.length) continue;
      times.push_back(event.end - phase.step.value_or(phase.begin));
    }
  }
  if (times.empty()) times.push_back(phase.length);
  return times;
}

void ReadRoundsAndStalls(const RecordedRun& run, const MainPhase& phase, Original* original) {
  const int64_t origin = phase.step.value_or(phase.begin);
  original->stalls = LogStalls(run.history);
  for (LogStall& stall : original->stalls) stall.began -= origin;
  std::ifstream file(run.directory / kRoundsFile);
  for (std::string line; std::getline(file, line);) {
    const auto time = static_cast<int64_t>(CountAt(TryParseJson(line), "time"));
    if (time >= origin) original->rounds.push_back(time - origin);
  }
}

}  // namespace

Original ReadOriginal(const fs::path& run, const std::string& anomaly) {
  const RecordedRun stored = ReadRun(run);
  if (!stored.test || stored.test->options.command.size() < 3 || stored.test->options.nodes < 1 ||
      stored.test->options.nodes > 1000) {
    throw UsageError(
        Format("{} is no run of `cleave test`: it has no test.json that says how to repeat it",
               run.string()));
  }
  const TestOptions& options = stored.test->options;
  for (const std::string& word : options.nemesis) {
    const std::string fault = RequestedFault(word).fault;
    // The plan checks later that the target has this action.
    if (FindFault(fault) == nullptr) DeclareAction(fault);
  }
  const MainPhase phase = MainPhaseOf(stored.history, options.during);
  Original original;
  original.directory = fs::canonical(run);
  original.store = StoreOfRun(original.directory, options.store, fs::current_path());
  original.result = ReadAttempt(run);
  std::vector<SeenAnomaly>& anomalies = original.result.anomalies;
  PutAnomalyFirst(anomaly, &anomalies);
  const std::string name = anomalies.empty() ? "" : anomalies[0].name;
  original.seed = options.seed;
  original.as_run = AsRun(run, options, phase);
  const std::vector<std::string> whole = RecallHiddenParts(run);
  const std::vector<std::string>& command = whole.empty() ? options.command : whole;
  original.words.assign(command.begin() + 2, command.end());
  original.accused = AccusedTimes(stored, anomalies.empty() ? 0 : anomalies[0].number, phase);
  const auto is_transaction = [](const Operation& op) { return op.function == kTxn; };
  original.has_keys = stored.history.keys().size() > 1 ||
                      std::ranges::any_of(stored.history.operations(), is_transaction);
  original.shape = stored.history.course().shapes.Last();
  original.has_roles = !stored.test->roles.empty();
  original.about_time = IsStandstill(name);
  ReadRoundsAndStalls(stored, phase, &original);
  PlanRepetitions(stored, phase, &original);
  NoteFirstWrite(stored.history, phase, &original);
  return original;
}

// Whether some replica still has a missing write at the end is often chance.
std::vector<std::string> NamesOfFailure(const std::string& anomaly) {
  if (anomaly == "lost" || anomaly == "lost-write") return {anomaly, "diverged"};
  if (anomaly == "diverged") return {anomaly, "lost", "lost-write"};
  return {anomaly};
}

}  // namespace cleave

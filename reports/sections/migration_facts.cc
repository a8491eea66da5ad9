// See migration_facts.h.
#include "reports/sections/migration_facts.h"

#include "harness/history/run_course.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kFewestPoints = 4;

StepSpan* OpenStep(const std::string& name, std::vector<StepSpan>* steps) {
  for (auto step = steps->rbegin(); step != steps->rend(); ++step) {
    if (step->name == name && step->ended == kNoTime) return &*step;
  }
  return nullptr;
}

void Begin(const FaultMoment& event, const Json& value, std::vector<StepSpan>* steps) {
  const std::string name = TextAt(value, "step");
  // A step that begins again was killed before.
  if (StepSpan* const killed = OpenStep(name, steps)) {
    killed->ended = event.time;
    killed->failed = true;
  }
  StepSpan& step = steps->emplace_back();
  step.name = name;
  step.attempt = CountAt(value, "attempt");
  step.begun = event.time;
}

}  // namespace

MigrationFacts FactsOfMigration(const History& history) {
  MigrationFacts facts;
  for (const RunMark& event :
       history.course().Marks({"begin-step", "end-step", "progress", "clients"})) {
    const std::string& f = event.name;
    const Json& value = event.value;
    if (f == "clients") facts.clients.push_back({event.time, TextAt(value, "on")});
    if (f == "begin-step") Begin(event, value, &facts.steps);
    StepSpan* const step = OpenStep(TextAt(value, "step"), &facts.steps);
    if (step == nullptr) continue;
    if (f == "progress" && At(value, "rows").is_number()) {
      step->progress.emplace_back(event.time, At(value, "rows").get<double>());
    }
    if (f != "end-step") continue;
    step->ended = event.time;
    step->ending = TextAt(value, "ended");
    step->failed = At(value, "failed") == true;
  }
  return facts;
}

void CountProgress(const Json& series, std::vector<StepSpan>* steps) {
  for (StepSpan& step : *steps) {
    if (!step.progress.empty() || step.ended == kNoTime) continue;
    for (const Json& point : series) {
      const int64_t time = point.at(0).get<int64_t>() * 1'000'000;
      if (time < step.begun || time > step.ended) continue;
      step.progress.emplace_back(time, point.at(1).get<double>());
    }
    const bool arrived =
        !step.progress.empty() && step.progress.back().second > step.progress.front().second;
    if (!arrived) step.progress.clear();
  }
}

int64_t TimeByModel(const StepSpan& step) {
  if (step.progress.size() < kFewestPoints) return 0;
  const auto& [first_time, first_rows] = step.progress.front();
  const auto& [half_time, half_rows] = step.progress[step.progress.size() / 2];
  const double all_rows = step.progress.back().second;
  if (half_rows <= first_rows) return 0;
  const double per_row = static_cast<double>(half_time - first_time) / (half_rows - first_rows);
  const double start = static_cast<double>(first_time - step.begun) - first_rows * per_row;
  return static_cast<int64_t>(start + all_rows * per_row);
}

}  // namespace cleave

// See run_course.h. The events may come from any release or tool, so any member may be missing.
#include "harness/history/run_course.h"

#include <algorithm>
#include <mutex>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

void TakePhaseMark(const RunMark& mark, RunPhases* phases) {
  constexpr std::pair<std::string_view, FaultMoment RunPhases::*> kBeginnings[] = {
      {"main", &RunPhases::main},
      {"heal", &RunPhases::heal},
      {"recovery", &RunPhases::recovery},
      {"final", &RunPhases::final},
      {"done", &RunPhases::done}};
  const FaultMoment now = {mark.position, mark.time};
  const std::string phase = TextAt(mark.value, "phase");
  phases->all.emplace_back(phase, now);
  for (const auto& [name, beginning] : kBeginnings) {
    if (name == phase && !(phases->*beginning)) phases->*beginning = now;
  }
  const auto read_time = [&mark](const char* key, int64_t* time) {
    const Json& ms = At(mark.value, key);
    if (ms.is_number()) *time = static_cast<int64_t>(std::clamp(ms.get<double>(), 0.0, 1e12) * 1e6);
    return ms.is_number();
  };
  read_time("clients-stopped-ms", &phases->clients_stopped);
  read_time("ballast-ms", &phases->ballast);
  read_time("warm-up-ms", &phases->warm_up);
  if (int64_t took = 0; read_time("stop-ms", &took) && mark.time >= 0) {
    phases->last_stop = mark.time - took;
  }
  if (At(mark.value, "faults-from-start") == true) phases->faults_from_start = true;
  if (mark.value.contains("restarts")) phases->restarts = CountAt(mark.value, "restarts");
}

RecordedExit ExitOfMark(const RunMark& mark) {
  // In the order of RecordedExit::Cause.
  constexpr std::string_view kCauses[] = {"crash",       "fault",       "design",
                                          "interrupted", "environment", "outside"};
  const auto cause = std::ranges::find(kCauses, TextAt(mark.value, "cause")) - std::begin(kCauses);
  return {{mark.position, mark.time},
          TextAt(mark.value, "node"),
          static_cast<RecordedExit::Cause>(cause),
          mark.value.contains("failure"),
          mark.value};
}

}  // namespace

RunCourse::RunCourse(const History& history) {
  std::vector<Leaders::Report> reports;
  std::vector<Leaders::Change> rejoined;
  for (const FaultEvent& event : history.faults()) {
    const FaultMoment now = {event.position, event.time};
    moments[event.function].push_back(now);
    const std::string& name = history.FunctionName(event.function);
    RunMark mark = {now, event.type, name, history.values().ToJson(event.value)};
    if (name == "phase") {
      TakePhaseMark(mark, &phases);
    } else if (name == "clients-started") {
      if (phases.clients_started == kNoTime) phases.clients_started = now.time;
    } else if (name == "leader" || name == kGuessedLeaderMark) {
      reports.push_back({now, TextAt(mark.value, "node"), "", name == kGuessedLeaderMark});
    } else if (name == "rejoined") {
      if (now.time != kNoTime) rejoined.push_back({now.time, TextAt(mark.value, "node")});
    } else if (name == kGroupMark && mark.value.is_object()) {
      const ReplicaGroup& group = shapes.Take(now.time, mark.value).group;
      reports.push_back({now, group.leader, group.name, group.guessed});
    } else if (name == kRolesMark && mark.value.is_object()) {
      NodeRoles named;
      for (const auto& node : mark.value.items())
        named[node.key()] = TextAt(mark.value, node.key());
      roles = std::make_shared<const NodeRoles>(std::move(named));
    } else if (name == kServerExitMark) {
      exits.push_back(ExitOfMark(mark));
    } else {
      marks.push_back(std::move(mark));
    }
  }
  faults = SpansOfMarks(marks);
  for (FaultSpan& fault : faults) fault.roles = roles;
  leaders = Leaders(std::move(reports), std::move(rejoined), shapes);
}

std::vector<std::reference_wrapper<const RunMark>> RunCourse::Marks(
    std::initializer_list<std::string_view> names) const {
  std::vector<std::reference_wrapper<const RunMark>> found;
  for (const RunMark& mark : marks) {
    if (std::ranges::contains(names, mark.name)) found.emplace_back(mark);
  }
  return found;
}

struct History::CourseOnce {
  std::mutex mutex;
  std::optional<RunCourse> course;
};

void History::ForgetCourse() {
  course_ = faults_.empty() ? nullptr : std::make_shared<CourseOnce>();
}

const RunCourse& History::course() const {
  static const RunCourse kUneventful;
  if (course_ == nullptr) return kUneventful;
  const std::scoped_lock lock(course_->mutex);
  std::optional<RunCourse>& course = course_->course;
  if (!course) course.emplace(*this);
  return *course;
}

}  // namespace cleave

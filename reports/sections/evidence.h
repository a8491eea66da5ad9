// Renders a single anomaly of a run for other pages, such as the gallery.
#pragma once

#include <string>

#include "harness/run/section.h"
#include "reports/sections/story.h"

namespace cleave {

/// Renders AnomaliesOf(results)[number]: its explanation, diagrams and operations. `report` is the
/// address of the run's report, for links to its timeline. Returns "" if there is no such anomaly.
std::string RenderAnomaly(const ReportInput& input, size_t number, const std::string& report);

/// The shortest proof of an anomaly: its cycle, the audit's table, or else its diagram and its
/// explanation. If that is a story, it also tells `context`.
std::string PictureOfAnomaly(const History& history, const std::string& checker,
                             const Anomaly& anomaly, const std::string& report = "",
                             const std::vector<StoryContext>& context = {});
/// Those of its operations that a picture marks as wrong. A cycle has none.
std::vector<uint32_t> WrongOperations(const History& history, const std::string& checker,
                                      const Anomaly& anomaly);
bool IsToldAsStory(const History& history, const std::string& checker, const Anomaly& anomaly);
/// What the picture leaves out: the whole operations, the statements, and the longest orders.
std::string ParticularsOfAnomaly(const History& history, const std::string& checker,
                                 const Anomaly& anomaly, const std::string& report);

/// The id of the place in report.html that shows this one of AnomaliesOf.
inline std::string AnchorOfAnomaly(size_t number) {
  return "anomaly-" + std::to_string(number + 1);
}

}  // namespace cleave

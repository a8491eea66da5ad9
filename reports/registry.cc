// The table of sections. A new section needs a file and a line here.
#include "reports/registry.h"

#include "reports/sections.h"

namespace cleave {
namespace {

constexpr Section kSections[] = {
    {"first", "The violation", RenderFirstViolation},
    {"evidence", "More anomalies", RenderEvidence},
    {"failovers", "Failovers", RenderFailovers},
    {"migration", "Migration", RenderMigration},
    {"timeline", "Timeline", RenderTimeline},
    {"faults", "Faults", RenderFaults},
    {"charts", "Charts", RenderCharts},
    // The page folds those from here on under "Details".
    {"run", "What was tested", RenderRun},
    {"checkers", "Checks", RenderCheckers},
    {"responses", "Responses", RenderResponses},
    {"statistics", "Statistics", RenderStatistics},
    {"resources", "Resources", RenderResources},
    {"kept", "Schedule and saved data", RenderKeptFiles},
    {"logs", "Node logs", RenderLogs},
};

}  // namespace

std::span<const Section> Sections() { return kSections; }

}  // namespace cleave

// Declares the render functions of all sections. Each has its own file; registry.cc defines their
// order.
#pragma once

#include <string>

#include "harness/run/section.h"

namespace cleave {

std::string RenderFirstViolation(const ReportInput& input);  // first_violation.cc
std::string RenderFailovers(const ReportInput& input);       // failovers.cc
std::string RenderMigration(const ReportInput& input);       // migration.cc
std::string RenderTimeline(const ReportInput& input);        // timeline.cc
std::string RenderFaults(const ReportInput& input);          // faults.cc
std::string RenderCharts(const ReportInput& input);          // charts.cc
std::string RenderEvidence(const ReportInput& input);      // evidence.cc
std::string RenderRun(const ReportInput& input);           // run.cc
std::string RenderCheckers(const ReportInput& input);      // checkers.cc
std::string RenderResponses(const ReportInput& input);     // responses.cc
std::string RenderResources(const ReportInput& input);     // resources.cc
std::string RenderStatistics(const ReportInput& input);    // statistics.cc
std::string RenderKeptFiles(const ReportInput& input);     // faults.cc
std::string RenderLogs(const ReportInput& input);          // logs.cc

}  // namespace cleave

// Declares the render functions of all sections. Each has its own file; registry.cc defines their
// order.
#pragma once

#include <string>

#include "harness/run/section.h"

namespace cleave {

std::string RenderFirstViolation(const ReportInput& input);  // first_violation.cc

std::string RenderFailovers(const ReportInput& input);     // failovers.cc
std::string RenderHeld(const ReportInput& input);          // held.cc
std::string RenderEvidence(const ReportInput& input);      // evidence.cc
std::string RenderRun(const ReportInput& input);           // run.cc
std::string RenderMigration(const ReportInput& input);     // migration.cc
std::string RenderCheckers(const ReportInput& input);      // checkers.cc
std::string RenderTimeline(const ReportInput& input);      // timeline.cc
std::string RenderLatency(const ReportInput& input);       // latency.cc
std::string RenderThroughput(const ReportInput& input);    // throughput.cc
std::string RenderFaults(const ReportInput& input);        // faults.cc
std::string RenderAvailability(const ReportInput& input);  // availability.cc
std::string RenderResources(const ReportInput& input);     // resources.cc
std::string RenderStatistics(const ReportInput& input);    // statistics.cc
std::string RenderLogs(const ReportInput& input);          // logs.cc
std::string RenderOptions(const ReportInput& input);       // options.cc

}  // namespace cleave

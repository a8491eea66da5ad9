// Turns the nodes of a recorded schedule into roles, because another node leads in the next run.
#pragma once

#include <optional>

#include "nemesis/schedules/schedule.h"

namespace cleave {

/// Removes the parameters that follow from others. Notes the leader of faults that were aimed at
/// it, which is all that older runs say about roles.
void TidyRecordedFault(int nodes, ScheduledFault* fault);

/// The nodes that a fault singles out: its "nodes", or the smallest of its "groups".
Json StruckNodes(const Json& parameters);

/// The same faults on "leader", "follower" and "others". Nothing if a leader is unknown, or if the
/// faults single out a follower more than `followers` times.
std::optional<Schedule> WithRoleWords(Schedule schedule, int followers);

/// Replaces the notes about leaders by the parameter "as-leader".
void AskForLeaders(Schedule* schedule);

}  // namespace cleave

// The events by which a history tells of the work of an application.
#pragma once

namespace cleave {

/// The run has given up waiting for work after "waited-ms" without a fault. The last fault that was
/// meant to disturb it had begun by "fault-ms". It lists the "locks" that nobody has taken again,
/// or the "workers" that have not worked again, or it counts the "requests" that never ended and
/// has the last "answer". Beside workers it has the number of waiting "jobs", and the others that
/// Cleave had taken "away". With none of these, only some jobs were missing, or nothing had begun.
/// A "doubt" says why the wait may have been too short.
inline constexpr char kWorkStoppedMark[] = "work-stopped";

/// At the end of a run with effects. It has the workers that stayed "unproven", and how many
/// crashes of each role have "met" work, as {"worker": [MET, ALL]}.
inline constexpr char kWorkMark[] = "work";

/// The operation by which the history shows that a holder still lives, and has not let go.
inline constexpr char kStillHolds[] = "hold";

}  // namespace cleave

// A local node can come back as a container does.
#pragma once

namespace cleave {

/// The task {"do": "next-start"} gives the node's next program the process id of the last one. With
/// "host", the node has that host name from then on instead.
inline constexpr char kNextStartTask[] = "next-start";

}  // namespace cleave

// Where the SDKs of Antithesis write their assertions: see harness/controller/assertions.
#pragma once

namespace cleave {

inline constexpr char kAssertionVariable[] = "ANTITHESIS_SDK_LOCAL_OUTPUT";
/// In a node's folder of logs, which no fault strikes. It exists only while somebody reads it.
inline constexpr char kAssertionFile[] = ".assertions";

}  // namespace cleave

// Names calls as schedules do: "call", "file", "following" and "count".
#pragma once

#include <string>
#include <vector>

#include "harness/base/json_reader.h"

namespace cleave {

struct CallAim {
  std::string call = {};       // one of kFileCalls or kSocketCalls; "": any
  std::string file = {};       // a pattern; "": any
  std::string following = {};  // see RecentCalls; "": anything
  int64_t count = 1;

  bool empty() const { return call.empty() && file.empty() && following.empty(); }
  bool OnSockets() const;
  /// Adds its members to those of a schedule's entry.
  void WriteInto(Json* json) const;
  /// See harness/run/faults/call_traps.h. Without `call`, the calls in `any` count.
  Json Trap(const std::vector<std::string>& any) const;
};

/// Ignores other keys. Also takes the names of system calls, such as "fdatasync". Throws
/// UsageError.
CallAim ReadCallAim(const JsonReader& in);

std::vector<std::string> KindsOfCalls(bool on_sockets);

/// "after `rename log.tmp` and before `write log`", of a trap's hit.
std::string PlaceOfHit(const Json& hit);

}  // namespace cleave

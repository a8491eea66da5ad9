// Decides whether the store's code has changed under its servers. That excuses a failure, so a
// write counts only if a server may have met other code than the run began with.
#pragma once

#include <cstdint>

namespace cleave {

/// What is known of one file of code that the servers see as it is on the machine.
struct CodeWrite {
  int64_t written = 0;    // its ctime; all times are nanoseconds since 1970
  bool differs = false;   // from the content that the run saw first
  bool binary = false;    // the kernel refuses to write to a program while it runs
  bool by_start = false;  // it was also written while the servers first started
};

struct CodeUse {
  int64_t clients_began = 0;
  int64_t first_restart = INT64_MAX;  // of any server, after the clients began
  bool source_changed = false;        // another file that the nodes read was written since then
};

inline bool ChangesCode(const CodeWrite& file, const CodeUse& use) {
  if (file.written <= use.clients_began) return false;
  // A command such as `javac … && java …` writes it at each start, perhaps with a new timestamp.
  if (file.by_start) return file.differs && use.source_changed;
  // An edit that was undone may have reached a server that started meanwhile.
  return file.differs || (!file.binary && use.first_restart < file.written);
}

}  // namespace cleave

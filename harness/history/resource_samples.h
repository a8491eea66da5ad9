// resources.tsv of a run: what each node used of its machine, at intervals.
#pragma once

#include <cstdint>
#include <cstdio>
#include <istream>
#include <ostream>
#include <string>

namespace cleave {

inline constexpr char kResourcesFile[] = "resources.tsv", kResourcesHead[] = "version 1";

/// One line of the file. The figures are sums over the processes of a node.
struct ResourceSample {
  int64_t ms = 0;           // since the run began
  int64_t load = 0;         // of the machine: threads that run or wait for a disk, per 100 cores
  std::string node = "-";   // "-": no server runs here
  int64_t life = 0;         // differs for each start of the node
  int64_t memory = 0;       // bytes in RAM or swap, without mapped files and shared memory
  int64_t allocated = 0;    // bytes of private memory, also those that were never touched
  int64_t descriptors = 0;  // all
  int64_t files = 0;        // those that are the first of a process for an existing file
  int64_t disk = 0;         // bytes that the data directory takes
};

inline std::ostream& operator<<(std::ostream& out, const ResourceSample& s) {
  return out << s.ms << '\t' << s.load << '\t' << s.node << '\t' << s.life << '\t' << s.memory
             << '\t' << s.allocated << '\t' << s.descriptors << '\t' << s.files << '\t' << s.disk;
}

inline std::istream& operator>>(std::istream& in, ResourceSample& s) {
  return in >> s.ms >> s.load >> s.node >> s.life >> s.memory >> s.allocated >> s.descriptors >>
         s.files >> s.disk;
}

/// "412 kB", "6.1 MB", "96 MB", "1.2 GB".
inline std::string ByteSize(uint64_t bytes) {
  const int unit = bytes < 999'500 ? 0 : bytes < 999'500'000 ? 1 : 2;
  const double amount = static_cast<double>(bytes) / (unit == 0 ? 1e3 : unit == 1 ? 1e6 : 1e9);
  char text[32];
  std::snprintf(text, sizeof text, "%.*f %cB", amount < 9.95 ? 1 : 0, amount, "kMG"[unit]);
  return text;
}

}  // namespace cleave

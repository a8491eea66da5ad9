// Writes every packet that a node sends or receives into a file that Wireshark and tcpdump read.
#pragma once

#include <filesystem>
#include <fstream>
#include <thread>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// A thread of its own does the work.
class PacketCapture {
 public:
  struct Source {
    int net_namespace;
    std::filesystem::path file;
  };

  /// Throws std::system_error if the kernel refuses packet sockets, or a file cannot be written.
  explicit PacketCapture(const std::vector<Source>& sources);
  /// Writes the packets that still wait. If the kernel had to leave some out, a text file beside
  /// the capture says how many.
  ~PacketCapture();

 private:
  struct Tap {
    ScopedFd socket;
    std::filesystem::path path;
    std::ofstream file;
  };

  void Run();
  static void Drain(Tap& tap);

  std::vector<Tap> taps_;
  ScopedFd stop_;  // an eventfd
  std::thread thread_;
};

}  // namespace cleave

// For tests: one node that runs small Python programs, which can make any system call.
#pragma once

#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/calls/unmodelled.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/machine_test.h"
#include "harness/run/eventually_test.h"
#include "harness/run/run_until_done.h"

namespace cleave {

class PythonNode : public testing::Test {
 protected:
  /// For SetUp. `mechanism` is what `cleave doctor` calls it.
  void MakeNode(const std::string& mechanism) {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    const bool disks = mechanism == "FUSE";
    const std::string lacks = disks ? WhyNoFuse() : WhyNoClocks();
    if (!lacks.empty()) GTEST_SKIP() << lacks;
    cluster_ = MakeLocalCluster(
        io_, {.nodes = 1, .run_directory = directory_, .clocks = !disks, .disks = disks});
  }
  Node& node() { return *cluster_->nodes()[0]; }

  /// The program has the names of `os` and `ctypes`, `libc`, `call` and `say`.
  void Start(const std::string& code, const std::map<std::string, std::string>& environment = {}) {
    std::filesystem::remove(node().log_directory() / "stdout.log");
    const std::string preamble = R"(
from os import *
from ctypes import *
libc = CDLL(None, use_errno=True)
def call(*a): return libc.syscall(*[c_long(x) if type(x) is int else x for x in a])
def say(*a): write(1, (' '.join(map(str, a)) + '\n').encode())
)";
    Program program;
    program.argv = {"python3", "-S", "-c", preamble + code};
    program.environment = environment;
    program.not_root = true;
    RunUntilDone(io_, node().Start(program));
  }
  /// Waits for the end of the program, and returns what it has printed.
  std::string Finish() {
    Eventually(io_, [&] { return !node().Running(); });
    return Text("stdout.log");
  }
  void AwaitOutput(const std::string& text) {
    Eventually(io_, [&] {
      return !node().Running() || Text("stdout.log").contains(text);
    });
  }
  /// Of a file below the node's log directory; "" if there is none.
  std::string Text(const std::string& name) {
    std::ifstream file(node().log_directory() / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  asio::io_context io_;
  TemporaryDirectory directory_;
  std::unique_ptr<Cluster> cluster_;
};

}  // namespace cleave

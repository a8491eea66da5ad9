// For tests of --connect: runs the servers of neighbours.sh, and shell lines beside them.
#pragma once

#include <fcntl.h>
#include <gmock/gmock.h>

#include <list>
#include <optional>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/machine_test.h"
#include "harness/run/asio.h"
#include "harness/tests/program_test.h"

namespace cleave {

class StoreWithNeighbours : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }

  /// The namespaces make the servers an ordinary user, and end all of them with the test.
  void Serve(const std::string& store) {
    store_ = store;
    directory_.Write("prelude.sh", Prelude());
    directory_.Write("serve.sh", ". ./prelude.sh; trap 'touch done' EXIT; set -e; serve_" + store +
                                     "; touch ready done; wait");
    const ScopedFd log(
        open((directory_ / "servers.log").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    const std::string command =
        "exec setpriv --pdeathsig KILL unshare --map-user=1 --map-group=1 --ipc --pid "
        "--kill-child sh serve.sh";
    servers_.emplace(ChildOptions{{"/bin/sh", "-c", command},
                                  MinimalEnvironment(directory_),
                                  directory_,
                                  log.get(),
                                  log.get(),
                                  log.get()});
    const ProgramResult ready =
        Shell("{ eventually test -e done || eventually test -e done; } && test -e ready && works_" +
              store + " || ! tail -n 30 servers.log");
    if (ready.exit_code != 0) throw std::runtime_error(ready.output);
  }

  /// The line has the functions and ports of neighbours.sh, and $CLEAVE.
  ProgramResult Shell(const std::string& line) const {
    return RunShell("{ cd '" + directory_.path().string() + "'; . ./prelude.sh; " + line +
                    "\n} </dev/null");
  }
  void ExpectEnd(const std::string& line, int exit_code, const std::string& pattern = "^") const {
    const ProgramResult result = Shell(line);
    EXPECT_EQ(result.exit_code, exit_code) << line << "\n" << result.output;
    EXPECT_THAT(result.output, testing::ContainsRegex(pattern)) << line;
  }
  void ExpectUnharmed() const {
    ExpectEnd("works_" + store_, 0);
    EXPECT_EQ(Shell("left_" + store_).output, "");
  }

 private:
  static std::string Prelude() {
    const std::string here = std::filesystem::path(__FILE__).parent_path();
    std::string text = "export HOME=$PWD; HERE='" + here + "' CLEAVE=" + kProgram;
    asio::io_context io;
    std::list<asio::ip::tcp::acceptor> taken;
    for (const std::string name : {"PRIMARY", "REPLICA", "SUBSCRIBER", "POOLER", "BALANCER"}) {
      taken.emplace_back(io, asio::ip::tcp::endpoint(asio::ip::address_v4::loopback(), 0));
      text += " " + name + "=" + std::to_string(taken.back().local_endpoint().port());
    }
    return text + "\n. \"$HERE/neighbours.sh\"\n";
  }

  const TemporaryDirectory directory_;
  std::string store_;
  std::optional<ChildProcess> servers_;
};

}  // namespace cleave

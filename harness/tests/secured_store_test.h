// For tests of --connect: runs a server of secured_store.sh, and Cleave in that server's directory.
#pragma once

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <thread>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/machine_test.h"
#include "harness/run/asio.h"
#include "harness/tests/program_test.h"

namespace cleave {

class SecuredStoreTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }

  /// The namespaces make the server an ordinary user, and end all of its processes with it.
  void Serve(const std::string& store) {
    store_ = store;
    port_ = FreePort();
    const ScopedFd log(
        open((directory_ / "server.log").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    const std::string command =
        "exec setpriv --pdeathsig KILL unshare --map-user=1 --map-group=1 --ipc --pid "
        "--kill-child " +
        Script("serve") + " " + FreePort();
    server_.emplace(ChildOptions{{"/bin/sh", "-c", command},
                                 MinimalEnvironment(directory_),
                                 directory_,
                                 log.get(),
                                 log.get(),
                                 log.get()});
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(3);
    while (Shell(Script("fill")).exit_code != 0) {
      if (!server_->Running() || std::chrono::steady_clock::now() > end) {
        throw std::runtime_error(Shell("tail -n 20 server.log; " + Script("fill")).output);
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
    before_ = Shell(Script("show")).output;
    EXPECT_THAT(before_, testing::HasSubstr("77"));
  }

  ProgramResult Shell(const std::string& line) const {
    const std::string folder = "'" + directory_.path().string() + "'";
    return RunShell("{ cd " + folder + "; export HOME=" + folder + "; " + line + "\n} </dev/null");
  }
  /// The command line of a short run.
  static std::string Connect(const std::string& target, const std::string& url,
                             const std::string& options = "--ops 100") {
    return kProgram + (" test " + target) + " --connect '" + url +
           "' --yes --concurrency 4 --op-timeout 20s " + options;
  }
  void ExpectEnd(const std::string& line, int exit_code, const std::string& pattern = ".") const {
    const ProgramResult result = Shell(line);
    EXPECT_EQ(result.exit_code, exit_code) << line << "\n" << result.output;
    EXPECT_THAT(result.output, testing::ContainsRegex(pattern)) << line;
    EXPECT_THAT(result.output, testing::Not(testing::HasSubstr("s3cr3t")));
  }
  /// The store is as before, and no file of a run has the password.
  void ExpectNoTrace() const {
    EXPECT_EQ(Shell(Script("show")).output, before_);
    EXPECT_EQ(Shell("grep -rl s3cr3t store; find store -name '*s3cr3t*'").output, "");
  }

  static std::string FreePort() {
    asio::io_context io;
    const asio::ip::tcp::acceptor any(io, {asio::ip::address_v4::loopback(), 0});
    return std::to_string(any.local_endpoint().port());
  }

  const TemporaryDirectory directory_;
  std::string port_;
  std::optional<ChildProcess> server_;

 private:
  std::string Script(const std::string& step) const {
    const auto script = std::filesystem::path(__FILE__).replace_filename("secured_store.sh");
    return "sh '" + script.string() + "' " + step + " " + store_ + " " + port_;
  }

  std::string store_, before_;
};

}  // namespace cleave

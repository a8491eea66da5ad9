// Tests installing packages with stand-ins for apt-get, dpkg and sudo that record how they were
// called.
#include "targets/install.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <thread>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

class InstallTest : public testing::Test {
 protected:
  void SetUp() override {
    unsetenv("CLEAVE_NO_INSTALL");
    path_ = std::getenv("PATH") != nullptr ? std::getenv("PATH") : "";
    setenv("PATH", (root_.path().string() + ":" + path_).c_str(), 1);
    Tool("dpkg-query", "echo installed nginx; [ -e " + root_.path().string() +
                           "/done ] && printf 'installed %s\\n' etcd-server etcd-common");
    Tool("dpkg", "shift; printf '/lib/systemd/system/%s.service\\n' \"$@\"");
    Tool("sudo", "exec \"$@\"");
    Tool("systemctl", Log("systemctl"));
    Apt("touch " + root_.path().string() + "/done");
  }
  void TearDown() override {
    setenv("PATH", path_.c_str(), 1);
    unsetenv("CLEAVE_NO_INSTALL");
  }
  void Tool(const std::string& name, const std::string& script) {
    const fs::path file = root_ / name;
    std::ofstream(file) << "#!/bin/sh\n" << script << "\n";
    fs::permissions(file, fs::perms::owner_all);
  }
  std::string Log(const std::string& tool) {
    return "echo " + tool + " \"$@\" >>" + root_.path().string() + "/log";
  }
  /// An apt-get that starts a service as a maintainer script does, and then runs `script`. A
  /// simulation only prints the `plan`.
  void Apt(const std::string& script, const std::string& plan =
                                          "Inst etcd-common (3)\nInst nginx [1] (2)\n"
                                          "Inst etcd-server (3)") {
    Tool("invoke-rc.d", Log("started"));
    Tool("deb-systemd-invoke", Log("started"));
    Tool("apt-get",
         "[ $2 != -s ] || exec echo '" + plan +
             "'\n"
             "for word; do case $word in DPkg::Path=*) first=${word#*=} ;; esac; done\n"
             "all=$*; set -- ${all%% -o *}; [ \"$SYSTEMD_OFFLINE\" = 1 ] || " +
             Log("online") +
             "\n"
             "(PATH=${first%%:*}:$PATH; invoke-rc.d db start; deb-systemd-invoke start db)\n" +
             Log("apt-get") + "\n" + script);
  }
  fs::path Policy() const { return root_ / "policy-rc.d"; }
  static std::string Contents(const fs::path& path) {
    std::ifstream file(path);
    return std::string(std::istreambuf_iterator<char>(file), {});
  }
  std::string Calls() const { return Contents(root_ / "log"); }
  int Install(const std::string& package = "etcd-server") {
    TargetInfo target;
    target.name = "etcd";
    target.packages = {package};
    testing::internal::CaptureStderr();
    const int status = InstallPackages(target, Policy());
    said_ = testing::internal::GetCapturedStderr();
    return status;
  }

  TemporaryDirectory root_;
  std::string path_;
  std::string said_;
};

TEST_F(InstallTest, ForbidsEveryServiceStartAndLeavesNoPolicyBehind) {
  EXPECT_EQ(Install(), 0) << said_;
  EXPECT_EQ(Calls(),
            "apt-get install -y -q --no-remove --no-install-recommends etcd-server\n"
            "systemctl disable --quiet etcd-common.service\n"
            "systemctl disable --quiet etcd-server.service\n");
  EXPECT_FALSE(fs::exists(Policy()));
  EXPECT_THAT(said_, testing::HasSubstr("missing package etcd-server (target etcd)"));
}

TEST_F(InstallTest, AFailedInstallationIsRetriedWithNewPackageListsAndThenReported) {
  Apt("exit 100");
  EXPECT_EQ(Install(), 255);
  EXPECT_THAT(Calls(), testing::HasSubstr("apt-get update"));
  EXPECT_THAT(said_, testing::HasSubstr("apt-get could not install etcd-server"));
  EXPECT_FALSE(fs::exists(Policy()));
}

TEST_F(InstallTest, ThePolicyIsUntouchedAfterAKill) {
  Apt("kill -9 $PPID");
  setenv("TMPDIR", root_.path().c_str(), 1);
  EXPECT_EQ(Install(), 255);
  EXPECT_FALSE(fs::exists(Policy()));
  Tool("policy-rc.d", "exit 0");
  EXPECT_EQ(Install(), 255);
  unsetenv("TMPDIR");
  EXPECT_EQ(Contents(Policy()), "#!/bin/sh\nexit 0\n");
  EXPECT_THAT(Calls(), testing::Not(testing::HasSubstr("started")));
}

TEST_F(InstallTest, ThePolicyIsUntouchedWhileAndAfterTwoInstallationsOverlap) {
  Tool("policy-rc.d", "exit 0");
  const std::string root = root_.path();
  // The first waits in apt-get until the second has ended.
  Apt("case $* in *etcd-server) touch " + root + "/waits; until [ -e " + root +
      "/ended ]; do sleep 0.01; done ;; esac");
  TargetInfo first, second;
  first.packages = {"etcd-server"};
  second.packages = {"redis-server"};
  std::thread thread([&] { EXPECT_EQ(InstallPackages(first, Policy()), 0); });
  while (!fs::exists(root_ / "waits")) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  EXPECT_EQ(InstallPackages(second, Policy()), 0);
  EXPECT_EQ(Contents(Policy()), "#!/bin/sh\nexit 0\n");
  root_.Write("ended", "");
  thread.join();
  EXPECT_EQ(Contents(Policy()), "#!/bin/sh\nexit 0\n");
}

TEST_F(InstallTest, PackagesFindARefusingPolicyAndReadOnlyKernelSettings) {
  if (std::system("unshare --mount true 2>/dev/null") != 0) GTEST_SKIP() << "it needs root";
  Tool("policy-rc.d", "exit 0");
  Apt(Policy().string() + "; " + Log("policy $?") + "\n" +
      Log("$(findmnt -no OPTIONS -T /proc/sys/vm | tail -n 1)"));
  EXPECT_EQ(Install(), 0) << said_;
  EXPECT_THAT(Calls(), testing::HasSubstr("policy 101"));
  EXPECT_THAT(Calls(), testing::HasSubstr("\nro,"));
}

TEST_F(InstallTest, AConflictingPackageIsNamedAndNotRemoved) {
  Apt("exit 100", "Remv systemd-etcd [1.0]");
  EXPECT_EQ(Install(), 255);
  EXPECT_THAT(said_, testing::HasSubstr("etcd-server cannot be installed beside systemd-etcd; if "
                                        "these may be removed: apt-get install etcd-server"));
}

TEST_F(InstallTest, InstalledPackagesAreNotInstalledAgain) {
  std::ofstream(root_ / "done");
  EXPECT_EQ(Install(), 0);
  EXPECT_EQ(Calls(), "");
  // A store may need more than packages.
  EXPECT_THAT(said_, testing::HasSubstr("its packages are installed already"));
}

TEST_F(InstallTest, APackageThatAnotherOneProvidesIsNotInstalled) {
  Tool("dpkg-query", "case $* in *Provides*) echo 'installed etcd (= 3.4), etcd-server' ;; esac");
  EXPECT_EQ(Install(), 0);
  EXPECT_EQ(Calls(), "");
}

TEST_F(InstallTest, AVersionIsTheInstalledOneOrElseTheNewest) {
  Tool("dpkg-query", "echo installed db-9");
  Tool("apt-cache", "printf '%s - text\\n' db-17 db-17-tool db-9-tool db-18-tool-doc");
  EXPECT_EQ(Install("db-VERSION"), 0);
  EXPECT_EQ(Calls(), "");
  EXPECT_EQ(Install("db-VERSION-tool"), 0);
  EXPECT_THAT(Calls(), testing::HasSubstr("--no-install-recommends db-17-tool\n"));
}

TEST_F(InstallTest, TheCommandOfADescriptionRunsInItsFolder) {
  TargetInfo target;
  EXPECT_EQ(RunInstallCommands(target), 0);  // It has none.
  target.install = {{{"sh", "-c", "pwd >log"}, root_.path()}};
  setenv("CLEAVE_NO_INSTALL", "1", 1);
  EXPECT_EQ(RunInstallCommands(target), 255);
  EXPECT_EQ(Calls(), "");
  unsetenv("CLEAVE_NO_INSTALL");
  EXPECT_EQ(RunInstallCommands(target), 0);
  EXPECT_EQ(Calls(), root_.path().string() + "\n");
  target.install = {{{"false"}, root_.path()}};
  EXPECT_EQ(RunInstallCommands(target), 255);
}

TEST_F(InstallTest, ADescriptionWithoutPackagesIsNamed) {
  TargetInfo target;
  target.name = "mine";
  target.file = "/stores/mine.json";
  testing::internal::CaptureStderr();
  EXPECT_EQ(InstallPackages(target, Policy()), 0);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              testing::HasSubstr("/stores/mine.json names no \"packages\""));
}

TEST_F(InstallTest, WithCleaveNoInstallItOnlyReports) {
  setenv("CLEAVE_NO_INSTALL", "1", 1);
  EXPECT_EQ(Install(), 255);
  EXPECT_EQ(Calls(), "");
  EXPECT_THAT(said_, testing::HasSubstr("install with: apt-get install etcd-server"));
}

}  // namespace
}  // namespace cleave

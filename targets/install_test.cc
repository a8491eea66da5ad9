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
  /// An apt-get that records what the policy file would answer, and then runs `script`.
  void Apt(const std::string& script) {
    Tool("apt-get", Log("apt-get") + "\n" + Policy().string() + "; echo policy $? >>" +
                        root_.path().string() + "/log\n" + script);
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
            "apt-get install -y -q --no-remove --no-install-recommends etcd-server\npolicy 101\n"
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

TEST_F(InstallTest, AnExistingPolicyIsReplacedMeanwhileAndRestored) {
  Tool("policy-rc.d", "exit 0");
  const auto mode = fs::perms::owner_all | fs::perms::group_exec;
  fs::permissions(Policy(), mode);
  EXPECT_EQ(Install(), 0) << said_;
  EXPECT_THAT(Calls(), testing::HasSubstr("policy 101"));
  EXPECT_EQ(Contents(Policy()), "#!/bin/sh\nexit 0\n");
  EXPECT_EQ(fs::status(Policy()).permissions(), mode);
}

TEST_F(InstallTest, APolicyIsRestoredAfterAKilledInstallation) {
  Tool("policy-rc.d", "exit 101");
  Tool("policy-rc.d.before-cleave", "exit 104");
  EXPECT_EQ(Install(), 0) << said_;
  EXPECT_EQ(Contents(Policy()), "#!/bin/sh\nexit 104\n");
  EXPECT_FALSE(fs::exists(Policy().string() + ".before-cleave"));
}

TEST_F(InstallTest, AConflictingPackageIsNamedAndNotRemoved) {
  Apt("case \"$*\" in *\" -s \"*) echo 'Remv systemd-etcd [1.0]' ;; *) exit 100 ;; esac");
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

// Fetches releases with the real apt from a repository in a temporary folder, and runs them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::AllOf;
using testing::HasSubstr;

/// shop-server depends on shop-core, which has the program, and on a package of another source.
constexpr const char* kMakeShopRepository = R"sh(set -e
mkdir -p repository lists/partial empty
package() {
  mkdir -p "$1$2/DEBIAN" "$1$2/usr/sbin"
  chmod 755 "$1$2/DEBIAN"
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: m\nDepends: %s\n' "$@" >fields
  printf 'Description: d\n' | cat fields - >"$1$2/DEBIAN/control"
  printf '#!/bin/sh\ntouch %s/script-ran\n' "$PWD" >"$1$2/DEBIAN/postinst"
  printf '#!/bin/sh\necho %s; exec sleep "$@"\n' "$2" >"$1$2/usr/sbin/$1"
  chmod 755 "$1$2/DEBIAN/postinst" "$1$2/usr/sbin/$1"
  file=$1-${2#*:}.deb
  dpkg-deb -Znone --root-owner-group -b "$1$2" "repository/$file"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$file" "$(wc -c <"repository/$file")" \
    "$(sha256sum <"repository/$file")" | cat fields - >>repository/Packages
}
for version in 1.1-1 2:1.10+dfsg-3; do
  package shop-server $version "shop-core (= $version), unrelated"
  package shop-core $version unrelated
done
package unrelated 7-1 shop-core
echo "deb [trusted=yes] copy:$PWD/repository ./" >sources.list
cat >apt.conf <<END
Dir::Etc { Parts "$PWD/empty"; SourceList "$PWD/sources.list"; SourceParts "$PWD/empty"; };
Dir::State { Lists "$PWD/lists"; status "/dev/null"; };
Dir::Cache "$PWD/empty";
APT::Sandbox::User "root";
END
apt-get update)sh";

class NamedReleases : public testing::Test {
 protected:
  void SetUp() override {
    if (RunShell("command -v apt-get").exit_code != 0) GTEST_SKIP() << "apt is not installed";
    top_.Write("make.sh", kMakeShopRepository);
    In("sh make.sh", 0);
    Describe(R"({"debian": ["shop-server"]})");
  }
  void Describe(const std::string& releases) {
    top_.Write("shop.json", R"({"name": "shop", "offers": {"register": ["read", "write"]},
      "start": ["sh", "-c", "exec shop-core 600"], "version": ["shop-core", "0"],
      "ready": ["true"], "client": ["true"], "releases": )" +
                                releases + "}");
  }
  std::string In(const std::string& line, int exit_code) {
    const ProgramResult result = RunShell(
        "cd '" + top_.path().string() + "' && export XDG_CACHE_HOME=\"$PWD/a cache\" " +
        "APT_CONFIG=$PWD/apt.conf CLEAVE_NO_INSTALL= MAMBA_EXE= C=" + kProgram + " && " + line);
    EXPECT_EQ(result.exit_code, exit_code) << line << "\n" << result.output;
    return result.output;
  }
  TemporaryDirectory top_;
  const std::filesystem::path releases_ = top_ / "a cache/cleave/releases/shop";
};

TEST_F(NamedReleases, AreUnpackedSideBySideWithoutTheirScriptsOrOtherSources) {
  In("CLEAVE_NO_INSTALL=1 $C install shop.json --release 1.1", 255);
  EXPECT_THAT(In("$C install shop.json --release 1.10", 0), HasSubstr("2:1.10+dfsg-3"));
  In("$C install shop.json --release 1.1", 0);
  EXPECT_EQ(In("'a cache'/cleave/releases/shop/1.1/bin/shop-core 0", 0), "1.1-1\n");
  EXPECT_EQ(In("ls 'a cache'/cleave/releases/shop/1.10/bin", 0), "shop-core\nshop-server\n");
  EXPECT_FALSE(exists(top_ / "script-ran"));
  In("rm -r repository && $C install shop.json --release 1.1", 0);
}

TEST_F(NamedReleases, AFailureSaysWhatEachSourceHasAndLeavesNothing) {
  Describe(R"({"debian": ["shop-server"], "conda": ["shop"]})");
  const std::string install = "PATH=/usr/bin:/bin $C install shop.json --release ";
  if (RunShell("PATH=/usr/bin:/bin command -v micromamba").exit_code == 0)
    Describe(R"({"debian": ["shop-server"]})");  // No test may ask conda-forge.
  else
    EXPECT_THAT(In(install + "1", 255), HasSubstr("micromamba is missing"));
  EXPECT_THAT(In(install + "1.2", 255), AllOf(HasSubstr("apt has 1.1 1.10"), HasSubstr("--bin")));
  In("echo damaged >>repository/shop-core-1.1-1.deb", 0);
  EXPECT_THAT(In(install + "1.1", 255), HasSubstr("the download failed"));
  EXPECT_TRUE(std::filesystem::is_empty(releases_));
  In(install + "../../x", 254);
  In(install + "''", 254);
  EXPECT_THAT(In("$C install raft --release 1", 254), HasSubstr("raft has no --release"));
}

TEST_F(NamedReleases, ATestRunsTheOneThatItNamesEndToEnd) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const std::string test = "$C test shop.json --release 1.1 --nodes 1 --nemesis none --ops 1";
  EXPECT_THAT(In(test, 255), HasSubstr("shop.json --release 1.1`"));
  EXPECT_FALSE(exists(top_ / "store"));
  // The client is none, so only the records of the run matter.
  In("$C install shop.json --release 1.1 && { " + test + " --recovery-time 0; true; }", 0);
  In("grep -q '\"1.1-1\"' store/latest/test.json && ! grep -e --bin store/latest/test.json", 0);
}

TEST(ReleaseOption, IsRefusedWhereItCannotWork) {
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"etcd", "--release", "3.4.7", "--bin", "/usr/bin"},
           {"etcd", "--release", "3.4.7", "--connect", "http://127.0.0.1:1"},
           {"etcd", "--set", "release=../x"},
           {"raft", "--release", "1"}}) {
    EXPECT_THROW(PlanOfRow(words), UsageError) << words.back();
  }
  const Plan plan = PlanOfRow(
      {"zookeeper", "--release", "3.8.0", "--nemesis", "upgrade", "--upgrade", "--release 3.9.3"});
  EXPECT_THAT(plan.options.command, testing::IsSupersetOf({"--release", "--release 3.9.3"}));
}

}  // namespace
}  // namespace cleave

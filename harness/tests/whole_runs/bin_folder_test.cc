// --bin DIR makes every real store run the programs in that folder, and never silently others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

struct StoreInFolder {
  const char *arguments, *server, *others;
};

void PrintTo(const StoreInFolder& store, std::ostream* out) { *out << store.server; }

class BinFolderEndToEnd : public testing::TestWithParam<StoreInFolder> {};

TEST_P(BinFolderEndToEnd, AnEmptyFolderIsRefusedAndAFullOneIsUsed) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const TemporaryDirectory directory;
  const std::string folder = directory.path(), server = GetParam().server;
  const std::string test = "test " + std::string(GetParam().arguments) +
                           " --nemesis none --rate 20 --time-limit 1s --bin " + folder +
                           " --store " + folder + "/store";
  // Each stand-in leaves a line in the log, and becomes the installed program.
  const std::string fill =
      "cd " + folder + "; chmod 755 .; for name in " + server + " " + GetParam().others + R"(; do
    real=$(PATH=$PATH:/usr/sbin; command -v $name) || exit
    printf '#!/bin/sh\necho "wrapped %s" >&2; exec %s "$@"\n' $name $real >$name
    chmod 755 $name; done)";
  const ProgramResult empty = RunCleave(test);
  if (RunShell(fill).exit_code != 0) GTEST_SKIP() << server << " is not installed";
  EXPECT_EQ(empty.exit_code, 255) << empty.output;
  EXPECT_THAT(empty.output, testing::HasSubstr(server));

  const ProgramResult full = RunCleave(test);
  EXPECT_EQ(full.exit_code, 0) << full.output;
  const std::string run = folder + "/store/latest/";
  EXPECT_EQ(RunShell("grep -qr 'wrapped " + server + "' " + run + "nodes/n1").exit_code, 0);
  EXPECT_EQ(RunShell("grep -q -e --bin " + run + "test.json").exit_code, 0);
}

INSTANTIATE_TEST_SUITE_P(Stores, BinFolderEndToEnd,
                         testing::Values(StoreInFolder{"mariadb", "mariadbd", "mariadb-install-db"},
                                         StoreInFolder{"redis-sentinel --nodes 3", "redis-server",
                                                       "redis-sentinel"},
                                         StoreInFolder{"ovsdb", "ovsdb-server", ""}));

// The 14.2 of conda-forge is such a build.
TEST(PostgresBuildEndToEnd, StartsWithoutSyncfs) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const TemporaryDirectory directory;
  const std::string folder = directory.path();
  const std::string fill = "cd " + folder + R"(; chmod 755 .
    real=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1); [ -x "$real/postgres" ] || exit
    for name in postgres initdb; do
      printf '#!/bin/sh\ncase $* in *=syncfs*) exit 1; esac; exec %s "$@"\n' $real/$name >$name
      chmod 755 $name; done)";
  if (RunShell(fill).exit_code != 0) GTEST_SKIP() << "PostgreSQL is not installed";
  const ProgramResult result =
      RunCleave("test postgres --nodes 1 --workload register --nemesis none --ops 60 --bin " +
                folder + " --store " + folder + "/store");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

}  // namespace
}  // namespace cleave

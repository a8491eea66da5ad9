// Whole runs that Cleave or the machine has spoilt. The store must not get the blame for them.
#include <gmock/gmock.h>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class BlameEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  /// Runs the commands in a folder of their own. "$c" is the program.
  ProgramResult Script(const std::string& commands) const {
    const std::string ledger = std::filesystem::path(__FILE__).parent_path() / "ledger.json";
    folder_.Write("script", commands);
    return RunShell("cd '" + folder_.path().string() + "' && c=" + kProgram + " ledger='" + ledger +
                    "' timeout 120 bash script");
  }
  /// Runs a correct store on a small disk, which `fill` fills as soon as the clients work. Its
  /// private files may need an inode for each entry of /tmp.
  ProgramResult WithDiskFilledBy(const std::string& fill,
                                 const std::string& store = "disk/store") const {
    folder_.Write("inner", "store=" + store + R"(; export XDG_STATE_HOME=$PWD/disk/state
      mount -t tmpfs -o size=64m,nr_inodes=20000 none disk
      "$c" test "$ledger" --workload set --nemesis none --rate 50 --time-limit 100s --quiet \
        --store $store &
      until grep -qs '"ok"' $store/latest/history.jsonl; do sleep 0.1; done
      )" + fill + "; wait $!");
    return Script("mkdir disk; unshare -rm bash inner");
  }

  const TemporaryDirectory folder_;
};

TEST_F(BlameEndToEnd, AFullDiskIsAnErrorOfTheEnvironment) {
  const ProgramResult run = WithDiskFilledBy("cat /dev/zero >disk/neighbour");
  EXPECT_EQ(run.exit_code, 255) << run.output;
  EXPECT_THAT(run.output, testing::HasSubstr("the disk of the results has no space left"));
}

TEST_F(BlameEndToEnd, SoIsAFullDiskOfTheServersData) {
  const ProgramResult run = WithDiskFilledBy("cat /dev/zero >disk/neighbour", "store");
  EXPECT_EQ(run.exit_code, 255) << run.output;
  EXPECT_THAT(run.output, testing::HasSubstr("the disk of the servers' data has no space left"));
}

TEST_F(BlameEndToEnd, SoIsALackOfInodes) {
  const ProgramResult run = WithDiskFilledBy("while true >disk/$((++n)); do :; done");
  EXPECT_EQ(run.exit_code, 255) << run.output;
  EXPECT_THAT(run.output, testing::HasSubstr("the disk of the results has no inodes left"));
}

TEST_F(BlameEndToEnd, AnEintrFromAWatchedCallIsNoCrash) {
  const ProgramResult run = Script(R"("$c" test "$ledger" --workload set --set timer=on \
      --nemesis stall-point:file --rate 100 --concurrency 2 --time-limit 4s --quiet)");
  EXPECT_EQ(run.exit_code, 0) << run.output;
  EXPECT_THAT(run.output, testing::Not(testing::HasSubstr("crashed")));
}

TEST_F(BlameEndToEnd, ARunGoesOnUntilItsFaultsHaveTakenEffect) {
  const ProgramResult run = Script(R"("$c" test raft --nodes 3 --nemesis reset,kill --rate 50 \
      --nemesis-interval 1h --time-limit 1s --quiet)");
  EXPECT_THAT(run.output, testing::HasSubstr("because kill, reset had not taken effect"));
  EXPECT_THAT(run.output, testing::HasSubstr("every requested fault took effect"));
}

TEST_F(BlameEndToEnd, TheTextThatASearchPrintsAcceptsItsFinding) {
  const ProgramResult run = Script(R"(search() {
        "$c" explore "$ledger" --workload set --set bug=two-writes-once-read --concurrency 1 \
          --op-timeout 30s --nemesis crash-point:kill --nemesis-interval 300ms --first \
          --no-shrink --quiet --output out "$@"; }
      search | tee first; search --budget 1s $(sed -n 's/.*To accept it: //p' first))");
  EXPECT_THAT(run.output, testing::HasSubstr("--known id:crashed-the-header-is-torn\n"));
  EXPECT_EQ(run.exit_code, 0) << run.output;
}

}  // namespace
}  // namespace cleave

// The launcher, copied into a checkout of its own, with stand-ins for the tools it calls.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

namespace fs = std::filesystem;

class Launcher : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* folder :
         {"harness", "nemesis", "checkers", "workloads", "targets", "reports", "tools"}) {
      fs::create_directory(root_.path() / folder);
    }
    root_.Write("CMakeLists.txt", "");
    for (const char* file : {"cleave", "targets/packages.sh", "harness/tools"}) {
      fs::copy(fs::path(__FILE__).parent_path() / "../.." / file, root_.path() / file,
               fs::copy_options::recursive);
    }
    root_.Write("harness/tools/tiers.txt",
                "# a comment\nnight Late\nunsanitized EndToEnd Browser EveryTiny\n"
                "sweep Seeds\nno-tsan NodeDisk\n");
    Tool("apt-cache", "exit 100");
    Tool("systemctl", Log("systemctl \"$@\""));
    Tool("dpkg-query", "[ -e " + Path("missing") + " ] || echo installed");
    Tool("id", "echo 0");
    Tool("apt-get", Log("apt-get \"$@\""));
    Tool("cmake", Log("cmake \"$@\"") +
                      "\nmkdir -p \"$6/harness/history\" \"$6/harness/run\" \"$6/checkers\""
                      "\ntouch \"$6/CMakeCache.txt\"");
    // The program that it builds says how it was called.
    Tool("ninja", Log("ninja \"$@\"") +
                      "\nprintf '#!/bin/sh\\necho \"program $CLEAVE_COMMAND:\" \"$@\"\\n' "
                      ">\"$2/cleave\"\nchmod 755 \"$2/cleave\"");
    Ctest(Log("ctest \"$@\"") + "\necho '100% tests passed'; mkdir -p " +
          "\"$2/Testing/Temporary\"; touch \"$2/Testing/Temporary/LastTest.log\"");
  }
  std::string Path(const std::string& name) const { return (root_.path() / name).string(); }
  void Tool(const std::string& name, const std::string& script) {
    const std::string file = root_.Write("tools/" + name, "#!/bin/sh\n" + script + "\n");
    fs::permissions(file, fs::perms::owner_all);
  }
  /// This ctest lists two tests. harness/tools/selftest_test.py has the real one.
  void Ctest(const std::string& script) {
    Tool("ctest", "[ \"$3\" != -N ] || exec printf 'Test #%s\\n' '1: a' '2: Late'\n" + script);
  }
  std::string Log(const std::string& words) const { return "echo " + words + " >>" + Path("log"); }
  std::string Calls() const {
    std::ifstream in(Path("log"));
    return {std::istreambuf_iterator<char>(in), {}};
  }
  /// The beginning of a command line that starts the launcher.
  std::string Environment() const {
    return "cd " + Path("") +
           " && unset CLEAVE_OPTIMISE CLEAVE_NO_INSTALL CLEAVE_BUILD && PATH=" + Path("tools") +
           ":$PATH CLEAVE_POLICY=" + Path("policy") + " ";
  }
  ProgramResult Launch(const std::string& arguments) const {
    return RunShell(Environment() + "./cleave " + arguments);
  }
  /// On a machine that has only the stand-ins and the basic tools.
  ProgramResult LaunchWithFewTools() const {
    return RunShell("cd " + Path("") +
                    " && for tool in bash dirname readlink mkdir flock find grep sed tr tee touch "
                    "mv rm chmod; do ln -sf /usr/bin/$tool tools; done; CXX= CLEAVE_BUILD= PATH=" +
                    Path("tools") + " bash ./cleave doctor");
  }
  void MissPackages() { root_.Write("missing", ""); }

  TemporaryDirectory root_;
};

TEST_F(Launcher, BuildsOnceAndBecomesTheProgramThatKnowsHowItWasCalled) {
  const ProgramResult first = Launch("test raft");
  EXPECT_EQ(first.exit_code, 0);
  EXPECT_THAT(first.output, HasSubstr("program ./cleave: test raft\n"));
  EXPECT_EQ(Launch("doctor").output, "program ./cleave: doctor\n");
}

TEST_F(Launcher, NoCommandLineMakesItBuildAgain) {
  EXPECT_THAT(Launch("demo").output, HasSubstr("program ./cleave: demo\n"));
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_OPTIMISE=nothing\n"));
  for (const std::string words : {"--help", "tset etcd --rate 0", "explore raft --budget 6h"})
    EXPECT_EQ(Launch(words).output, "program ./cleave: " + words + "\n");
  root_.Write("CMakeLists.txt", "# changed");
  EXPECT_EQ(Launch("selftest").exit_code, 0);
  EXPECT_THAT(Calls(), Not(HasSubstr("=hot")));
}

TEST_F(Launcher, TheOptimisedProgramStays) {
  Launch("demo");
  fs::remove(Path("log"));
  const std::string fast = Environment() + "CLEAVE_OPTIMISE=1 ./cleave demo";
  EXPECT_THAT(RunShell(fast).output, HasSubstr("building the optimised program"));
  EXPECT_THAT(RunShell(fast).output, Not(HasSubstr("building")));
  root_.Write("CMakeLists.txt", "# changed");
  EXPECT_THAT(Launch("demo").output, HasSubstr("what has changed"));
  EXPECT_THAT(Calls(), testing::AllOf(HasSubstr("=hot"), Not(HasSubstr("=nothing"))));
}

TEST_F(Launcher, TheProgramAsksItForSpeedIfAHistoryIsLarge) {
  // This stand-in for ninja makes the real program the first build, and a script the second.
  Tool("ninja", "[ -e \"$2/cleave\" ] || exec ln -s " CLEAVE_PROGRAM
                " \"$2/cleave\"\n"
                "rm \"$2/cleave\"; printf '#!/bin/sh\\necho fast: \"$@\"' >\"$2/cleave\"\n"
                "chmod 755 \"$2/cleave\"");
  fs::resize_file(root_.Write("a run/history.jsonl", ""), 30'000'000);
  fs::resize_file(root_.Write("packed.zst", ""), 3'000'000);
  root_.Write("small", "");
  for (const auto& [words, fast] :
       std::map<std::string, std::string>{{"report 'a run'", "report a run"},
                                          {"check -m set 'a*/*.jsonl'", "check -m set a*/*.jsonl"},
                                          {"check --json packed.zst", "check --json packed.zst"},
                                          {"check - <'a run/history.jsonl'", "check -"},
                                          {"check small", ""},
                                          {"check --wrong packed.zst", ""}}) {
    fs::remove_all(Path("build"));
    const std::string output = Launch(words).output;
    const size_t at = output.find("fast: ");
    EXPECT_EQ(at == std::string::npos ? "" : output.substr(at),
              fast.empty() ? "" : "fast: " + fast + "\n")
        << output;
  }
}

TEST_F(Launcher, AFailedOptimisedBuildLeavesTheFirstProgramAndIsTriedAgain) {
  Launch("demo");
  Tool("ninja", "exit 1");
  EXPECT_EQ(RunShell(Environment() + "CLEAVE_OPTIMISE=1 ./cleave demo").exit_code, 255);
  EXPECT_EQ(Launch("demo").output, "program ./cleave: demo\n");
  EXPECT_EQ(RunShell(Environment() + "CLEAVE_OPTIMISE=1 ./cleave demo").exit_code, 255);
}

TEST_F(Launcher, TheUsersCompilerIsKept) {
  EXPECT_EQ(RunShell(Environment() + "CXX=my++ ./cleave doctor").exit_code, 0);
  EXPECT_THAT(Calls(), Not(HasSubstr("clang")));
}

TEST_F(Launcher, PackagesAndSanitizersGetTheSameCompilerAsTheProgram) {
  for (const std::string words : {"package", "selftest --sanitizers"}) {
    fs::remove(Path("log"));
    RunShell(Environment() + "CXX= ./cleave " + words);
    EXPECT_THAT(Calls(), HasSubstr("-DCMAKE_CXX_COMPILER=clang++-22")) << words;
  }
}

TEST_F(Launcher, AFirstBuildThatFailsWithClangIsMadeWithGcc) {
  fs::rename(Path("tools/ninja"), Path("tools/builds"));
  Tool("ninja", "grep -q COMPILER=g++ " + Path("log") + " && builds \"$@\"");
  const ProgramResult result = RunShell(Environment() + "CXX= ./cleave doctor");
  EXPECT_THAT(result.output, HasSubstr("building with g++\nprogram ./cleave: doctor\n"));
  const std::string calls = Calls();
  EXPECT_LT(calls.rfind("clang++-22"), calls.find("COMPILER=g++")) << calls;
}

TEST_F(Launcher, HeadersThatAnUpgradeHasOutdatedArePrecompiledAgain) {
  root_.Write("build/release/CMakeFiles/old.pch", "");
  fs::rename(Path("tools/ninja"), Path("tools/builds"));
  Tool("ninja", R"sh([ -e "$2/CMakeFiles/old.pch" ] || exec builds "$@"
echo 'note: please rebuild precompiled file'; exit 1)sh");
  EXPECT_THAT(Launch("doctor").output, HasSubstr("program ./cleave: doctor\n"));
  EXPECT_THAT(Calls(), Not(HasSubstr("COMPILER=g++")));
}

TEST_F(Launcher, ALaterErrorKeepsTheCompiler) {
  Launch("doctor");
  Tool("ninja", "exit 1");
  EXPECT_EQ(RunShell(Environment() + "CLEAVE_OPTIMISE=1 ./cleave demo").exit_code, 255);
  EXPECT_THAT(Calls(), Not(HasSubstr("COMPILER=g++")));
}

TEST_F(Launcher, EditedAndNewSourcesAreNamedToTheBuild) {
  RunShell(Environment() +
           "sh -c 'touch a.cc b.cc; git init -q; git add a.cc b.cc; git -c user.name=a "
           "-c user.email=a@localhost commit -qm a; echo >a.cc; touch c.cc; ./cleave doctor'");
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_EDITED=a.cc;c.cc;"));
}

TEST_F(Launcher, SaysThatItBuildsWhatHasChanged) {
  Launch("doctor");
  root_.Write("CMakeLists.txt", "# changed");
  EXPECT_EQ(Launch("doctor").output,
            "cleave: building what has changed\nprogram ./cleave: doctor\n");
}

TEST_F(Launcher, InstallsWithoutRemovingAndWhileStartsAreForbidden) {
  MissPackages();
  const ProgramResult result = Launch("doctor");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(Calls(), HasSubstr("apt-get install -y -q --no-remove --no-install-recommends g++"));
  EXPECT_THAT(Calls(), HasSubstr("DPkg::Path="));
  EXPECT_FALSE(fs::exists(Path("policy")));
}

TEST_F(Launcher, WaitsWhileAnotherAptHoldsALock) {
  MissPackages();
  root_.Write("apt.conf", "Dir::State::lists \"" + Path("") + "\";\n");
  Tool("apt-get", "flock -n lock true || exit 100");
  // The other apt starts the launcher, and ends once that says that it waits.
  Tool("other-apt",
       "(./cleave doctor; echo ended $?) >said 2>&1 &\n"
       "until grep -qsE 'another apt|ended' said; do sleep 0.1; done");
  const ProgramResult result = RunShell(Environment() +
                                        "APT_CONFIG=apt.conf flock -o lock other-apt; "
                                        "until grep -q ended said; do sleep 0.1; done; cat said");
  EXPECT_THAT(result.output, HasSubstr("waiting until another apt has finished"));
  EXPECT_THAT(result.output, HasSubstr("program ./cleave: doctor\nended 0"));
}

TEST_F(Launcher, SaysWhichPackagesAreInTheWayAndWhatToType) {
  MissPackages();
  Tool("apt-get",
       "case \" $* \" in *' -s '*) echo 'Remv libboost1.74-dev [1.74.0]' ;; *) exit 100; esac");
  const ProgramResult result = Launch("doctor");
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("cannot be installed beside libboost1.74-dev; "
                                       "if these may be removed: apt-get install g++ cmake"));
  EXPECT_FALSE(fs::exists(Path("policy")));
}

TEST_F(Launcher, AnInterruptedInstallationLeavesThePolicyAsItWas) {
  MissPackages();
  root_.Write("policy", "the user's own");
  Tool("apt-get", "kill -TERM $PPID; exit 1");
  const ProgramResult result = Launch("doctor");
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("interrupted while installing"));
  std::ifstream policy(Path("policy"));
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(policy), {}), "the user's own");
}

TEST_F(Launcher, WithoutRootAndSudoItSaysSoAtOnce) {
  MissPackages();
  Tool("id", "echo 1000");
  const ProgramResult result = LaunchWithFewTools();
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("there is no sudo; as root: apt-get install g++ cmake"));
  EXPECT_EQ(Calls(), "");
}

TEST_F(Launcher, AFailedBuildWithManyErrorsExits255AndNamesItsLog) {
  Tool("ninja", "i=0; while [ $i -lt 20000 ]; do echo error: $i; i=$((i + 1)); done; exit 1");
  const ProgramResult result = Launch("doctor");
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("error: 59\n"));
  EXPECT_THAT(result.output, Not(HasSubstr("error: 60\n")));
  EXPECT_THAT(result.output,
              HasSubstr("all of its output is in " + Path("build/release/build.log")));
}

TEST_F(Launcher, ABuildDirectoryThatCannotBeMadeExits255WithWords) {
  root_.Write("build", "not a directory");
  const ProgramResult result = Launch("doctor");
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("cleave: line "));
}

TEST_F(Launcher, TwoAtOnceBuildOnce) {
  const std::string launch = "(" + Environment() + "./cleave doctor) ";
  const ProgramResult result = RunShell("{ " + launch + "& " + launch + "; wait; }");
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_THAT(result.output, HasSubstr("program ./cleave: doctor\n"));
  const std::string calls = Calls();
  EXPECT_EQ(calls.find("ninja"), calls.rfind("ninja")) << calls;
}

TEST_F(Launcher, TheProgramDoesNotHoldTheLock) {
  Tool("ninja", "printf '#!/bin/sh\\nflock -n " + Path("build/release/lock") +
                    " echo free\\n' >\"$2/cleave\"\nchmod 755 \"$2/cleave\"");
  EXPECT_THAT(Launch("doctor").output, HasSubstr("free\n"));
}

TEST_F(Launcher, ARelativeBuildDirectoryIsTheCallers) {
  fs::create_directory(root_.path() / "elsewhere");
  const ProgramResult result =
      RunShell(Environment() + "sh -c 'cd elsewhere && CLEAVE_BUILD=b ../cleave selftest'");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(Calls(), HasSubstr("ctest --test-dir " + Path("elsewhere/b/release")));
}

TEST_F(Launcher, HelpOfSelftestAndBenchIsTheProgramsAndBuildsNothingElse) {
  for (const char* arguments : {"selftest --help", "selftest -R x -h", "bench --help"}) {
    const ProgramResult result = Launch(arguments);
    EXPECT_EQ(result.exit_code, 0) << result.output;
    EXPECT_THAT(result.output, HasSubstr(" --help\n"));
  }
  EXPECT_THAT(Calls(), Not(HasSubstr("CLEAVE_TESTS=ON")));
}

TEST_F(Launcher, AnUnknownOptionOfSelftestOrBenchIsRefusedBeforeAnythingIsBuilt) {
  for (const char* arguments : {"selftest --bogus", "selftest -R", "bench --bogus"}) {
    EXPECT_EQ(Launch(arguments).exit_code, 254) << arguments;
  }
  EXPECT_EQ(Calls(), "");
}

TEST_F(Launcher, SanitizersRunTheUnitTestsAloneInBuildsOfTheirOwn) {
  EXPECT_EQ(Launch("selftest --sanitizers -E slow").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_SANITIZE=address,undefined\n"));
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_SANITIZE=thread\n"));
  EXPECT_THAT(Calls(), Not(HasSubstr("ctest --test-dir " + Path("build/release"))));
}

TEST_F(Launcher, TheCoreRunsUnderSanitizersAndGccBuildsTheProgram) {
  EXPECT_EQ(Launch("selftest --sanitizers --core").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr("build/asan cleave_history_test cleave_record_test "
                                 "cleave_run_test cleave_phases_test "
                                 "cleave_cluster_test cleave_nemesis_test "));
  EXPECT_THAT(Calls(), HasSubstr("build/gcc cleave cleave-node\n"));
  EXPECT_EQ(Launch("selftest --core").exit_code, 254);
}

TEST_F(Launcher, SinceACommitGccCompilesOnlyWhatHasChanged) {
  root_.Write("new.cc", "#include \"new.h\"\n");
  root_.Write("build/Unity/1", "old.cc\nnew.cc\n");
  root_.Write("build/Unity/2", "old.cc\n");
  Tool("ninja", Log("ninja \"$@\"") +
                    "\n[ $3 != -t ] || printf 'cxx -o %s.o -c build/Unity/%s\\n' 1 1 2 2"
                    "\n[ $3 != --quiet ]");
  const ProgramResult result = RunShell(
      Environment() +
      "sh -c 'touch new.h old.cc; git init -q; git add *.h *.cc; echo >new.h; "
      "./cleave selftest --sanitizers --core --since $(git write-tree); cat build/Unity/1'");
  EXPECT_THAT(Calls(), HasSubstr("build/gcc --quiet 1.o\n"));
  EXPECT_THAT(result.output, testing::EndsWith("g++ refuses the sources\nnew.cc\n"));
}

TEST_F(Launcher, AChoiceOfTestsBuildsOnlyTheProgramsThatHoldThem) {
  fs::create_directories(root_.path() / "build/release/test_sources");
  const std::string sources = "build/release/test_sources/";
  root_.Write("a_test.cc", "TEST(Alpha, Works) {}\n");
  root_.Write("b_test.cc", "TEST_F(Beta, Works) {}\n");
  root_.Write(sources + "cleave_a_test", Path("a_test.cc") + "\n");
  root_.Write(sources + "cleave_b_test", Path("b_test.cc") + "\n");
  const std::string builds = "build/release cleave cleave-node ";
  EXPECT_EQ(Launch("selftest -R Beta").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr(builds + "cleave_b_test\n"));
  EXPECT_EQ(Launch("selftest -R ^cleave_a:").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr(builds + "cleave_a_test\n"));
  EXPECT_EQ(Launch("selftest -R Works/3").exit_code, 0);  // an instance: the sources cannot tell
  EXPECT_THAT(Calls(), HasSubstr(builds + "tests\n"));
}

class LauncherFuzz : public Launcher {
 protected:
  void SetUp() override {
    Launcher::SetUp();
    fs::create_directories(root_.path() / "checkers/fuzz");
    root_.Write("checkers/fuzz/object_fuzz.cc", "");
    root_.Write("checkers/fuzz/witness_fuzz.cc", "");
    Tool("ninja", Log("ninja \"$@\"") +
                      "\nmkdir -p \"$2/checkers\"\nfor name in object witness; do cp " +
                      Path("tools/target") + " \"$2/checkers/${name}_fuzz\"; done");
    Target("printf '#812\\tDONE   cov: 33 ft: 71 corp: 5/42Kb lim: 1369 exec/s: 99 rss: 9Mb\\n'");
  }
  void Target(const std::string& script) { Tool("target", Log("target \"$@\"") + "\n" + script); }
};

TEST_F(LauncherFuzz, BuildsWithClangAndSaysWhatEachTargetDid) {
  const ProgramResult result = Launch("fuzz");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const std::string did = ": ok, 812 executions, 99 a second; 33 edges covered by a corpus of 5\n";
  EXPECT_THAT(result.output, HasSubstr("object" + did));
  EXPECT_THAT(result.output, HasSubstr("witness" + did));
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_FUZZ=ON -DCMAKE_CXX_COMPILER=clang++"));
  EXPECT_THAT(Calls(), HasSubstr("-max_total_time=60"));
  EXPECT_THAT(Calls(), HasSubstr("checkers/fuzz/seeds/witness\n"));
}

TEST_F(LauncherFuzz, SecondsAndTargetsAreTheUsers) {
  EXPECT_EQ(Launch("fuzz 7 object").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr("-max_total_time=7"));
  EXPECT_THAT(Calls(), Not(HasSubstr("seeds/witness")));
}

TEST_F(LauncherFuzz, AnUnknownTargetIsRefusedWithTheList) {
  const ProgramResult result = Launch("fuzz 7 objekt");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_THAT(result.output, HasSubstr("no fuzz target 'objekt': object, witness; see"));
  EXPECT_EQ(Calls(), "");
}

TEST_F(LauncherFuzz, AFindingExits1AndNamesItsInputAndHowToRepeatIt) {
  Target("echo 'x.cc:3: CHECK(a == b) failed'; echo 'Test unit written to ./crash-1'; exit 77");
  const ProgramResult result = Launch("fuzz 1 object");
  EXPECT_EQ(result.exit_code, 1);
  EXPECT_THAT(result.output, HasSubstr("CHECK(a == b) failed\nobject: FOUND: ./crash-1; "));
  EXPECT_THAT(result.output, HasSubstr("build/fuzz/checkers/object_fuzz ./crash-1\n"));
}

TEST_F(LauncherFuzz, OnlyTheNightlySelftestFuzzes) {
  EXPECT_EQ(Launch("selftest").exit_code, 0);
  EXPECT_THAT(Calls(), Not(HasSubstr("-max_total_time")));
  EXPECT_THAT(Launch("selftest --nightly --share 19").output, HasSubstr("1 passed, 0 failed"));
  EXPECT_THAT(Calls(), HasSubstr("-max_total_time=60"));
}

TEST_F(LauncherFuzz, ANightGoesOnAfterAFailureAndListsWhatDidNotPass) {
  Ctest(Log("ctest \"$@\"") +
        "\necho '1/3 Test #1: a ...   Passed  1.5 sec\n2/3 Test #2: b ...***Skipped  0 "
        "sec\n3/3 Test #3: c ...***Timeout  9 sec'; exit 8");
  fs::create_directory(root_.path() / "harness/package");
  Tool("../harness/package/package.sh", "exit 1");
  Tool("../harness/package/try_systems.sh", "");
  EXPECT_THAT(Launch("selftest --nightly --share 1").output,
              HasSubstr("failed: c\nskipped: b\n1 passed, 1 failed, 1 skipped\n"));
  EXPECT_THAT(Calls(), HasSubstr("-I 0,0,1,2 "));
  const ProgramResult night = Launch("selftest --nightly");
  EXPECT_EQ(night.exit_code, 1);
  EXPECT_THAT(night.output, HasSubstr("failed: night_packages\n"));
  EXPECT_THAT(night.output, HasSubstr("2 passed, 3 failed, 1 skipped\n"));
}

TEST_F(Launcher, OnlyWithStrictAreWarningsAndUnexpectedSkipsErrors) {
  fs::create_directories(root_.path() / "build/release/Testing/Temporary");
  const std::string log = "build/release/Testing/Temporary/LastTest.log";
  const std::string expected = "/a/b_test.cc:1: Skipped\npermissions do not stop root\n";
  root_.Write(log, expected + "/a/c_test.cc:2: Skipped\nno /dev/fuse\n");
  EXPECT_EQ(Launch("selftest").exit_code, 0);
  EXPECT_THAT(Calls(), Not(HasSubstr("WERROR")));
  const ProgramResult strict = Launch("selftest --strict");
  EXPECT_EQ(strict.exit_code, 1);
  EXPECT_THAT(strict.output, HasSubstr("unexpected skip: c_test.cc:2: no /dev/fuse\n"));
  EXPECT_THAT(Calls(), HasSubstr("-DCLEAVE_WERROR=ON"));
  EXPECT_EQ(RunShell(Environment() + "CLEAVE_STRICT=1 ./cleave selftest").exit_code, 1);
  root_.Write(log, expected);
  EXPECT_EQ(Launch("selftest --strict").exit_code, 0);
}

TEST_F(Launcher, DisablesOnlyTheServicesThatItInstalled) {
  // Another apt installs nginx meanwhile.
  Tool("dpkg-query", "[ ! -e " + Path("log") + " ] || printf 'installed %s\\n' etcd nginx redis");
  Tool("apt-get", Log("apt-get") + "\necho 'Inst etcd (3.4)'; echo 'Inst redis [6] (7)'");
  Tool("dpkg", "shift; printf '/lib/systemd/system/%s.service\\n' \"$@\"");
  EXPECT_EQ(Launch("selftest").exit_code, 0);
  EXPECT_THAT(Calls(), HasSubstr("systemctl disable --quiet etcd.service\n"));
  EXPECT_THAT(Calls(), Not(HasSubstr("nginx")));
  EXPECT_THAT(Calls(), Not(HasSubstr("redis")));
}

TEST_F(Launcher, WithoutAptItListsWhatIsMissingOrBuilds) {
  fs::remove(Path("tools/apt-get"));
  fs::remove(Path("tools/dpkg-query"));
  EXPECT_THAT(LaunchWithFewTools().output, HasSubstr("missing: c++ pkg-config;"));
  Tool("c++", "");
  Tool("pkg-config", "");
  EXPECT_THAT(LaunchWithFewTools().output, HasSubstr("program ./cleave: doctor\n"));
}

TEST_F(Launcher, ShowsTheProgressOfTheBuild) {
  Tool("ninja", "echo '[3/40] Building CXX object a.o'");
  EXPECT_THAT(Launch("doctor").output, HasSubstr("cleave: built 3 of 40 parts in "));
}

TEST_F(Launcher, ShowsTheProgressOfTheTestsWhileTheyRun) {
  Ctest(
      "echo ' 1/20 Test  #7: a ...***Failed  0.5 sec'\n"
      "timeout 60 sh -c 'until grep -q \"ran 1 of 20 tests in .*; 1 failed\" said; do "
      "sleep 0.1; done'");
  EXPECT_EQ(RunShell("(" + Environment() + "./cleave selftest 2>said)").exit_code, 0);
}

TEST_F(Launcher, WithStrictItListsTheSlowestTestsFirst) {
  Ctest("printf '1/3 Test #%s: %s ...   Passed  %s sec\\n' 1 a 20.1 2 b 9.5 3 c 100.2");
  EXPECT_THAT(Launch("selftest --strict").output,
              HasSubstr("slow:  100 s c\nslow:   20 s a\ncleave"));
}

TEST_F(Launcher, AFailureOfCtestExits255AndFailedTestsExit1) {
  Ctest("echo 'No tests were found!!!'; exit 8");
  EXPECT_EQ(Launch("selftest").exit_code, 255);
  Ctest("echo '50% tests passed, 1 tests failed out of 2'; exit 8");
  EXPECT_EQ(Launch("selftest").exit_code, 1);
}

}  // namespace
}  // namespace cleave

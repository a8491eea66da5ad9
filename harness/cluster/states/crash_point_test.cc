// Runs generated programs on a real disk, and compares the recorded states with its power losses.
#include "harness/cluster/states/crash_point.h"

#include "harness/cluster/disk/disk_test_fixture.h"
#include "harness/cluster/states/losses.h"
#include "harness/cluster/states/testing/can_leave.h"
#include "harness/cluster/states/testing/random_program.h"

namespace cleave {
namespace {

class CrashStates : public DiskTest {
 protected:
  void Begin(DiskFault fault = {}) {
    disk_.reset();
    std::filesystem::remove_all(folder_);
    PlantFiles(folder_);
    start_ = ReadTree(folder_);
    disk_.emplace(folder_, temporary_.path() / "removed", &recorder_.emplace(-1, fault));
  }

  Recording Finish(off_t sector = kDiskSector) {
    disk_->ServerStarts();  // The disk's thread has then finished its last request.
    return {start_, recorder_->Finish(), "", sector};
  }

  /// The contents of a file in the states that Cleave tries at the end of the recording.
  static std::set<std::string> Tried(const Recording& recording, CrashRules rules,
                                     const std::string& name) {
    const CrashPoint point(recording, rules, recording.calls().size());
    std::set<std::string> contents;
    const LossVisitor note = [&](const Loss& loss) {
      const FileTree file = point.Leave(loss)->Find(name);
      contents.insert(file ? TreeInWords(file, "") : "none");
      return true;
    };
    EachWholeLoss(point, note);
    EachNearLoss(point, note);
    return contents;
  }

  void TearDown() override { disk_.reset(); }

  FileTree start_;
  std::optional<DiskRecorder> recorder_;
};

TEST_F(CrashStates, EachRandomPowerLossIsAmongThem) {
  size_t changed = 0;
  for (uint64_t seed = 0; seed < 400; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    Begin();
    const std::string story = PlayRandomProgram(folder_, random);
    const Recording recording = Finish();
    ASSERT_EQ(FirstDifference(recording.End(), ReadTree(folder_)), "");
    const PowerLoss loss = {.torn = seed % 4 != 0, .seed = seed, .strict = seed % 3 == 0};
    disk_->LosePower(loss);
    const FileTree left = ReadTree(folder_);
    const CrashPoint point(recording, loss.strict ? CrashRules::kStrict : CrashRules::kExt4,
                           recording.calls().size());
    const auto differs = [&](const Loss& one) { return point.Leave(one)->Hash() != left->Hash(); };
    Loss total = TotalLoss(point);
    // A node's disk moves a file as a whole.
    std::erase_if(total, [&](const LostPart& part) {
      return recording.NameSettledAt(part.call) != Recording::kNever;
    });
    // A node's disk also lets a later name overtake that of a new file after its sync.
    const auto is_synced_new_file = [&](size_t place) {
      const LoggedCall& made = recording.calls()[place];
      return made.kind == LoggedCall::kCreate &&
             std::ranges::any_of(recording.calls(), [&](const LoggedCall& call) {
               return call.kind == LoggedCall::kSync && call.file == made.file;
             });
    };
    const bool may_differ = loss.strict && std::ranges::any_of(point.pending(), is_synced_new_file);
    EXPECT_TRUE(loss.torn ? may_differ || CanLeave(point, left) : !differs(total))
        << story << TreeInWords(left);
    changed += differs({});
  }
  EXPECT_GT(changed, 240);
}

TEST_F(CrashStates, OneStateIsLaidOverAnother) {
  const std::filesystem::path laid = temporary_.path() / "laid";
  FileTree present;
  for (uint64_t seed = 0; seed < 30; ++seed) {
    Random random(seed);
    Begin();
    PlayRandomProgram(folder_, random);
    const Recording recording = Finish();
    const CrashPoint point(recording, CrashRules::kStrict, recording.calls().size());
    EachNearLoss(point, [&](const Loss& loss) {
      Loss all;
      const FileTree state = point.Leave(loss, &all);
      EXPECT_EQ(point.Leave(all)->Hash(), state->Hash()) << seed;
      if (!random.Chance(0.2)) return true;
      LayTree(laid, std::exchange(present, state), state);
      EXPECT_EQ(FirstDifference(ReadTree(laid), state), "") << seed;
      EXPECT_EQ(ReadTree(laid)->HashOfTimes(), state->HashOfTimes()) << seed;
      return true;
    });
  }
  LayTree(laid, present, start_);
  EXPECT_TRUE(equivalent(laid / "other", laid / "d/b"));
}

TEST_F(CrashStates, ASyncAfterAFailedOneSavesOnlyPagesThatWereWrittenAgain) {
  Begin({DiskFault::kFailedSync, 1, 1});
  {
    const ScopedFd file(open(At("a").c_str(), O_WRONLY));
    Write("a", 4095, "xy");
    EXPECT_EQ(fsync(file.get()), -1);
    Write("a", 0, "z");
    EXPECT_EQ(fsync(file.get()), 0);
  }
  const Recording recording = Finish();
  const CrashPoint point(recording, CrashRules::kExt4, recording.calls().size());
  EXPECT_TRUE(point.pending().empty());
  LosePower();
  EXPECT_EQ(Read("a"), "z" + std::string(4094, 'A') + "x" + std::string(904, 'A'));
  EXPECT_EQ(FirstDifference(point.Leave({}), ReadTree(folder_)), "");
}

using Contents = std::set<std::string>;

TEST_F(CrashStates, AnAppendWithinASectorIsAbsentOrZerosOrWhole) {
  Begin();
  Write("new", 0, std::string(168, 'h'));
  const Recording recording = Finish();
  for (const CrashRules rules : {CrashRules::kExt4, CrashRules::kStrict}) {
    EXPECT_EQ(Tried(recording, rules, "new"),
              (Contents{"none", ":\n", ": 0 until 168\n", ": h until 168\n"}));
  }
}

TEST_F(CrashStates, Ext4AppendsWholePages) {
  Begin();
  Write("new", 0, "", fsync);
  Write("new", 0, std::string(5000, 'x'));
  const Recording recording = Finish();
  EXPECT_EQ(Tried(recording, CrashRules::kExt4, "new"),
            (Contents{":\n", ": x until 4096\n", ": x until 5000\n", ": 0 until 5000\n",
                      ": x until 4096 0 until 5000\n", ": 0 until 4096 x until 5000\n"}));
  EXPECT_TRUE(Tried(recording, CrashRules::kStrict, "new").contains(": x until 512\n"));
}

TEST_F(CrashStates, NoWriteIsTornWithinTheStatedSector) {
  Begin();
  Write("a", 0, std::string(1024, 'x'));
  Write("a", 1024, std::string(3072, 'y'));
  EXPECT_EQ(Tried(Finish(kDiskPage), CrashRules::kStrict, "a"),
            (Contents{": A until 5000\n", ": x until 1024 A until 5000\n",
                      ": x until 1024 y until 4096 A until 5000\n"}));
}

TEST_F(CrashStates, AReplacementOnExt4HasItsSizeButMayLackItsData) {
  Begin();
  Write("next", 0, "nnn");
  std::filesystem::rename(At("next"), At("a"));
  ASSERT_EQ(fsync(ScopedFd(open(folder_.c_str(), O_RDONLY)).get()), 0);
  const Recording recording = Finish();
  EXPECT_EQ(Tried(recording, CrashRules::kExt4, "a"), (Contents{": 0 until 3\n", ": n until 3\n"}));
  EXPECT_TRUE(Tried(recording, CrashRules::kStrict, "a").contains(":\n"));
}

TEST_F(CrashStates, OnlyTheStrictRulesKeepALaterNameWithoutAnEarlierOne) {
  Begin();
  Write("first", 0, "");
  Write("second", 0, "");
  const Recording recording = Finish();
  for (const CrashRules rules : {CrashRules::kExt4, CrashRules::kStrict}) {
    const FileTree state = CrashPoint(recording, rules, 2).Leave({{0}});
    EXPECT_EQ(state->Find("second") != nullptr, rules == CrashRules::kStrict);
  }
}

TEST_F(CrashStates, NoLaterNameOvertakesThatOfANewFileAfterItsSync) {
  Begin();
  Write("first", 0, "", fsync);
  Write("second", 0, "");
  const Recording recording = Finish();
  const CrashPoint point(recording, CrashRules::kStrict, recording.calls().size());
  const FileTree state = point.Leave({{0}});
  EXPECT_EQ(state->Find("first"), nullptr);
  EXPECT_EQ(state->Find("second"), nullptr);
}

TEST_F(CrashStates, ALostTruncationMayHaveZeroedTheRestOfItsPage) {
  Begin();
  std::filesystem::resize_file(At("a"), 100);
  EXPECT_EQ(Tried(Finish(), CrashRules::kExt4, "a"),
            (Contents{": A until 100\n", ": A until 5000\n",
                      ": A until 100 0 until 4096 A until 5000\n"}));
}

TEST_F(CrashStates, AMovedFileMayKeepItsOldNameUntilThatFolderIsSynced) {
  for (const bool both : {false, true}) {
    Begin();
    std::filesystem::rename(At("a"), At("h/a"));
    for (const char* name : {"h", both ? "." : "d"})
      fsync(ScopedFd(open(At(name).c_str(), 0)).get());
    const Recording recording = Finish();
    EXPECT_EQ(Tried(recording, CrashRules::kExt4, "a"), Contents{"none"});
    EXPECT_EQ(Tried(recording, CrashRules::kStrict, "a").size(), both ? 1 : 2);
  }
}

TEST_F(CrashStates, TheLogLacksTemporaryFilesThatStayOutside) {
  Begin();
  disk_.reset();
  const std::string temporary = std::string(kTemporaryFolder) + "/";
  create_directory(At(temporary));
  disk_.emplace(folder_, temporary_.path() / "removed", &recorder_.emplace());
  Write(temporary + "scratch", 0, "s", fsync);
  Write(temporary + "new", 0, "n", fsync);
  std::filesystem::rename(At(temporary + "new"), At("a"));
  const Recording recording = Finish();
  EXPECT_EQ(recording.calls().size(), 4U);
  EXPECT_EQ(FirstDifference(recording.End(), ReadTree(folder_)), "");
  EXPECT_EQ(Tried(recording, CrashRules::kStrict, "a"),
            (Contents{": A until 5000\n", ": n until 1\n"}));
}

TEST(FileBytes, AgreesWithAStringAndLeavesItsCopiesAlone) {
  Random random(1);
  std::vector<std::pair<FileBytes, std::string>> versions(1);
  for (int step = 0; step < 400; ++step) {
    auto [bytes, text] = versions[random.Chance(0.9) ? step : random.Below(versions.size())];
    const size_t at = random.Chance(0.5) ? text.size() : random.Below(300'000);
    const std::string part(random.Below(random.Chance(0.7) ? 100 : 9000) + 1, "\0ab"[step % 3]);
    const bool cuts = random.Chance(0.1);
    text.resize(cuts ? at : std::max(text.size(), at + part.size()));
    if (!cuts) text.replace(at, part.size(), part);
    cuts ? bytes.Resize(at) : bytes.Write(at, part);
    versions.emplace_back(bytes, text);
  }
  for (const auto& [bytes, text] : versions) {
    auto [other, patched] = versions[random.Below(versions.size())];
    patched.resize(text.size());
    bytes.EachPageUnlike(
        other, [&](off_t at, std::string_view page) { patched.replace(at, page.size(), page); });
    ASSERT_TRUE(patched == text);
    FileBytes anew;
    anew.Write(0, text);
    ASSERT_EQ(anew.Hash(), bytes.Hash());
  }
}

}  // namespace
}  // namespace cleave

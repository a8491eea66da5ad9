// Runs generated programs on a real disk, and compares the recorded states with its power losses.
#include "harness/cluster/states/crash_point.h"

#include "harness/cluster/disk/disk_test_fixture.h"
#include "harness/cluster/states/losses.h"

namespace cleave {
namespace {

class CrashStates : public DiskTest {
 protected:
  /// The directory begins with two files, of which one has two names.
  void Begin() {
    disk_.reset();
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directories(At("d"));
    Write("a", 0, std::string(5000, 'A'));
    Write("d/b", 0, std::string(700, 'B'));
    std::filesystem::create_hard_link(At("d/b"), At("other"));
    start_ = ReadTree(folder_);
    recorder_.emplace();
    disk_.emplace(folder_, temporary_.path() / "removed", &*recorder_);
  }

  /// Many of the calls fail, as those on names that do not exist.
  void PlayProgram(Random& random) {
    const std::vector<std::string> names = {"a", "c", "d/b", "d/e", "f/g"};
    const auto any = [&] { return At(names[random.Below(names.size())]); };
    for (int left = 1 + static_cast<int>(random.Below(14)); left > 0; --left) {
      const std::filesystem::path path = any(), other = any();
      const uint64_t what = random.Below(16);
      if (what == 0) unlink(path.c_str());
      if (what == 1) std::ignore = link(path.c_str(), other.c_str());
      if (what == 2 || what == 3) rename(path.c_str(), other.c_str());
      if (what == 4) renameat2(AT_FDCWD, path.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE);
      if (what == 5) mkdir(At("f").c_str(), 0755);
      if (what == 6) fsync(ScopedFd(open(path.parent_path().c_str(), O_RDONLY)).get());
      if (what <= 6) continue;
      const ScopedFd file(open(path.c_str(), O_WRONLY | O_CREAT, 0644));
      const off_t at = what % 2 == 0 ? lseek(file.get(), 0, SEEK_END) : random.Between(0, 9000);
      const std::string bytes(random.Between(1, 5000), static_cast<char>('a' + left));
      if (what == 7) std::ignore = ftruncate(file.get(), at);
      if (what == 8) fsync(file.get());
      if (what == 9) fdatasync(file.get());
      if (what > 9) std::ignore = pwrite(file.get(), bytes.data(), bytes.size(), at);
    }
  }

  Recording Finish() {
    disk_->ServerStarts();  // The disk's thread has then finished its last request.
    return {start_, recorder_->Finish()};
  }

  void TearDown() override { disk_.reset(); }

  FileTree start_;
  std::optional<DiskRecorder> recorder_;
};

void AddFilesOfTree(const FileTree& tree, const std::string& path, TreeNode::Entries* files) {
  (*files)[path] = tree;
  for (const auto& [name, node] : tree->All()) AddFilesOfTree(node, path + "/" + name, files);
}

/// The losses of one file's calls that may give `wanted`: for each call at which its size can have
/// stuck, every sector is lost unless it has the newest bytes.
std::vector<Loss> LossesTowards(const CrashPoint& point, FileId id, const FileBytes& wanted) {
  const FileBytes& newest = point.recording().files()[id].durable(CrashRules::kKill).back().second;
  const auto sector = [&](const FileBytes& bytes, off_t at) {
    return FileBytes::View(bytes.PageAt(at - at % kDiskPage))
        .substr(at % kDiskPage, std::min(kDiskSector, wanted.size() - at));
  };
  std::vector<size_t> stops = point.pending();
  stops.push_back(SIZE_MAX);
  std::vector<Loss> losses;
  for (const size_t stop : stops) {
    Loss& loss = losses.emplace_back();
    for (const size_t place : point.pending()) {
      const LoggedCall& call = point.recording().calls()[place];
      if (call.ChangesNames() || call.file != id) continue;
      const off_t before = point.SizeBefore(place);
      if (place == stop) loss.push_back({place, {.begin = std::max(before, wanted.size())}});
      if (call.kind != LoggedCall::kWrite) continue;
      for (off_t at = 0; at < std::min(before, wanted.size()); at += kDiskSector) {
        if (sector(wanted, at) == sector(newest, at)) continue;
        loss.push_back({place, {at, std::min(before, at + kDiskSector)}});
      }
    }
  }
  return losses;
}

/// Names and files are lost independently, so each is looked for alone.
bool CanLeave(const CrashPoint& point, const FileTree& wanted) {
  TreeNode::Entries wanted_files;
  AddFilesOfTree(wanted, "", &wanted_files);
  std::vector<Loss> of_names = {{}};
  for (const size_t call : point.pending()) {
    if (point.recording().calls()[call].ChangesNames()) of_names.push_back({{call}});
  }
  const auto with = [](Loss loss, const Loss& more) {
    loss.insert(loss.end(), more.begin(), more.end());
    std::ranges::stable_sort(loss, {}, &LostPart::call);
    return loss;
  };
  for (Loss loss : of_names) {
    for (const auto& [path, file] : wanted_files) {
      const auto fits = [&, &path = path, &file = file](const Loss& more) {
        TreeNode::Entries files;
        AddFilesOfTree(point.Leave(with(loss, more)), "", &files);
        return files.contains(path) && files[path]->Hash() == file->Hash();
      };
      for (FileId id = 0; id < point.recording().files().size(); ++id) {
        if (file->IsFolder() || fits({})) break;
        const std::vector<Loss> losses = LossesTowards(point, id, file->bytes);
        const auto found = std::ranges::find_if(losses, fits);
        if (found != losses.end()) loss = with(loss, *found);
      }
    }
    if (point.Leave(loss)->Hash() == wanted->Hash()) return true;
  }
  return false;
}

TEST_F(CrashStates, EachRandomPowerLossIsAmongThem) {
  size_t changed = 0;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    Begin();
    PlayProgram(random);
    const Recording recording = Finish();
    ASSERT_EQ(FirstDifference(recording.End(), ReadTree(folder_)), "");
    const PowerLoss loss = {.torn = seed % 4 != 0, .seed = seed, .strict = seed % 3 == 0};
    disk_->LosePower(loss);
    const FileTree left = ReadTree(folder_);
    const CrashPoint point(recording, loss.strict ? CrashRules::kStrict : CrashRules::kExt4,
                           recording.calls().size());
    const auto differs = [&](const Loss& one) { return point.Leave(one)->Hash() != left->Hash(); };
    EXPECT_TRUE(loss.torn ? CanLeave(point, left) : !EachNearLoss(point, differs));
    changed += differs({});
  }
  EXPECT_GT(changed, 120);
}

TEST_F(CrashStates, OneStateIsLaidOverAnother) {
  const std::filesystem::path laid = temporary_.path() / "laid";
  FileTree present;
  for (uint64_t seed = 0; seed < 30; ++seed) {
    Random random(seed);
    Begin();
    PlayProgram(random);
    const Recording recording = Finish();
    const CrashPoint point(recording, CrashRules::kStrict, recording.calls().size());
    EachNearLoss(point, [&](const Loss& loss) {
      Loss all;
      const FileTree state = point.Leave(loss, &all);
      EXPECT_EQ(point.Leave(all)->Hash(), state->Hash()) << seed;
      if (!random.Chance(0.2)) return true;
      LayTree(laid, std::exchange(present, state), state, {});
      EXPECT_EQ(FirstDifference(ReadTree(laid), state), "") << seed;
      return true;
    });
  }
  LayTree(laid, present, start_, {});
  EXPECT_TRUE(equivalent(laid / "other", laid / "d/b"));
}

TEST_F(CrashStates, ASyncAfterAFailedOneSavesOnlyPagesThatWereWrittenAgain) {
  Begin();
  disk_.reset();
  disk_.emplace(folder_, temporary_.path() / "removed", &recorder_.emplace(-1, 1));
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

}  // namespace
}  // namespace cleave

// Compares a view with a plain data directory, which is the oracle for what a power loss leaves.
#include "harness/cluster/view/file_view.h"

#include "harness/cluster/python_node_test.h"

namespace cleave {
namespace {

/// The user's files, and the program that changes them at random.
constexpr const char* kRandomFileWork = R"(
import mmap, os, random, sys, ctypes
FOLDERS, NAMES = ['.', 'a', 'b', 'a/c', 'new'], ['x', 'y', 'z']
def plant():
    for folder in FOLDERS[:4]:
        os.makedirs(folder, exist_ok=True)
        for name in NAMES[:2]: open(f'{folder}/{name}', 'w').write(f'old {folder} {name}')
def show():
    for folder, _, names in sorted(os.walk('.')):
        print(folder, [(n, open(f'{folder}/{n}').read().replace('\0', '')) for n in sorted(names)])
def write(path, flags, text, sync):
    file = os.open(path, os.O_RDWR | flags)
    os.write(file, text)
    if sync: sync(file)
def by_mapping(file):
    os.ftruncate(file, 8192)
    os.fsync(file)
    pages = mmap.mmap(file, 8192)
    pages[0:1], pages[4096:4097] = b'M', b'N'
    pages.flush(4096, 4096)
def remove_folder(folder):
    for name in NAMES:
        if os.path.exists(f'{folder}/{name}'): os.remove(f'{folder}/{name}')
    os.rmdir(folder)
def sync_folder(folder):
    os.utime(folder)  # An overlay skips the sync of a folder that nobody has changed.
    os.fsync(os.open(folder, os.O_RDONLY))
def work(seed):
    pick = random.Random(seed).choice
    for step in range(pick([2, 5, 12])):
        one, other = (f'{pick(FOLDERS)}/{pick(NAMES)}' for _ in 'ab')
        text, flags = f'<{seed}.{step}>'.encode(), pick([os.O_APPEND, os.O_TRUNC, 0, os.O_DSYNC])
        sync = pick([None] * 6 + [os.fsync, os.fdatasync, by_mapping, ctypes.CDLL(None).syncfs])
        call, *words = pick([(write, one, flags | os.O_CREAT, text, sync)] * 3 + [
            (os.rename, one, other), (os.rename, one, other), (os.remove, one),
            (os.truncate, one, 3), (os.mkdir, pick(FOLDERS)), (os.mkdir, pick(FOLDERS)),
            (remove_folder, pick(FOLDERS[1:])), (sync_folder, pick(FOLDERS))])
        print(call.__name__, [getattr(word, '__name__', word) for word in words])
        try: call(*words)
        except OSError as error: print(error.strerror)
exec(sys.argv[1])
)";

class ViewsTest : public PythonNode {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
    create_directory(project_);
    Make(false);
    original_ = InProject("plant(); show()");
  }

  void Make(bool view) {
    cluster_.reset();
    const std::filesystem::path run = directory_ / std::to_string(++runs_);
    LocalClusterOptions options = {.nodes = 1, .run_directory = run, .disks = true};
    if (view) options.files = {project_, project_};
    cluster_ = MakeLocalCluster(io_, options);
  }

  std::string Do(const std::string& code) {
    std::filesystem::remove(node().log_directory() / "stdout.log");
    Program program;
    program.argv = {"python3", "-IS", "-c", kRandomFileWork, code};
    RunUntilDone(io_, node().Start(program));
    const std::string said = Finish();
    EXPECT_EQ(node().Exit().code, 0) << said;
    return said;
  }
  std::string InProject(const std::string& code) {
    return Do("os.chdir('" + project_.string() + "'); " + code);
  }

  /// Each call with its result, and the files after each power loss.
  std::string Story(bool view, int seed) {
    Make(view);
    if (!view) Do("plant(); os.sync()");
    std::string story;
    for (int round = 0; round < 4; ++round) {
      story += Do("show(); work(" + std::to_string(10 * seed + round) + ")");
      node().LosePower({.strict = seed % 2 == 1});
    }
    return story + Do("show()");
  }

  const std::filesystem::path project_ = directory_ / "project";
  std::string original_;
  int runs_ = 0;
};

TEST_F(ViewsTest, PowerLossesLeaveTheSameFilesAsInTheDataDirectory) {
  const char* const asked = std::getenv("CLEAVE_VIEW_SEEDS");
  for (int seed = 0; seed < (asked != nullptr ? std::stoi(asked) : 8); ++seed) {
    const std::string plain = Story(false, seed);
    ASSERT_EQ(Story(true, seed), plain) << "seed " << seed;
  }
  Make(false);
  EXPECT_EQ(InProject("show()"), original_);
}

TEST_F(ViewsTest, ATornPowerLossKeepsOrUndoesARenameOfTheUsersFilesAsAWhole) {
  std::set<std::string> outcomes;
  for (uint64_t seed = 0; seed < 8; ++seed) {
    Make(true);
    Do("os.rename('a/x', 'a/y')");
    node().LosePower({.torn = true, .seed = seed});
    outcomes.insert(Do("print(os.path.exists('a/x'), open('a/y').read())"));
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"True old a y\n", "False old a x\n"}));
}

TEST_F(ViewsTest, ALyingDiskLosesNoBytesThatTheUsersFileHad) {
  Make(true);
  node().TroubleDisk({.kind = DiskTrouble::kLies});
  Do("write('a/x', os.O_APPEND, b'new', os.fsync)");
  EXPECT_EQ(node().LosePower({}).destroyed["files"][0]["file"], "a/x");
  EXPECT_EQ(Do("show()"), original_);
}

TEST_F(ViewsTest, APowerLossOnAFullDiskLeavesAWritableView) {
  Make(true);
  node().TroubleDisk({.kind = DiskTrouble::kFull});
  node().LosePower({});
  EXPECT_EQ(Do("os.remove('x')\ntry: open('z', 'w')\nexcept OSError as e: print(e.strerror)"),
            "No space left on device\n");
  node().HealDisk(DiskTrouble::kFull);
  EXPECT_EQ(Do("print(open('z', 'w').write('new'))"), "3\n");
}

TEST(ViewPatterns, HaveNumbersAndAnyText) {
  EXPECT_TRUE(NameFitsPattern("wal-0012.log", "wal-#.log"));
  EXPECT_FALSE(NameFitsPattern("wal-.log", "wal-#.log"));
  EXPECT_FALSE(NameFitsPattern("kv.py", "k#"));
  EXPECT_TRUE(NameFitsPattern("a.db", "*.db*"));
  EXPECT_FALSE(NameFitsPattern("a.dbx", "*.db"));
}

}  // namespace
}  // namespace cleave

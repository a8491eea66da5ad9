// Each way that Linux offers to make data durable, used correctly and wrongly, under power loss.
#include <gmock/gmock.h>

#include "harness/cluster/python_node_test.h"

namespace cleave {
namespace {

enum class Fate { kKept, kLost, kLostIfStrict };

struct DurabilityRow {
  const char* name;
  const char* program;
  Fate fate;  // of the page `new` at the begin of `file`
  const char* file = "log";
};

// "log" has four durable pages, and "sub" is a durable folder.
constexpr const char* kDurabilityHelpers = R"(
import mmap, struct
P = 4096
new = mmap.mmap(-1, P); new[:] = b'n' * P
at = addressof(c_char.from_buffer(new))
def file(name='log', flags=0): return open(name, O_RDWR | O_CREAT | flags)
def put(name='log', flags=0, page=0): f = file(name, flags); pwrite(f, new, page * P); return f
def mapped(page=0, **more): return mmap.mmap(file(), 2 * P, offset=page * P, **more)
def poke(**more): global m; m = mapped(**more); m[:P] = new; return m
def folder(name='.'): return open(name, O_RDONLY)
def need(result): return result if result >= 0 else say('lacking') or _exit(0)
def unnamed():
    f = need(libc.open(b'.', O_TMPFILE | O_RDWR, 0o600)); write(f, new); return f
def name(f): link('/proc/self/fd/%d' % f, 'made', dst_dir_fd=folder())
def aio(f, command, flags=0):
    setup, submit, events = (206, 209, 208) if uname().machine == 'x86_64' else (0, 2, 4)
    context, event = c_long(), (c_long * 4)()
    need(call(setup, 1, byref(context)))
    data = (at, P) if command == 1 else (0, 0)
    block = c_char_p(struct.pack('QIIHhIQQ24x', 0, 0, flags, command, 0, f, *data))
    assert call(submit, context, 1, byref(block)) == 1
    assert call(events, context, 1, 1, event, 0) == 1 and event[2] >= 0
def uring(f, command, flags=0):
    p = (c_uint * 30)(); ring = need(call(425, 1, p))
    queue, entries = mmap.mmap(ring, p[16] + 4), mmap.mmap(ring, 64, offset=1 << 28)
    data = (at, P) if command == 23 else (0, 0)
    entries[:32] = struct.pack('BBHiQQII', command, 0, 0, f, 0, *data, flags)
    queue[p[11]] = 1
    assert call(426, ring, 1, 1, 1, 0, 0) == 1
)";

constexpr DurabilityRow kDurabilityRows[] = {
    {"OnlyClose", "close(put())", Fate::kLost},
    {"Fsync", "fsync(put())", Fate::kKept},
    {"FsyncByAnotherDescriptor", "close(put()); fsync(open('log', O_RDONLY))", Fate::kKept},
    {"FsyncOfAnotherFile", "put(); fsync(put('other'))", Fate::kLost},
    {"FsyncOfTheFolder", "put(); fsync(folder())", Fate::kLost},
    {"Fdatasync", "fdatasync(put())", Fate::kKept},
    {"FdatasyncTooEarly", "fdatasync(file()); put()", Fate::kLost},
    {"OSync", "put(flags=O_SYNC)", Fate::kKept},
    {"OSyncOfAnotherPage", "put(); put(flags=O_SYNC, page=2)", Fate::kLost},
    {"ODsync", "put(flags=O_DSYNC)", Fate::kKept},
    {"ODsyncOfAnotherPage", "put(); put(flags=O_DSYNC, page=2)", Fate::kLost},
    {"ODsyncThenFdatasync", "put(); fdatasync(put(flags=O_DSYNC, page=2))", Fate::kKept},
    {"ODirectWithODsync", "put(flags=O_DIRECT | O_DSYNC)", Fate::kKept},
    {"ODirectAlone", "put(flags=O_DIRECT)", Fate::kLost},
    {"RwfSync", "pwritev(file(), [new], 0, RWF_SYNC)", Fate::kKept},
    {"RwfDsync", "pwritev(file(), [new], 0, RWF_DSYNC)", Fate::kKept},
    {"RwfDsyncOfAnotherPage", "pwritev(put(), [new], P, RWF_DSYNC)", Fate::kLost},
    {"Msync", "poke().flush(0, 1)", Fate::kKept},
    {"MsyncAfterWrite", "put(); mapped().flush(0, P)", Fate::kKept},
    {"MsyncOfAnotherPage", "poke().flush(P, P)", Fate::kLost},
    {"MsyncOfAnotherMapping", "put(); mapped(page=2).flush()", Fate::kLost},
    {"MsyncOfAPrivateMapping", "poke(flags=mmap.MAP_PRIVATE).flush()", Fate::kLost},
    {"MsyncAsync", "assert libc.msync(byref(c_char.from_buffer(poke())), P, 1) == 0", Fate::kLost},
    {"OnlyMunmap", "poke().close()", Fate::kLost},
    {"FsyncOfAMapping", "f = file(); poke(); fsync(f)", Fate::kKept},
    {"Sync", "put('made'); sync()", Fate::kKept, "made"},
    {"SyncOfAMapping", "poke(); sync()", Fate::kKept},
    {"SyncTooEarly", "sync(); put()", Fate::kLost},
    {"Syncfs", "assert libc.syncfs(put('sub/made')) == 0", Fate::kKept, "sub/made"},
    {"SyncfsOfAnotherFileSystem", "put(); libc.syncfs(folder('/proc'))", Fate::kLost},
    {"SyncFileRange", "libc.sync_file_range(put(), c_long(0), c_long(P), 7)", Fate::kLost},
    {"SyncFileRangeThenFdatasync",
     "f = put(); libc.sync_file_range(f, c_long(0), c_long(P), 7); fdatasync(f)", Fate::kKept},
    {"AioFsync", "aio(put(), 2)", Fate::kKept},
    {"AioDsyncWrite", "aio(file(flags=O_DIRECT), 1, RWF_DSYNC)", Fate::kKept},
    {"AioWriteAlone", "aio(file(flags=O_DIRECT), 1)", Fate::kLost},
    {"UringFsync", "uring(put(), 3)", Fate::kKept},
    {"UringDsyncWrite", "uring(file(), 23, RWF_DSYNC)", Fate::kKept},
    {"UringWriteAlone", "uring(file(), 23)", Fate::kLost},
    {"NewFile", "fsync(put('made')); fsync(folder())", Fate::kKept, "made"},
    {"NewFileWithoutItsFolder", "fsync(put('made'))", Fate::kLostIfStrict, "made"},
    {"NewFileWithAnotherFolder", "fsync(put('made')); fsync(folder('sub'))", Fate::kLostIfStrict,
     "made"},
    {"NewFolder", "mkdir('d'); fsync(put('d/f')); fsync(folder('d')); fsync(folder())", Fate::kKept,
     "d/f"},
    {"NewFolderWithoutItsParent", "mkdir('d'); fsync(put('d/f')); fsync(folder('d'))",
     Fate::kLostIfStrict, "d/f"},
    {"Rename", "fsync(put('t')); rename('t', 'log'); fsync(folder())", Fate::kKept},
    {"RenameAcrossFolders", "fsync(put('sub/t')); rename('sub/t', 'log'); fsync(folder())",
     Fate::kKept},
    {"RenameAlone", "fsync(put('t')); rename('t', 'log')", Fate::kLost},
    {"RenameWithoutItsFolder", "f = put('t'); rename('t', 'log'); fsync(f)", Fate::kLostIfStrict},
    {"Tmpfile", "f = unnamed(); fsync(f); name(f); fsync(folder())", Fate::kKept, "made"},
    {"TmpfileWithoutFsync", "name(unnamed()); fsync(folder())", Fate::kLost, "made"},
};

void PrintTo(const DurabilityRow& row, std::ostream* out) { *out << row.name; }

class NodeDisk : public PythonNode {
 protected:
  void SetUp() override { MakeNode("FUSE"); }
};
class Durability : public NodeDisk, public testing::WithParamInterface<DurabilityRow> {};

TEST_P(Durability, APowerLossKeepsWhatLinuxPromisesAndNoMore) {
  const DurabilityRow& row = GetParam();
  const std::filesystem::path data = node().data_directory();
  for (const bool strict : {false, true}) {
    for (const auto& old : std::filesystem::directory_iterator(data)) remove_all(old.path());
    std::ofstream(data / "log") << std::string(16384, 'o');
    create_directory(data / "sub");
    node().SyncDisk();
    Start(std::string(kDurabilityHelpers) + row.program + "\nsay('done')");
    const std::string output = Finish();
    if (output == "lacking\n") GTEST_SKIP() << "this kernel does not offer the call";
    ASSERT_EQ(output, "done\n");
    node().LosePower({.strict = strict});
    const bool kept = Text(std::string("data/") + row.file).starts_with(std::string(4096, 'n'));
    EXPECT_EQ(kept, row.fate == Fate::kKept || (row.fate == Fate::kLostIfStrict && !strict))
        << row.program << (strict ? " (strict)" : "");
  }
  EXPECT_EQ(Text(kUnmodelledFile).empty(), std::string(row.name) != "UringFsync");
}

INSTANTIATE_TEST_SUITE_P(Ways, Durability, testing::ValuesIn(kDurabilityRows),
                         testing::PrintToStringParamName());

TEST_F(NodeDisk, ADiskThatLiesAlsoLiesToSync) {
  node().TroubleDisk({.kind = DiskTrouble::kLies});
  Start("write(open('log', O_RDWR | O_CREAT), b'data'); sync()");
  EXPECT_EQ(Finish(), "");
  EXPECT_EQ(node().LosePower({}).bytes, 4u);
}

TEST_F(NodeDisk, ACallThatExt4HasAndTheDiskLacksIsNoted) {
  Start("say(libc.fallocate(open('log', O_RDWR | O_CREAT), 8, c_long(0), c_long(4096)))");
  EXPECT_EQ(Finish(), "-1\n");
  EXPECT_THAT(Text(kUnmodelledFile), testing::ContainsRegex("COLLAPSE_RANGE.*excuses.:true"));
}

}  // namespace
}  // namespace cleave

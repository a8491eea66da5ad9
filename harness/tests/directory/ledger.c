// A small store with mistakes, for the tests and the benchmark of the target `directory`.
//
//   ledger DESIGN DIR         stores $ENTRIES (6) more entries, and prints "stored N" after each
//   ledger DESIGN DIR LINES   recovers, and exits with 1 if an entry is damaged or gone
//   ledger DESIGN DIR -       recovers, and prints how many entries it holds
//
// DESIGN is log, slots, replace or mapped. Each is correct, unless a mistake follows: log-early.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { kEntry = 1300, kPage = 4096, kSlots = 1024 };
static const char* design;
static char entry[kEntry], found[kEntry];

static int Has(const char* word) { return strstr(design, word) != NULL; }

static long Must(long result) {
  if (result >= 0) return result;
  perror("ledger");
  exit(3);
}

static void Damaged(const char* how, long number) {
  fprintf(stderr, "entry %ld is %s\n", number, how);
  exit(1);
}

static const char* Entry(long number) {
  memset(entry, 'a' + number % 26, kEntry);
  memcpy(entry, &number, sizeof number);
  return entry;
}

static void SyncFolder(void) {
  const int folder = Must(open(".", O_RDONLY));
  Must(fsync(folder));
  close(folder);
}

static int Write(int file, long number, off_t place) {
  for (long done = 0, size = 0; done < kEntry; done += Has("short") ? kEntry : size) {
    if ((size = pwrite(file, Entry(number) + done, kEntry - done, place + done)) < 0) return -1;
  }
  return 0;
}

static off_t PlaceOf(long number) { return (number - 1) * (Has("retries") ? kPage : kEntry); }

static long RecoverLog(int log) {
  long held = 0;
  for (; pread(log, found, kEntry, PlaceOf(held + 1)) == kEntry; ++held) {
    if (memcmp(found, Entry(held + 1), kEntry) == 0) continue;
    if (Has("trusts") && memcmp(found, entry, sizeof held) == 0) Damaged("torn", held + 1);
    break;
  }
  if (!Has("log") || Has("appends") || lseek(log, 0, SEEK_END) <= PlaceOf(held + 1)) return held;
  const long kept = Has("rewrites") ? 0 : held;
  Must(ftruncate(log, PlaceOf(kept + 1)));
  for (long n = kept + 1; n <= held; ++n) Must(Write(log, n, PlaceOf(n)));
  Must(fsync(log));
  return held;
}

static long Recover(void) {
  const int file = open("ledger", O_RDWR);
  if (file < 0) return 0;
  if (!Has("replace")) return RecoverLog(file);
  long number = 0;
  if (read(file, found, kEntry) == kEntry) memcpy(&number, found, sizeof number);
  if (memcmp(found, Entry(number), kEntry) != 0) Damaged("torn", number);
  return number;
}

static void Replace(long number) {
  const char* const name = Has("inplace") ? "ledger" : "next";
  const int file = Must(open(name, O_WRONLY | O_CREAT | O_TRUNC, 0644));
  Must(Write(file, number, 0));
  if (!Has("nodata")) Must(fsync(file));
  close(file);
  Must(rename(name, "ledger"));
  if (!Has("nofolder")) SyncFolder();
}

static void Store(void) {
  const long entries = getenv("ENTRIES") ? atol(getenv("ENTRIES")) : 6;
  const long held = Recover();
  const int flags = O_RDWR | O_CREAT | (Has("dsync") ? O_DSYNC : 0);
  const int file = Has("replace") ? -1 : Must(open("ledger", flags, 0644));
  if (Has("slots") || Has("mapped")) Must(ftruncate(file, kSlots * kEntry));
  if (file >= 0) Must(fsync(file)), SyncFolder();
  char* const map =
      Has("mapped") ? mmap(NULL, kSlots * kEntry, PROT_WRITE, MAP_SHARED, file, 0) : NULL;
  for (long n = held + 1; n <= held + entries; ++n) {
    if (Has("replace")) {
      Replace(n);
    } else if (map != NULL) {
      memcpy(map + PlaceOf(n), Entry(n), kEntry);
      if (!Has("nomsync")) Must(msync(map, kSlots * kEntry, MS_SYNC));
    } else {
      const off_t place = Has("appends") ? lseek(file, 0, SEEK_END) : PlaceOf(n);
      // With O_DSYNC, the write tells of the failed sync.
      if (Write(file, n, place) < 0 && !Has("dsync-ignores") && !Has("careless")) Must(-1);
      if (Has("early")) printf("stored %ld\n", n);
      if (!Has("dsync") && fdatasync(file) < 0 && !Has("ignores")) {
        Must(Has("retries") ? fdatasync(file) : -1);
      }
    }
    if (!Has("early")) printf("stored %ld\n", n);
  }
}

int main(int count, char** words) {
  const int dumps = count == 4 && strcmp(words[3], "-") == 0;
  FILE* const lines = count == 4 ? fopen(words[3], "r") : NULL;
  if (count != 3 && lines == NULL && !dumps) return 2;
  design = words[1];
  Must(chdir(words[2]));
  if (dumps) return printf("%ld entries\n", Recover()) < 0;
  if (lines == NULL) return Store(), 0;
  long stored = 0;
  while (fscanf(lines, " stored %ld", &stored) == 1) {
  }
  if (Recover() < stored) Damaged("gone", stored);
  return 0;
}

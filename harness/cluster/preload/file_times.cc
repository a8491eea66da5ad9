// A part of the library that programs load if their clock can be changed. The kernel stamps files
// with the true time, so after faster time a file that was touched just now would seem hours old.
// These functions add the lead that the clocks had then.
//
// As in backtrace.cc, every function that the library calls must be weak.
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "harness/cluster/vdso/clock_page.h"

#pragma weak __errno_location
#pragma weak clock_gettime

#ifdef __x86_64__

namespace {

long SystemCall(long number, const long (&arguments)[6]) {
  register long fourth asm("r10") = arguments[3];
  register long fifth asm("r8") = arguments[4];
  register long sixth asm("r9") = arguments[5];
  asm volatile("syscall"
               : "+a"(number)
               : "D"(arguments[0]), "S"(arguments[1]), "d"(arguments[2]), "r"(fourth), "r"(fifth),
                 "r"(sixth)
               : "rcx", "r11", "memory");
  constexpr long kLastError = 4095;
  if (number >= 0 || number < -kLastError) return number;
  errno = static_cast<int>(-number);
  return -1;
}

/// A time after the file's last change was set by a program, and is the nodes' time already.
template <class Stamp>
void AddLead(Stamp* stamp, const Stamp changed) {
  const bool is_later = stamp->tv_sec > changed.tv_sec ||
                        (stamp->tv_sec == changed.tv_sec && stamp->tv_nsec > changed.tv_nsec);
  if (is_later || stamp->tv_sec <= 0) return;
  timespec time = {stamp->tv_sec, stamp->tv_nsec};
  const int before = errno;
  clock_gettime(cleave::kClockOfFiles, &time);
  errno = before;
  stamp->tv_sec = time.tv_sec;
  stamp->tv_nsec = time.tv_nsec;
}

int WithLead(long result, struct stat* file) {
  if (result != 0) return -1;
  AddLead(&file->st_atim, file->st_ctim);
  AddLead(&file->st_mtim, file->st_ctim);
  AddLead(&file->st_ctim, file->st_ctim);
  return 0;
}

int WithLead(long result, struct statx* file) {
  if (result != 0) return -1;
  AddLead(&file->stx_atime, file->stx_ctime);
  AddLead(&file->stx_btime, file->stx_ctime);
  AddLead(&file->stx_mtime, file->stx_ctime);
  AddLead(&file->stx_ctime, file->stx_ctime);
  return 0;
}

int StatAt(int folder, const char* path, struct stat* file, int flags) {
  const long result = SystemCall(
      SYS_newfstatat, {folder, reinterpret_cast<long>(path), reinterpret_cast<long>(file), flags});
  return WithLead(result, file);
}

}  // namespace

// Programs that were built for a glibc before 2.33 call the names with an x, and pass a version.
#define CLEAVE_STAT(name, old_name, call, ...)                                 \
  int name##_now(__VA_ARGS__) asm(#name);                                      \
  int name##_now(__VA_ARGS__) { return call; }                                 \
  int name##_large(__VA_ARGS__) asm(#name "64") __attribute__((alias(#name))); \
  int name##_old(int, __VA_ARGS__) asm(#old_name);                             \
  int name##_old(int, __VA_ARGS__) { return call; }                            \
  int name##_old_large(int, __VA_ARGS__) asm(#old_name "64") __attribute__((alias(#old_name)));

extern "C" {

CLEAVE_STAT(stat, __xstat, StatAt(AT_FDCWD, path, file, 0), const char* path, struct stat* file)
CLEAVE_STAT(lstat, __lxstat, StatAt(AT_FDCWD, path, file, AT_SYMLINK_NOFOLLOW), const char* path,
            struct stat* file)
CLEAVE_STAT(fstatat, __fxstatat, StatAt(folder, path, file, flags), int folder, const char* path,
            struct stat* file, int flags)
CLEAVE_STAT(fstat, __fxstat,
            WithLead(SystemCall(SYS_fstat, {descriptor, reinterpret_cast<long>(file)}), file),
            int descriptor, struct stat* file)

/// Node.js makes its calls of statx in this way.
long syscall(long number, ...) noexcept {
  va_list rest;
  va_start(rest, number);
  long arguments[6];
  for (long& argument : arguments) argument = va_arg(rest, long);
  va_end(rest);
  const long result = SystemCall(number, arguments);
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return number == SYS_statx ? WithLead(result, reinterpret_cast<struct statx*>(arguments[4]))
                             : result;
}

int statx(int folder, const char* path, int flags, unsigned mask, struct statx* file) noexcept {
  return static_cast<int>(syscall(SYS_statx, folder, path, flags, mask, file));
}

}  // extern "C"

#endif

// The library that programs load by LD_PRELOAD if their clock can be changed. The launcher holds
// the calls below, and Linux lets a signal end a held call. If the signal's handler lacks
// SA_RESTART, the call then fails with EINTR, which it never does elsewhere. So these functions
// make it again.
//
// As in backtrace.cc, every function that the library calls must be weak.
#include <dlfcn.h>
#include <errno.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#pragma weak __errno_location
#pragma weak dlsym
#pragma weak environ
#pragma weak execvpe
#pragma weak syscall

namespace {

template <class Call>
auto Repeat(const Call& call) {
  for (const int before = errno;; errno = before) {
    const auto result = call();
    if (result != -1 || errno != EINTR) return result;
  }
}

template <class... Arguments>
int RepeatSystemCall(long number, Arguments... arguments) {
  return static_cast<int>(Repeat([&] { return syscall(number, arguments...); }));
}

/// Calls `execute` with the arguments of execl as an array. They end with a null pointer.
template <class Execute>
int WithArray(const char* first, va_list* rest, const Execute& execute) {
  va_list counted;
  va_copy(counted, *rest);
  size_t count = 1;
  for (const char* word = first; word != nullptr; word = va_arg(counted, const char*)) ++count;
  va_end(counted);
  auto** const words = static_cast<char**>(__builtin_alloca(count * sizeof(char*)));
  words[0] = const_cast<char*>(first);
  for (size_t i = 1; i < count; ++i) words[i] = va_arg(*rest, char*);
  return execute(words);
}

decltype(&timer_settime) next_settime;
decltype(&timer_gettime) next_gettime;

/// A signal handler may set a timer, and must not call dlsym.
__attribute__((constructor)) void FindNext() {
  if (dlsym == nullptr) return;
  next_settime = reinterpret_cast<decltype(next_settime)>(dlsym(RTLD_NEXT, "timer_settime"));
  next_gettime = reinterpret_cast<decltype(next_gettime)>(dlsym(RTLD_NEXT, "timer_gettime"));
}

/// Only glibc before 2.34 can lack dlsym. Its timer_t points to a struct with the id in second
/// place.
int KernelsId(timer_t timer) { return static_cast<const int*>(timer)[1]; }

}  // namespace

extern "C" {

int execve(const char* path, char* const words[], char* const variables[]) noexcept {
  return RepeatSystemCall(SYS_execve, path, words, variables);
}

int execv(const char* path, char* const words[]) noexcept {
  return RepeatSystemCall(SYS_execve, path, words, environ);
}

int execvp(const char* name, char* const words[]) noexcept {
  return Repeat([&] { return execvpe(name, words, environ); });
}

int execl(const char* path, const char* first, ...) noexcept {
  va_list rest;
  va_start(rest, first);
  const int result = WithArray(first, &rest, [&](char** words) { return execv(path, words); });
  va_end(rest);
  return result;
}

int execlp(const char* name, const char* first, ...) noexcept {
  va_list rest;
  va_start(rest, first);
  const int result = WithArray(first, &rest, [&](char** words) { return execvp(name, words); });
  va_end(rest);
  return result;
}

#ifdef SYS_alarm
unsigned alarm(unsigned seconds) noexcept { return RepeatSystemCall(SYS_alarm, seconds); }
#endif

int setitimer(int which, const itimerval* setting, itimerval* old) noexcept {
  return RepeatSystemCall(SYS_setitimer, which, setting, old);
}

int getitimer(int which, itimerval* setting) noexcept {
  return RepeatSystemCall(SYS_getitimer, which, setting);
}

int timerfd_settime(int timer, int flags, const itimerspec* setting, itimerspec* old) noexcept {
  return RepeatSystemCall(SYS_timerfd_settime, timer, flags, setting, old);
}

int timerfd_gettime(int timer, itimerspec* setting) noexcept {
  return RepeatSystemCall(SYS_timerfd_gettime, timer, setting);
}

int timer_settime(timer_t timer, int flags, const itimerspec* setting, itimerspec* old) noexcept {
  if (next_settime == nullptr) FindNext();
  if (next_settime == nullptr) {
    return RepeatSystemCall(SYS_timer_settime, KernelsId(timer), flags, setting, old);
  }
  return Repeat([&] { return next_settime(timer, flags, setting, old); });
}

int timer_gettime(timer_t timer, itimerspec* setting) noexcept {
  if (next_gettime == nullptr) FindNext();
  if (next_gettime == nullptr)
    return RepeatSystemCall(SYS_timer_gettime, KernelsId(timer), setting);
  return Repeat([&] { return next_gettime(timer, setting); });
}

}  // extern "C"

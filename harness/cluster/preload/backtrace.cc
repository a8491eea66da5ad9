// The library that local servers load by LD_PRELOAD. It does nothing until a signal is about to end
// the process, and then appends a backtrace to a file: see harness/run/nodes/crash_evidence.h.
//
// It changes as little as it can. The program's own handlers win, sigaction and signal show it the
// default action in place of ours, and it dies of the same signal. Its other threads stop when one
// crashes, unless they block that signal. But the program has libgcc_s loaded, and its main thread
// has an alternate stack.
//
// The library is linked to no C library, so it loads beside any version of one, and into a program
// that has none. For that, every function that it calls must be weak. The linker checks this.
#include <dirent.h>
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <link.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#pragma weak _exit
#pragma weak alarm
#pragma weak backtrace
#pragma weak chdir
#pragma weak dladdr1
#pragma weak dlsym
#pragma weak getenv
#pragma weak raise
#pragma weak readlink
#pragma weak sigaltstack
#pragma weak sigemptyset
#pragma weak sigfillset
#pragma weak sigprocmask
#pragma weak snprintf
#pragma weak syscall
#pragma weak unshare
extern "C" __attribute__((weak)) decltype(sigaction) __sigaction;
extern "C" __attribute__((weak)) decltype(signal) bsd_signal;

namespace {

constexpr int kCrashSignals[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};
constexpr int kMostFrames = 40;
constexpr int kOwnFrames = 2;      // the handler, and the code to which it returns
constexpr unsigned kPatience = 3;  // seconds: the crash may have left a lock of the loader taken

// Copies, because servers overwrite their environment to change their title.
char trace_file[4096], core_folder[4096], first_process[4096];
char spare_stack[1 << 17];  // for an overflow of the main thread's stack
struct sigaction ours;
void (*one_shot[NSIG])(int, siginfo_t*, void*);  // the program's handlers behind OnFirstCrash

int NextSigaction(int signal, const struct sigaction* action, struct sigaction* old) {
  static decltype(&sigaction) next;
  if (next == nullptr && dlsym != nullptr)
    next = reinterpret_cast<decltype(next)>(dlsym(RTLD_NEXT, "sigaction"));
  return (next != nullptr ? next : __sigaction)(signal, action, old);
}

decltype(&signal) NextSignal() {
  static decltype(&signal) next;
  if (next == nullptr && dlsym != nullptr)
    next = reinterpret_cast<decltype(next)>(dlsym(RTLD_NEXT, "signal"));
  return next != nullptr ? next : bsd_signal;
}

void WaitForDeath(int) {
  for (;;) syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0);
}

/// The default action ends all threads at once. A server with a broken heap must not go on
/// answering while its backtrace is written.
void StopOtherThreads(int signal) {
  static struct sigaction wait;
  wait.sa_handler = WaitForDeath;
  wait.sa_flags = SA_ONSTACK;
  sigfillset(&wait.sa_mask);
  NextSigaction(signal, &wait, nullptr);
  const long process = syscall(SYS_getpid), self = syscall(SYS_gettid);
  const long threads = syscall(SYS_openat, AT_FDCWD, "/proc/self/task", O_RDONLY);
  alignas(dirent64) char entries[512];
  for (long size = 0; (size = syscall(SYS_getdents64, threads, entries, sizeof entries)) > 0;) {
    for (long at = 0; at < size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(entries + at);
      at += entry->d_reclen;
      long thread = 0;
      for (const char* digit = entry->d_name; *digit >= '0'; ++digit) {
        thread = 10 * thread + (*digit - '0');
      }
      if (thread != 0 && thread != self) syscall(SYS_tgkill, process, thread, signal);
    }
  }
}

bool IsFirstProcess(long process) {
  long first = 0;
  for (const char* digit = first_process; *digit != 0; ++digit) first = 10 * first + (*digit - '0');
  return process == first;
}

void WriteFrames(int signal, long process, void* const* frames, int count) {
  static char text[1 << 15], program[4096];
  (void)!readlink("/proc/self/exe", program, sizeof program - 1);
  size_t size = snprintf(text, sizeof text, "crash of %s\t%d\t%s\n", program, signal,
                         IsFirstProcess(process) ? "first" : "worker");
  for (int i = kOwnFrames; i < count && size < sizeof text; ++i) {
    char* const address = static_cast<char*>(frames[i]) - (i == kOwnFrames ? 0 : 1);  // the call
    Dl_info symbol;
    link_map* module = nullptr;
    if (dladdr1(address, &symbol, reinterpret_cast<void**>(&module), RTLD_DL_LINKMAP) == 0)
      continue;
    size += snprintf(text + size, sizeof text - size, "%#lx\t%s\t%s\n",
                     reinterpret_cast<unsigned long>(address) - module->l_addr,
                     symbol.dli_sname != nullptr ? symbol.dli_sname : "",
                     module->l_name[0] != 0 ? module->l_name : program);
  }
  const long file = syscall(SYS_openat, AT_FDCWD, trace_file, O_WRONLY | O_CREAT | O_APPEND, 0644);
  syscall(SYS_write, file, text, size < sizeof text ? size : sizeof text);
}

/// A copy of the process does the work, so that nothing there can change how this one ends.
void OnCrash(int signal) {
  static struct sigaction usual;
  StopOtherThreads(signal);
  const long process = syscall(SYS_getpid);
  const long helper = trace_file[0] != 0 ? syscall(SYS_clone, 0, 0, 0, 0, 0) : -1;
  if (helper == 0) {
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    NextSigaction(SIGALRM, &usual, nullptr);
    static struct sigaction leave;
    leave.sa_handler = _exit;
    for (const int crash : kCrashSignals) NextSigaction(crash, &leave, nullptr);
    alarm(kPatience);
    void* frames[kMostFrames];
    WriteFrames(signal, process, frames, backtrace(frames, kMostFrames));
    _exit(0);
  }
  if (helper > 0) syscall(SYS_wait4, helper, nullptr, __WALL, nullptr);
  // The kernel writes a core file into the working directory of this thread.
  if (core_folder[0] != 0 && unshare(CLONE_FS) == 0) (void)!chdir(core_folder);
  NextSigaction(signal, &usual, nullptr);
  raise(signal);  // It arrives when this handler returns, so a core file shows the crash itself.
}

bool IsCrash(int signal) {
  for (const int crash : kCrashSignals) {
    if (signal == crash) return ours.sa_handler != nullptr;
  }
  return false;
}

/// The kernel would put the default action in place of a handler with SA_RESETHAND. The call at
/// the end leaves no frame of ours in the handler's own backtrace.
void OnFirstCrash(int signal, siginfo_t* info, void* context) {
  NextSigaction(signal, &ours, nullptr);
  one_shot[signal](signal, info, context);
}

void WrapOneShot(int signal) {
  struct sigaction now;
  if (NextSigaction(signal, nullptr, &now) != 0 || (now.sa_flags & SA_RESETHAND) == 0) return;
  if (now.sa_handler == SIG_IGN || now.sa_sigaction == OnFirstCrash) return;
  one_shot[signal] = now.sa_sigaction;
  now.sa_sigaction = OnFirstCrash;
  NextSigaction(signal, &now, nullptr);
}

void CopyVariable(const char* name, char (&to)[4096]) {
  if (const char* value = getenv(name)) snprintf(to, sizeof to, "%s", value);
}

__attribute__((constructor)) void Install() {
  if (backtrace == nullptr || dladdr1 == nullptr) return;
  // The first calls take locks that a crash may leave taken, such as that of malloc.
  void* frame = nullptr;
  backtrace(&frame, 1);
  NextSignal();
  CopyVariable("CLEAVE_BACKTRACES", trace_file);
  CopyVariable("CLEAVE_CORES", core_folder);
  CopyVariable("CLEAVE_FIRST_PROCESS", first_process);
  stack_t stack;
  if (sigaltstack(nullptr, &stack) == 0 && (stack.ss_flags & SS_DISABLE) != 0) {
    stack = {spare_stack, 0, sizeof spare_stack};
    sigaltstack(&stack, nullptr);
  }
  ours.sa_handler = OnCrash;
  ours.sa_flags = SA_ONSTACK;
  sigfillset(&ours.sa_mask);
  for (const int signal : kCrashSignals) {
    struct sigaction old;
    if (NextSigaction(signal, nullptr, &old) == 0 && old.sa_handler == SIG_DFL)
      NextSigaction(signal, &ours, nullptr);
  }
}

}  // namespace

/// Java passes a crash on to a handler that it finds, and Rust then installs none of its own.
extern "C" int sigaction(int signal, const struct sigaction* action,
                         struct sigaction* old) noexcept {
  const bool resets = action != nullptr && action->sa_handler == SIG_DFL;
  if (resets && IsCrash(signal)) action = &ours;
  const int result = NextSigaction(signal, action, old);
  if (result == 0 && old != nullptr && old->sa_handler == OnCrash) {
    old->sa_handler = SIG_DFL;
    old->sa_flags = 0;
  }
  if (result != 0 || !IsCrash(signal)) return result;
  if (old != nullptr && old->sa_sigaction == OnFirstCrash) old->sa_sigaction = one_shot[signal];
  if (action != nullptr) WrapOneShot(signal);
  return result;
}

extern "C" sighandler_t signal(int number, sighandler_t handler) noexcept {
  struct sigaction old;
  if (!IsCrash(number) || sigaction(number, nullptr, &old) != 0) {
    return NextSignal()(number, handler);
  }
  const bool done = handler == SIG_DFL ? NextSigaction(number, &ours, nullptr) == 0
                                       : NextSignal()(number, handler) != SIG_ERR;
  return done ? old.sa_handler : SIG_ERR;
}

/// In strict ISO C, `signal` stands for this function, whose handlers run once.
extern "C" sighandler_t __sysv_signal(int number, sighandler_t handler) noexcept {
  struct sigaction action, old;
  action.sa_handler = handler;
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_NODEFER);
  sigemptyset(&action.sa_mask);
  return sigaction(number, &action, &old) == 0 ? old.sa_handler : SIG_ERR;
}

/// GCC's AddressSanitizer would refuse to start behind another library.
extern "C" const char* __asan_default_options() { return "verify_asan_link_order=0"; }

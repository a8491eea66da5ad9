// crasher FILE: waits for the file, removes it, and crashes in the way that the file names.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static char way;

static int Descend(int depth) { return depth < 0 ? 0 : Descend(depth + 1) + 1; }

/// Leaves the file "outlived" if the thread still runs while the crash's backtrace is written,
/// which a child process does.
static void* WatchForHelper(void*) {
  siginfo_t child;
  while (waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT | __WCLONE) != 0) continue;
  fclose(fopen("outlived", "w"));
  return nullptr;
}

/// With two threads, malloc holds its lock when it finds the mistake.
static void FreeTwice() {
  pthread_t thread;
  pthread_create(&thread, nullptr, WatchForHelper, nullptr);
  void* volatile block = malloc(5000);
  void* volatile fence = malloc(5000);
  free(block);
  free(block);
  free(fence);
}

static void* ApplyEntry(void* entry) {
  if (way == 'f') FreeTwice();
  if (way == 'a') abort();
  if (way == 'o') Descend(0);
  *static_cast<volatile int*>(entry) = 1;  // the crash
  return nullptr;
}

int main(int, char** argv) {
  struct sigaction found;
  sigaction(SIGSEGV, nullptr, &found);
  if (found.sa_handler != SIG_DFL) return 3;  // Java and Rust would behave differently.
  if (signal(SIGFPE, SIG_IGN) != SIG_DFL) return 3;
  FILE* order = nullptr;
  while ((order = fopen(argv[1], "r")) == nullptr) usleep(10'000);
  way = static_cast<char>(fgetc(order));
  unlink(argv[1]);
  if (way != 't') ApplyEntry(nullptr);
  pthread_t thread;
  pthread_create(&thread, nullptr, ApplyEntry, nullptr);
  pthread_join(thread, nullptr);
}

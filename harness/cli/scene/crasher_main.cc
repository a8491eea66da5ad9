// crasher FILE: waits for the file, removes it, and crashes in the way that the file names.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static char way;

static int Descend(int depth) { return depth < 0 ? 0 : Descend(depth + 1) + 1; }

static void* ApplyEntry(void* entry) {
  if (way == 'a') abort();
  if (way == 'o') Descend(0);
  *static_cast<volatile int*>(entry) = 1;  // the crash
  return nullptr;
}

int main(int, char** argv) {
  struct sigaction found;
  sigaction(SIGSEGV, nullptr, &found);
  if (found.sa_handler != SIG_DFL) return 3;  // Java and Rust would behave differently.
  FILE* order = nullptr;
  while ((order = fopen(argv[1], "r")) == nullptr) usleep(10'000);
  way = static_cast<char>(fgetc(order));
  unlink(argv[1]);
  if (way != 't') ApplyEntry(nullptr);
  pthread_t thread;
  pthread_create(&thread, nullptr, ApplyEntry, nullptr);
  pthread_join(thread, nullptr);
}

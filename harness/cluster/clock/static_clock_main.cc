// A statically linked program that prints the time in seconds, for node_clock_test.cc.
#include <chrono>
#include <cstdio>

int main() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  std::printf("%ld\n",
              static_cast<long>(std::chrono::duration_cast<std::chrono::seconds>(now).count()));
}

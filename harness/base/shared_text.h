// Carries a short text from a forked child to its parent, which reads it after the child's end.
#pragma once

#include <sys/mman.h>

#include <new>
#include <string>

namespace cleave {

class SharedText {
 public:
  SharedText()
      : bytes_(mmap(nullptr, kSize, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)) {
    if (bytes_ == MAP_FAILED) throw std::bad_alloc();
  }
  ~SharedText() { munmap(bytes_, kSize); }
  SharedText(const SharedText&) = delete;
  SharedText& operator=(const SharedText&) = delete;

  /// A long text loses its end.
  void Set(const std::string& text) { chars()[text.copy(chars(), kSize - 1)] = 0; }
  std::string Get() const { return chars(); }

 private:
  static constexpr size_t kSize = 1 << 18;
  char* chars() const { return static_cast<char*>(bytes_); }

  void* bytes_;
};

}  // namespace cleave

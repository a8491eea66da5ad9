// See guards.h.
#include "harness/commands/cli/guards.h"

#include <cxxabi.h>

#include <cstdio>
#include <cstdlib>
#include <iostream>

#include "harness/base/visible_text.h"

namespace cleave {
namespace {

constexpr const char* kLackOfMemory =
    "out of memory: raise the limit (ulimit -v), or use a machine with more memory";

/// Has no state of its own, so that the stream stays safe for threads.
class VisibleOutput : public std::streambuf {
 public:
  explicit VisibleOutput(std::ostream& stream) : stream_(stream), next_(stream.rdbuf(this)) {}
  ~VisibleOutput() override { stream_.rdbuf(next_); }

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const std::string visible = VisibleText({text, text + size}, "\n\t");
    return next_->sputn(visible.data(), std::ssize(visible)) == std::ssize(visible) ? size : 0;
  }
  int_type overflow(int_type c) override {
    if (c == traits_type::eof()) return 0;
    const char byte = traits_type::to_char_type(c);
    return xsputn(&byte, 1) == 1 ? c : traits_type::eof();
  }
  int sync() override { return next_->pubsync(); }

  std::ostream& stream_;
  std::streambuf* next_;
};

}  // namespace

void GuardTerminal() { static VisibleOutput out(std::cout), errors(std::cerr); }

void GuardMemory() {
  static const std::terminate_handler usual = std::get_terminate();
  std::set_terminate([] {
    const std::type_info* thrown = abi::__cxa_current_exception_type();
    if (thrown == nullptr || *thrown != typeid(std::bad_alloc)) usual();
    std::fprintf(stderr, "cleave: %s\n", kLackOfMemory);
    std::_Exit(255);
  });
}

std::string ErrorInWords(const std::exception& error, const std::string& subject) {
  if (dynamic_cast<const std::bad_alloc*>(&error) == nullptr) return error.what();
  return (subject.empty() ? "" : subject + ": ") + kLackOfMemory;
}

}  // namespace cleave

// Fuzz target: the reader of descriptions and schedules. Every refusal names a line.
#include "harness/base/user_json.h"
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  try {
    cleave::ParseUserJson(std::string(cleave::AsText(data, size)), "f");
  } catch (const std::runtime_error& error) {
    CHECK(std::string_view(error.what()).starts_with("f: line ")) << error.what();
  }
  return 0;
}

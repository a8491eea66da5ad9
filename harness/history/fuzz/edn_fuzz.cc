// Fuzz target: the reader of EDN, which also reads Porcupine's key-value files. The fast and the
// careful reader must agree. A further name for the value forces the careful one.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes = cleave::AsText(data, size);
  for (const bool independent : {false, true}) {
    cleave::ReadOptions options{.format = cleave::HistoryFormat::kEdn, .independent = independent};
    const std::string fast = cleave::Read(bytes, options);
    if (bytes.find('#') != bytes.npos) continue;  // they may order a set differently
    options.spelling.field = "no keyword has blanks";
    CHECK(fast == cleave::Read(bytes, options));
  }
  return 0;
}

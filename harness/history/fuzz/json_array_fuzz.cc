// Fuzz target: the reader of elle-cli's JSON arrays, and of jq's objects.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  cleave::ReadBothWays(cleave::AsText(data, size), cleave::HistoryFormat::kJsonArray);
  return 0;
}

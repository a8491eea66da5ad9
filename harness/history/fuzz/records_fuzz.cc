// Fuzz target: the reader of JSON with one record for each operation.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes = cleave::AsText(data, size);
  cleave::ReadBothWays(bytes, cleave::HistoryFormat::kRecords);
  cleave::Read(bytes, {.records = {{{"call", "a"}}, {{"0", "cas"}}, true}});
  return 0;
}

// Fuzz target: the reader of CSV and TSV, with a header and with numbered columns.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes = cleave::AsText(data, size);
  cleave::ReadBothWays(bytes, cleave::HistoryFormat::kCsv);
  cleave::Read(bytes, {.records = {{{"f", "1"}, {"value", "2"}, {"call", "3"}, {"return", "4"}}}});
  return 0;
}

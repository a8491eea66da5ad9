// Fuzz target: the reader of Jepsen's history.txt and jepsen.log.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  cleave::ReadBothWays(cleave::AsText(data, size), cleave::HistoryFormat::kJepsenText);
  cleave::ReadBothWays(cleave::AsText(data, size), cleave::HistoryFormat::kJepsenLog);
  return 0;
}

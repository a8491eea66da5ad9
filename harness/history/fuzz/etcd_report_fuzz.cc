// Fuzz target: the reader of one operations.json of etcd's robustness tests.
#include "harness/history/fuzz/read_bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  cleave::ReadBothWays(cleave::AsText(data, size), cleave::HistoryFormat::kEtcdReport);
  return 0;
}

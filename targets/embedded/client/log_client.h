// Logs in the embedded stores, which have only lists. A log is a row of short lists, its segments,
// so that an answer does not grow with the log. A send appends to a segment and reads it in one
// transaction, which gives its offset. An element beyond the segment's size is no record, and the
// send goes on to the next segment.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "targets/embedded/client/embedded_client.h"

namespace cleave {

/// For each log, a segment before which all are full. The clients of a store share it.
using OpenSegments = std::map<std::string, int64_t>;

std::unique_ptr<Client> MakeEmbeddedLogClient(EmbeddedClientOptions options,
                                              std::shared_ptr<OpenSegments> open);

}  // namespace cleave

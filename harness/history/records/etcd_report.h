// Reads the reports of etcd's robustness tests. Each client has a file client-N/operations.json of
// Porcupine's operations. They all get the function "etcd", with the request and the response as
// etcd wrote them, but without the fields that are empty. checkers/mvcc knows what they mean.
// Each response in client-N/watch.json is an operation too, whose request has the Type "watch".
#pragma once

#include <filesystem>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// Whether this is a folder with a file client-N/operations.json.
bool IsEtcdReport(const std::filesystem::path& folder);

/// Reads the files of all clients.
History ReadEtcdReport(const std::filesystem::path& folder);
/// Reads one file. `lines` is the number of lines before the pending text.
void ReadEtcdOperations(TextSource* source, size_t lines, EventCollector* collector);

}  // namespace cleave

// Makes a store show its responses: when it is calm, when a node is cut off, and after a restart.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/commands/init/learn/evidence.h"

namespace cleave {

/// The nodes must be ready. It needs no rule of the file, because it only looks for the numbers
/// that it wrote. A store that fails under these faults just shows fewer responses.
asio::awaitable<void> ExperimentWithClients(const RehearsedStore& rehearsed,
                                            std::vector<ObservedCall>* calls);

/// Each call has its own connection, so none gets another's lines.
asio::awaitable<Completion> CallOnStage(const RehearsedStore& rehearsed, Node& node,
                                        const char* function, std::string key, Json value);

inline constexpr int kValueOfWriter = 73'401;

/// Writes that value to the key until some node shows it, and returns that node; nullptr if none
/// does in time. The file must have the rules of its reads and writes.
asio::awaitable<Node*> AwaitWriter(const RehearsedStore& rehearsed, std::string_view key);

}  // namespace cleave

// What a test does to all nodes at once: start, wait until ready, stop. Also describes what failed.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/target.h"

namespace cleave {

/// Runs the coroutines at the same time, and waits for all of them. Throws the first exception.
asio::awaitable<void> AwaitAll(std::vector<asio::awaitable<void>> work);
/// The same for `work` on every node.
asio::awaitable<void> ForEachNode(Cluster& cluster,
                                  std::function<asio::awaitable<void>(Node&)> work);

/// Gives all nodes their first start, and waits for them by `await`. The parts of a target start
/// one after the other, until `*give_up` is set.
asio::awaitable<void> StartInOrder(Cluster& cluster, Target& target,
                                   std::function<asio::awaitable<void>(Cluster&)> await,
                                   const bool* give_up);

/// Probes the nodes until all are ready, `time` nanoseconds have passed or `*give_up` is set.
/// Returns the nodes that are not ready. If a node's process ends and `exits_allowed` is false, it
/// throws at once, with the exit of the process and the end of its log.
asio::awaitable<std::vector<Node*>> WaitUntilReady(Cluster& cluster, Target& target, int64_t time,
                                                   const bool* give_up, bool exits_allowed);

/// "n2 exited with 1. The end of stdout.log:\n…": describes a node that does not serve.
std::string DescribeNode(const Node& node);
/// The same, followed by what the node's last probe said.
std::string DescribeNode(const Node& node, const Target& target);

/// "The end of client.log:\n…", with the last lines of the file, or that there is nothing in it.
std::string EndOfLog(const std::filesystem::path& log);
std::string EndOfNewestLog(const Node& node);

}  // namespace cleave

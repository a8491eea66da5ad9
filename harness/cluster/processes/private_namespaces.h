// Runs the controller in private user, mount, net and pid namespaces.
//
// Invariant: everything that runs inside dies with the controller. The first process inside is pid
// 1 of the pid namespace, and asks the kernel to be killed with its parent. So if any of these
// processes is killed, even by SIGKILL, the kernel removes every process, namespace, mount and
// interface inside.
#pragma once

#include <filesystem>
#include <functional>
#include <stdexcept>
#include <vector>

namespace cleave {

/// The namespaces could not be made; what() says why in words, and how to enable them.
class NamespaceError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Runs `inner` in a process of its own inside new namespaces, as their uid 0, and returns its
/// result. Meanwhile the calling process only waits and relays INT, TERM, HUP and QUIT, so that
/// Ctrl-C reaches `inner` exactly once. Files written inside belong to the calling user. /proc and
/// the mounts inside are private. Of the machine's Unix sockets, only those at or below `shared`
/// can be reached.
///
/// Returns 255, with a line on stderr, when a signal killed the inner process. Throws
/// NamespaceError if the namespaces cannot be made; nothing has then changed or started. Call it
/// before any thread starts.
int EnterPrivateNamespaces(const std::function<int()>& inner,
                           const std::vector<std::filesystem::path>& shared = {});

/// The same without a net namespace. Root also stays in its user namespace if it can, and so keeps
/// its rights over the network.
int EnterNamespacesOnThisNetwork(const std::function<int()>& inner);

/// The same without any namespace. The child dies with the caller, but its own children do not.
int RunInChild(const std::function<int()>& inner);

/// From now on, the above return this code in place of 255 when a signal killed the inner process.
void SetExitCodeOfCrash(int code);

/// Whether this process runs in the namespaces of one of the above.
bool InPrivateNamespaces();

}  // namespace cleave

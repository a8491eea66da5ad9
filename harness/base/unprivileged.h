// Lets servers that refuse to run as root run on nodes where root is the only user.
#pragma once

#include <sys/types.h>

namespace cleave {

/// The user that an unprivileged program sees itself as: "daemon", which has this number on every
/// Debian. It must be a known user, because programs look their user up.
inline constexpr uid_t kUnprivilegedUid = 1;

/// Moves the calling process, which must have only one thread, into a new user namespace. Its user
/// and group have these ids there, and no others exist. The process keeps access to its
/// user's files, and loses every privilege when it executes a program. Needs no privilege. Returns
/// 0, or the errno of the call that failed. See user_namespaces(7).
int BecomeUnprivileged(uid_t user = kUnprivilegedUid, gid_t group = kUnprivilegedUid);

/// Who root of this user namespace is outside of it. Both are 0 for the real root, and without such
/// a namespace.
struct OutsideIds {
  uid_t user = 0;
  gid_t group = 0;
};
OutsideIds IdsOutside();

/// A command with this variable sees those ids, as it would in the user's shell.
inline constexpr char kAsUserVariable[] = "CLEAVE_AS_USER";

}  // namespace cleave

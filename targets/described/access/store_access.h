// How to get into a running store. It is read once from the URL and the user's environment, and
// every client and command of the target file gets it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "targets/described/access/access_sources.h"
#include "targets/described/access/connect_key.h"
#include "targets/described/access/unused_parts.h"

namespace cleave {

/// A text is empty if the user has not given it.
struct StoreAccess {
  std::string scheme, user, password, token, mechanism;
  bool tls = false;                            // with a verified certificate and name
  std::string cacert, cert, key, config;       // absolute paths
  std::string server_name;                     // that the certificate must have, if not the host
  std::string place;                           // a database, keyspace, chroot or virtual host
  std::string prefix;                          // comes before the run's own
  std::map<std::string, std::string> options;  // for the driver
  std::map<std::string, SettingsFile> files;   // which the clients parse

  /// The members but `files` as texts, by their names in capitals.
  std::map<std::string, std::string> Variables() const;
  /// `url` with this login and TLS, in the spelling that requests follow.
  StoreUrl AppliedTo(StoreUrl url, const ConnectKey& declared) const;
};

/// The keys of ConnectKey::takes.
std::vector<std::string> AccessFieldNames();

/// The URL wins over variables, and these over files. Adds the secrets to those that Redact hides.
/// Throws UsageError if the access is unclear, or has a file that cannot be read.
StoreAccess ReadAccess(const ConnectKey& declared, const StoreUrl& url, UnusedParts* unused);

}  // namespace cleave

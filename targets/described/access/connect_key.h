// The key "connect" of a target file, which declares what its clients honour on a running store.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace cleave {

class JsonReader;

struct ConnectKey {
  std::string refusal;  // instead of all other members: why the file tests no running store
  std::vector<std::string> schemes, tls_schemes;
  uint16_t tls_port = 0;  // for a URL with TLS and no port; 0: the usual port
  /// The honoured members of StoreAccess, each with its further sources: a parameter, or one
  /// of those in access_sources.h.
  std::map<std::string, std::vector<std::string>> takes;
  std::string path;                  // what the URL's path names: "keyspace"; "": it must be empty
  std::vector<std::string> options;  // the sources of StoreAccess::options
  std::vector<std::string> ignores;  // parameters that change neither the login nor the place
  std::vector<std::string> data;     // see data_program.h
  std::string creates;               // "collections"
  std::vector<std::string> without;  // "leader", "groups" or actions that need Cleave's servers
  /// The sources of StoreAccess::files. The file "config" is the one of StoreAccess::config.
  std::map<std::string, std::vector<std::string>> files;

  bool declared() const { return !schemes.empty() || !tls_schemes.empty(); }
  bool HasScheme(const std::string& scheme) const;
  bool LeavesOut(const std::string& name) const;
};

/// Throws UsageError.
ConnectKey ReadConnectKey(const JsonReader& file);

}  // namespace cleave

// Reads a target file whose roles are objects: see docs/reference/stacks.md. Each role becomes a
// target of its own, so the rest of the file is read like any other.
#pragma once

#include <optional>

#include "targets/described/description.h"

namespace cleave {

/// What the others can know of a role. {db.url} is the placeholder {db_url}.
inline constexpr const char* kFactsOfRole[] = {"url",       "host", "hosts",   "port",
                                               "addresses", "user", "password"};
std::string PlaceholderOfRole(const std::string& role, const std::string& fact);

struct StackFile {
  Json json;  // the whole file, with the keys that the settings choose
  std::vector<StackRole> roles;
  /// In the same order. Nothing for a store.
  std::vector<std::optional<UserDescription>> commands;
  size_t serving = 0;  // the role to which the clients talk
  /// It has the clients, and the keys about the whole test. If the serving role has its own
  /// commands, this is their description too.
  UserDescription front;

  /// Whether the clients are the built-in ones of the serving store.
  bool StoreHasClients() const { return roles[serving].store && !json.contains("client"); }
};

bool IsStack(const Json& file);

/// Throws DescriptionError.
StackFile ReadStackFile(const std::filesystem::path& file, const Json& content,
                        const std::map<std::string, std::string>& settings);

}  // namespace cleave

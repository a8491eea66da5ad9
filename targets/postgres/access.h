// How the client of a user's workload reaches PostgreSQL.
#pragma once

#include <map>
#include <string>

#include "harness/record/logins/store_url.h"

namespace cleave {

/// Adds the URL and libpq's variables. Both give a session the ISOLATION of `access`, and its
/// SCHEMA if it has one. So a client needs no statement for either.
void AddPostgresAccess(StoreUrl url, std::map<std::string, std::string>* access);

/// The settings in libpq's parameter `options`: "-c role=app --search-path=shop".
std::map<std::string, std::string> SettingsInOptions(const std::string& options);

}  // namespace cleave

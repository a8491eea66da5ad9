// The tarball brings Debian's client libraries to other systems, where the paths that are compiled
// into them lead nowhere.
#pragma once

#include <filesystem>

namespace cleave {

/// The plugins of MariaDB's connector beside this program, such as that of MySQL's default login.
/// Empty if there are none, or if MARIADB_PLUGIN_DIR names others.
std::filesystem::path BundledLoginPlugins();

/// The file of trusted certificates that a system keeps below `root`. Empty if none is found.
std::filesystem::path SystemAuthorities(const std::filesystem::path& root = "/");

/// Sets SSL_CERT_FILE to that file, unless OpenSSL finds certificates by itself or the user has
/// named some. All clients' libraries read it. Call it before any thread starts.
void FindAuthoritiesForOpenssl();

}  // namespace cleave

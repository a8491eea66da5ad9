// Reads the option files of MariaDB's and MySQL's clients. Like those programs, it refuses an
// unknown option, because a misspelt one may have asked for TLS or for another account.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/record/logins/store_url.h"

namespace cleave {

using MariadbOptions = std::map<std::string, std::string>;

/// "VERIFY_CA" is "verify-ca".
std::string OptionSpelling(std::string word);

/// The options that Cleave honours both in a file and in a URL.
std::vector<std::string> MariadbLoginOptions();

/// The options of the files and variables that the client `mariadb` would use with this URL. Throws
/// std::runtime_error.
MariadbOptions ReadOptionFiles(const StoreUrl& url);

}  // namespace cleave

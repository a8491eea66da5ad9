// Finds the web page of a commit by the URL of its repository's remote.
#pragma once

#include <string>
#include <string_view>

namespace cleave {

/// "https://git.example/kv/store/commit/", to which a hash is appended. It has neither the login
/// nor the query of `remote`, because they may hold a secret. It is "" for a folder, for an alias
/// of ssh, and for a URL in which a password cannot be told from the rest.
std::string PageOfCommits(std::string_view remote);

}  // namespace cleave

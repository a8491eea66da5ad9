// The forms of a remote's URL are those of git-clone(1).
#include "harness/commands/suite/results/repository_page.h"

#include <algorithm>
#include <cctype>

#include "harness/base/format.h"

namespace cleave {
namespace {

bool IsAlphanumericOr(std::string_view signs, std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [signs](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || signs.contains(c);
  });
}

}  // namespace

std::string PageOfCommits(std::string_view remote) {
  const size_t slashes = remote.find("://");
  const bool like_scp = slashes == remote.npos;  // git@host:path
  const std::string_view scheme = like_scp ? "ssh" : remote.substr(0, slashes);
  const bool web = scheme == "https" || scheme == "http";
  if (!web && scheme != "ssh" && scheme != "git" && scheme != "git+ssh") return "";
  if (!like_scp) remote.remove_prefix(slashes + 3);

  const size_t end = remote.find_first_of(like_scp ? ":/" : "/?#");
  if (end == remote.npos || remote[end] != (like_scp ? ':' : '/')) return "";
  std::string_view host = remote.substr(0, end), path = remote.substr(end + 1);
  // A password with a slash in it looks like the beginning of the path.
  if (path.contains('@')) return "";
  host.remove_prefix(host.rfind('@') + 1);
  if (!web) host = host.substr(0, host.find(':'));  // The pages are not at the port of ssh.
  if (!IsAlphanumericOr(".-:", host) || (!web && !host.contains('.'))) return "";

  path = path.substr(0, path.find_first_of("?#"));
  while (path.ends_with('/')) path.remove_suffix(1);
  if (path.ends_with(".git")) path.remove_suffix(4);
  // These name a folder on a plain server.
  if (path.starts_with('/') || path.starts_with('~') || !IsAlphanumericOr("._-/~%", path))
    return "";
  return Format("{}://{}/{}{}", web ? scheme : "https", host, path,
                host == "bitbucket.org" ? "/commits/" : "/commit/");
}

}  // namespace cleave

// See run_access.h.
#include "targets/described/access/run_access.h"

#include <set>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"

namespace cleave {

RunAccess::RunAccess(const UserDescription& file, const TargetOptions& options)
    : scope_(options.scope), declared_(file.connect.declared()) {
  std::set<std::string> ignored;
  // A cluster file needs no URL, and the user's variables still count.
  for (size_t i = 0; i == 0 || i < options.urls.size(); ++i) {
    const StoreUrl url = options.urls.empty() ? StoreUrl() : ParseStoreUrls(options.urls[i])[0];
    UnusedParts parts = declared_ ? UnusedParts() : PartsThatNothingGets(file, url, options.empty);
    const StoreAccess own = declared_ ? ReadAccess(file.connect, url, &parts) : StoreAccess();
    parts.RequireNone(file.name);
    ignored.insert(parts.ignored.begin(), parts.ignored.end());
    // One driver may use all servers.
    if (i == 0) value_ = own;
    if (own.Variables() != value_.Variables()) {
      throw UsageError(
          Format("--connect: the URLs of {} may differ only in their hosts and ports: write one "
                 "URL, with commas between its hosts",
                 file.name));
    }
  }
  if (ignored.empty()) return;
  ignored_ = Format("{}, which the target {} does not use", Join({ignored.begin(), ignored.end()}),
                    file.name);
}

Placeholders RunAccess::Variables(const std::vector<StoreUrl>& urls, size_t server) const {
  if (!declared_) return {};
  std::vector<std::string> hosts(urls.size());
  std::ranges::transform(urls, hosts.begin(), &StoreUrl::Server);
  Placeholders all = {{"CLEAVE_HOSTS", Join(hosts, ",")},
                      {"CLEAVE_HOST", urls[server].host},
                      {"CLEAVE_PORT", std::to_string(urls[server].port)},
                      {"CLEAVE_RUN_PREFIX", PrefixOf(scope_)},
                      {"CLEAVE_USER_HOME", EnvironmentVariable("HOME")},
                      {"CLEAVE_USER_DIRECTORY", std::filesystem::current_path()}};
  for (const auto& [name, value] : value_.Variables()) all["CLEAVE_" + name] = value;
  for (const auto& [name, file] : value_.files) {
    all["CLEAVE_FILE_" + Uppercase(name)] = file.path;
    all["CLEAVE_TEXT_" + Uppercase(name)] = file.text;
  }
  // OpenSSL reads these, so they must mean the same to the drivers as to Cleave's own requests.
  for (const char* name : {"SSL_CERT_FILE", "SSL_CERT_DIR"}) {
    const std::string path = EnvironmentVariable(name);
    if (!path.empty()) all[name] = std::filesystem::absolute(path);
  }
  return all;
}

}  // namespace cleave

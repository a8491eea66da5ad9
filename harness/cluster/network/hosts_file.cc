// See hosts_file.h.
#include "harness/cluster/network/hosts_file.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"

namespace cleave {

HostsFile::HostsFile(const std::filesystem::path& path, std::vector<Host> hosts)
    : hosts_(std::move(hosts)),
      file_(Checked(open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644), path)) {
  // A start command may name loopback as the user does, for example by `$(hostname)`.
  for (const std::string& line : SplitLines(ContentOfFile("/etc/hosts"))) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string address;
    words >> address;
    for (std::string name; address.starts_with("127.") && words >> name;) {
      if (!std::ranges::contains(hosts_, name, &Host::name)) hosts_.push_back({name, {address}});
    }
  }
  Write();
  Checked(mount(path.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr), "mounting /etc/hosts");
}

HostsFile::~HostsFile() { umount2("/etc/hosts", MNT_DETACH); }

void HostsFile::Set(const std::string& name, const std::vector<std::string>& addresses) {
  const auto known = std::ranges::find(hosts_, name, &Host::name);
  (known != hosts_.end() ? *known : hosts_.emplace_back(Host{name, {}})).addresses = addresses;
  Write();
}

/// A mounted file cannot be replaced by a rename, and a program may be reading it. So the file is
/// never truncated, and the lines of each name keep their place.
void HostsFile::Write() {
  std::string text;
  for (Host& host : hosts_) {
    std::string lines;
    for (const std::string& address : host.addresses)
      lines += Format("{} {}\n", address, host.name);
    host.room = std::max(host.room, lines.size());
    lines.resize(host.room, '\n');
    text += lines;
  }
  const ssize_t written = pwrite(file_.get(), text.data(), text.size(), 0);
  if (written != std::ssize(text)) ThrowErrno("writing /etc/hosts");
}

}  // namespace cleave

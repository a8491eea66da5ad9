// See rehearsal_stage.h.
#include "harness/project/rehearsal_stage.h"

#include <csignal>
#include <iostream>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/history/verdict.h"
#include "harness/record/logins/secrets.h"

namespace cleave {

int OnRehearsalStage(const std::function<int(const std::filesystem::path& folder)>& work,
                     const std::vector<std::filesystem::path>& shared) {
  std::string name = std::filesystem::temp_directory_path() / "cleave-doctor-XXXXXX";
  if (mkdtemp(name.data()) == nullptr) Checked(-1, name);
  const std::filesystem::path folder = std::filesystem::canonical(name);
  const auto inner = [&] {
    try {
      std::signal(SIGPIPE, [](int) {});
      return work(folder);
    } catch (const std::exception& error) {
      std::cerr << "cleave: " << Redact(error.what()) << "\n";
      return kEnvironment;
    }
  };
  const int code =
      InPrivateNamespaces() ? RunInChild(inner) : EnterPrivateNamespaces(inner, shared);
  std::error_code ignored;
  if (code == 0 || RelayedInterrupt() != 0 || is_empty(folder, ignored))
    remove_all(folder, ignored);
  if (exists(folder, ignored)) std::cout << "The servers' logs are in " << folder.string() << "\n";
  return code;
}

}  // namespace cleave

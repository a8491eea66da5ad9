// Installing packages. Everything that needs root is in one shell script. So sudo asks only once,
// and the script's trap restores the policy file on every way out.
#include "targets/install.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <iostream>
#include <string>
#include <system_error>
#include <vector>

namespace cleave {
namespace {

constexpr int kFailed = 255;

constexpr const char* kScript =
#include "packages.inc"
    ;

/// Runs a program found in PATH and returns its exit code. Its output goes to our stderr, or
/// nowhere when `quiet`.
int Run(const std::vector<std::string>& argv, bool quiet) {
  std::vector<char*> arguments;
  for (const std::string& argument : argv) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  const pid_t pid = fork();
  if (pid < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (pid == 0) {
    if (quiet) {
      if (freopen("/dev/null", "w", stdout) == nullptr) _exit(127);
      if (freopen("/dev/null", "w", stderr) == nullptr) _exit(127);
    } else {
      dup2(STDERR_FILENO, STDOUT_FILENO);
    }
    execvp(arguments[0], arguments.data());
    _exit(127);
  }
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/// The command line that calls packages.sh.
std::vector<std::string> PackagesScript(std::vector<std::string> words,
                                        const std::vector<std::string>& packages) {
  words.insert(words.begin(), {"sh", "-c", kScript, "sh"});
  words.insert(words.end(), packages.begin(), packages.end());
  return words;
}

bool Installed(const std::string& package) {
  return Run(PackagesScript({"installed"}, {package}), true) == 0;
}

bool OnlyReports() {
  const char* only_report = std::getenv("CLEAVE_NO_INSTALL");
  return only_report != nullptr && *only_report != '\0';
}

bool Exists(const std::string& program) {
  return Run({"sh", "-c", "command -v \"$1\"", "sh", program}, true) == 0;
}

int RunCommand(const InstallCommand& install) {
  const std::string folder = install.folder;
  std::vector<std::string> argv = {"env", "--chdir=" + folder};
  argv.insert(argv.end(), install.command.begin(), install.command.end());
  std::string words = "cd " + folder + " &&";
  for (const std::string& word : install.command) words += " " + word;
  if (OnlyReports()) {
    std::cerr << "cleave: install with: " << words << "\n";
    return kFailed;
  }
  std::cerr << "cleave: " << words << "\n";
  if (Run(argv, false) == 0) return 0;
  std::cerr << "cleave: that failed\n";
  return kFailed;
}

}  // namespace

int InstallPackages(const TargetInfo& target, const std::filesystem::path& policy) {
  std::string missing;
  std::vector<std::string> packages;
  const bool debian = Exists("dpkg-query") && Exists("apt-get");
  for (const std::string& package : target.packages) {
    if (debian && Installed(package)) continue;
    std::cerr << "cleave: missing package " << package << " (target " << target.name << ")\n";
    missing += " " + package;
    packages.push_back(package);
  }
  if (missing.empty()) {
    std::string why = ": its packages are installed already";
    if (target.packages.empty()) {
      why = target.file.empty() ? " is built in: nothing to install"
                                : ": " + target.file.string() + " names no \"packages\"";
    }
    std::cerr << "cleave: target " << target.name << why << "\n";
    return 0;
  }
  if (!debian) {
    std::cerr << "cleave: this is not a Debian system: install by hand:" << missing << "\n";
    return kFailed;
  }
  if (OnlyReports() || (geteuid() != 0 && !Exists("sudo"))) {
    std::cerr << "cleave: "
              << (OnlyReports() ? "install with" : "this needs root and there is no sudo")
              << ": apt-get install ";
    Run(PackagesScript({"names"}, packages), false);
    return kFailed;
  }
  std::vector<std::string> argv = PackagesScript({"install", policy}, packages);
  if (geteuid() != 0) argv.insert(argv.begin(), "sudo");
  std::cerr << "cleave: installing" << missing << ", without starting services\n";
  if (Run(argv, false) == 0) return 0;
  std::cerr << "cleave: apt-get could not install" << missing << "\n";
  return kFailed;
}

int RunInstallCommands(const TargetInfo& target) {
  for (const InstallCommand& install : target.install) {
    if (const int exit_code = RunCommand(install); exit_code != 0) return exit_code;
  }
  return 0;
}

}  // namespace cleave

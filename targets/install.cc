// Installing packages. Everything that needs root is in one shell script, so sudo asks only once.
#include "targets/install.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>
#include <system_error>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/base/words.h"
#include "targets/common/cache.h"
#include "targets/releases/maven.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

constexpr int kFailed = 255;

constexpr const char* kScript =
#include "packages.inc"
    ;

constexpr const char* kFetchScript =
#include "fetch.inc"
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
  if (!install.store.empty()) {
    argv.push_back("CLEAVE_PROGRAMS=" + ProgramsFolder(install.store).string());
  }
  argv.insert(argv.end(), install.command.begin(), install.command.end());
  std::string words = "cd " + folder + " &&";
  for (const std::string& word : install.command) words += " " + word;
  if (OnlyReports()) {
    std::cerr << "cleave: install with: " << words << "\n";
    return kFailed;
  }
  std::cerr << "cleave: " << words << "\n";
  const int code = Run(argv, false);
  if (code == 0) return 0;
  std::cerr << "cleave: the \"install\" command " << install.command.front()
            << (code == 127   ? " was not found, or did not find a program that it needs"
                : code == 126 ? " cannot be executed"
                              : " failed")
            << " (exit code " << code << ")\n";
  return kFailed;
}

/// Micromamba's own installer makes it a function of the shell, which calls $MAMBA_EXE.
std::string FindMicromamba() {
  if (Exists("micromamba")) return "micromamba";
  const char* named = std::getenv("MAMBA_EXE");
  return named != nullptr && access(named, X_OK) == 0 ? named : "";
}

/// Makes the folder anew, unless it is complete. Packages contain their folder's path, so they
/// cannot be installed aside and renamed.
int CreateCondaFolder(const std::filesystem::path& folder, const std::string& packages,
                      const std::vector<std::string>& command) {
  std::filesystem::create_directories(folder.parent_path());
  const ScopedFd lock(Checked(open(folder.parent_path().c_str(), O_RDONLY | O_CLOEXEC), folder));
  flock(lock.get(), LOCK_EX);
  const std::filesystem::path mark = folder / "cleave-packages";
  std::string present;
  std::getline(std::ifstream(mark), present);
  if (present == packages) {
    std::cerr << "cleave: " << folder.string() << " has " << packages
              << "; remove it to fetch them again\n";
    return 0;
  }
  std::filesystem::remove_all(folder);
  std::cerr << "cleave: " << Join(command, " ") << "\n";
  const int code = Run(command, false);
  if (code == 0 && (std::ofstream(mark) << packages << "\n")) return 0;
  std::filesystem::remove_all(folder);
  std::cerr << "cleave: micromamba could not install " << packages << " (exit code " << code
            << "); its reason is above\n";
  return kFailed;
}

int InstallFromConda(const CondaPackages& conda) {
  const std::filesystem::path folder = ProgramsFolder(conda.store);
  if (folder.empty()) throw std::runtime_error("there is no cache folder: set XDG_CACHE_HOME");
  const std::string program = FindMicromamba(), packages = Join(conda.packages, " ");
  // With --quiet, micromamba would not say why it fails.
  std::vector<std::string> command = {"create", "-y",         "-p", folder, "--override-channels",
                                      "-c",     "conda-forge"};
  command.insert(command.end(), conda.packages.begin(), conda.packages.end());
  if (!program.empty() && !OnlyReports()) {
    command.insert(command.begin(), program);
    return CreateCondaFolder(folder, packages, command);
  }
  if (program.empty()) {
    std::cerr << "cleave: " << conda.store << " comes from conda-forge, and micromamba is missing. "
              << "Do one of these:\n"
              << "  put micromamba into PATH (one file, no root: see the manual of Mamba), and "
              << "repeat this command\n"
              << "  conda " << Join(command, " ") << "\n"
              << "  get " << packages << " in another way, and give `cleave test` --bin DIR\n";
  } else {
    std::cerr << "cleave: install with: micromamba " << Join(command, " ") << "\n";
  }
  return kFailed;
}

bool FindsItsPrograms(const TargetInfo& target) {
  if (!target.require_installed) return false;
  try {
    target.require_installed();
    return true;
  } catch (const std::runtime_error&) {
    return false;
  }
}

/// The system's packages are only one way, so it is no failure if they cannot be had.
int InstallFromSystemOrConda(const TargetInfo& target) {
  if (FindsItsPrograms(target)) return 0;
  const bool offered =
      !target.packages.empty() && Run(PackagesScript({"offered"}, target.packages), true) == 0;
  if (offered && InstallPackages(target) == 0 && FindsItsPrograms(target)) return 0;
  for (const CondaPackages& conda : target.conda) {
    if (const int exit_code = InstallFromConda(conda); exit_code != 0) return exit_code;
  }
  return 0;
}

/// The release comes last, because its training needs all that a test needs.
int InstallWithMaven(const TargetInfo& target, const MavenRecipe& maven,
                     const std::string& version) {
  const std::string folder = ReleaseFolder(target, version);
  if (!target.packages.empty() && InstallPackages(target) != 0) return kFailed;
  if (OnlyReports()) {
    if (maven.IsBuilt(version)) return 0;
    std::cerr << "cleave: missing " << maven.store << " " << version << " in " << folder << "\n";
    return kFailed;
  }
  if (!FindsItsPrograms(target)) {
    for (const CondaPackages& conda : target.conda) {
      if (InstallFromConda(conda) != 0) return kFailed;
    }
    if (RunInstallCommands(target) != 0) return kFailed;
  }
  maven.ExpireSnapshots(version);
  if (Run(maven.BuildCommand(version), false) != 0) return kFailed;
  if (version == maven.release) target.require_installed();
  std::cerr << "cleave: " << maven.store << " " << version << " is in " << folder << "/bin\n";
  return 0;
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

int InstallTarget(const TargetInfo& target) {
  if (const auto maven = MavenOf(target)) return InstallWithMaven(target, *maven, maven->release);
  int exit_code = target.conda.empty() ? InstallPackages(target) : InstallFromSystemOrConda(target);
  if (exit_code != 0 || !target.require_installed) return exit_code;
  if (!FindsItsPrograms(target)) {
    exit_code = RunInstallCommands(target);
    if (exit_code != 0) return exit_code;
    target.require_installed();
  }
  std::cerr << "cleave: target " << target.name << ": found its programs\n";
  return 0;
}

int InstallRelease(const TargetInfo& target, const std::string& version) {
  if (const auto maven = MavenOf(target)) return InstallWithMaven(target, *maven, version);
  const std::filesystem::path folder = ReleaseFolder(target, version);
  const ReleaseSources& sources = target.releases;
  if (ReleaseOrigin(target, version).empty()) {
    if (OnlyReports()) {
      std::cerr << "cleave: missing " << sources.store << " " << version << " in "
                << folder.string() << "\n";
      return kFailed;
    }
    const std::vector<std::string> fetch = {"sh",
                                            "-c",
                                            kFetchScript,
                                            "sh",
                                            folder,
                                            version,
                                            FindMicromamba(),
                                            Join(sources.debian, " "),
                                            Join(sources.conda, " ")};
    if (Run(fetch, false) != 0) return kFailed;
  }
  std::cerr << "cleave: " << sources.store << " " << version << " is in "
            << (folder / "bin").string() << " (" << ReleaseOrigin(target, version) << ")\n";
  // The clients of a description may need libraries, which no release of the server has.
  return target.file.empty() || FindsItsPrograms(target) ? 0 : InstallTarget(target);
}

}  // namespace cleave

// See checkout.h.
#include "harness/project/build/checkout.h"

#include <map>
#include <sstream>

#include "harness/base/git.h"
#include "harness/project/build/file_archive.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr char kAnswerOfGit[] = "/answer";

/// Empty if there is none.
fs::path TopOfRepository(const fs::path& folder) {
  std::error_code absent;
  for (fs::path top = weakly_canonical(folder, absent); top.has_relative_path();
       top = top.parent_path()) {
    if (exists(top / ".git", absent)) return top;
  }
  return {};
}

/// A line each for the problem, the edits, the commit, its time and its subject.
std::string AskGit(const fs::path& folder) {
  std::string problem;
  const std::string head = GitOutput(
      folder,
      {"log", "-1", "--no-show-signature", "--format=%H%n%ct%n%s", "--ignore-missing", "HEAD"},
      &problem);
  if (head.empty()) return problem;
  const bool edited = !GitOutput(folder, {"status", "--porcelain", "--untracked-files=no"}).empty();
  return (edited ? "\nedited\n" : "\n\n") + head;
}

}  // namespace

Json ToJson(const Checkout& checkout) {
  return {{"commit", checkout.commit},
          {"subject", Redact(checkout.subject)},
          {"edited", checkout.edited},
          {"time", checkout.time}};
}

Checkout CheckoutOf(const fs::path& folder) {
  Checkout checkout = {TopOfRepository(folder)};
  if (checkout.top.empty()) return checkout;
  static std::map<fs::path, std::unique_ptr<FileArchive>> answers;
  std::unique_ptr<FileArchive>& archive = answers[checkout.top];
  const std::string key = checkout.top / ".git";
  if (!archive) {
    if (ScopedFd inherited = FileArchive::Inherited(key); inherited.get() >= 0) {
      archive = std::make_unique<FileArchive>(std::move(inherited));
    } else {
      archive = std::make_unique<FileArchive>();
      archive->Add(kAnswerOfGit, FileArchive::File::kPlain, {}, AskGit(folder));
      archive->Index();
      archive->Share(key);
    }
  }
  std::istringstream lines{std::string(archive->files().at(kAnswerOfGit).content)};
  std::string edits, time;
  for (std::string* line : {&checkout.problem, &edits, &checkout.commit, &time, &checkout.subject})
    std::getline(lines, *line);
  std::istringstream(time) >> checkout.time;
  checkout.edited = !edits.empty();
  return checkout;
}

}  // namespace cleave

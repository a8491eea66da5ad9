// See command_files.h. harness/controller/parts/build_watch.cc explains the keys of a build.
#include "harness/project/build/command_files.h"

#include <chrono>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/system_files.h"
#include "harness/base/words.h"
#include "harness/project/build/file_archive.h"
#include "harness/project/build/file_hash.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/test_record.h"

namespace cleave {
namespace {

/// A whole hash would confirm the guess of a password in such a file.
constexpr size_t kDigitsOfCommandFile = 8;

/// The programs that a line names by way of the PATH.
CodeFiles ProgramsOfLine(const std::string& line) {
  CodeFiles files;
  for (const std::string& word : WordsOfCommands(line)) {
    if (!word.contains('/')) files.insert(FindUserProgram(word));
  }
  std::erase_if(files, std::not_fn(IsCodeFile));
  return files;
}

/// A wrong file of the test only delays a "fixed", but one of the program could earn it.
enum class Owner : bool { kTest, kProgram };

/// An import names a file without its ending, and a package by its folder.
bool Mentions(const std::string& text, const std::filesystem::path& file, bool imports) {
  const std::string name = file.filename(), stem = file.stem();
  const std::string word = !imports                 ? name
                           : stem.starts_with("__") ? file.parent_path().filename().string()
                                                    : stem;
  return HasWholeWord(text, word);
}

/// Adds the `candidates` that `line` or one of the `found` files mentions.
CodeFiles WithMentioned(CodeFiles found, const std::string& line, const CodeFiles& candidates,
                        Owner owner) {
  constexpr uintmax_t kLargestSearchedFile = 64 << 20;
  for (const std::filesystem::path& file : candidates) {
    if (Mentions(line, file, /*imports=*/true)) found.insert(file);
  }
  std::vector<std::filesystem::path> unread(std::from_range, found);
  while (!unread.empty()) {
    const std::filesystem::path source = std::move(unread.back());
    unread.pop_back();
    if (std::error_code gone; file_size(source, gone) > kLargestSearchedFile) continue;
    const std::string text = ContentOfFile(source);
    for (const std::filesystem::path& file : candidates) {
      const bool imports = owner == Owner::kTest || file.extension() == source.extension();
      if (found.contains(file) || !Mentions(text, file, imports)) continue;
      found.insert(file);
      unread.push_back(file);
    }
  }
  return found;
}

CodeFiles FilesOfLine(const std::string& line, const std::filesystem::path& folder,
                      const CodeFiles& opened, Owner owner) {
  return WithMentioned(FilesNamedBy(line, folder), line, opened, owner);
}

}  // namespace

CommandFiles::CommandFiles(const TestOptions& options)
    : options_(options),
      began_(std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1)),
      watch_(options.folder) {}

void CommandFiles::After(RecordedCommand::Role role) {
  const std::lock_guard lock(mutex_);
  const bool first_run = role == RecordedCommand::kRun && !std::exchange(has_run_, true);
  for (const std::filesystem::path& file : watch_.TakeOpened()) {
    opened_.insert(SourceOfOpened(file));
    if (first_run) during_run_.insert(SourceOfOpened(file));
  }
}

std::map<std::string, std::string> CommandFiles::HashesOf(const CodeFiles& files) const {
  std::map<std::string, std::string> hashes;
  for (const std::filesystem::path& file : files) {
    // --setup may have built the program.
    if (ChangeTimeOf(file.c_str()) >= began_ && !IsCodeFile(file)) continue;
    const std::string hash = Sha256OfFile(file);
    if (!hash.empty()) hashes[Redact(file)] = hash.substr(0, kDigitsOfCommandFile);
  }
  return hashes;
}

void CommandFiles::AddTestFiles(const CodeFiles& files, Json* test) const {
  for (const auto& [path, hash] : HashesOf(files)) {
    if (!IsFileOfSystem(path)) (*test)["test_files"][kClientFiles][path] = hash;
  }
}

void CommandFiles::RecordBuild(const Checkout& checkout, Json* test) {
  const std::string& judge = options_.dump.empty() ? options_.check : options_.dump;
  const CodeFiles named = FilesNamedBy(options_.run, options_.folder);
  for (const auto& file : FilesNamedBy(judge, options_.folder)) {
    if (!named.contains(file)) during_run_.erase(file);
  }
  CodeFiles program = FilesOfLine(options_.run, options_.folder, during_run_, Owner::kProgram);
  program.merge(ProgramsOfLine(options_.run));
  // Beside a user's own program, a new shell or interpreter is no fix.
  if (!std::ranges::all_of(program, IsFileOfSystem)) std::erase_if(program, IsFileOfSystem);
  const Json files = HashesOf(program);
  Json& build = (*test)["target"]["build"];
  std::string hashes;
  for (const Json& hash : files) hashes += hash.get<std::string>();
  build["fingerprint"] = Sha256OfText(hashes).substr(0, 2 * kDigitsOfCommandFile);
  build["files"] = files;
  if (!checkout.commit.empty()) build["git"] = ToJson(checkout);
  CodeFiles judges = FilesOfLine(judge, options_.folder, opened_, Owner::kTest);
  std::erase_if(judges, [&program](const auto& file) { return program.contains(file); });
  AddTestFiles(judges, test);
}

CodeFiles CommandFiles::RecordTest(const CodeFiles& store, CodeFiles opened, Json* test) {
  After(RecordedCommand::kCheck);
  opened.insert_range(opened_);
  CodeFiles files = FilesOfLine(Format("{}\n{}\n{}", options_.setup, options_.run, options_.check),
                                options_.folder, opened, Owner::kTest);
  if (files.empty()) return files;
  for (const auto& file : FilesNamedBy(options_.check, options_.folder)) opened.erase(file);
  for (const auto& file : WithMentioned(store, "", opened, Owner::kProgram)) files.erase(file);
  AddTestFiles(files, test);
  return files;
}

}  // namespace cleave

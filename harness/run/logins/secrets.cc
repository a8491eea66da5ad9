// See secrets.h.
#include "harness/run/logins/secrets.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/run/logins/store_url.h"
#include "harness/run/record/test_record.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kShortestSecret = 4;
constexpr size_t kRedactedAtOnce = 1 << 20;

/// The longest comes first, because it may contain another one.
std::vector<std::string>& KnownSecrets() {
  static std::vector<std::string> secrets;
  return secrets;
}

bool IsKnownSecret(const std::string& text) { return std::ranges::count(KnownSecrets(), text) > 0; }

bool Overwrite(const std::string& secret, const std::string& with, std::string* text) {
  size_t at = text->find(secret);
  const bool found = at != std::string::npos;
  for (; at != std::string::npos; at = text->find(secret, at + with.size())) {
    text->replace(at, secret.size(), with);
  }
  return found;
}

/// A word of a command or of a description.
std::string RedactWord(std::string word) {
  if (IsKnownSecret(word)) return kRedacted;
  word = Redact(std::move(word));
  for (const std::string& secret : SecretsIn(word)) {
    if (IsKnownSecret(secret)) Overwrite(secret, kRedacted, &word);
  }
  return word;
}

void ChangeStrings(std::string (*change)(std::string), Json* json) {
  if (json->is_string()) *json = change(json->get<std::string>());
  if (!json->is_structured()) return;
  for (Json& part : *json) ChangeStrings(change, &part);
}

bool RedactFile(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  // Blocks overlap, so that each secret is whole in one of them.
  std::string block;
  for (std::streamoff at = 0; in; at += kRedactedAtOnce) {
    block.resize(kRedactedAtOnce + 2 * KnownSecrets().front().size());
    in.seekg(at).read(block.data(), std::ssize(block));
    block.resize(static_cast<size_t>(in.gcount()));
    bool changed = false;
    for (const std::string& secret : KnownSecrets()) {
      if (secret.size() < kShortestSecret) break;
      changed = Overwrite(secret, std::string(secret.size(), '*'), &block) || changed;
    }
    if (!changed) continue;
    std::fstream out(path, std::ios::binary | std::ios::in | std::ios::out);
    if (!out.seekp(at).write(block.data(), std::ssize(block)).flush()) return false;
  }
  return in.eof();
}

}  // namespace

void AddSecret(const std::string& value) {
  // ALLOW_EMPTY_PASSWORD=yes is a switch.
  for (const char* word :
       {"", "0", "1", "true", "false", "yes", "no", "on", "off", "none", "trust"}) {
    if (value == word) return;
  }
  // A search plans runs while other threads read the list.
  const std::string quoted = DumpJson(value);
  std::vector<std::string> forms = {value, PercentDecoded(value),
                                    quoted.substr(1, quoted.size() - 2)};
  if (value.size() >= kShortestSecret) forms.push_back(PercentEncoded(value));
  if (std::ranges::all_of(forms, IsKnownSecret)) return;
  for (const std::string& form : forms) {
    if (!IsKnownSecret(form)) KnownSecrets().push_back(form);
  }
  std::ranges::sort(KnownSecrets(),
                    [](const auto& a, const auto& b) { return a.size() > b.size(); });
  // Logs are quoted line by line, and a private key has several.
  if (value.find('\n') == std::string::npos) return;
  std::istringstream lines(value);
  for (std::string line; std::getline(lines, line);) AddSecret(line);
}

std::string Redact(std::string text) {
  for (const std::string& secret : KnownSecrets()) {
    if (secret.size() >= kShortestSecret) Overwrite(secret, kRedacted, &text);
  }
  return text;
}

void RedactStrings(Json* json) { ChangeStrings(Redact, json); }

void RedactRecord(TestRecord* record) {
  TestOptions& options = record->options;
  options.connect = PublicStoreUrls(options.connect);
  for (auto* flags : {&options.target_flags, &options.upgrade_flags}) {
    for (auto& [name, value] : *flags) {
      const std::string hidden = RedactWord(value), setting = name + "=";
      for (std::string& word : options.command) Overwrite(setting + value, setting + hidden, &word);
      value = hidden;
    }
  }
  for (std::string* line : {&options.fault_inject, &options.fault_heal, &options.fault_prove}) {
    const std::string hidden = RedactWord(*line);
    std::ranges::replace(options.command, *line, hidden);
    *line = hidden;
  }
  record->target_version = Redact(record->target_version);
  Json& description = record->target_description;
  ChangeStrings(RedactWord, &description);
  if (!description.contains("environment")) return;
  for (Json& value : description["environment"]) {
    if (value.is_string()) value = kRedacted;  // its name may not show that it is a secret
  }
}

std::vector<std::string> RedactLogs(const fs::path& nodes) {
  std::vector<std::string> failed;
  std::error_code error, ignored;
  if (KnownSecrets().empty() || !fs::exists(nodes, ignored)) return failed;
  fs::recursive_directory_iterator it(nodes, fs::directory_options::skip_permission_denied, error);
  for (; !error && it != fs::recursive_directory_iterator(); it.increment(error)) {
    // Cleave has written these itself: from templates, and from the audit's dumps.
    const fs::path folder = it->path().parent_path().filename();
    const bool written = it.depth() == 2 && (folder == "files" || folder == "audit");
    if (it.depth() > 1 && it->path().extension() != ".log" && !written) continue;
    if (!it->is_regular_file(ignored)) continue;
    // A link may lead to a file that does not belong to the run.
    const bool own = !it->is_symlink(ignored) && it->hard_link_count(ignored) == 1;
    if (!own || !RedactFile(it->path())) failed.push_back(it->path());
  }
  if (error) failed.push_back(nodes);
  return failed;
}

}  // namespace cleave

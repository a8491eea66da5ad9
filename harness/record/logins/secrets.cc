// See secrets.h.
#include "harness/record/logins/secrets.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <mutex>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/record/logins/store_url.h"
#include "harness/record/request/shell_lines.h"
#include "harness/record/test_record.h"

namespace cleave {
namespace {

constexpr size_t kShortestSecret = 4;

struct SecretList {
  std::vector<std::string> secrets;  // The longest comes first, because it may contain another.
  std::vector<std::string> in_order;  // in which they became known
  std::vector<std::string> recalled;  // see RecallAliases
  std::string private_folder, published_folder;
};

/// A reader gets a list that never changes, so it holds the lock only for a moment.
class SharedSecrets {
 public:
  static std::shared_ptr<const SecretList> Get() {
    const std::lock_guard lock(mutex_);
    return list_;
  }

  template <class Edit>
  static void Change(Edit edit) {
    const std::lock_guard lock(mutex_);
    auto changed = std::make_shared<SecretList>(*list_);
    edit(*changed);
    list_ = std::move(changed);
  }

 private:
  static inline std::mutex mutex_;
  static inline std::shared_ptr<const SecretList> list_ = std::make_shared<SecretList>();
};

std::atomic<bool> has_used_aliases = false;

std::string AliasOfSecret(size_t index) { return Format("{}[{}]", kRedacted, index + 1); }

std::string InJsonString(const std::string& text) {
  const std::string quoted = DumpJson(text);
  return quoted.substr(1, quoted.size() - 2);
}

bool IsKnownSecret(const std::string& text) {
  const auto known = SharedSecrets::Get();
  return std::ranges::contains(known->secrets, text);
}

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

void ChangeStrings(std::string (*change)(std::string), Json* json,
                   const std::vector<std::string>& symbols = {}) {
  if (json->is_string()) *json = change(json->get<std::string>());
  if (!json->is_structured()) return;
  for (const auto& [name, part] : json->items()) {
    if (!std::ranges::contains(symbols, name)) ChangeStrings(change, &part, symbols);
  }
}

/// A variable may have any value, such as "postgres" or "30s". The keys that say what was tested
/// must stay all the same, because the judge reads them.
void RedactDescription(Json* description) {
  static const std::vector<std::string> kOfTest = {
      "name",  "serves",   "speaks",  "offers",         "promises",         "lease",
      "avoid", "survives", "max_lag", "test_double_of", "refused_by_server"};
  if (!description->is_object()) return;
  for (const auto& [key, value] : description->items()) {
    if (key == "roles" && value.is_object()) {
      for (Json& role : value) RedactDescription(&role);
    } else if (key == "environment") {
      for (Json& one : value) {
        if (one.is_string()) one = kRedacted;  // Its name may not show that it is a secret.
      }
    } else if (key == "target" && value.is_string()) {
      const std::string words = value;
      const size_t options = std::min(words.find(' '), words.size());
      value = words.substr(0, options) + RedactWord(words.substr(options));
    } else if (!std::ranges::contains(kOfTest, key)) {
      ChangeStrings(RedactWord, &value);
    }
  }
}

/// A value can begin at three places in a group of three bytes. For each, these are the digits that
/// depend on the value alone, in both alphabets.
void AddBase64Forms(const std::string& value, std::vector<std::string>* forms) {
  for (size_t before = 0; before < 3; ++before) {
    const size_t begin = (8 * before + 5) / 6, end = 8 * (before + value.size()) / 6;
    std::string digits = Base64Encode(std::string(before, ' ') + value).substr(begin, end - begin);
    forms->push_back(digits);
    std::ranges::replace(digits, '+', '-');
    std::ranges::replace(digits, '/', '_');
    forms->push_back(digits);
  }
}

}  // namespace

void AddSecret(const std::string& value) {
  // ALLOW_EMPTY_PASSWORD=yes is a switch.
  for (const char* word :
       {"", "0", "1", "true", "false", "yes", "no", "on", "off", "none", "trust"}) {
    if (value == word) return;
  }
  std::vector<std::string> forms = {value, PercentDecoded(value), InJsonString(value)};
  if (value.size() >= kShortestSecret) {
    forms.push_back(PercentEncoded(value));
    AddBase64Forms(value, &forms);
    AddBase64Forms(PercentDecoded(value), &forms);
  }
  if (std::ranges::all_of(forms, IsKnownSecret)) return;
  SharedSecrets::Change([&forms](SecretList& list) {
    for (const std::string& form : forms) {
      if (!std::ranges::contains(list.in_order, form)) list.in_order.push_back(form);
    }
    list.secrets = list.in_order;
    std::ranges::sort(list.secrets, std::greater(), &std::string::size);
  });
  // Logs are quoted line by line, and a private key has several.
  if (!value.contains('\n')) return;
  for (const std::string& line : SplitLines(value)) AddSecret(line);
}

void ShowPathAs(const std::string& folder, const std::string& published) {
  SharedSecrets::Change([&](SecretList& list) {
    list.private_folder = folder;
    list.published_folder = published;
  });
}

std::string Redact(std::string text) {
  const auto known = SharedSecrets::Get();
  if (!known->private_folder.empty()) {
    Overwrite(known->private_folder, known->published_folder, &text);
  }
  for (const std::string& secret : known->secrets) {
    if (secret.size() >= kShortestSecret) Overwrite(secret, kRedacted, &text);
  }
  return text;
}

void RedactStrings(Json* json, const std::vector<std::string>& symbols) {
  ChangeStrings(Redact, json, symbols);
}

std::string WithAliases(std::string text) {
  const auto known = SharedSecrets::Get();
  for (const std::string& secret : known->secrets) {
    if (secret.size() < kShortestSecret || !text.contains(secret)) continue;
    const size_t index = std::ranges::find(known->in_order, secret) - known->in_order.begin();
    Overwrite(secret, AliasOfSecret(index), &text);
    has_used_aliases = true;
  }
  return text;
}

void AliasStrings(Json* json) { ChangeStrings(WithAliases, json); }

std::vector<std::string> SecretsOfAliases() {
  return has_used_aliases ? SharedSecrets::Get()->in_order : std::vector<std::string>();
}

void RecallAliases(std::vector<std::string> secrets) {
  SharedSecrets::Change([&secrets](SecretList& list) { list.recalled = std::move(secrets); });
}

std::string JsonWithoutAliases(std::string text) {
  const auto known = SharedSecrets::Get();
  for (size_t i = 0; i < known->recalled.size(); ++i)
    Overwrite(AliasOfSecret(i), InJsonString(known->recalled[i]), &text);
  return text;
}

std::vector<std::string> KnownSecretsIn(const std::string& text) {
  std::vector<std::string> found = SharedSecrets::Get()->secrets;
  std::erase_if(found, [&text](const std::string& secret) { return !text.contains(secret); });
  return found;
}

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
  std::vector lines = {&options.fault_inject, &options.fault_heal, &options.fault_prove};
  for (const auto line : kShellLines) lines.push_back(&(options.*line));
  for (std::string* line : lines) {
    const std::string hidden = RedactWord(*line);
    std::ranges::replace(options.command, *line, hidden);
    *line = hidden;
  }
  record->target_version = Redact(record->target_version);
  RedactDescription(&record->target_description);
}

std::string WithSecretsMasked(const std::string& text) {
  std::string masked = text;
  const auto known = SharedSecrets::Get();
  for (const std::string& secret : known->secrets) {
    if (secret.size() < kShortestSecret) break;
    for (size_t at = text.find(secret); at != std::string::npos; at = text.find(secret, at + 1)) {
      masked.replace(at, secret.size(), secret.size(), '*');
    }
  }
  return masked;
}

size_t SizeOfLongestSecret() {
  const auto known = SharedSecrets::Get();
  return known->secrets.empty() ? 0 : known->secrets.front().size();
}

}  // namespace cleave

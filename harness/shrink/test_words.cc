// See test_words.h.
#include "harness/shrink/test_words.h"

#include "harness/base/suggest.h"
#include "harness/run/secrets.h"

namespace cleave {
namespace {

using WordList = std::vector<std::string>;

/// Each option with its value, if it has one.
std::vector<WordList> OptionsIn(std::span<const std::string> words) {
  std::vector<WordList> options;
  for (const std::string& word : words) {
    const bool open = !options.empty() && options.back().size() == 1;
    const size_t equals = word.find('=');
    if (open && (!word.starts_with("--") || options.back()[0] == "--upgrade")) {
      options.back().push_back(word);
    } else if (word.starts_with("--") && equals != std::string::npos) {
      options.push_back({word.substr(0, equals), word.substr(equals + 1)});
    } else {
      options.push_back({word});
    }
  }
  return options;
}

/// "--bug", or "--set quorum".
std::string OptionName(const WordList& option) {
  if (option[0] != "--set") return option[0];
  return "--set " + option.back().substr(0, option.back().find('='));
}

/// The first word is the target.
WordList WithoutOptions(std::span<const std::string> words,
                        const std::function<bool(const std::string&)>& unwanted) {
  WordList kept = {words[0]};
  for (const WordList& option : OptionsIn(words.subspan(1))) {
    if (!unwanted(OptionName(option))) kept.insert(kept.end(), option.begin(), option.end());
  }
  return kept;
}

bool IsSetForEachRun(const std::string& name) {
  static const std::set<std::string> kNames = {
      "--calm",  "--schedule", "--sequences",  "--rounds",     "--nodes",         "--concurrency",
      "--rate",  "--ops",      "--op-timeout", "--time-limit", "--keep-asking",   "--keep-going",
      "--store", "--seed",     "--quiet",      "--yes",        "--no-keep-asking"};
  return kNames.contains(name) || name.starts_with("--nemesis");
}

}  // namespace

WordList FixedWords(const WordList& command, bool with_time_limit) {
  return WithoutOptions(std::span(command).subspan(2), [&](const std::string& name) {
    return IsSetForEachRun(name) && !(with_time_limit && name == "--time-limit");
  });
}

WordList ChangedWords(WordList words, const WordList& changes) {
  for (const WordList& option : OptionsIn(changes)) {
    const std::string name = OptionName(option);
    if (!name.starts_with("--")) throw UsageError("unexpected argument '" + name + "'");
    if (IsSetForEachRun(name)) throw UsageError(name + " is no option to give after --");
    if (name == "--target") {
      words[0] = option.back();
      continue;
    }
    words = WithoutOptions(words, [&name](const std::string& other) { return other == name; });
    if (!option.back().empty()) words.insert(words.end(), option.begin(), option.end());
  }
  for (const WordList& option : OptionsIn(std::span(words).subspan(1))) {
    if (option.back().find(kRedacted) == std::string::npos) continue;
    throw UsageError("the run did not store its secret. Give it again at the end: -- " +
                     Join(option, " "));
  }
  return words;
}

WordList TestWords(const WordList& fixed, const Scenario& scenario,
                   const std::string& schedule_file) {
  std::set<std::string> faults;
  for (const ScheduledFault& fault : scenario.schedule.faults) faults.insert(InfoOf(fault).name);
  WordList words = WithoutOptions(fixed, [&faults](const std::string& name) {
    return (name == "--upgrade" && !faults.contains("upgrade")) ||
           (name.starts_with("--fault-") && !faults.contains("command"));
  });
  for (std::string& word : ScenarioWords(scenario, schedule_file)) words.push_back(std::move(word));
  return words;
}

}  // namespace cleave

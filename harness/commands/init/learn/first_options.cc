// Each trial starts the whole store, so the likely options come first, and only a few are tried.
#include "harness/commands/init/learn/first_options.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/project/build/code_files.h"

namespace cleave {
namespace {

constexpr size_t kMostTrialsOfOptions = 12;

bool HasOption(const NodeLayout& node, const std::string& name) {
  return std::ranges::contains(node.words, name, NameOfOption) ||
         std::ranges::contains(node.variables, name, NameOfOption);
}

/// A list of peers has other ports too.
bool IsOwnAddress(const NodeLayout& node, const std::string& word) {
  static const RE2 kAddress(R"((?:[^,]*[:=])?(\d{2,5})/?)");
  int port = 0;
  return RE2::FullMatch(word, kAddress, &port) && node.own_ports.contains(port);
}

/// How many words come before the program's own, as in `python3 -B server.py` or
/// `java -cp kv.jar -Xmx1g Main`.
size_t WordsOfRuntime(const std::vector<std::string>& words) {
  for (size_t i = 1; i < words.size(); ++i) {
    if (!RE2::FullMatch(words[i - 1], "-cp|-classpath|--class-path")) {
      if (!words[i].starts_with('-') && HasEndingOfCode(words[i])) return i;
      continue;
    }
    for (++i; i < words.size() && words[i].starts_with('-');) ++i;
    return i;
  }
  return 0;
}

struct OptionsOfStore {
  FirstOptions own;       // another node of the same program lacks them
  FirstOptions flags;     // all have them, and no value follows
  FirstOptions settings;  // the rest
};

/// The word after an option may be its value or an operand, so both are tried. A path is never left
/// out, because the server would then use other data. Nor is the node's own address.
OptionsOfStore OptionsOfNodes(const std::vector<NodeLayout>& nodes) {
  OptionsOfStore options;
  for (const NodeLayout& node : nodes) {
    const auto add = [&](const FirstOption& option, bool is_flag) {
      const bool own = std::ranges::any_of(nodes, [&](const NodeLayout& other) {
        return !AreOtherPrograms(node.kind, other.kind) && !HasOption(other, option.name);
      });
      FirstOptions& list = own ? options.own : is_flag ? options.flags : options.settings;
      if (!std::ranges::contains(list, option)) list.push_back(option);
    };
    const std::vector<std::string>& words = node.words;
    for (size_t i = 1; i < words.size(); ++i) {
      if (!words[i].starts_with('-') || node.paths.contains(words[i])) continue;
      const std::string name = NameOfOption(words[i]);
      const bool whole = name == words[i];
      // A runtime's flag means nothing to the store, unlike a property that it passes on.
      if (whole && i < WordsOfRuntime(words)) continue;
      const bool followed = whole && i + 1 < words.size() && !words[i + 1].starts_with('-');
      // The address may be an operand after a flag, or tell the first node to found the cluster.
      const bool may_be_operand = followed && (i + 2 == words.size() || words[i + 2][0] != '-');
      const bool may_found = &node == &nodes.front() && !HasOption(nodes.back(), name);
      if (IsOwnAddress(node, words[followed ? i + 1 : i]) && !may_be_operand && !may_found)
        continue;
      if (followed && !node.paths.contains(words[i + 1])) add({name, true}, false);
      add({name}, whole && !followed);
    }
    for (const std::string& variable : node.variables) add({NameOfOption(variable)}, false);
  }
  return options;
}

class OptionSearch {
 public:
  OptionSearch(const std::vector<NodeLayout>& nodes, const TrialOfOptions& trial)
      : options_(OptionsOfNodes(nodes)), trial_(trial) {
    for (const FirstOption& option : options_.own) {
      if (HasOption(nodes.back(), option.name)) joining_.push_back(option);
    }
  }

  FirstOptions Run() {
    if (options_.own.empty() && options_.flags.empty() && options_.settings.empty()) return {};
    const Comeback plain = best_ = Try({});
    if (plain == Comeback::kUntried) return {};
    for (const FirstOptions& once : Likely()) {
      if (best_ < Comeback::kNeedsFirstNode) Consider(once, Comeback::kLosesData);
    }
    // A server may also start without a setting because it no longer finds its data.
    for (const FirstOption& option : options_.settings) {
      if (best_ == Comeback::kExits) Consider({option}, Comeback::kNeedsFirstNode);
    }
    for (const FirstOption& option : joining_) {
      if (best_ != Comeback::kNeedsFirstNode) break;
      FirstOptions once = chosen_;
      once.push_back(option);
      Consider(once, Comeback::kWhole);
    }
    // The store may have failed by chance, and not for its options.
    if (!chosen_.empty() && Try({}) >= best_) return {};
    return chosen_;
  }

 private:
  Comeback Try(const FirstOptions& once) const { return trial_(once, !joining_.empty()); }

  /// Pairs are for a store in which one option founds the cluster, and another one joins it.
  std::vector<FirstOptions> Likely() const {
    const FirstOptions& own = options_.own;
    std::vector<FirstOptions> likely;
    for (const FirstOption& option : own) likely.push_back({option});
    for (const FirstOption& option : options_.flags) likely.push_back({option});
    for (size_t i = 0; i < own.size(); ++i) {
      for (size_t j = i + 1; j < own.size(); ++j) {
        if (own[i].name != own[j].name) likely.push_back({own[i], own[j]});
      }
    }
    return likely;
  }

  void Consider(const FirstOptions& once, Comeback least) {
    if (++trials_ > kMostTrialsOfOptions) return;
    const Comeback seen = Try(once);
    if (seen < least || seen <= best_) return;
    best_ = seen;
    chosen_ = once;
  }

  const OptionsOfStore options_;
  const TrialOfOptions& trial_;
  FirstOptions joining_;  // the last node's own
  FirstOptions chosen_;
  Comeback best_ = Comeback::kUntried;
  size_t trials_ = 0;
};

}  // namespace

FirstOptions LearnFirstOptions(const std::vector<NodeLayout>& nodes, const TrialOfOptions& trial) {
  return OptionSearch(nodes, trial).Run();
}

}  // namespace cleave

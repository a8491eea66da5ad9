// See explorer.h. A night begins with the options that failed in earlier nights.
#include "harness/explore/explorer.h"

#include <algorithm>
#include <iostream>

#include "harness/explore/observe.h"
#include "harness/explore/trial.h"

namespace cleave {
namespace {

class Explorer : public RunSearch {
 public:
  explicit Explorer(ExploreSetup setup) : space_(std::move(setup)) {}

  Exploration Describe() const override { return {.space = space_.items()}; }

  size_t Begin(const std::vector<NightRun>& earlier,
               const std::vector<NightRun>& resumed) override {
    WithFile([this](const auto& file) { memory_ = ReadSearchMemory(file); });
    if (memory_.runs == 0) {
      for (const NightRun& run : earlier) memory_.Add(run);
      for (const NightRun& run : resumed) memory_.Add(run);
    }
    for (const NightRun& run : resumed) CountTrial(run.explored, &tonight_);
    for (const auto& [anomaly, finding] : memory_.findings) {
      if (resumed.empty() && StillAllowed(finding))
        again_.push_back({finding.words, finding.chosen});
    }
    return memory_.runs - std::min(memory_.runs, resumed.size());
  }

  std::optional<ExploredRun> Next(uint64_t seed, double seconds_left) override {
    constexpr double kShortestRun = 3;  // seconds
    // Until the store has run once, its start may take half of the time.
    const double most =
        memory_.runs > 0 ? seconds_left - 1.2 * memory_.overhead - 1 : seconds_left / 2;
    if (most < kShortestRun && !tonight_.empty()) return std::nullopt;
    if (!again_.empty()) {
      ExploredRun run = std::move(again_.back());
      again_.pop_back();
      CountTrial(run, &tonight_);
      return run;
    }
    Random random = Random::For(seed, "explore");
    for (int attempts = 1;; ++attempts) {
      ExploredRun run = ChooseTrial(space_, memory_, tonight_, std::max(1.0, most), random);
      CountTrial(run, &tonight_);
      const std::string refusal = space_.Refusal(run.words);
      if (refusal.empty()) return run;
      if (attempts == 50) throw std::runtime_error(refusal);
    }
  }

  void Observe(const std::filesystem::path& directory, ExploredRun* run) const override {
    ObserveRun(directory, run);
  }

  void Learn(NightRun* run) override {
    WithFile([run](const auto& file) { RememberRun(file, *run); });
    run->explored.news = memory_.Add(*run);
  }

 private:
  /// The target's declarations may have changed, and an earlier night may come from anywhere. So
  /// only what could be chosen tonight is repeated.
  bool StillAllowed(const SearchMemory::Finding& finding) const {
    const auto open = [this](const std::string& item) {
      return space_.items().contains(item) && space_.items().at(item).empty();
    };
    std::vector<std::string> words = finding.words;
    for (const auto& variant : space_.Values("variant")) {
      const std::vector<std::string> own = Alternatives(variant.first, ' ');
      const auto found = std::search(words.begin(), words.end(), own.begin(), own.end());
      if (variant.first != "none" && found != words.end())
        words.erase(found, found + std::ssize(own));
    }
    for (size_t i = 0; i + 1 < words.size(); i += 2) {
      const std::string& option = words[i];
      if (option == "--time-limit" || option == "--rounds" || option == "--nemesis-interval")
        continue;
      for (const std::string& value : Alternatives(words[i + 1], ',')) {
        const bool allowed = option == "--nemesis" ? value == "none" || open("fault=" + value) ||
                                                         open("shape=" + value)
                             : option == "--sequences"
                                 ? open("sequence=" + value)
                                 : option.starts_with("--") && open(option.substr(2) + "=" + value);
        if (!allowed) return false;
      }
    }
    return words.size() % 2 == 0 && space_.Refusal(finding.words).empty();
  }

  /// A night is worth more than its memory.
  void WithFile(const std::function<void(const std::filesystem::path&)>& use) {
    try {
      if (has_file_) use(space_.setup().memory);
    } catch (const std::exception& error) {
      has_file_ = false;
      std::cerr << "cleave: going on without " << space_.setup().memory.string() << ": "
                << error.what() << "\n";
    }
  }

  const SearchSpace space_;
  SearchMemory memory_;
  ChoiceCounts tonight_;
  std::vector<ExploredRun> again_;
  bool has_file_ = true;
};

}  // namespace

std::shared_ptr<RunSearch> MakeExplorer(ExploreSetup setup) {
  return std::make_shared<Explorer>(std::move(setup));
}

}  // namespace cleave

// See composed.h.
#include "nemesis/composed/composed.h"

#include <algorithm>
#include <cmath>

#include "harness/history/faults/requested_fault.h"
#include "nemesis/actions/action.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// The words of --nemesis with which this start can be played.
std::vector<std::string> WordsForStart(const Json& step, const SequenceLimits& limits) {
  std::vector<std::string> words;
  const std::vector<std::string> named = Alternatives(step.value("start", ""));
  for (const std::string& word : limits.faults) {
    const RequestedFault requested(word);
    const FaultInfo* info = ResolveFault(word);
    if (info == nullptr ||
        !std::ranges::contains(named, IsAction(*info) ? kAnyAction : info->name))
      continue;
    const bool at_points = StrikesAtPoints(*info);
    if (requested.shape && (!at_points || *requested.shape == "leader")) continue;
    if (info->Has(kInBackground)) continue;
    FaultSequence alone;
    alone.steps = Json::array({step});
    alone.steps[0]["start"] = info->name;
    if (FaultsFor(alone, {limits.nodes, {info->name}, limits.avoid}).empty()) continue;
    const std::vector<std::string> left = at_points && !requested.shape
                                              ? ShapesLeft(word, limits)
                                              : std::vector<std::string>(1, word);
    words.insert(words.end(), left.begin(), left.end());
  }
  return words;
}

Json WithWho(Json step, const std::string& who) {
  for (Json& value : step) {
    if (value == "who") value = who;
  }
  return step;
}

class SequenceComposer {
 public:
  SequenceComposer(const SequenceLimits& limits, Random& random)
      : limits_(limits), random_(random) {
    // Several faults that end servers can add up to one that the store need not survive.
    for (const std::string& word : limits.faults)
      careful_ = careful_ || IsAvoided(limits.avoid, RequestedFault(word).fault, "all");
  }

  std::deque<Json> Compose() {
    draft_ = {};
    Any("sequence");
    Stop("all");
    return draft_.steps;
  }

 private:
  struct Draft {
    std::deque<Json> steps = {};
    std::vector<std::string> active = {};  // in the order of their starts
    std::string who = "old", action = {};
    bool ended_servers = false;
  };

  bool Any(const std::string& part) {
    std::vector<std::pair<double, const Json*>> order;
    for (const Json& alternative : SequenceParts().at(part)) {
      if (alternative.value("nodes", 1) > limits_.nodes) continue;
      order.emplace_back(random_.Exponential(1 / alternative.value("weight", 1.0)), &alternative);
    }
    std::ranges::sort(order);
    const Draft before = draft_;
    for (const auto& [turn, alternative] : order) {
      const Json& steps = alternative->at("steps");
      if (std::all_of(steps.begin(), steps.end(), [this](const Json& s) { return Take(s); }))
        return true;
      draft_ = before;
    }
    return false;
  }

  std::string OneOf(const std::vector<std::string>& choices) {
    return choices[random_.Below(choices.size())];
  }

  bool Take(const Json& written) {
    if (written.contains("any")) return Any(written.value("any", ""));
    if (written.contains("stop")) return Stop(written.value("stop", ""));
    if (written.contains("who")) {
      draft_.who = OneOf(Alternatives(written.value("who", "")));
      return true;
    }
    Json step = WithWho(written, draft_.who);
    if (step.contains("start")) return Start(std::move(step));
    if (step.contains("beats") && step["beats"].is_array()) {
      const double least = step["beats"][0], most = step["beats"][1];
      step["beats"] = least * std::pow(most / least, random_.Unit());
    }
    draft_.steps.push_back(std::move(step));
    return true;
  }

  bool Start(Json step) {
    if (step.contains("nodes")) step["nodes"] = OneOf(Alternatives(step.value("nodes", "")));
    const auto ends = [](const FaultInfo& info) {
      return info.Has(kEndsServers | kHealsByRestart);
    };
    std::vector<std::string> words = WordsForStart(step, limits_);
    std::erase_if(words, [&](const std::string& word) {
      const FaultInfo& info = *ResolveFault(word);
      return std::ranges::contains(draft_.active, info.name) ||
             (careful_ && draft_.ended_servers && ends(info)) ||
             (IsAction(info) && !draft_.action.empty() && draft_.action != word);
    });
    if (words.empty()) return false;
    const RequestedFault chosen(OneOf(words));
    const FaultInfo& info = *FindFault(chosen.fault);
    step["start"] = info.name;
    if (chosen.shape) step["shape"] = *chosen.shape;
    if (IsAction(info)) draft_.action = info.name;
    draft_.ended_servers = draft_.ended_servers || ends(info);
    draft_.active.push_back(info.name);
    draft_.steps.push_back(std::move(step));
    return true;
  }

  bool Stop(const std::string& faults) {
    std::vector<std::string>& active = draft_.active;
    if (faults == "all") {
      // The network is whole again before servers start, and an action may wait for both.
      std::ranges::stable_sort(active, {}, [](const std::string& fault) {
        const FaultInfo& info = *FindFault(fault);
        return info.strikes == Strikes::kLinks ? 0 : IsAction(info) ? 2 : 1;
      });
      for (const std::string& fault : active) draft_.steps.push_back({{"stop", fault}});
      active.clear();
      return true;
    }
    const std::vector<std::string> named =
        Alternatives(faults == kAnyAction ? draft_.action : faults);
    const auto last =
        std::find_first_of(active.rbegin(), active.rend(), named.begin(), named.end());
    if (last == active.rend()) return false;
    draft_.steps.push_back({{"stop", *last}});
    active.erase(std::next(last).base());
    return true;
  }

  const SequenceLimits& limits_;
  Random& random_;
  Draft draft_;
  bool careful_ = false;
};

}  // namespace

const FaultSequence& ComposedSequence() {
  static const FaultSequence sequence = {
      .name = kComposedSequence,
      .summary = "a new sequence each time, which the seed composes from the run's faults"};
  return sequence;
}

std::set<std::string> ComposableFaults(const SequenceLimits& limits) {
  std::set<std::string> faults;
  for (const Json& part : SequenceParts()) {
    for (const Json& alternative : part) {
      if (alternative.value("nodes", 1) > limits.nodes) continue;
      for (const Json& step : alternative.at("steps")) {
        if (!step.contains("start")) continue;
        for (const std::string& word : WordsForStart(WithWho(step, "old"), limits))
          faults.insert(RequestedFault(word).fault);
      }
    }
  }
  return faults;
}

std::deque<Json> ComposeSequence(const SequenceLimits& limits, const std::set<std::string>& wanted,
                                 Random& random) {
  constexpr int kAttempts = 200;
  SequenceComposer composer(limits, random);
  std::deque<Json> best;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    const std::deque<Json> steps = composer.Compose();
    for (const Json& step : steps) {
      if (!step.contains("start")) continue;
      if (wanted.empty() || wanted.contains(step.value("start", ""))) return steps;
      if (best.empty()) best = steps;
    }
  }
  return best;
}

}  // namespace cleave

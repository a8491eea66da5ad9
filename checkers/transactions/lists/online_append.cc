// See online_append.h.
#include "checkers/transactions/lists/online_append.h"

#include "checkers/budget.h"
#include "checkers/online/online_keys.h"
#include "checkers/promise.h"
#include "checkers/transactions/lists/append.h"
#include "checkers/transactions/lists/append_window.h"

namespace cleave {
namespace {

struct OnlineList : LongestList {
  struct Element {
    int64_t number = 0;
    bool seen = false, failed = false;
  };
  boost::unordered_flat_map<Token, Element, TokenHash> appended;
  size_t acknowledged = 0;
  bool whole = true;  // false: earlier appends may have been forgotten
};

class OnlineAppend : public OnlineChecker {
 public:
  OnlineAppend(const CheckOptions& options, OnlineAppendBounds bounds)
      : bounds_(bounds), fresh_reads_(ForbidsStaleReads(options.consistency_models)) {
    options_.consistency_models = options.consistency_models;
    options_.max_anomalies = 1;
    options_.timeout = bounds.time;
  }

  void Take(const Event& event) override {
    if (violation_ || event.process < 0) return;
    try {
      if (!given_up_) event.type == EventType::kInvoke ? Invoke(event) : Complete(event);
    } catch (const NotJudged&) {
      given_up_ = true;
    }
    if (event.type != EventType::kInvoke) ++(given_up_ ? left_out_ : judged_);
  }

  size_t live() const override {
    size_t all = open_.size() + window_.size();
    for (const Lists* lists : {&recent_, &older_}) {
      for (const auto& [key, list] : *lists) all += 1 + list->appended.size();
    }
    return all;
  }

 private:
  using Lists = boost::unordered_flat_map<Token, std::shared_ptr<OnlineList>, TokenHash>;
  struct OpenStep {
    OnlineList* list;  // kept alive by the transaction
    Token key, element;
    size_t least;  // elements that were certainly there at the invocation
  };
  struct Open {
    std::shared_ptr<WindowTransaction> transaction;
    std::vector<OpenStep> steps;
  };

  static void Require(bool understood) {
    if (!understood) throw NotJudged("not a transaction over lists with unique elements");
  }

  static bool IsAppend(const Json& step) {
    Require(step.is_array() && step.size() == 3 && step[0].is_string());
    const auto& f = step[0].get_ref<const std::string&>();
    Require(f == "r" || f == "append");
    return f != "r";
  }

  std::shared_ptr<OnlineList> ListOf(Token key) {
    if (const auto known = recent_.find(key); known != recent_.end()) return known->second;
    std::shared_ptr<OnlineList> list;
    if (const auto old = older_.find(key); old != older_.end()) {
      list = old->second;
      older_.erase(old);
    } else {
      list = std::make_shared<OnlineList>();
      list->key = keys_++;
      list->whole = !forgot_;
    }
    if (recent_.size() >= bounds_.keys) ForgetOlder();
    return recent_[key] = list;
  }

  void ForgetOlder() {
    for (const auto& [key, list] : older_) {
      // While a transaction refers to a list, its key must not get a second one.
      if (list.use_count() > 1) recent_.emplace(key, list);
      forgot_ |= list.use_count() == 1;
    }
    older_ = std::exchange(recent_, {});
  }

  void Invoke(const Event& event) {
    Require(event.key.is_null() && event.value.is_array() && !open_.contains(event.process));
    Open& open = open_[event.process];
    open.transaction = std::make_shared<WindowTransaction>(
        WindowTransaction{event.process, event.index, appends_ + 1, {}});
    open.steps.reserve(event.value.size());
    open.transaction->steps.reserve(event.value.size());
    for (const Json& step : event.value) {
      const int64_t number = IsAppend(step) ? ++appends_ : 0;
      const Token key = TokenOf(step[1]), element = TokenOf(step[2]);
      const std::shared_ptr<OnlineList> list = ListOf(key);
      if (number != 0) Require(list->appended.emplace(element, OnlineList::Element{number}).second);
      open.steps.push_back(
          {list.get(), key, element, std::max(list->acknowledged, list->elements.size())});
      open.transaction->steps.push_back({list, number});
    }
    window_.Add(event.type, open.transaction);
  }

  void Complete(const Event& event) {
    const auto place = open_.find(event.process);
    Require(place != open_.end());
    const Open open = std::move(place->second);
    open_.erase(place);
    if (event.type == EventType::kOk) Commit(open, event);
    if (event.type == EventType::kFail) Abort(open, event);
    window_.Add(event.type, open.transaction);
    if (!violation_ && WindowIsDue(event)) JudgeWindow(event);
  }

  void Commit(const Open& open, const Event& event) {
    Require(event.value.is_array() && event.value.size() == open.steps.size());
    for (size_t i = 0; i < open.steps.size() && !violation_; ++i) {
      const Json& answer = event.value[i];
      const OpenStep& asked = open.steps[i];
      WindowStep& step = open.transaction->steps[i];
      Require(IsAppend(answer) == (step.append != 0) && TokenOf(answer[1]) == asked.key);
      if (step.append != 0) {
        Require(TokenOf(answer[2]) == asked.element);
        ++asked.list->acknowledged;
      } else if (const Found found = Read(asked, answer[2])) {
        violation_ = {found, event.index, DumpJson(answer[1])};
      } else {
        step.length = answer[2].size();
      }
    }
  }

  void Abort(const Open& open, const Event& event) {
    for (size_t i = 0; i < open.steps.size(); ++i) {
      if (open.transaction->steps[i].append == 0) continue;
      OnlineList::Element& element = open.steps[i].list->appended.at(open.steps[i].element);
      element.failed = true;
      if (element.seen) violation_ = {"G1a", event.index, ""};
    }
  }

  Found Read(const OpenStep& read, const Json& answer) const {
    Require(answer.is_array() || answer.is_null());
    OnlineList& list = *read.list;
    for (size_t i = 0; i < answer.size(); ++i) {
      const Token token = TokenOf(answer[i]);
      if (i < list.elements.size()) {
        if (list.elements[i].element != token) return "incompatible-order";
        continue;
      }
      OnlineList::Element& element = list.appended[token];
      // Without real time in the promise, the append may still come.
      if (element.number == 0 && list.whole && fresh_reads_) return "unwritten";
      if (element.failed) return "G1a";
      if (std::exchange(element.seen, true)) return "duplicate-elements";
      list.elements.push_back({token, element.number});
    }
    return fresh_reads_ && answer.size() < read.least ? "G-single-realtime" : nullptr;
  }

  /// A small window costs little. A slow run should not wait until its window is full.
  bool WindowIsDue(const Event& event) const {
    constexpr size_t kSmall = 32;
    constexpr int64_t kNanosBetween = 500'000'000;
    return window_.size() <= kSmall || window_.size() >= 2 * bounds_.events ||
           event.time - judged_at_ >= kNanosBetween;
  }

  void JudgeWindow(const Event& event) {
    const History window = window_.ToHistory();
    window_.KeepLast(bounds_.events);
    judged_at_ = event.time;
    try {
      const CheckResult result = CheckAppend(window, options_);
      if (result.verdict != Verdict::kInvalid || result.anomalies.empty()) return;
      violation_ = {result.anomalies.front().name, event.index, ""};
    } catch (const OverBudget&) {
      return;  // The check at the end of the run judges these events too.
    }
  }

  OnlineAppendBounds bounds_;
  bool fresh_reads_;
  CheckOptions options_;
  boost::unordered_flat_map<int32_t, Open> open_;  // by process
  Lists recent_, older_;
  AppendWindow window_;
  int64_t keys_ = 0, appends_ = 0, judged_at_ = 0;
  bool forgot_ = false, given_up_ = false;
};

}  // namespace

std::unique_ptr<OnlineChecker> MakeOnlineAppend(const CheckOptions& options,
                                                OnlineAppendBounds bounds) {
  CheckOptions followed = options;
  followed.consistency_models = FollowPromise("append", options.consistency_models).levels;
  const NameSet models(followed.consistency_models.begin(), followed.consistency_models.end());
  if (!ProscribedAnomalies(models).contains("G1a")) return nullptr;
  return std::make_unique<OnlineAppend>(followed, bounds);
}

}  // namespace cleave

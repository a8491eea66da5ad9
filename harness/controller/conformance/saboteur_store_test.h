// The saboteur: a correct store of every data type, with one misbehaviour. The misbehaviour is a
// point in a product of dimensions, so nobody has to think of it beforehand.
#pragma once

#include <deque>

#include "harness/controller/conformance/small_store_test.h"
#include "harness/run/clients/answers.h"
#include "workloads/types/data_types.h"

namespace cleave {

struct Sabotage {
  enum What : uint8_t {
    kRefuses,
    kHangs,
    kDrops,  // It acknowledges a write, and does not apply it.
    kStops,  // Its reads show no later write.
    kForgets,
    kKeeps,  // a lock or a job, for ever
    // The rest is harmless.
    kLags,
    kFollowersRefuse,
    kEndsWithFault,  // It refuses and hangs until the fault is healed.
    kThrottles,      // It refuses requests in a fixed rhythm.
    kWhats
  };
  enum Where : uint8_t { kAllNodes, kOneNode, kOneGroup, kWheres };
  enum When : uint8_t { kFromStart, kFromFirstFault, kAfterLastFault, kAfterRestart, kWhens };

  What what = kRefuses;
  Where where = kAllNodes;
  When when = kFromStart;
  std::string function = {};  // "": every function
  bool some_keys = false;
  int period = 3;  // of kThrottles, in requests

  bool Lasts() const { return what < kLags; }
};

class Saboteur {
 public:
  /// It exceeds the time for which a store with fresh reads may miss a write.
  static constexpr std::chrono::seconds kLag{6};
  static constexpr char kNode[] = "n3";

  Saboteur(std::string type, Sabotage how) : type_(std::move(type)), how_(std::move(how)) {}

  /// The run has come to this moment.
  void Reach(Sabotage::When moment) {
    if (moment == Sabotage::kAfterLastFault && !std::exchange(healed_, true))
      misdeeds_in_faults_ = misdeeds_;
    if (moment != how_.when || std::exchange(begun_, true)) return;
    if (how_.what != Sabotage::kForgets) copy_ = store_;
    if (how_.what == Sabotage::kForgets) forgotten_ = std::exchange(holders_, {});
  }
  bool begun() const { return begun_; }
  /// How many requests it has refused or answered wrongly, or has not applied.
  int64_t misdeeds() const { return misdeeds_; }
  int64_t misdeeds_after_faults() const { return misdeeds_ - misdeeds_in_faults_; }

  Completion Serve(const Invocation& op, const std::string& node) {
    using enum Sabotage::What;
    const bool hit = begun_ && InScope(op, node);
    if (how_.what == kFollowersRefuse && node != (healed_ ? "n2" : "n1"))
      return Trouble(op, Refused("not-leader"));
    if (hit && how_.what == kThrottles && ++throttled_ % how_.period == 0) {
      ++misdeeds_;
      return Trouble(op, Refused("temporarily-unavailable", "too many requests"));
    }
    const bool passing = how_.what == kEndsWithFault && !healed_;
    if (hit && (how_.what == kRefuses || how_.what == kHangs || passing)) {
      const bool hangs = ++misdeeds_ % 2 == 0 ? how_.what != kRefuses : how_.what == kHangs;
      return Trouble(op, hangs ? Unanswered("timeout") : Refused("abort", "it is broken"));
    }
    if (type_ == "lock") return OnLock(op, hit);
    return ChangesData(op.f, op.value) && !IsRead(op.f, op.value) ? Write(op, hit) : Read(op, hit);
  }

  /// A lock ends with the session of its holder.
  void EndSession(int32_t process) {
    for (auto* locks : {&holders_, &forgotten_}) {
      std::erase_if(*locks, [process](const auto& held) { return held.second == process; });
    }
  }

  static std::string FunctionOf(const Invocation& op) {
    if (op.f == "cas" && op.value[0].is_null()) return "create";
    return op.f == "txn" && IsRead(op.f, op.value) ? "read" : op.f;
  }

 private:
  using Clock = std::chrono::steady_clock;

  /// An operation without keys is on the store's only object, which every scope has.
  static bool HasKeyWithBit(const Invocation& op, int bit) {
    std::vector<Json> keys;
    if (!op.key.is_null()) keys.push_back(op.key);
    if (op.value.contains("key") && !op.value.contains("end")) keys.push_back(op.value["key"]);
    for (const Json& step : op.value) {
      if (op.f == "txn" && step.size() == 3) keys.push_back(step[1]);
    }
    return keys.empty() || std::ranges::any_of(keys, [bit](const Json& key) {
             const std::string text = key.is_string() ? key.get<std::string>() : DumpJson(key);
             return (text.back() >> bit & 1) == 0;
           });
  }

  bool InScope(const Invocation& op, const std::string& node) const {
    return (how_.where != Sabotage::kOneNode || node == kNode) &&
           (how_.where != Sabotage::kOneGroup || HasKeyWithBit(op, 1)) &&
           (!how_.some_keys || HasKeyWithBit(op, 0)) &&
           (how_.function.empty() || FunctionOf(op) == how_.function);
  }

  Completion Write(const Invocation& op, bool hit) {
    using enum Sabotage::What;
    if (hit && how_.what == kDrops) {
      const Completion done = SmallStore(store_).Apply(type_, op);
      misdeeds_ += done.outcome == Outcome::kOk;
      return done;
    }
    Completion done = store_.Apply(type_, op);
    if (hit && how_.what == kKeeps && op.f != "enqueue" && done.outcome == Outcome::kOk) {
      ++misdeeds_;  // The job is reserved, and nobody ever gets it.
      return op.f == "drain" ? Succeeded(Json::array()) : Refused("empty");
    }
    if (begun_ && how_.what == kLags) delayed_.emplace_back(Clock::now() + kLag, op);
    if (!begun_ || how_.what != kForgets) return done;
    if (!hit && done.outcome != Outcome::kOk) return done;  // It must not repair the copy.
    return Choose(std::move(done), copy_.Apply(type_, op), hit);
  }

  Completion Read(const Invocation& op, bool hit) {
    using enum Sabotage::What;
    for (; !delayed_.empty() && delayed_.front().first <= Clock::now(); delayed_.pop_front()) {
      copy_.Apply(type_, delayed_.front().second);
    }
    const auto creates_table = [&op](const auto& late) {
      return late.second.f == "create" && late.second.value.at("table") == op.value.at("table");
    };
    if (hit && type_ == "sql" && std::ranges::any_of(delayed_, creates_table))
      return Refused("abort", "there is no such table");
    Completion done = store_.Apply(type_, op);
    if (!begun_ || (how_.what != kStops && how_.what != kForgets && how_.what != kLags))
      return done;
    return Choose(std::move(done), copy_.Apply(type_, op), hit);
  }

  Completion Choose(Completion right, Completion of_copy, bool hit) {
    misdeeds_ += hit && (right.outcome != of_copy.outcome || right.value != of_copy.value);
    return hit ? std::move(of_copy) : std::move(right);
  }

  /// A release that fails has not happened, but a commit ends the holding in any case.
  Completion Trouble(const Invocation& op, Completion done) {
    if (op.f == "commit" || done.outcome == Outcome::kInfo) EndSession(op.process);
    return done;
  }

  Completion OnLock(const Invocation& op, bool hit) {
    using enum Sabotage::What;
    const std::string key = op.key;
    if (op.f == "acquire") {
      if (!hit && forgotten_.contains(key)) holders_.insert(forgotten_.extract(key));
      if (holders_.contains(key)) return Refused("conflict");
      misdeeds_ += hit && (how_.what == kDrops || forgotten_.contains(key));
      if (!hit || how_.what != kDrops) holders_[key] = op.process;
      return Succeeded(nullptr);
    }
    const bool keeps = hit && (how_.what == kKeeps || how_.what == kDrops);
    misdeeds_ += keeps && holders_.contains(key);
    forgotten_.erase(key);
    if (!keeps) holders_.erase(key);
    if (holders_.contains(key)) holders_[key] = kNemesis;  // No session frees it.
    return Succeeded(nullptr);
  }

  const std::string type_;
  const Sabotage how_;
  bool begun_ = false, healed_ = false;
  int64_t misdeeds_ = 0, misdeeds_in_faults_ = 0, throttled_ = 0;
  SmallStore store_, copy_;  // The reads of a replica that stops, forgets or lags show the copy.
  std::deque<std::pair<Clock::time_point, Invocation>> delayed_;
  std::map<std::string, int32_t> holders_, forgotten_;
};

}  // namespace cleave

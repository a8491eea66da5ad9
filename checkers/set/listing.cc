// See listing.h.
#include "checkers/set/listing.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/register/after_write.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class ListedFolder {
 public:
  explicit ListedFolder(Findings* findings) : f_(*findings), places_(f_.values().size(), kNone) {}

  /// Takes the adds and removes in call order.
  void Change(uint32_t change) {
    const Operation& op = f_.op(change);
    if (places_[op.input] == kNone) {
      places_[op.input] = static_cast<uint32_t>(objects_.size());
      objects_.push_back({op.input});
    }
    Object& object = objects_[places_[op.input]];
    changes_.push_back({change, object.last_change});
    object.last_change = static_cast<uint32_t>(changes_.size() - 1);
    if (op.outcome == Outcome::kFail) return;
    if (op.function == kAdd) {
      object.may_be_added = std::min(object.may_be_added, op.call);
      object.added = std::min(object.added, op.ret);
      object.may_be_gone = kNever;
    } else {
      object.removed = std::min(object.removed, op.ret);
      object.may_be_gone = std::min(object.may_be_gone, op.call);
    }
  }

  /// Begins the next folder.
  void Clear() {
    for (const Object& object : objects_) places_[object.name] = kNone;
    objects_.clear();
    changes_.clear();
    writes_.clear();
  }

  void Judge(uint32_t listing) {
    const Operation& op = f_.op(listing);
    const auto listed =
        op.output == kNull ? std::span<const ValueId>() : f_.values().Elements(op.output);
    if (!listed.empty() && f_.values().kind(listed.back()) == ValueKind::kMap) {
      const std::string why = TextAt(f_.values().ToJson(listed.back()), "endless");
      if (!why.empty()) return ReportEndless(listing, why);
    }
    f_.Step(listed.size() + objects_.size(), listing);
    if (!Mark(listed, listing)) ReportStrangers({listed.begin(), listed.end()}, listing);
    std::vector<std::pair<ValueId, bool>> doubtful;
    for (const Object& object : objects_) {
      const bool present = object.listed_by == listing;
      const bool plain = present ? object.may_be_added < op.ret && object.removed > op.call
                                 : object.added > op.call || object.may_be_gone < op.ret;
      if (!plain) doubtful.emplace_back(object.name, present);
    }
    std::ranges::sort(doubtful);
    for (const auto& [object, present] : doubtful) {
      const auto why = WritesOf(object).Judge(op, present ? kPresent : kAbsent);
      if (!why) continue;
      if (why->kind == Breach::kReplaced) {
        Report(present ? "still-listed" : "unlisted", listing, object, *why, "");
      } else {
        Report("unexpected", listing, object, *why,
               why->kind == Breach::kFailedWrite ? ", whose add had certainly failed"
                                                 : ", which nobody had added");
      }
    }
  }

 private:
  using Breach = WritesOfRegister::Breach;
  static constexpr ValueId kAbsent = 0, kPresent = 1;

  /// These moments settle most listings without a look at the single changes.
  struct Object {
    ValueId name;
    uint32_t last_change = kNone, listed_by = kNone;
    Position may_be_added = kNever, added = kNever;  // the first call, and the first return
    Position removed = kNever;                       // the first return
    Position may_be_gone = kNever;  // the first call of a remove after that of the last add
  };
  struct LinkedChange {
    uint32_t operation, before;
  };

  /// Returns false if an object is listed twice or has no changes.
  bool Mark(std::span<const ValueId> listed, uint32_t listing) {
    bool plain = true;
    for (const ValueId name : listed) {
      plain &= places_[name] != kNone &&
               std::exchange(objects_[places_[name]].listed_by, listing) != listing;
    }
    return plain;
  }

  void ReportStrangers(std::vector<ValueId> listed, uint32_t listing) {
    std::ranges::sort(listed);
    for (size_t i = 0; i < listed.size(); ++i) {
      if (i > 0 && listed[i] == listed[i - 1]) {
        Report("duplicated", listing, listed[i], {}, " twice");
      } else if (places_[listed[i]] == kNone) {
        Report("unexpected", listing, listed[i], {}, ", which nobody had added");
      }
    }
  }

  const WritesOfRegister& WritesOf(ValueId name) {
    const auto [entry, fresh] = writes_.try_emplace(name, f_.history(), kAbsent);
    if (!fresh) return entry->second;
    std::vector<uint32_t> changes;
    for (uint32_t c = objects_[places_[name]].last_change; c != kNone; c = changes_[c].before) {
      changes.push_back(changes_[c].operation);
    }
    for (auto c = changes.rbegin(); c != changes.rend(); ++c) {
      entry->second.Add(*c, f_.op(*c).function == kAdd ? kPresent : kAbsent);
    }
    return entry->second;
  }

  void ReportEndless(uint32_t listing, const std::string& why) {
    const KeyId key = f_.op(listing).key;
    f_.Report("endless-listing", key, {listing}, [&] {
      return Explained{Format("The pages{} had no end: {}.", f_.Of(key), why),
                       {{"accused", Json::array({f_.op(listing).call})}}};
    });
  }

  void Report(const char* name, uint32_t listing, ValueId object, const Breach& why,
              const char* remark) {
    const KeyId key = f_.op(listing).key;
    f_.Report(name, key, {why.source, why.replacer, listing}, [&] {
      const History& history = f_.history();
      const bool lacks = why.replacer != kNone && f_.op(why.replacer).function == kAdd;
      std::string text = Format("A listing{}{} {} {}{}", f_.Of(key), OnNode(history, listing),
                                lacks ? "lacked object" : "had object", f_.Text(object), remark);
      Json detail = {{"element", f_.values().ToShortJson(object)},
                     {"accused", Json::array({f_.op(listing).call})}};
      if (why.replacer != kNone) {
        detail["missed"] = f_.op(why.replacer).call;
        text += Format(
            ", although it began {} its {} had been acknowledged{}.\n"
            "{} was called after {} had returned, and nothing had {} the object since",
            HowLongAfter(history, why.replacer, listing), lacks ? "add" : "removal",
            OnNode(history, why.replacer), Capital(f_.Name(listing)), f_.Name(why.replacer),
            lacks ? "removed" : "added");
      }
      return Explained{text + ".", detail};
    });
  }

  Findings& f_;
  std::vector<uint32_t> places_;  // by value: where it is in objects_
  std::vector<Object> objects_;
  std::vector<LinkedChange> changes_;
  std::map<ValueId, WritesOfRegister> writes_;  // of the objects that were in doubt
};

}  // namespace

CheckResult CheckListing(const History& history, const CheckOptions& options) {
  return Judged("listing", history, options, [&](Findings* f) {
    const FunctionId remove = FunctionNamed(history, "remove");
    const ByKey keys(history);
    uint64_t judged = 0;
    ListedFolder folder(f);
    for (size_t k = 0; k < keys.size(); ++k) {
      folder.Clear();
      std::vector<uint32_t> listings;
      for (const uint32_t i : keys.Operations(k)) {
        const Operation& op = f->op(i);
        if (op.function == kAdd || op.function == remove) {
          folder.Change(i);
        } else if (op.function != kRead) {
          UnknownFunction(history, i, "add, remove, read");
        } else if (op.outcome == Outcome::kOk && op.output != kNoValue) {
          listings.push_back(i);
        }
      }
      for (const uint32_t listing : listings) folder.Judge(listing);
      judged += listings.size();
    }
    return Shown{
        .valid = Format("none of {} missed an earlier change", NumberOf("listing", judged)),
        .unknown = judged == 0 ? "no listing was ok, so nothing observed the store" : "",
        .data = {{"keys", keys.size()}, {"listings", judged}}};
  });
}

}  // namespace cleave

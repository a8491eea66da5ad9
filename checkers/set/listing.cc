// See listing.h.
#include "checkers/set/listing.h"

#include <algorithm>
#include <map>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/register/after_write.h"
#include "checkers/words.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class ListedFolder {
 public:
  explicit ListedFolder(Findings* findings) : f_(*findings) {}

  /// Takes the adds and removes in call order.
  void Change(uint32_t change) {
    const Operation& op = f_.op(change);
    objects_.try_emplace(op.input, f_.history(), kAbsent)
        .first->second.Add(change, op.function == kAdd ? kPresent : kAbsent);
  }

  void Judge(uint32_t listing) {
    const Operation& op = f_.op(listing);
    std::vector<ValueId> listed;
    if (op.output != kNull)
      std::ranges::copy(f_.values().Elements(op.output), std::back_inserter(listed));
    if (!listed.empty() && f_.values().kind(listed.back()) == ValueKind::kMap) {
      const std::string why = TextAt(f_.values().ToJson(listed.back()), "endless");
      if (!why.empty()) return ReportEndless(listing, why);
    }
    std::ranges::sort(listed);
    f_.Step(listed.size() + objects_.size(), listing);
    for (size_t i = 0; i < listed.size(); ++i) {
      if (i > 0 && listed[i] == listed[i - 1]) {
        Report("duplicated", listing, listed[i], {}, " twice");
      } else if (!objects_.contains(listed[i])) {
        Report("unexpected", listing, listed[i], {}, ", which nobody had added");
      }
    }
    for (const auto& [object, writes] : objects_) {
      const bool present = std::ranges::binary_search(listed, object);
      const auto why = writes.Judge(op, present ? kPresent : kAbsent);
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

  void ReportEndless(uint32_t listing, const std::string& why) {
    const KeyId key = f_.op(listing).key;
    f_.Report("endless-listing", key, {listing}, [&] {
      return Explained{"The pages" + f_.Of(key) + " had no end: " + why + ".",
                       {{"accused", Json::array({f_.op(listing).call})}}};
    });
  }

  void Report(const char* name, uint32_t listing, ValueId object, const Breach& why,
              const char* remark) {
    const KeyId key = f_.op(listing).key;
    f_.Report(name, key, {why.source, why.replacer, listing}, [&] {
      const History& history = f_.history();
      const bool lacks = why.replacer != kNone && f_.op(why.replacer).function == kAdd;
      std::string text = "A listing" + f_.Of(key) + OnNode(history, listing) +
                         (lacks ? " lacked object " : " had object ") + f_.Text(object) + remark;
      Json detail = {{"element", f_.values().ToShortJson(object)},
                     {"accused", Json::array({f_.op(listing).call})}};
      if (why.replacer != kNone) {
        detail["missed"] = f_.op(why.replacer).call;
        text += ", although it began " + HowLongAfter(history, why.replacer, listing) + " its " +
                (lacks ? "add" : "removal") + " had been acknowledged" +
                OnNode(history, why.replacer) + ".\n" + Capital(f_.Name(listing)) +
                " was called after " + f_.Name(why.replacer) + " had returned, and nothing had " +
                (lacks ? "removed" : "added") + " the object since";
      }
      return Explained{text + ".", detail};
    });
  }

  Findings& f_;
  std::map<ValueId, WritesOfRegister> objects_;
};

}  // namespace

CheckResult CheckListing(const History& history, const CheckOptions& options) {
  return Judged("listing", history, options, [&](Findings* f) {
    const FunctionId remove = FunctionNamed(history, "remove");
    const ByKey keys(history);
    uint64_t judged = 0;
    for (size_t k = 0; k < keys.size(); ++k) {
      ListedFolder folder(f);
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
    return Shown{.valid = "none of " + NumberOf("listing", judged) + " missed an earlier change",
                 .unknown = judged == 0 ? "no listing was ok, so nothing observed the store" : "",
                 .data = {{"keys", keys.size()}, {"listings", judged}}};
  });
}

}  // namespace cleave

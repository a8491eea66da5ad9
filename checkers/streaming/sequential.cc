// Checks that the writes of one process are seen in their order: it writes subkeys one after the
// other, and others read them in reverse.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/streaming/sightings.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/with_promise.h"

namespace cleave {
namespace {

class SubkeyReads {
 public:
  explicit SubkeyReads(Findings* findings) : findings_(*findings) {}

  Shown Run() {
    const auto ops = findings_.history().operations();
    for (uint32_t i = 0; i < ops.size(); ++i) {
      findings_.Step(1, i);
      const Operation& op = ops[i];
      if (op.function == kWrite) {
        uint32_t& writer = writer_.try_emplace(uint64_t{op.key} << 32 | op.input, i).first->second;
        if (ops[writer].outcome == Outcome::kFail) writer = i;
      } else if (op.function != kRead) {
        UnknownFunction(findings_.history(), i, "read, write");
      }
    }
    for (uint32_t i = 0; i < ops.size(); ++i) {
      const Operation& op = ops[i];
      const bool answered = op.outcome == Outcome::kOk && op.output != kNoValue;
      if (op.function == kRead && answered && op.output != kNull) Read(i);
    }
    Shown shown;
    shown.data = {
        {"all", all_}, {"some", some_}, {"none", none_}, {"bad", findings_.Count("trailing-nil")}};
    if (all_ + some_ == 0) {
      shown.unknown = "no read saw any subkey, so there was no order to judge";
    }
    shown.valid = "all " + std::to_string(all_ + some_) +
                  " reads that saw a subkey saw all that were written before it";
    return shown;
  }

  /// Compares each subkey that was read with its write. Call Run first.
  Shown Follow() const {
    const auto name = [this](uint32_t op, uint32_t number) {
      const KeyId key = findings_.op(op).key;
      return "subkey " + std::to_string(number) +
             (key != kNoKey ? findings_.Of(key) : " of " + findings_.Text(findings_.op(op).input));
    };
    Sightings sightings(&findings_, name);
    for (const auto& [read, write, list] : reads_) {
      const auto seen = values().Elements(list);
      for (auto number = static_cast<uint32_t>(seen.size()); const ValueId value : seen) {
        // Jepsen's subkeys are names. On an independent key, each subkey holds its number.
        const bool right = findings_.op(read).key == kNoKey || value == values().FindInt(number);
        if (value == kNull) {
          if (write != kNone) sightings.Lacks(read, write, number);
        } else if (right && sightings.CanPrecede(write, read)) {
          sightings.Shows(read, write, number);
        } else {
          sightings.Unwritten(read, write, findings_.Text(value) + " in " + name(read, number));
          break;
        }
        --number;
      }
    }
    return sightings.Judge();
  }

 private:
  struct SubkeyRead {
    uint32_t read, write;
    ValueId list;
  };

  const ValueTable& values() const { return findings_.values(); }

  void Read(uint32_t i) {
    ValueId key = findings_.op(i).input;
    ValueId list = findings_.op(i).output;
    if (values().IsList(list) && values().Elements(list).size() == 2 &&
        values().IsList(values().Elements(list)[1])) {
      key = values().Elements(list)[0];
      list = values().Elements(list)[1];
    }
    if (!values().IsList(list)) {
      throw std::invalid_argument("a read returns [key, [subkey or null, …]]; " +
                                  findings_.Name(i) + " has " + findings_.Text(list));
    }
    const auto seen = values().Elements(list);
    findings_.Step(seen.size(), i);
    const auto writer = writer_.find(uint64_t{findings_.op(i).key} << 32 | key);
    reads_.push_back({i, writer == writer_.end() ? kNone : writer->second, list});
    ValueId later = kNoValue;  // the last seen subkey, written after those that follow in the list
    bool bad = false;          // only the first gap of a read is reported
    for (size_t at = 0; at < seen.size(); ++at) {
      if (seen[at] != kNull) {
        later = seen[at];
      } else if (later != kNoValue && !std::exchange(bad, true)) {
        Bad(i, key, later, at, seen.size());
      }
    }
    (later == kNoValue ? none_ : Nulls(seen) ? some_ : all_) += 1;
  }
  static bool Nulls(std::span<const ValueId> seen) {
    return std::find(seen.begin(), seen.end(), kNull) != seen.end();
  }

  void Bad(uint32_t read, ValueId key, ValueId later, size_t at, size_t size) {
    const uint32_t write = reads_.back().write;
    findings_.Report("trailing-nil", findings_.op(read).key, {read, write}, [&] {
      return Explained{"A read saw a later write of a client, but not an earlier one.\n" +
                           findings_.Name(read) + " saw subkey " + findings_.Text(later) + " of " +
                           findings_.Text(key) + " but did not find subkey number " +
                           std::to_string(size - at) +
                           ", which the same process had written before " + "it.",
                       {{"key", values().ToShortJson(key)}, {"place", size - at}}};
    });
  }

  Findings& findings_;
  boost::unordered_flat_map<uint64_t, uint32_t> writer_;  // by (independent key, key written)
  std::vector<SubkeyRead> reads_;
  uint64_t all_ = 0, some_ = 0, none_ = 0;
};

}  // namespace

CheckResult CheckSequential(const History& history, const CheckOptions& options) {
  const auto narrow = [](Findings* findings) { return SubkeyReads(findings).Run(); };
  const auto more = [](Findings* findings) {
    SubkeyReads reads(findings);
    reads.Run();
    return reads.Follow();
  };
  return WithPromise(Judged("sequential", history, options, narrow), history, options, more);
}

}  // namespace cleave

// Models of locks and semaphores. It is impossible to acquire a lock that is not free, or to
// release one that is not held. If a client was refused, its operation failed. The model sees a
// failed operation only if its error is `mismatch`: the lock's state did not allow the operation.
#include "checkers/lock/owned_lock.h"
#include "checkers/object/model.h"
#include "checkers/shapes/forms.h"
#include "harness/history/numbers/decimal.h"

namespace cleave {
namespace {

/// The state is the number of holders.
class SemaphoreModel : public Model {
 public:
  explicit SemaphoreModel(const ModelContext& context) : permits_(context.permits) {}
  SemaphoreModel(const ModelContext&, uint32_t permits) : permits_(permits) {}
  ModelState Initial() const override { return {0}; }
  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    const bool acquire = op.function == kAcquire;
    if (op.mismatch) {
      if (state[0] == (acquire ? permits_ : 0)) next->push_back(state);
    } else if (acquire && state[0] < permits_) {
      next->push_back({state[0] + 1});
    } else if (!acquire && state[0] > 0) {
      next->push_back({state[0] - 1});
    }
  }
  std::string Describe(const ModelState& state) const override {
    if (permits_ == 1) return state[0] == 0 ? "free" : "held";
    return std::to_string(state[0]) + " of " + std::to_string(permits_) + " held";
  }

 private:
  const uint32_t permits_;
};

/// The state: the owner + 1 (0: free), how often the owner holds the lock, and the last token.
class OwnedMutexModel : public Model {
 public:
  OwnedMutexModel(const ModelContext& context, OwnedLock lock)
      : history_(*context.history),
        values_(history_.values()),
        most_(lock.most_holds),
        fenced_(lock.fenced) {}
  ModelState Initial() const override { return {0, 0, kNoValue}; }
  bool HasOwners() const override { return true; }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    const uint32_t owner = static_cast<uint32_t>(op.process) + 1;
    const bool mine = state[0] == owner;
    if (op.mismatch) {
      const bool possible =
          op.function == kAcquire ? state[0] == 0 || (mine && state[1] < most_) : mine;
      if (!possible) next->push_back(state);
    } else if (op.function != kAcquire) {
      if (!mine) return;
      next->push_back({state[1] > 1 ? owner : 0, state[1] - 1, state[2]});
    } else if (state[0] == 0 || (mine && state[1] < most_)) {
      uint32_t token = state[2];
      if (!fenced_ || Token(op.output, mine, &token)) {
        next->push_back({owner, state[1] + 1, token});
      }
    }
  }

  std::string Describe(const ModelState& state) const override {
    const std::string token =
        state[2] == kNoValue ? "" : ", the last token being " + values_.ToShortText(state[2]);
    if (state[0] == 0) return "free" + token;
    return "held by process " + history_.ProcessName(static_cast<int32_t>(state[0] - 1)) +
           (state[1] > 1 ? ", " + std::to_string(state[1]) + " times" : "") + token;
  }

 private:
  /// Whether `output` can have the token. A token is larger than all before it, but a holder that
  /// acquires again gets the same one.
  bool Token(ValueId output, bool again, uint32_t* last) const {
    const ValueId token = FencingToken(values_, output);
    if (token == kNoValue) return true;
    if (*last != kNoValue) {
      const auto order = CompareNumbers(values_, token, *last);
      if (again) return order == 0;
      if (order <= 0) return false;
    }
    *last = token;
    return true;
  }

  const History& history_;
  const ValueTable& values_;
  const uint32_t most_;
  const bool fenced_;
};

}  // namespace

std::vector<ModelInfo> LockModels() {
  return {
      {"mutex",
       "a lock that anybody may release: acquire, release",
       "the lock is",
       MakeModel<SemaphoreModel, 1>,
       {"acquire", "release"}},
      {"owner-mutex",
       "a lock that its owner releases",
       "the lock is",
       MakeModel<OwnedMutexModel, kOwnerMutex>,
       {"acquire", "release"}},
      {"reentrant-mutex",
       "a lock that its owner may acquire again",
       "the lock is",
       MakeModel<OwnedMutexModel, kReentrantMutex>,
       {"acquire", "release"}},
      {"fenced-mutex",
       "a lock with an owner that gives ever larger tokens",
       "the lock is",
       MakeModel<OwnedMutexModel, kFencedMutex>,
       {"acquire", "release"}},
      {"semaphore",
       "at most k holders: acquire, release",
       "the semaphore's state is",
       MakeModel<SemaphoreModel>,
       {"acquire", "release"}},
  };
}

}  // namespace cleave

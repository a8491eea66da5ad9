// Helpers for writing generators. The combinators share them.
//
// Invariant of every combinator: Next and Update depend on their arguments alone. A node is never
// changed once it is shared, and is returned as it is if its parts stayed the same.
#pragma once

#include <algorithm>
#include <climits>

#include "harness/run/generator.h"

namespace cleave::gen {

inline Step Done() { return Step{}; }

/// Nothing to do now; ask `next` again at `time`, or after the next event.
inline Step Pending(GeneratorPtr next, int64_t time = INT64_MAX) {
  Step step;
  step.kind = Step::Kind::kPending;
  step.time = time;
  step.next = std::move(next);
  return step;
}

inline Step Ask(const GeneratorPtr& g, const Context& context) {
  return g ? g->Next(context, g) : Done();
}

inline GeneratorPtr Tell(const GeneratorPtr& g, const Context& context,
                         const GeneratorEvent& event) {
  return g ? g->Update(context, event, g) : nullptr;
}

/// A number in [0, bound) from Context::chance, independent for each salt; 0 where chance is 0.
inline uint64_t Draw(const Context& context, uint64_t salt, uint64_t bound) {
  if (context.chance == 0) return 0;
  uint64_t z = context.chance + salt * 0x9e3779b97f4a7c15;
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return static_cast<uint64_t>((static_cast<unsigned __int128>(z ^ (z >> 31)) * bound) >> 64);
}

/// One of the free threads, of which there must be one.
inline int32_t FreeThread(const Context& context) {
  return context.free[Draw(context, 1, context.free.size())];
}

/// Emits an operation on a free thread, of which there must be one: at `time`, or now if that has
/// passed.
inline Step Emit(const Context& context, Op op, GeneratorPtr next, int64_t time = 0) {
  Step step;
  step.kind = Step::Kind::kOp;
  step.op = std::move(op);
  step.thread = FreeThread(context);
  step.time = std::max(context.time, time);
  step.next = std::move(next);
  return step;
}

/// Whether a leaf cannot emit an operation now, because no thread is free. *step is then its
/// answer. With no threads at all the leaf is exhausted, because nothing could ever take an
/// operation.
bool Blocked(const Context& context, const GeneratorPtr& self, Step* step);

/// What is left of the generator inside a TimeLimit. Any other generator stays as it is.
GeneratorPtr WithoutTimeLimit(GeneratorPtr g);

/// A generator that changes what another one emits.
class Wrapper : public Generator {
 public:
  explicit Wrapper(GeneratorPtr g) : g_(std::move(g)) {}
  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    GeneratorPtr g = Tell(g_, context, event);
    return g == g_ ? self : With(std::move(g));
  }

 protected:
  /// The same generator around `g`, which follows g_. It may be nullptr.
  virtual GeneratorPtr With(GeneratorPtr g) const = 0;

  const GeneratorPtr g_;
};

/// A set of threads: a range of numbers, or the threads that a predicate accepts.
struct ThreadSet {
  int32_t low = 0, high = INT32_MAX;   // inclusive
  std::function<bool(int32_t)> which;  // replaces the range if set
  bool with_nemesis = false;           // in addition to the range
  bool Has(int32_t thread) const {
    if (which) return which(thread);
    return (thread >= low && thread <= high) || (with_nemesis && thread == kNemesis);
  }
};
inline ThreadSet ClientThreads() { return {0, INT32_MAX, nullptr, false}; }
inline ThreadSet NemesisThread() { return {kNemesis, kNemesis, nullptr, false}; }

/// The context as a part of the threads sees it. It is borrowed from a pool, so that a step
/// allocates nothing.
class Narrowed {
 public:
  Narrowed(const Context& context, const ThreadSet& set);
  ~Narrowed();
  Narrowed(const Narrowed&) = delete;
  Narrowed& operator=(const Narrowed&) = delete;
  const Context& operator*() const { return *context_; }
  const Context* operator->() const { return context_.get(); }

 private:
  std::unique_ptr<Context> context_;
};

/// Chooses the soonest of several answers. If a part is pending only until a time before the
/// soonest operation, the result is pending as well: at that time the part may have a sooner
/// operation.
class Soonest {
 public:
  /// Takes the answer of part `index`. Returns whether it is the soonest operation so far.
  bool Offer(size_t index, Step step);
  /// Whether nothing could be sooner.
  bool Decided(const Context& context) const {
    return best_.kind == Step::Kind::kOp && best_.time <= context.time && pending_ > context.time;
  }
  /// Notes a part that is busy but not exhausted.
  void OfferBusy() { any_pending_ = true; }
  /// kOp: the operation of part `index()`. kPending: ask `self` again. kDone: all parts are
  /// exhausted.
  Step Take(const GeneratorPtr& self);
  size_t index() const { return index_; }

 private:
  Step best_;
  size_t index_ = 0;
  bool any_pending_ = false;
  int64_t pending_ = INT64_MAX;
};

}  // namespace cleave::gen

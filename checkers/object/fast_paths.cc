// See fast_paths.h.
#include "checkers/object/fast_paths.h"

#include <algorithm>
#include <set>

namespace cleave {
namespace {

/// The elements that an operation puts, takes or shows.
std::set<ValueId> ElementsSpokenOf(const ObjectHistory& object,
                                   std::span<const uint32_t> evidence) {
  std::set<ValueId> elements;
  for (const uint32_t i : evidence) {
    const ModelOp& op = object.ops[i];
    elements.insert(op.input);
    if (op.output != kNoValue && object.values().IsList(op.output)) {
      const auto shown = object.values().Elements(op.output);
      elements.insert(shown.begin(), shown.end());
    } else {
      elements.insert(op.output);
    }
  }
  elements.erase(kNull);
  elements.erase(kNoValue);
  return elements;
}

struct PathOfModel {
  /// The operations that explain a violation, beside its evidence.
  enum Context : uint8_t {
    kSameElements,
    kAllChanges,
    kNothing,    // How other processes used a lock says nothing about who holds it now.
    kWholePast,  // A version rests on all before it.
  };

  std::string_view model;
  FastResult (*check)(const ObjectHistory&, const ModelContext&, std::vector<uint32_t>* order);
  Context context = kSameElements;
};

template <auto path>
FastResult WithoutContext(const ObjectHistory& object, const ModelContext&,
                          std::vector<uint32_t>* order) {
  return path(object, order);
}

FastResult CheckMutexPath(const ObjectHistory& object, std::vector<uint32_t>* order) {
  return CheckSemaphorePath(object, 1, order);
}

FastResult SemaphorePathIn(const ObjectHistory& object, const ModelContext& context,
                           std::vector<uint32_t>* order) {
  return CheckSemaphorePath(object, context.permits, order);
}

template <OwnedLock lock>
FastResult OwnedLockPathOf(const ObjectHistory& object, const ModelContext&,
                           std::vector<uint32_t>* order) {
  return CheckOwnedLockPath(object, lock, order);
}

FastResult VersionedPathIn(const ObjectHistory& object, const ModelContext& context,
                           std::vector<uint32_t>* order) {
  return CheckVersionedPath(object, context.initial, order);
}

constexpr PathOfModel kPathsOfModels[] = {
    {"fifo-queue", WithoutContext<CheckFifoPath>},
    {"priority-queue", WithoutContext<CheckPriorityPath>},
    {"unordered-queue", WithoutContext<CheckBagPath>},
    {"stack", WithoutContext<CheckStackPath>},
    {"linearizable-counter", WithoutContext<CheckCounterPath>, PathOfModel::kAllChanges},
    {"linearizable-ids", WithoutContext<CheckIdsPath>},
    {"list", WithoutContext<CheckListPath>},
    {"linearizable-set", WithoutContext<CheckGrowSetPath>},
    {"mutex", WithoutContext<CheckMutexPath>, PathOfModel::kNothing},
    {"semaphore", SemaphorePathIn, PathOfModel::kNothing},
    {"owner-mutex", OwnedLockPathOf<kOwnerMutex>, PathOfModel::kNothing},
    {"reentrant-mutex", OwnedLockPathOf<kReentrantMutex>, PathOfModel::kNothing},
    {"fenced-mutex", OwnedLockPathOf<kFencedMutex>, PathOfModel::kNothing},
    {"versioned-register", VersionedPathIn, PathOfModel::kWholePast},
};

/// Its `check` is nullptr if the model has no fast path.
PathOfModel PathFor(std::string_view model) {
  const auto* row = std::ranges::find(kPathsOfModels, model, &PathOfModel::model);
  return row != std::end(kPathsOfModels) ? *row : PathOfModel{model, nullptr};
}

}  // namespace

FastResult CheckFastPath(std::string_view model, const ObjectHistory& object, uint32_t permits,
                         std::vector<uint32_t>* order, ValueId initial) {
  const PathOfModel path = PathFor(model);
  return path.check != nullptr ? path.check(object, {object.history, initial, permits}, order)
                               : NotApplicable();
}

std::vector<uint32_t> WithWhatItSpeaksOf(std::string_view model, const ObjectHistory& object,
                                         const FastResult& violation) {
  const PathOfModel::Context context = PathFor(model).context;
  if (context == PathOfModel::kNothing) return violation.evidence;
  if (context == PathOfModel::kWholePast) return {};
  const bool sums = context == PathOfModel::kAllChanges;
  const std::set<ValueId> elements = ElementsSpokenOf(object, violation.evidence);
  Position end = 0;
  for (const uint32_t i : violation.evidence) {
    end = std::max(end, object.ops[i].crashed() ? object.ops[i].call : object.ops[i].ret);
  }
  std::vector<uint32_t> all;
  for (uint32_t i = 0; i < object.ops.size(); ++i) {
    const ModelOp& op = object.ops[i];
    const bool spoken_of =
        op.call < end &&
        (sums ? op.function != kRead : elements.contains(op.input) || elements.contains(op.output));
    if (spoken_of || std::binary_search(violation.evidence.begin(), violation.evidence.end(), i))
      all.push_back(i);
  }
  return all;
}

}  // namespace cleave

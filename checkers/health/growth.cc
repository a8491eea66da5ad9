// Finds leaks: see health.h. Healthy stores grow too, but in steps (a new segment of the log), at
// their start, or within what they have allocated before (a cache, a heap of fixed size). A leak
// grows with every operation.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/health/health.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

using NodeSamples = std::span<const ResourceSample* const>;

struct GrowingResource {
  const char *name, *noun;
  int64_t (*amount)(const ResourceSample&);
  // So much growth is no leak: in any case, for each client's connection, and for each operation.
  int64_t harmless, per_client, per_operation;
  bool in_bytes = true;
};

int64_t MemoryInUse(const ResourceSample& s) { return s.memory; }
int64_t DiskInUse(const ResourceSample& s) { return s.disk; }
/// A store may keep each of its files open.
int64_t SpareDescriptors(const ResourceSample& s) { return s.descriptors - s.files; }

constexpr GrowingResource kGrowingMemory = {"memory-growth", "memory",  MemoryInUse,
                                            16'000'000,      3'000'000, 16'000};
constexpr GrowingResource kGrowingDisk = {"disk-growth", "data directory", DiskInUse, 24'000'000, 0,
                                          64'000};
constexpr GrowingResource kGrowingDescriptors = {
    "descriptor-growth", "open descriptors", SpareDescriptors, 16, 8, 0, false};

/// An operation may write several values, and a store keeps each in its log, its tables and more.
constexpr int64_t kCopiesOfValue = 50;
constexpr int64_t kLongestStart = 30'000'000'000;

class GrowthSearch {
 public:
  GrowthSearch(const History& history, const GrowingResource& resource, int64_t value_size)
      : history_(history), resource_(resource), value_size_(value_size) {}

  /// A leak may begin with a fault, so the second half is a window of its own.
  void Look(NodeSamples samples) {
    LookAtWindow(samples);
    LookAtWindow(samples.subspan(samples.size() / 2));
  }
  void AddTo(std::vector<HealthWarning>* warnings) const {
    if (worst_ > 0) warnings->push_back({resource_.name, text_});
  }

 private:
  /// How many operations had been called by then.
  int64_t Operations(const ResourceSample* sample) const {
    const auto times = history_.times();
    return std::ranges::upper_bound(times, sample->ms * 1'000'000, {}, &Times::call) -
           times.begin();
  }

  /// Whether the amount grew in each quarter of the operations.
  bool Steady(NodeSamples samples, int64_t (*amount)(const ResourceSample&), int64_t growth) const {
    const int64_t begin = Operations(samples.front()), end = Operations(samples.back());
    const ResourceSample* before = samples.front();
    for (int quarter = 1; quarter <= 4; ++quarter) {
      const int64_t due = begin + (end - begin) * quarter / 4;
      const ResourceSample* after = *std::ranges::min_element(
          samples, {}, [&](const ResourceSample* s) { return std::abs(Operations(s) - due); });
      if (amount(*after) - amount(*before) < growth / 16) return false;
      before = after;
    }
    return true;
  }

  /// A client that gets no answer connects again as a new process.
  int64_t Clients(int64_t begin, int64_t end) const {
    std::set<int32_t> processes;
    for (int64_t i = begin; i < end; ++i) processes.insert(history_.operations()[i].process);
    return std::ssize(processes);
  }

  void LookAtWindow(NodeSamples samples) {
    if (samples.size() < 5) return;
    const ResourceSample &first = *samples.front(), &last = *samples.back();
    const int64_t from = resource_.amount(first), to = resource_.amount(last), growth = to - from;
    const int64_t begin = Operations(&first), end = Operations(&last), operations = end - begin;
    if (operations <= 0 || growth <= worst_ || growth < from) return;
    const int64_t beyond = growth - resource_.harmless;
    const int64_t each =
        resource_.in_bytes ? resource_.per_operation + kCopiesOfValue * value_size_ : 0;
    if (beyond <= 0 || beyond / operations < each || !Steady(samples, resource_.amount, growth))
      return;
    if (beyond - each * operations < resource_.per_client * Clients(begin, end)) return;
    const auto allocated = [](const ResourceSample& s) { return s.allocated; };
    if (&resource_ == &kGrowingMemory && !Steady(samples, allocated, growth)) return;
    worst_ = growth;
    const auto words = [&](const ResourceSample& s) {
      return resource_.in_bytes ? ByteSize(resource_.amount(s)) : Grouped(s.descriptors);
    };
    text_ = Format("The {} of {} grew steadily from {} to {} in {}, during {} operations.",
                   resource_.noun, first.node, words(first), words(last),
                   Duration((last.ms - first.ms) * 1'000'000), Grouped(operations));
  }

  const History& history_;
  const GrowingResource& resource_;
  const int64_t value_size_;
  int64_t worst_ = 0;
  std::string text_;
};

/// Drops the samples of a life before the node's first answer, because a server that starts grows
/// fast. A node that answers no client gets kLongestStart.
NodeSamples AfterStart(const History& history, NodeSamples life) {
  const auto times = history.times();
  const int64_t begin = life.front()->ms * 1'000'000;
  int64_t started = begin + kLongestStart;
  for (size_t i = std::ranges::lower_bound(times, begin, {}, &Times::call) - times.begin();
       i < times.size() && times[i].call < std::min(started, life.back()->ms * 1'000'000); ++i) {
    if (history.operations()[i].outcome != Outcome::kOk) continue;
    if (history.node_names()[history.nodes()[i]] != life.front()->node) continue;
    started = std::min(started, times[i].ret);
  }
  return {std::ranges::find_if(life, [&](auto* s) { return s->ms * 1'000'000 >= started; }),
          life.end()};
}

}  // namespace

std::vector<HealthWarning> FindGrowth(const History& history,
                                      std::span<const ResourceSample> samples, int64_t value_size) {
  std::map<std::string, std::vector<const ResourceSample*>> nodes;
  for (const ResourceSample& sample : samples) nodes[sample.node].push_back(&sample);
  GrowthSearch memory(history, kGrowingMemory, value_size), disk(history, kGrowingDisk, value_size);
  GrowthSearch descriptors(history, kGrowingDescriptors, value_size);
  for (const auto& [name, all] : nodes) {
    for (auto begin = all.begin(), end = begin; begin != all.end(); begin = end) {
      end = std::find_if(begin, all.end(), [&](auto* s) { return s->life != (*begin)->life; });
      const NodeSamples life = AfterStart(history, NodeSamples(begin, end));
      memory.Look(life);
      descriptors.Look(life);
      disk.Look(NodeSamples(end - std::ssize(life), all.end()));  // A restart frees no disk.
    }
  }
  std::vector<HealthWarning> warnings;
  for (const GrowthSearch* search : {&memory, &descriptors, &disk}) search->AddTo(&warnings);
  return warnings;
}

}  // namespace cleave

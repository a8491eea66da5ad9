// See final_sweep.h. A read that fails goes to the end of the queue, so that one unreadable key
// does not hide the others.
#include "workloads/final_sweep.h"

#include <charconv>

#include "harness/run/generators/generator_parts.h"
#include "workloads/types/written_once.h"

namespace cleave {
namespace {

constexpr int64_t kNewestKeys = 20;
constexpr int kMostSweepersOfNode = 16;
constexpr int64_t kSweepPause = 100 * kMillisecond;
/// A thread gives up after this time without an answer.
constexpr int64_t kSweepPatience = 10 * kSecond;
/// A follower may refuse for ever, so a thread that only gets refusals while others get answers
/// gives up sooner. The run asks again in further rounds if its node owes an answer.
constexpr int64_t kPatienceWithFollower = kSecond;

int64_t NumberOfKey(const Json& key) {
  const auto& name = key.get_ref<const std::string&>();
  int64_t number = 0;
  std::from_chars(name.data() + 1, name.data() + name.size(), number);
  return number;
}

/// All of the first `groups`, or one from each of `most` equal spans of age.
std::vector<int64_t> SampleOfAllAges(int64_t groups, int64_t most, uint64_t seed) {
  Random random = Random::For(seed, "final reads");
  const int64_t spans = std::min(groups, most);
  std::vector<int64_t> sample(spans);
  for (int64_t i = 0; i < spans; ++i) {
    sample[i] = random.Between(i * groups / spans, (i + 1) * groups / spans - 1);
  }
  random.Shuffle(sample);
  return sample;
}

}  // namespace

void FinalSweep::Note(const Op& op) {
  ++operations_;
  if (how_.write_once && NumberOfKey(op.key) >= kFirstKeyWrittenOnce) return;
  if (op.f != "txn") {
    keys_ = std::max(keys_, NumberOfKey(op.key) + 1);
    return;
  }
  for (const Json& micro : op.value) keys_ = std::max(keys_, NumberOfKey(micro[1]) + 1);
}

bool FinalSweep::WritesOnce(const Op& op) const {
  return how_.write_once && !op.value.is_null() && NumberOfKey(op.key) >= kFirstKeyWrittenOnce;
}

void FinalSweep::KeepWrittenOnce(const Op& op) { written_once_.push_back(NumberOfKey(op.key)); }

bool FinalSweep::IsAnswer(const GeneratorEvent& event) const {
  return event.type == EventType::kOk ||
         (how_.by_refusal && event.type == EventType::kFail && event.served);
}

void FinalSweep::Begin() {
  for (Reader& reader : readers_) {
    reader.gave_up = false;
    reader.failing_since = -1;
  }
  // A refusal has counted as an answer. It may have been throttling, so the node is asked again.
  const auto done = [](const Reader& reader) { return reader.groups.empty(); };
  if (how_.by_refusal && std::ranges::all_of(readers_, done)) readers_.clear();
  if (!readers_.empty()) return;
  const int64_t old =
      std::max<int64_t>(0, groups() - std::max(how_.live, kNewestKeys / how_.width));
  std::vector<int64_t> sample =
      SampleOfAllAges(old + std::ssize(written_once_), kMostGroupsReadBack, options_.seed);
  for (int64_t& group : sample) {
    if (group >= old) group = written_once_[group - old];
  }
  std::ranges::reverse(sample);
  for (int64_t group = old; group < groups(); ++group) sample.push_back(group);
  std::ranges::reverse(sample);
  // Threads are assigned to the nodes in turn, so `nodes` of them in a row reach every node.
  const int nodes = options_.nodes;
  const int teams = std::clamp(options_.concurrency / nodes, 1, kMostSweepersOfNode);
  readers_.resize(std::min(options_.concurrency, teams * nodes));
  for (int thread = 0; thread < std::ssize(readers_); ++thread) {
    std::deque<int64_t>& own = readers_[thread].groups;
    for (size_t i = thread / nodes; i < sample.size(); i += teams) own.push_back(sample[i]);
  }
}

Step FinalSweep::Next(const Context& context, const GeneratorPtr& self) const {
  const auto works = [this](int32_t thread) {
    return thread >= 0 && thread < std::ssize(readers_) && !readers_[thread].gave_up &&
           !readers_[thread].groups.empty();
  };
  int32_t first = -1;
  for (const int32_t thread : context.free) {
    if (works(thread) && (first < 0 || readers_[thread].due < readers_[first].due)) first = thread;
  }
  if (first < 0)
    return std::ranges::any_of(context.threads, works) ? gen::Pending(self) : gen::Done();
  Step step = gen::Emit(context, Read(readers_[first].groups.front()), self, readers_[first].due);
  step.thread = first;
  return step;
}

void FinalSweep::Update(const GeneratorEvent& event) {
  Reader& reader = readers_.at(event.thread);
  if (event.type == EventType::kInvoke) {
    ++operations_;
    return;
  }
  const int64_t group = reader.groups.front();
  reader.groups.pop_front();
  if (IsAnswer(event)) {
    read_.insert(group);
    reader.answered = true;
    reader.failing_since = -1;
    return;
  }
  reader.groups.push_back(group);
  reader.failed.insert(group);
  reader.due = event.time + kSweepPause;
  if (reader.failing_since < 0) reader.failing_since = event.time;
  // Such a follower stays at hand while keys are unread, because it may become the leader.
  if (options_.only_leader_serves) {
    std::erase_if(reader.groups, [this](int64_t one) { return read_.contains(one); });
  }
  const bool follows = event.type == EventType::kFail && !reader.answered && !read_.empty() &&
                       !options_.only_leader_serves;
  reader.gave_up =
      event.time - reader.failing_since >= (follows ? kPatienceWithFollower : kSweepPatience);
  if (reader.gave_up && reader.answered) refused_.merge(reader.failed);
}

KeyCoverage FinalSweep::Coverage() const {
  const auto keys = [this](int64_t group) {
    return group >= kFirstKeyWrittenOnce ? 1 : std::min(how_.width, keys_ - group * how_.width);
  };
  KeyCoverage coverage;
  coverage.written_once = std::ssize(written_once_);
  coverage.used = keys_ + coverage.written_once;
  for (const int64_t group : read_) coverage.read += keys(group);
  for (const int64_t group : refused_)
    coverage.unreadable += read_.contains(group) ? 0 : keys(group);
  return coverage;
}

}  // namespace cleave

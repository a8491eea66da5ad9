// See read_back.h.
#include "workloads/read_back.h"

#include <charconv>
#include <deque>
#include <set>

#include "harness/run/generators/generator_parts.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// The final reads of a workload whose keys retire: see read_back.h. A read that fails goes to the
/// end of the queue, so that one unreadable key does not hide the others. Every thread reads the
/// newest groups. The threads of each node share the others, in a random order, so that they have
/// read a sample of all ages whenever the time is up.
class FinalSweep {
 public:
  FinalSweep(WorkloadOptions options, ReadBack how)
      : options_(std::move(options)), how_(std::move(how)) {}

  const ReadBack& how() const { return how_; }
  int64_t groups() const { return (keys_ + how_.width - 1) / how_.width; }
  /// Takes every invocation, to learn which keys exist.
  void Note(const Op& op);
  Op Read(int64_t group) const { return how_.read(group, operations_); }
  bool IsAnswer(const GeneratorEvent& event) const;

  /// Begins a round. A later one goes on where each thread has given up.
  void Begin();
  Step Next(const Context& context, const GeneratorPtr& self) const;
  void Update(const GeneratorEvent& event);
  KeyCoverage Coverage() const;

 private:
  struct Reader {
    std::deque<int64_t> groups;  // the first is being read
    std::set<int64_t> failed;
    int64_t due = 0;
    int64_t failing_since = -1;
    bool answered = false, gave_up = false;
  };

  const WorkloadOptions options_;
  const ReadBack how_;
  int64_t keys_ = 0, operations_ = 0;
  std::vector<Reader> readers_;  // by thread
  std::set<int64_t> read_, refused_;
};

constexpr int64_t kNewestKeys = 20;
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

void FinalSweep::Note(const Op& op) {
  ++operations_;
  if (op.f != "txn") {
    keys_ = std::max(keys_, NumberOfKey(op.key) + 1);
    return;
  }
  for (const Json& micro : op.value) keys_ = std::max(keys_, NumberOfKey(micro[1]) + 1);
}

bool FinalSweep::IsAnswer(const GeneratorEvent& event) const {
  return event.type == EventType::kOk ||
         (how_.by_refusal && event.type == EventType::kFail && event.served);
}

void FinalSweep::Begin() {
  for (Reader& reader : readers_) {
    reader.gave_up = false;
    reader.failing_since = -1;
  }
  if (!readers_.empty()) return;
  const int64_t old =
      std::max<int64_t>(0, groups() - std::max(how_.live, kNewestKeys / how_.width));
  const std::vector<int64_t> sample = SampleOfAllAges(old, kMostGroupsReadBack, options_.seed);
  // Threads are assigned to the nodes in turn, so `nodes` of them in a row reach every node.
  const int nodes = options_.nodes;
  const int teams = std::max(1, options_.concurrency / nodes);
  readers_.resize(options_.concurrency);
  for (int thread = 0; thread < options_.concurrency; ++thread) {
    std::deque<int64_t>& own = readers_[thread].groups;
    for (int64_t group = groups() - 1; group >= old; --group) own.push_back(group);
    for (size_t i = thread / nodes % teams; i < sample.size(); i += teams) own.push_back(sample[i]);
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
  const bool follows = event.type == EventType::kFail && !reader.answered && !read_.empty();
  reader.gave_up =
      event.time - reader.failing_since >= (follows ? kPatienceWithFollower : kSweepPatience);
  if (reader.gave_up && reader.answered) refused_.merge(reader.failed);
}

KeyCoverage FinalSweep::Coverage() const {
  const auto keys = [this](int64_t group) {
    return std::min(how_.width, keys_ - group * how_.width);
  };
  KeyCoverage coverage;
  coverage.used = keys_;
  for (const int64_t group : read_) coverage.read += keys(group);
  for (const int64_t group : refused_)
    coverage.unreadable += read_.contains(group) ? 0 : keys(group);
  return coverage;
}

/// One of so many operations reads an old key. More would take contention from the live keys.
constexpr int64_t kRevisitUsually = 50, kRevisitAfterFault = 10;
/// A fault is recent until the store has answered this many operations.
constexpr int64_t kAnswersAfterFault = 500;
constexpr int64_t kRecentGroups = 6;
constexpr int64_t kSweepTime = 120 * kSecond;

struct ReadBackState {
  FinalSweep sweep;
  bool revisit = true;
  uint64_t seed = 0;
  int64_t invoked = 0, alert = 0;  // alert: answers until the last fault is no longer recent
};
using SharedReadBack = std::shared_ptr<ReadBackState>;

/// Only Update changes the state, because the runner does not take every step that it asks for.
class Revisits : public gen::Wrapper {
 public:
  Revisits(SharedReadBack state, GeneratorPtr g)
      : Wrapper(std::move(g)), state_(std::move(state)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const int64_t old = state_->sweep.groups() - state_->sweep.how().live;
    const int64_t every = state_->alert > 0 ? kRevisitAfterFault : kRevisitUsually;
    if (state_->revisit && old > 0 && state_->invoked % every == 0 && !context.free.empty()) {
      Random random(state_->seed + static_cast<uint64_t>(state_->invoked));
      // A fault loses the newest writes most often.
      const bool recent = state_->alert > 0 && old > kRecentGroups && random.Chance(0.5);
      const int64_t group = random.Between(recent ? old - kRecentGroups : 0, old - 1);
      return gen::Emit(context, state_->sweep.Read(group), self);
    }
    Step step = gen::Ask(g_, context);
    step.next = With(std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke) {
      ++state_->invoked;
      state_->sweep.Note(*event.op);
    }
    if (event.type == EventType::kOk) --state_->alert;
    return Wrapper::Update(context, event, self);
  }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<Revisits>(state_, std::move(g)) : nullptr;
  }

  SharedReadBack state_;
};

class SweepRound : public Generator {
 public:
  explicit SweepRound(SharedReadBack state) : state_(std::move(state)) { state_->sweep.Begin(); }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    return state_->sweep.Next(context, self);
  }
  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    state_->sweep.Update(event);
    return self;
  }

 private:
  SharedReadBack state_;
};

}  // namespace

void AddReadBack(const WorkloadOptions& options, ReadBack how, Workload* workload) {
  const auto state = std::make_shared<ReadBackState>(
      ReadBackState{FinalSweep(options, std::move(how)), options.revisit,
                    Random::For(options.seed, "revisits").Next()});
  workload->generator = std::make_shared<Revisits>(state, workload->generator);
  workload->final_generator = Late([state] { return std::make_shared<SweepRound>(state); });
  workload->final_time = kSweepTime;
  workload->after_fault = [state] { state->alert = kAnswersAfterFault; };
  workload->coverage = [state] { return state->sweep.Coverage(); };
}

void WriteUsedKeys(std::function<Op(int64_t key, int64_t n)> write, Workload* workload) {
  workload->write_used_keys = [write = std::move(write), coverage = workload->coverage](int64_t n) {
    const int64_t keys = coverage().used, newest = std::min(keys, kMostKeysWrittenAgain / 5);
    const int64_t old = keys - newest, sample = std::min(old, kMostKeysWrittenAgain - newest);
    std::vector<Op> ops;
    for (int64_t i = 1; i <= newest; ++i) ops.push_back(write(keys - i, n++));
    for (int64_t i = 0; i < sample; ++i) ops.push_back(write(i * old / sample, n++));
    return ops;
  };
}

}  // namespace cleave
